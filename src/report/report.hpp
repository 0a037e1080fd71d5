#pragma once

// The formats in which users and scripts see results. Each format has its own file, and one line in the table
// of formats.cpp.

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

/// The result of one scenario under one setting, for any number of runs. One JSON object shows it.
struct Result {
  scenario::Scenario scenario;
  metrics::Outcome outcome;
  verdict::ScenarioResult evaluation;
  std::string command = {};  ///< the command that repeats it; empty: not known
  std::vector<Duration> spread =
      {};  ///< how long until each eighth of the nodes held a typical version; empty: not shown
  std::string program = {};            ///< that the nodes run, with its version; empty: not shown
  std::optional<Duration> spent = {};  ///< The wall time of its runs, if it was measured.
};

/// A scenario that was to be run and has no result.
struct MissingResult {
  scenario::Scenario scenario = {};
  std::string command = {};  ///< the command that runs it
  std::string why = {};      ///< why there is no result; empty: an earlier failure or interruption came first
  std::string name = {};     ///< The name of its row in a comparison.
};

/// The results of all scenarios of a command.
struct Results {
  std::vector<Result> results;
  std::vector<MissingResult> missing = {};
  bool several = false;  ///< more than one scenario was asked for
};

/// The topic of the warning that a built-in protocol may differ from the real program.
inline constexpr const char* kTopicOfModel = "model";

/// The topic of the note that a fault never hit.
inline std::string topic_of_missed(const std::string& fault) { return "fault." + fault; }

/// Returns all that a reader must know of a result, in the order of the terminal.
Notes notes_of(const Result& result);

Conclusion conclude(const Results& results);

/// How text is shown.
struct TextStyle {
  bool colour = false;     ///< The text may have ANSI colours.
  std::size_t width = 80;  ///< characters per line
  bool is_terminal = false;
  bool has_details = false;  ///< It also has rare metrics, skipped checks and the rules of the statistics.
};

/// What a format gets besides the results.
struct WriteContext {
  Conclusion conclusion = {};
  TextStyle style = {};   ///< That of the terminal.
  std::string path = {};  ///< The file to write. Links are relative to it.
};

/// A format in which `--NAME FILE` writes a `Subject`.
template <typename Subject>
struct FormatOf {
  std::string_view name;     ///< "json"
  std::string_view summary;  ///< one line for `hearsay list formats` and the help
  std::string (*write)(const Subject& subject, const WriteContext& context);
};

using Format = FormatOf<Results>;

/// json, csv, junit and markdown, in this order.
const std::vector<Format>& formats();

/// One result object. An array if several results were asked for, or if there is no result. Scenarios that
/// could not run come last.
std::string to_json(const std::vector<Result>& results, bool several = false,
                    const std::vector<MissingResult>& missing = {});

/// The object of a scenario that could not run.
std::string to_json(const MissingResult& missing);

/// A page that lists the scenarios of a suite. `files` has the files to link, by the index of a result.
std::string index_page(const Results& results, const std::multimap<std::size_t, std::string>& files,
                       const WriteContext& context);

/// One row per version of every result, under a header line (RFC 4180): scenario, world, run, seed, version,
/// end, published_ms, latency_ms (empty for lost and open), required, holding, learnings, sent, taken
/// (messages dropped on the way to nodes that lack it), refused.
std::string to_csv(const std::vector<Result>& results);

/// For the summary of a CI job: the conclusion, a table of verdicts, then one section per result, with its
/// expectations, the evidence of its faults, its lost versions and the command that repeats it.
std::string to_markdown(const Results& results, const WriteContext& context);

/// One result for people: its faults, expectations and metrics, and its lost versions. It has no heading and
/// no verdict.
std::string to_text(const Result& result, const TextStyle& style, bool has_notes = true);

/// Returns "1 of 2 expectations failed in 266 runs".
std::string counts_in_words(const Result& result);

/// Returns "1 of 3 scenarios failed".
std::string counts_in_words(const Results& results);

/// What the program said about a failure, after an empty line. Empty if the finding has no log.
std::string end_of_log(const metrics::Finding& failure, bool is_complete,
                       std::optional<std::uint64_t> seed = {});

/// The table that ends a command: one line for each scenario, also for those without a result.
std::string summary_table(const std::vector<Result>& results, const TextStyle& style,
                          const std::vector<MissingResult>& missing = {});

}  // namespace hearsay::report
