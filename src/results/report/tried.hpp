#pragma once

// The result of `hearsay try` or `hearsay test`, for CI systems and scripts.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "results/measure/outcome.hpp"
#include "results/report/test_suite.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::report {

struct Tried {
  struct Row {
    enum class End { passed, failed, untested, warning } end;
    std::string name;
    std::string text;
    std::string signature = {};  ///< of a failure or a warning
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
    std::string scenario = {};          ///< as TOML. Only the part of a shard keeps it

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
    std::set<std::string> faults = {};  ///< the kinds that hit
    std::vector<std::string> checks = {};
    std::vector<Gap> gaps = {};
    std::vector<std::string> undecided = {};  ///< the rows that have no verdict
  };
  std::optional<Coverage> coverage = {};
  std::string unfinished = {};  ///< what has not come to its end, such as "part 2 of 4"; empty: all has

  /// Adds the runs, failures and warnings of another search of the same program. A failure that both have
  /// keeps its details. A gap stays only if both have it.
  void add(const Tried& other);

  /// Null if there is none.
  Failure* failure_with(std::string_view signature);

  /// Null if all are known.
  const Failure* first_new() const;
};

/// The last lines of a search: what it tested, each signature with its folder, and the verdict with the
/// number of runs.
std::string summary_of(const Tried& tried, std::size_t width);

std::string to_json(const Tried& tried);
std::string to_markdown(const Tried& tried);

/// One case for each row. A row that was not tested is an error only if the verdict is inconclusive.
TestSuite test_suite(const Tried& tried);

}  // namespace hearsay::report
