// Whatever nodes log, Hearsay finds the reports of detectors, names each line, and looks for members. It
// never crashes, and the patterns that it proposes are valid.

#include <cstdlib>
#include <span>

#include "checks/evaluation/signature.hpp"
#include "checks/traces/detector_report.hpp"
#include "discovery/drafting/member_lines.hpp"
#include "scenario/pattern.hpp"
#include "tests/fuzz/lines.hpp"

namespace {

using namespace hearsay;

std::optional<NodeId> node_named(std::string_view word) {
  if (word.size() != 2 || word[0] != 'n' || word[1] < '0' || word[1] > '2') return {};
  return static_cast<NodeId>(word[1] - '0');
}

}  // namespace

/// The nodes take turns with the lines. An empty line begins the next phase of the kill.
extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::vector<std::string> lines = lines_of_input(data, size);
  std::vector<drafting::NodeOutput> around;
  int phase = 0;
  for (std::size_t i = 0; i < lines.size(); ++i) {
    checks::masked(lines[i]);
    if (!lines[i].contains(checks::phrase_of(lines[i]))) std::abort();
    if (checks::prefix_of_report(lines[i])) {
      const auto rest = std::span(lines).subspan(i);
      checks::is_complete_report(rest);
      if (const auto report = checks::read_report(rest); report && report->lines > rest.size()) std::abort();
    }
    if (lines[i].empty() && phase < 3) ++phase;
    if (!lines[i].empty())
      around.push_back(
          {static_cast<NodeId>(around.size() % 3), static_cast<drafting::ObservationPhase>(phase), lines[i]});
  }
  if (const auto patterns = drafting::member_patterns_in(around, {node_named}))
    for (const std::string& each : {patterns->alive, patterns->gone})
      if (scenario::Pattern(each).syntax_error()) std::abort();
  return 0;
}
