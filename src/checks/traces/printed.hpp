#pragma once

#include <optional>
#include <string_view>
#include <variant>

#include "checks/traces/detector_report.hpp"
#include "checks/traces/trace.hpp"
#include "history/history_event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Whether `line` may be the first line of a sanitizer or race report, or of a panic.
inline bool begins_trace(std::string_view line) { return may_begin_report(line) || begins_panic(line); }

/// Returns the printed line in `record`, if it has one that may belong to a stack trace. For a server that is
/// a `PrintedLine`, for which the host knows the thread. For a Maelstrom program it is any `LogLine`.
inline std::optional<history::PrintedLine> printed_in(const history::HistoryEvent& record,
                                                      const scenario::Scenario& scenario) {
  if (const auto* printed = std::get_if<history::PrintedLine>(&record)) return *printed;
  if (const auto* line = std::get_if<history::LogLine>(&record); line != nullptr && !scenario.programs.server)
    return history::PrintedLine{line->at, line->node, line->text};
  return {};
}

}  // namespace hearsay::checks
