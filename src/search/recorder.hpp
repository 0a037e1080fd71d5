#pragma once

// Collects the facts of the run that is being evaluated, and adds them to the search record atomically. So a
// shard's record can be saved at any moment without a partial run, and a resumed shard counts no run twice.

#include <cstdint>
#include <string>
#include <vector>

#include "search/try.hpp"
#include "store/record/record.hpp"

namespace hearsay::search {

class Recorder {
 public:
  /// All referenced arguments must outlive this object.
  Recorder(record::SearchRecord& record, std::uint32_t shard, runner::Runner& runner, TryListener& listener);

  const record::ShardRecord& part() const { return part_; }
  bool has(const record::CoverageItem& bug) const { return bugs_.contains(bug); }
  const std::set<record::CoverageItem>& bugs() const { return bugs_; }
  bool has_new_failure() const {
    return !bugs_.empty() && bugs_.begin()->of == record::CoverageItem::Category::failure;
  }

  /// Returns the reproducer of a bug (the saved run that shows it, with its description), or null if there is
  /// none.
  record::Reproducer* reproducer_of(const record::CoverageItem& bug);

  /// Records the tests that should run, in their order.
  void plan(const std::vector<std::string>& tests);

  /// Records that `--only` excludes a planned test.
  void leave_out(const std::string& test);

  /// Records that a test which `--only` excludes has run only to measure the program.
  void leave_uncounted(const std::string& test);

  /// Records that the time ran out for the fixed tests that have no result yet.
  void leave_rest_untested();

  /// Records that a test has no verdict. A bug that the test finds overrides this.
  void leave_undecided(const std::string& test, const std::string& why);

  void want(const record::CoverageItem& item, const record::SearchGoal& wanted);
  void set_conditions(const std::string& conditions) { record_.conditions = conditions; }
  void set_pairs(std::uint64_t pairs) { record_.pairs = pairs; }

  /// Returns what the current run adds to the record, such as its bugs and coverage counts, for callers to
  /// fill in.
  record::RunCounts& facts() { return counts_; }

  /// Records that the current run shows a signature.
  void see(const record::CoverageItem& bug, const std::string& text, bool is_headline,
           const std::string& brief = "");

  /// Sets the reproducer of a signature. If it replaces an earlier one, the new one takes over that one's
  /// output directory and its command for repeating the run.
  void explain(const record::CoverageItem& bug, const Test& entry, record::Reproducer reproducer);

  /// Changes the signature of a failure that is already recorded.
  void rename(const std::string& from, const std::string& to);

  // `end_test` and `end_generated_run` add the current run to the record. After an interruption they discard
  // it, unless it has shown a new failure.
  void end_test(const std::string& name, record::TestRecord test);
  void end_generated_run(std::uint64_t rounds, std::uint64_t work);

  void finish(bool has_stopped);

 private:
  bool drops_the_run();
  void notify(bool has_news);

  record::SearchRecord& record_;
  std::uint32_t shard_;
  record::ShardRecord& part_;
  runner::Runner& runner_;
  TryListener& listener_;
  std::set<record::CoverageItem> bugs_;  // The signatures that the record already has.
  record::RunCounts counts_;
};

}  // namespace hearsay::search
