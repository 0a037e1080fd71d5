#pragma once

// The conclusions from the record of a search. The terminal, JSON, JUnit, Markdown and the page only show
// them.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "store/record/record.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::record {

/// These are the signatures of warnings about a whole search.
inline constexpr std::string_view kUnusedEntry = "unused-entry";
inline constexpr std::string_view kNeverHeld = "never-held";

/// One result of a test. A test with several signatures has several lines.
struct TestSummary {
  enum class End : std::uint8_t { passed, failed, untested, warning, not_run };

  End end = End::passed;
  std::string test = {};
  std::string text = {};
  std::string signature = {};
  std::string brief = {};  ///< The terminal shows this, unless it is empty for a failure.
};

/// A failure, a known failure or a warning.
struct Bug {
  CoverageItem::Category category = CoverageItem::Category::failure;
  Reproducer reproducer = {};
  std::uint64_t runs = 1;
  std::uint64_t first_run = 0;
  std::vector<Reproducer> more_evidence = {};  ///< Other kinds of step lead to the same signature.

  bool is_new() const { return category == CoverageItem::Category::failure; }
  /// Whether it counts as one new failure, and not as a further symptom of another one.
  bool is_distinct() const { return is_new() && reproducer.same_as.empty(); }
  bool warns() const { return category == CoverageItem::Category::warning; }
};

/// Something that no run has tested.
struct Gap {
  CoverageItem item;
  std::string what;
  std::string needs;
};

/// Each test counts once, with its worst result.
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
  std::vector<Bug> bugs = {};  ///< They are in the order in which they came.
  std::map<CoverageItem, std::uint64_t> counts = {};

  bool has_stopped = false;              ///< A failure ended the search, so nobody asks what it tested.
  std::vector<std::string> checks = {};  ///< These have judged some run. The gravest comes first.
  std::vector<Gap> gaps = {};
  std::vector<std::string> undecided = {};  ///< These tests keep the search from passing.
  std::string unfinished =
      {};                   ///< It says what has not come to its end, such as "part 2 of 4". It may be empty.
  std::uint64_t pairs = 0;  ///< The number of pairs of steps that the search could test.
  std::uint64_t tested_pairs = 0;
  std::vector<std::string> caveats = {};
  TestCounts tests = {};

  /// Returns null if there is none.
  const Bug* first_new() const;
  const Bug* warning(std::string_view signature) const;
};

/// Returns how many runs tested each item of one kind, by its name.
std::map<std::string, std::uint64_t> counts_of(const std::map<CoverageItem, std::uint64_t>& counts,
                                               CoverageItem::Category of);

/// Returns the lines of single runs, in the order of those runs. Later runs only add to them.
std::vector<TestSummary> lines_of_runs(const SearchRecord& record);

/// A summary of `own_part` does not miss the other shards.
enum class SummaryScope : std::uint8_t { whole_search, own_part };

Summary summarize(const SearchRecord& record, SummaryScope scope = SummaryScope::whole_search);

}  // namespace hearsay::record
