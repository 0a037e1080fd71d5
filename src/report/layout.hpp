#pragma once

// The parts that the terminal output of `run`, `try`, `check` and `compare` shares. Each has one heading,
// its results, the next commands, the counts, and the verdict, in this order.

#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "report/report.hpp"

namespace hearsay::report {

/// Returns a mark and its wrapped text: "  ✓  text". The mark gets the colour of `verdict`.
std::string marked_line(verdict::Verdict verdict, std::string_view mark, std::string_view text,
                        const TextStyle& style);

/// Returns a line with a label and something to copy, such as a command. It is empty if `text` is.
std::string next_step(std::string_view label, std::string_view text, const TextStyle& style);

/// Returns the next step that leads to the folder of a run. It is empty if `directory` is.
std::string report_in(const std::string& directory);

/// Returns a wrapped remark that stands below a next step.
std::string remark_on_step(std::string_view text, const TextStyle& style);

/// Returns a sentence with counts. Only a terminal gets the wall time, so that piped output is reproducible.
std::string line_of_counts(std::string_view counts, std::optional<Duration> spent, const TextStyle& style);

/// Returns "verdict: pass". Scripts look for these words.
std::string line_of_verdict(verdict::Verdict verdict, const TextStyle& style);

/// Returns "my.toml: seed 1, 12 nodes (built-in, simulated), 50 versions".
std::string heading_of(const scenario::Scenario& scenario);

/// Returns "version" for built-in nodes, and "write" for programs.
std::string_view noun_for_versions(const scenario::Scenario& scenario);

}  // namespace hearsay::report
