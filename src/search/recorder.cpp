#include "search/recorder.hpp"

#include <utility>

namespace hearsay::search {

Recorder::Recorder(record::SearchRecord& record, std::uint32_t shard, runner::Runner& runner,
                   TryListener& listener)
    : record_(record), shard_(shard), part_(record.parts[shard]), runner_(runner), listener_(listener) {
  for (const auto& [bug, occurrences] : record.total().bugs) bugs_.insert(bug);
}

record::Reproducer* Recorder::reproducer_of(const record::CoverageItem& bug) {
  const auto found = record_.examples.find(bug);
  return found == record_.examples.end() ? nullptr : &found->second;
}

void Recorder::plan(const std::vector<std::string>& tests) {
  for (std::size_t index = 0; index < tests.size(); ++index) record_.tests[tests[index]].place = index;
}

void Recorder::leave_out(const std::string& test) {
  if (record::TestRecord& own = record_.tests[test]; own.end == record::TestRecord::End::not_run)
    own.text = "not run: --only leaves it out";
}

void Recorder::leave_uncounted(const std::string& test) {
  record::TestRecord& own = record_.tests[test];
  if (own.end != record::TestRecord::End::not_run) return;
  own.end = record::TestRecord::End::untested;
  own.text = "not chosen; it ran only to measure the program";
}

void Recorder::leave_rest_untested() {
  for (auto& [name, test] : record_.tests)
    if (test.end == record::TestRecord::End::not_run && test.text.empty() && name != record::kGenerated)
      leave_undecided(name, std::string(record::kOutOfTime));
}

void Recorder::leave_undecided(const std::string& test, const std::string& why) {
  record::join(record_.tests[test], {record::TestRecord::End::undecided, why});
}

void Recorder::want(const record::CoverageItem& item, const record::SearchGoal& wanted) {
  record::join(record_.wanted.try_emplace(item, wanted).first->second, wanted);
}

void Recorder::see(const record::CoverageItem& bug, const std::string& text, bool is_headline,
                   const std::string& brief) {
  counts_.bugs.try_emplace(
      bug, record::Occurrences{1, part_.all_runs + 1, counts_.bugs.size(), is_headline, text, 0, brief});
}

void Recorder::explain(const record::CoverageItem& bug, const Test& test, record::Reproducer reproducer) {
  const auto [each, is_first] = record_.examples.try_emplace(bug);
  reproducer.signature = bug.name;
  reproducer.test = test.name;
  reproducer.shard = shard_;
  reproducer.directory = each->second.directory;
  reproducer.repeat = each->second.repeat;
  each->second = std::move(reproducer);
  if (is_first) listener_.found(bug, test, each->second);
}

void Recorder::rename(const std::string& from, const std::string& to) {
  record_.rename_failure(from, to);
  bugs_.erase({record::CoverageItem::Category::failure, from});
  bugs_.insert({record::CoverageItem::Category::failure, to});
  record_.count_own_runs();
}

void Recorder::end_test(const std::string& name, record::TestRecord test) {
  if (drops_the_run()) return;
  test.at = part_.all_runs + counts_.runs;
  test.counts = counts_;
  record::join(record_.tests[name], test);
  notify(true);
}

void Recorder::end_generated_run(std::uint64_t rounds, std::uint64_t work) {
  if (drops_the_run()) return;
  for (auto& [bug, occurrences] : counts_.bugs)
    occurrences.drawn_before = Shard{shard_, record_.identity.shards}.piece(rounds - 1);
  record::add(part_.generated, counts_);
  part_.rounds = rounds;
  part_.work = work;
  notify(false);
}

void Recorder::finish(bool has_stopped) {
  part_.is_finished = true;
  part_.has_stopped = has_stopped;
  notify(true);
}

bool Recorder::drops_the_run() {
  const bool has_failed =
      !counts_.bugs.empty() && counts_.bugs.begin()->first.of == record::CoverageItem::Category::failure;
  if (has_failed || !runner_.interrupted()) return false;
  counts_ = {};
  return true;
}

void Recorder::notify(bool has_news) {
  for (const auto& [bug, occurrences] : std::exchange(counts_, {}).bugs) has_news |= bugs_.insert(bug).second;
  record_.count_own_runs();
  listener_.recorded(has_news);
}

}  // namespace hearsay::search
