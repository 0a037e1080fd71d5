#pragma once

// Collects the facts of the run that is being judged, and adds them to the record as a whole. So a part that
// is saved at any moment has no half of a run, and a shard that goes on counts no run twice.

#include <cstdint>
#include <string>
#include <vector>

#include "search/try.hpp"
#include "store/record/record.hpp"

namespace hearsay::search {

class Recorder {
 public:
  /// All arguments must outlive it.
  Recorder(record::SearchRecord& record, std::uint32_t shard, runner::Runner& runner, TryListener& listener);

  const record::ShardRecord& part() const { return part_; }
  bool has(const record::CoverageItem& bug) const { return bugs_.contains(bug); }
  const std::set<record::CoverageItem>& bugs() const { return bugs_; }
  bool has_new_failure() const {
    return !bugs_.empty() && bugs_.begin()->of == record::CoverageItem::Category::failure;
  }

  /// Returns null if there is none.
  record::Reproducer* reproducer_of(const record::CoverageItem& bug);

  /// Notes the tests that should run, in their order.
  void plan(const std::vector<std::string>& tests);

  /// Notes that the user has not chosen a planned test.
  void leave_out(const std::string& test);

  /// Notes that a test has run, although the plan leaves it out.
  void leave_uncounted(const std::string& test);

  /// Notes that the time has ended before the fixed tests that have no result yet.
  void leave_rest_untested();

  /// Notes that a test has no verdict, unless it finds a bug.
  void leave_undecided(const std::string& test, const std::string& why);

  void want(const record::CoverageItem& item, const record::SearchGoal& wanted);
  void set_conditions(const std::string& conditions) { record_.conditions = conditions; }
  void set_pairs(std::uint64_t pairs) { record_.pairs = pairs; }

  /// Returns the facts of the present run.
  record::RunCounts& facts() { return counts_; }

  /// Notes that the present run shows a signature.
  void see(const record::CoverageItem& bug, const std::string& text, bool is_headline,
           const std::string& brief = "");

  /// Gives a signature its example. If it had one, the place to look stays the same.
  void explain(const record::CoverageItem& bug, const Test& entry, record::Reproducer reproducer);

  /// Gives a failure of earlier runs another signature.
  void rename(const std::string& from, const std::string& to);

  // After an interruption, these two drop the run, unless it has shown a new failure.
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
  std::set<record::CoverageItem> bugs_;  // The record has these.
  record::RunCounts counts_;
};

}  // namespace hearsay::search
