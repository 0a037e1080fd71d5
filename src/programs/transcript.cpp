#include "programs/transcript.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/shown.hpp"
#include "base/units.hpp"

namespace hearsay::programs {
namespace {

std::string told(const Transcript& run, Transcript::const_iterator written) {
  if (written == run.end()) return "nothing";
  return fmt::format("node {} wrote {} at {}", written->node, shown(written->line),
                     format_duration(written->at));
}

}  // namespace

std::string how_it_repeats(const Transcript& first, const Transcript& second) {
  const auto [one, other] = std::ranges::mismatch(first, second);
  if (one == first.end() && other == second.end()) return std::string(kRepeats);
  return fmt::format("does not repeat exactly: first {}, then, in a second run, {}", told(first, one),
                     told(second, other));
}

}  // namespace hearsay::programs
