#include "store/record/summary.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/formatting.hpp"
#include "base/shard.hpp"
#include "base/units.hpp"

namespace hearsay::record {
namespace {

using Category = CoverageItem::Category;

template <typename Key, typename Value>
std::vector<Value> values_of(std::multimap<Key, Value> sorted) {
  std::vector<Value> values;
  values.reserve(sorted.size());
  for (auto& [key, value] : sorted) values.push_back(std::move(value));
  return values;
}

std::string text_of_reach(const SearchReach& reach) {
  std::string text = fmt::format(
      " with {}{}", reach.min_nodes == reach.max_nodes ? "" : fmt::format("{} to ", reach.min_nodes),
      format_count(reach.max_nodes, "node"));
  if (reach.max_writes > 0) text += fmt::format(", up to {} writes", reach.max_writes);
  if (reach.longest_fault >= kSecond)
    text += ", faults of up to " + format_duration(reach.longest_fault / kSecond * kSecond);
  text += fmt::format("; {} of {} had an effect", reach.steps_that_hit, format_count(reach.steps, "step"));
  for (const auto& [what, wait] : reach.longest_waits)
    text += fmt::format("; {} within {}", what, format_duration(wait));
  if (reach.runs_with_losses > 0)
    text += fmt::format("; {} lost writes", format_count(reach.runs_with_losses, "run"));
  if (reach.agreed_within > 0)
    text += fmt::format("; in the slowest, nodes agreed after more than {} and at most {} without faults",
                        format_duration(reach.agreed_after), format_duration(reach.agreed_within));
  return text;
}

/// Builds the `Summary` of a record.
class SummaryBuilder {
 public:
  SummaryBuilder(const SearchRecord& record, SummaryScope scope) : record_(record), scope_(scope) {
    summary_ = {
        .identity = record.identity,
        .runs = total_.runs,
        .lines = lines_of_runs(record),
        .counts = total_.counts,
        .has_stopped = !record.parts.empty() && count_parts(&ShardRecord::has_stopped) == record.parts.size(),
        .pairs = record.pairs,
        .tested_pairs = counts_of(total_.counts, Category::pair).size()};
  }

  Summary draw() && {
    list_bugs();
    list_generated_runs();
    list_open_tests();
    list_wanted();
    count_tests();
    list_missing_parts();
    if (!summary_.undecided.empty() || !summary_.unfinished.empty())
      summary_.verdict = verdict::Verdict::inconclusive;
    if (summary_.first_new() != nullptr) summary_.verdict = verdict::Verdict::fail;
    return std::move(summary_);
  }

 private:
  std::size_t count_parts(bool ShardRecord::* is_so) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(record_.parts, [&](const auto& each) { return each.second.*is_so; }));
  }

  bool is_finished() const { return count_parts(&ShardRecord::is_finished) == record_.parts.size(); }
  std::uint64_t count_of(const CoverageItem& item) const {
    return total_.counts.contains(item) ? total_.counts.at(item) : 0;
  }
  void add_line(TestSummary line) { summary_.lines.push_back(std::move(line)); }

  /// Fills `summary_.bugs`, in order of first occurrence.
  void list_bugs() {
    std::multimap<std::pair<std::uint64_t, std::uint64_t>, Bug> sorted;
    for (const auto& [item, occurrences] : total_.bugs) {
      Bug bug = {item.of, record_.examples.contains(item) ? record_.examples.at(item) : Reproducer(),
                 occurrences.runs};
      bug.reproducer.signature = item.name;
      for (const auto& [key, example] : record_.examples)
        if (key.of == Category::evidence && example.signature == item.name && bug.is_new())
          bug.more_evidence.push_back(example);
      bug.first_run = record_.first_run(item, generated_, total_);
      sorted.emplace(std::pair(occurrences.at, occurrences.place), std::move(bug));
    }
    summary_.bugs = values_of(std::move(sorted));
    // Shards may disagree on which of two symptoms is the primary one. To avoid cycles, keep `same_as` only
    // if it names an earlier, distinct failure.
    std::set<std::string> distinct;
    for (Bug& bug : summary_.bugs) {
      if (!distinct.contains(bug.reproducer.same_as)) bug.reproducer.same_as.clear();
      if (bug.is_distinct()) distinct.insert(bug.reproducer.signature);
    }
  }

  void list_generated_runs() {
    const std::string test(kGenerated);
    const std::uint64_t unevaluated = generated_.unevaluated;
    const std::string runs = format_count(generated_.passed, "run");
    const std::optional<SearchReach>& reach = generated_.reach;
    if (summary_.has_stopped && generated_.runs + unevaluated > 0) {
      if (std::ranges::none_of(generated_.bugs,
                               [](const auto& each) { return each.first.of == Category::failure; }))
        add_line({TestSummary::End::not_run, test,
                  format_count(generated_.runs, "run") + " showed no further failure"});
    } else if (generated_.passed > 0) {
      add_line({TestSummary::End::passed, test,
                runs + (reach ? text_of_reach(*reach) : " passed") +
                    (unevaluated == 0 ? "" : fmt::format("; {} more ended without a verdict", unevaluated)),
                "",
                runs + (reach ? " with up to " + format_count(reach->max_nodes, "node") : " passed") +
                    (unevaluated == 0 ? "" : fmt::format("; {} more had no verdict", unevaluated))});
    } else if (unevaluated > 0) {
      const bool could_not_start = std::ranges::any_of(
          generated_.bugs, [](const auto& each) { return each.first.name == kCannotRun; });
      add_line({TestSummary::End::untested, test,
                generated_.fallen > 0 ? "no run came to a verdict: crashes left no cluster to check"
                : could_not_start
                    ? "no run came to a verdict, since a cluster could not start"
                    : "no run came to a verdict; give it more --runs, or more time with --for"});
    }
  }

  /// Adds a line for each test that never ran, and collects the tests without a verdict. If crashes that
  /// `[[known]]` accepts kept the search from evaluating any fault, the tests with those crashes count as
  /// undecided.
  void list_open_tests() {
    const bool has_evaluated_nothing =
        summary_.first_new() == nullptr &&
        (total_.passed == 0 || counts_of(total_.counts, Category::fault).empty());
    const char* const why = count_parts(&ShardRecord::has_stopped) > 0 ? "not run, because of a failure"
                            : is_finished() ? "not run: the search left it out"
                                            : "not run: the search is not finished";
    std::multimap<std::uint64_t, std::string> by_place;
    for (const auto& [name, test] : record_.tests) by_place.emplace(test.place, name);
    for (const std::string& name : values_of(std::move(by_place))) {
      const TestRecord& test = record_.tests.at(name);
      const bool is_covered =
          !test.stands_for.empty() &&
          std::ranges::all_of(test.stands_for, [this](auto& each) { return count_of(each) > 0; });
      const bool has_no_runs =
          name == kGenerated && total_.runs == 0 && is_finished() && summary_.undecided.empty();
      if ((test.end == TestRecord::End::undecided && !is_covered) || has_no_runs ||
          (has_evaluated_nothing && (name == kGenerated ? generated_ : test.counts).fallen > 0))
        summary_.undecided.push_back(name);
      if (test.end == TestRecord::End::not_run &&
          (name != kGenerated || generated_.runs + generated_.unevaluated == 0))
        add_line({TestSummary::End::not_run, name, test.text.empty() ? why : test.text});
    }
  }

  /// Compares what the search should test (`SearchRecord::wanted`) with what its runs tested. Unused
  /// `[[known]]` entries, assertions that never held, and untested required features are reported only after
  /// all runs have finished.
  void list_wanted() {
    std::multimap<std::uint64_t, std::pair<CoverageItem, SearchGoal>> by_place;
    for (const auto& each : record_.wanted) by_place.emplace(each.second.place, each);
    const bool has_all_runs =
        (scope_ == SummaryScope::own_part ? is_finished() : record_.missing().empty()) &&
        count_parts(&ShardRecord::has_stopped) == 0;
    const bool is_complete = has_all_runs && record_.missing().empty();
    std::vector<std::string> unmet;
    std::uint64_t assertions = 0;
    for (const auto& [item, wanted] : values_of(std::move(by_place))) {
      const bool is_open = wanted.is_claim ? count_of(item) == record_.parts.size() : count_of(item) == 0;
      if (item.of == Category::check && !is_open) summary_.checks.push_back(wanted.what);
      if (item.of == Category::caveat) summary_.caveats.push_back(item.name);
      if (item.of == Category::entry) {
        if (is_open && has_all_runs && !total_.bugs.contains({Category::warning, item.name}))
          warn(kUnusedEntry, "known", wanted.what);
      } else if (item.of == Category::assertion && wanted.is_claim) {
        if (is_open) warn(kNeverHeld, "sometimes", wanted.what);
      } else if (item.of == Category::assertion) {
        ++assertions;
        if (is_open) unmet.push_back(quoted_output(item.name));
      } else if (is_open && is_complete && item.name.starts_with(kPromise)) {
        list_open_promise(wanted);
      } else if (is_open && !wanted.needs.empty()) {
        summary_.gaps.push_back({item, wanted.what, wanted.needs});
      }
    }
    if (has_all_runs && assertions > 0)
      list_assertions(std::move(unmet), format_count(assertions, "assertion"));
  }

  void list_open_promise(const SearchGoal& wanted) {
    const std::string test = "promises";
    if (!std::ranges::contains(summary_.undecided, test)) summary_.undecided.push_back(test);
    add_line({TestSummary::End::untested, test,
              fmt::format("not tested: {} needs {}", wanted.what, wanted.needs)});
  }

  void list_assertions(std::vector<std::string> unmet, const std::string& all) {
    constexpr std::size_t kMaxNamed = 50;
    const std::size_t count = unmet.size();
    const std::string all_held = fmt::format("each of {} held in some run", all);
    if (count == 0) return add_line({TestSummary::End::passed, "sometimes", all_held, "", all_held});
    if (count > kMaxNamed) unmet.resize(kMaxNamed), unmet.emplace_back("and more");
    warn(kNeverHeld, "sometimes",
         fmt::format("{} of {} never held, so no run tested {}: {}", count, all,
                     count == 1 ? "this case" : "these cases", fmt::join(unmet, ", ")));
  }

  void warn(std::string_view signature, const std::string& test, const std::string& text) {
    add_line({TestSummary::End::warning, test, text, std::string(signature)});
    if (!summary_.bugs.empty() && summary_.bugs.back().reproducer.signature == signature)
      ++summary_.bugs.back().runs;
    else
      summary_.bugs.push_back({Category::warning, {std::string(signature), "", test, text}, 1, total_.runs});
  }

  void count_tests() {
    std::map<std::string, std::set<TestSummary::End>> ends;
    for (const TestSummary& line : summary_.lines)
      if (line.test == kGenerated || (line.test != kShrinking && record_.tests.contains(line.test)))
        ends[line.test].insert(line.end);
    TestCounts& counts = summary_.tests;
    for (const auto& [test, own] : ends)
      ++(own.contains(TestSummary::End::failed)    ? counts.failed
         : own.contains(TestSummary::End::warning) ? counts.warned
         : own.contains(TestSummary::End::passed)  ? counts.passed
                                                   : counts.skipped);
  }

  void list_missing_parts() {
    const std::vector<std::uint32_t> missing = record_.missing();
    if (scope_ == SummaryScope::own_part) {
      if (!is_finished()) summary_.unfinished = "the search was interrupted";
    } else if (!missing.empty()) {
      summary_.unfinished = fmt::format("part{} {} of {}", missing.size() > 1 ? "s" : "", as_ranges(missing),
                                        record_.identity.shards);
      add_line({TestSummary::End::untested, std::string(kGenerated),
                "missing or unfinished: " + summary_.unfinished});
    }
  }

  const SearchRecord& record_;
  SummaryScope scope_;
  RunCounts generated_ = record_.generated();
  RunCounts total_ = record_.total();
  Summary summary_;
};

}  // namespace

const Bug* Summary::first_new() const {
  const auto found = std::ranges::find_if(bugs, &Bug::is_distinct);
  return found == bugs.end() ? nullptr : &*found;
}

const Bug* Summary::warning(std::string_view signature) const {
  const auto found = std::ranges::find_if(
      bugs, [&](const Bug& each) { return each.warns() && each.reproducer.signature == signature; });
  return found == bugs.end() ? nullptr : &*found;
}

std::map<std::string, std::uint64_t> counts_of(const std::map<CoverageItem, std::uint64_t>& counts,
                                               CoverageItem::Category of) {
  std::map<std::string, std::uint64_t> by_name;
  for (const auto& [item, count] : counts)
    if (item.of == of) by_name[item.name] = count;
  return by_name;
}

/// A signature gets a result line under the test that first showed it, and another under each fixed test
/// whose main result it is.
std::vector<TestSummary> lines_of_runs(const SearchRecord& record) {
  const RunCounts total = record.total();
  std::multimap<std::tuple<std::uint64_t, std::uint64_t, std::uint64_t>, TestSummary> sorted;
  std::set<CoverageItem> reported;
  const auto add_bugs = [&](const std::string& test, const RunCounts& counts, std::uint64_t index) {
    for (const auto& [item, occurrences] : counts.bugs) {
      const bool is_first = occurrences.at == total.bugs.at(item).at && reported.insert(item).second;
      if (is_first || occurrences.is_headline)
        sorted.emplace(
            std::tuple(occurrences.at, index, occurrences.place),
            TestSummary{item.of == Category::failure ? TestSummary::End::failed : TestSummary::End::warning,
                        test, occurrences.text, item.name, occurrences.brief});
    }
  };
  for (const auto& [name, test] : record.tests) {
    if (test.end != TestRecord::End::not_run && test.end != TestRecord::End::flawed)
      sorted.emplace(std::tuple(test.at, test.place, 0),
                     TestSummary{test.end == TestRecord::End::passed ? TestSummary::End::passed
                                                                     : TestSummary::End::untested,
                                 name, test.text, "", test.brief});
    add_bugs(name, test.counts, test.place);
  }
  add_bugs(std::string(kGenerated), record.generated(), record.tests.size());
  return values_of(std::move(sorted));
}

Summary summarize(const SearchRecord& record, SummaryScope scope) {
  return SummaryBuilder(record, scope).draw();
}

}  // namespace hearsay::record
