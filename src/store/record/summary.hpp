#pragma once

// Derives the conclusions of a search from its record: the verdict, the bugs, and what was not tested. The
// terminal, JSON, JUnit, Markdown and HTML reports only display this summary.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "store/record/record.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::record {

/// The signatures of two warnings about a whole search: a `[[known]]` entry matched no run, and a "sometimes"
/// assertion held in no run.
inline constexpr std::string_view kUnusedEntry = "unused-entry";
inline constexpr std::string_view kNeverHeld = "never-held";

/// One line in the list of test results. A test with several signatures has several lines.
struct TestSummary {
  enum class End : std::uint8_t { passed, failed, untested, warning, not_run };

  End end = End::passed;
  std::string test = {};
  std::string text = {};
  std::string signature = {};
  /// A short form of `text` for the terminal. If it is empty for a failure, the terminal shows `text`.
  std::string brief = {};
};

/// A failure, a known failure or a warning.
struct Bug {
  CoverageItem::Category category = CoverageItem::Category::failure;
  Reproducer reproducer = {};
  std::uint64_t runs = 1;
  std::uint64_t first_run = 0;
  /// Runs in which other kinds of step led to the same signature.
  std::vector<Reproducer> more_evidence = {};

  bool is_new() const { return category == CoverageItem::Category::failure; }
  /// Whether the bug is a new failure, and not a further symptom of another one.
  bool is_distinct() const { return is_new() && reproducer.same_as.empty(); }
  bool warns() const { return category == CoverageItem::Category::warning; }
};

/// Something that no run has tested.
struct Gap {
  CoverageItem item;
  std::string what;
  std::string needs;
};

/// The number of tests with each result. A test counts once, with its worst result.
struct TestCounts {
  std::uint64_t failed = 0;
  std::uint64_t warned = 0;
  std::uint64_t passed = 0;
  std::uint64_t skipped = 0;
};

struct Summary {
  SearchIdentity identity = {};
  verdict::Verdict verdict = verdict::Verdict::pass;
  std::uint64_t runs = 0;
  std::vector<TestSummary> lines = {};
  std::vector<Bug> bugs = {};  ///< In order of first occurrence.
  std::map<CoverageItem, std::uint64_t> counts = {};

  bool has_stopped = false;  ///< Whether a failure ended the search early. Reports then omit its coverage.
  std::vector<std::string> checks = {};  ///< The checks that evaluated some run, the most severe first.
  std::vector<Gap> gaps = {};
  /// The tests without a verdict, which make the search inconclusive.
  std::vector<std::string> undecided = {};
  /// What is unfinished, such as "part 2 of 4"; empty if the search is complete.
  std::string unfinished = {};
  std::uint64_t pairs = 0;  ///< The number of pairs of steps that the search could test.
  std::uint64_t tested_pairs = 0;
  std::vector<std::string> caveats = {};
  TestCounts tests = {};

  /// Return the first new failure, and the warning with `signature`. Both return null if there is none.
  const Bug* first_new() const;
  const Bug* warning(std::string_view signature) const;
};

/// Returns the counts of the items in the category `of`, by name.
std::map<std::string, std::uint64_t> counts_of(const std::map<CoverageItem, std::uint64_t>& counts,
                                               CoverageItem::Category of);

/// Returns the result lines that belong to individual runs, in run order. Later runs only append to the list,
/// so it can be printed incrementally.
std::vector<TestSummary> lines_of_runs(const SearchRecord& record);

/// With `own_part`, the summary covers one shard, and the absence of the other shards does not make it
/// inconclusive.
enum class SummaryScope : std::uint8_t { whole_search, own_part };

Summary summarize(const SearchRecord& record, SummaryScope scope = SummaryScope::whole_search);

}  // namespace hearsay::record
