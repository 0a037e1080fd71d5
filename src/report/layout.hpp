#pragma once

// Building blocks for the terminal output of `run`, `try`, `check` and `compare`. Each command prints a
// heading, its results, suggested next commands, the counts, and the verdict, in this order.

#include <optional>
#include <string>
#include <string_view>

#include "base/time.hpp"
#include "report/report.hpp"

namespace hearsay::report {

/// Returns a mark and its wrapped text: "  ✓  text". The mark gets the colour of `verdict`.
std::string marked_line(verdict::Verdict verdict, std::string_view mark, std::string_view text,
                        const TextStyle& style);

/// Returns a line with a label and text to copy, such as a command. Returns "" if `text` is empty.
std::string next_step(std::string_view label, std::string_view text, const TextStyle& style);

/// Returns a `next_step` line that points to the report in a run's output directory. Returns "" if
/// `directory` is empty.
std::string report_in(const std::string& directory);

/// Returns a wrapped remark, indented to go below a `next_step` line.
std::string remark_on_step(std::string_view text, const TextStyle& style);

/// Returns the summary `counts` as a sentence. The wall time `spent` is added only on a terminal, so that
/// piped output is reproducible.
std::string line_of_counts(std::string_view counts, std::optional<Duration> spent, const TextStyle& style);

/// Returns a line such as "verdict: pass". Scripts rely on this wording.
std::string line_of_verdict(verdict::Verdict verdict, const TextStyle& style);

/// Returns a heading such as "my.toml: seed 1, 12 nodes (built-in, simulated), 50 versions".
std::string heading_of(const scenario::Scenario& scenario);

/// Returns "version" for built-in nodes, and "write" for programs.
std::string_view noun_for_versions(const scenario::Scenario& scenario);

}  // namespace hearsay::report
