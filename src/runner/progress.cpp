#include "runner/progress.hpp"

#include <fmt/format.h>

#include <cmath>

namespace hearsay::runner {
namespace {

double seconds(Tick at) { return static_cast<double>(at) / kSecond; }

}  // namespace

std::string in_words(double seconds) {
  const auto whole = static_cast<std::int64_t>(std::ceil(seconds));
  if (whole < 60) return fmt::format("{} s", whole);
  if (whole < 3600) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
}

Listener& nobody() {
  static Listener listener;
  return listener;
}

ProgressLine::~ProgressLine() {
  if (shown_) listener_.progress("");
}

// Limits the rate of updates, since short runs end too fast for a terminal.
void ProgressLine::say(const std::string& text, double done) {
  constexpr Duration kShowEvery = 50 * kMillisecond;
  if (shown_ && stopwatch_.passed() < *shown_ + kShowEvery) return;
  shown_ = stopwatch_.passed();
  listener_.progress(text + (done > 0 ? fmt::format(", {} left", stopwatch_.time_for(1 - done, done)) : ""));
}

Progress::Progress(Listener& listener, std::optional<Duration> limit, std::uint32_t runs,
                   const std::string& what)
    : TimeLimit(limit), line_(listener), what_(what.empty() ? "" : what + ": "), runs_(runs) {
  if (runs > 1) done(0);
}

void Progress::progress(const engine::Progress& progress) {
  if (runs_ > 1) return;
  const std::string waited =
      progress.waited < kSecond ? "" : fmt::format(" (and {:.1f} s waited)", seconds(progress.waited));
  line_.say(fmt::format("{}{:.1f} s of at most {:.1f} s{}, {} versions published, {} committed, {} messages",
                        what_, seconds(progress.now), seconds(progress.end), waited, progress.published,
                        progress.committed, progress.sent));
}

void Progress::done(std::uint32_t runs) {
  if (runs_ > 1)
    line_.say(fmt::format("{}{} of {} runs done", what_, runs, runs_), static_cast<double>(runs) / runs_);
}

}  // namespace hearsay::runner
