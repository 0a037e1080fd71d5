#pragma once

// The result of `hearsay try` or `hearsay test`, for CI systems and scripts.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "measure/outcome.hpp"
#include "results/report/report.hpp"
#include "results/report/test_suite.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::report {

/// The name of the rows that tell of drawn runs.
inline constexpr std::string_view kRowOfSearch = "search";

/// The signatures of warnings about a whole search: an entry of [[known]] or an assertion that no run showed.
inline constexpr std::string_view kUnusedEntry = "unused-entry";
inline constexpr std::string_view kNeverHeld = "never-held";

inline bool is_about_all_runs(std::string_view signature) {
  return signature == kUnusedEntry || signature == kNeverHeld;
}

struct Tried {
  struct Row {
    enum class End { passed, failed, untested, warning } end;
    std::string name;
    std::string text;
    std::string signature = {};  ///< of a failure or a warning
    std::string brief = {};      ///< of a pass: one short line for the terminal
    std::string scenario = {};   ///< of the first warning with its signature, as TOML
    std::string repeat = {};     ///< a command that shows that warning again
  };

  /// The first run with a signature.
  struct Failure {
    std::string signature = {};
    std::string kind = {};  ///< of its flaw; empty: it has none
    std::string row = {};   ///< the name of the row that showed it
    std::string text = {};
    std::uint64_t count = 1;     ///< of the runs that showed it
    std::string why_known = {};  ///< empty: it is new
    std::vector<std::string> thresholds = {};
    std::vector<std::string> story = {};
    std::vector<std::string> log = {};  ///< of a node that crashed
    std::string folder = {};            ///< empty: it was not written
    std::string repeat = {};            ///< a command
    std::string scenario = {};          ///< as TOML

    bool is_new() const { return why_known.empty(); }
  };

  std::string command;  ///< "try" or "test"
  std::string program;
  std::uint64_t seed = 1;
  verdict::Verdict verdict = verdict::Verdict::pass;
  std::uint64_t runs = 0;
  std::vector<Row> rows = {};
  std::optional<measure::MaelstromFigures> figures = {};  ///< of the last seed of `test`

  std::vector<Failure> failures = {};                  ///< in the order in which they came
  std::map<std::string, std::uint64_t> warnings = {};  ///< how many runs showed each, by signature

  /// What the runs have tested. A search that stops at its first failure has none.
  struct Coverage {
    struct Gap {
      std::string what;
      std::string needs;
      bool operator==(const Gap&) const = default;
    };
    std::vector<std::string> checks = {};
    std::vector<Gap> gaps = {};
    std::vector<std::string> undecided = {};  ///< the rows that have no verdict
  };
  std::optional<Coverage> coverage = {};
  std::string unfinished = {};  ///< what has not come to its end, such as "part 2 of 4"; empty: all has

  /// In how many runs each kind of fault hit, each action was asked for, and each check was judged.
  struct Tested {
    using Counts = std::map<std::string, std::uint64_t>;
    Counts faults = {};
    Counts actions = {};
    Counts checks = {};

    std::vector<std::string> kinds_of_fault() const;
    void add(const Tested& other);
    bool operator==(const Tested&) const = default;
  } tested = {};
  std::map<std::string, std::uint64_t> first_runs = {};  ///< after how many runs each signature had come
  std::string options = {};                              ///< of `try`, as text
  std::string build = {};                                ///< the Hearsay and the user's program, in one line
  Duration spent = 0;  ///< of the wall clock; 0: that is not known. JSON leaves it out

  /// What a file of nights says of a signature.
  struct Trend {
    enum class Is { fresh, seen_again, not_seen } is = Is::fresh;
    std::string signature = {};
    std::uint64_t count = 0;        ///< of the runs that showed it
    std::uint64_t nights = 0;       ///< in which it came
    std::uint64_t first_night = 0;  ///< from 1
    std::uint64_t last_night = 0;
    std::uint64_t first_run = 0;  ///< among the runs of all nights
    std::uint64_t runs = 0;       ///< of the nights from the first to the last one
    std::uint64_t runs_since = 0;
    std::string text = {};  ///< all that, as a sentence

    /// "new", "seen again" or "not seen".
    std::string_view word() const;
  };
  std::vector<Trend> trends = {};  ///< only if the search was added to such a file

  /// Adds the runs, failures and warnings of another search of the same program. A failure that both have
  /// keeps its details. A gap stays only if both have it.
  void add(const Tried& other);

  /// Null if there is none.
  Failure* failure_with(std::string_view signature);

  /// Null if all are known.
  const Failure* first_new() const;
};

/// A row for the terminal. A pass has one line.
std::string text_of_row(const Tried::Row& row, const TextStyle& style);

/// The last lines of a search: what it tested, each signature with where to look, the counts, and the
/// verdict. `repeat` is a command that makes the same runs; it may be empty.
std::string summary_of(const Tried& tried, const TextStyle& style, const std::string& repeat = "");

std::string to_json(const Tried& tried);
std::string to_markdown(const Tried& tried);

/// One case for each row. A row that was not tested is an error only if the verdict is inconclusive.
TestSuite test_suite(const Tried& tried);

}  // namespace hearsay::report
