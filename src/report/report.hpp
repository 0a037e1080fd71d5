#pragma once

// The result of `hearsay run` and its output formats, and the types that all formats share. Each format has
// one source file, and one entry in a table in formats.cpp.

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/outcome.hpp"
#include "report/conclusion.hpp"
#include "scenario/scenario.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {

/// The result of one scenario with one combination of settings, over any number of runs.
struct Result {
  scenario::Scenario scenario;
  metrics::Outcome outcome;
  verdict::ScenarioResult evaluation;
  std::string command = {};  ///< The command that reproduces the result; empty if unknown.
  /// The times until 1/8, 2/8 and so on of the nodes held a typical version; empty if they are not to be
  /// shown.
  std::vector<Duration> spread = {};
  std::string program = {};  ///< The nodes' program, with its version; empty if it is not to be shown.
  std::optional<Duration> spent = {};  ///< The wall time of the runs, if it was measured.
};

/// A scenario that should have run, but has no result.
struct MissingResult {
  scenario::Scenario scenario = {};
  std::string command = {};  ///< The command that runs the scenario.
  std::string why = {};  ///< The error; empty if the scenario was skipped after a failure or an interruption.
  std::string name = {};  ///< In a comparison, the name of the row.
};

/// The results of all scenarios of a command.
struct Results {
  std::vector<Result> results;
  std::vector<MissingResult> missing = {};
  bool several = false;  ///< Whether the user requested more than one scenario.
};

/// The `Note::topic` of the warning that a built-in protocol may differ from the real program.
inline constexpr const char* kTopicOfModel = "model";

/// Returns the `Note::topic` of the note that `fault` never hit.
inline std::string topic_of_missed(const std::string& fault) { return "fault." + fault; }

/// Returns a note for each failure, each reason for an inconclusive verdict, each warning, and each thing
/// that was not checked, in the order in which the terminal shows them.
Notes notes_of(const Result& result);

Conclusion conclude(const Results& results);

/// Options for text output.
struct TextStyle {
  bool colour = false;     ///< Whether to use ANSI colours.
  std::size_t width = 80;  ///< The line width, in terminal columns.
  bool is_terminal = false;
  bool has_details = false;  ///< Whether to include minor metrics, skipped checks and legends (`--details`).
};

/// The input of an output format, apart from the results.
struct WriteContext {
  Conclusion conclusion = {};
  TextStyle style = {};   ///< The style of the terminal.
  std::string path = {};  ///< The path of the output file. Links are relative to it.
};

/// An output format for results of type `Subject`. The option `--NAME FILE` selects it.
template <typename Subject>
struct FormatOf {
  std::string_view name;     ///< The NAME of the option, such as "json".
  std::string_view summary;  ///< One line for `hearsay list formats` and the help.
  std::string (*write)(const Subject& subject, const WriteContext& context);
};

using Format = FormatOf<Results>;

/// Returns the formats of `run`: json, csv, junit and markdown, in this order.
const std::vector<Format>& formats();

/// Returns a single result as a JSON object. Returns an array if `several` is set, or if there is not exactly
/// one result. Scenarios that could not run come last.
std::string to_json(const std::vector<Result>& results, bool several = false,
                    const std::vector<MissingResult>& missing = {});

/// Returns the JSON error object for a scenario that could not run.
std::string to_json(const MissingResult& missing);

/// Returns an HTML page that lists the scenarios of a suite. `files` maps the index of each result to the
/// files to link.
std::string index_page(const Results& results, const std::multimap<std::size_t, std::string>& files,
                       const WriteContext& context);

/// Returns CSV (RFC 4180) with a header line, and one line per version of every result. `kHeader` in
/// run/csv.cpp lists the columns. `latency_ms` is empty unless the version committed, `learnings` counts its
/// deliveries, and `taken` counts the dropped messages to nodes that were missing it.
std::string to_csv(const std::vector<Result>& results);

/// Returns Markdown for the summary of a CI job: the conclusion, a table of verdicts, then one section per
/// result, with its expectations, the hits of its faults, its lost versions and the command that reproduces
/// it.
std::string to_markdown(const Results& results, const WriteContext& context);

/// Returns the terminal output for one result: its faults, expectations, metrics and lost versions. The
/// caller prints the heading and the verdict.
std::string to_text(const Result& result, const TextStyle& style, bool has_notes = true);

/// Returns a summary such as "1 of 2 expectations failed in 266 runs".
std::string counts_in_words(const Result& result);

/// Returns a summary such as "1 of 3 scenarios failed".
std::string counts_in_words(const Results& results);

/// Returns the log excerpt of a finding under a heading, after an empty line, or "" if the finding has no
/// log. Unless `is_complete` is set, the excerpt is shortened to its essential lines.
std::string end_of_log(const metrics::Finding& failure, bool is_complete,
                       std::optional<std::uint64_t> seed = {});

/// Returns the table that ends the output for a suite. It has one line per scenario, including those without
/// a result.
std::string summary_table(const std::vector<Result>& results, const TextStyle& style,
                          const std::vector<MissingResult>& missing = {});

}  // namespace hearsay::report
