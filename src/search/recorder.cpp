#include "search/recorder.hpp"

#include <algorithm>
#include <utility>

namespace hearsay::search {

Recorder::Recorder(record::Record& record, std::uint32_t shard, runner::Runner& runner, TryListener& listener)
    : record_(record), shard_(shard), part_(record.parts[shard]), runner_(runner), listener_(listener) {
  for (const auto& [bug, sighting] : record.total().bugs) bugs_.insert(bug);
}

record::Example* Recorder::example_of(const record::Item& bug) {
  const auto found = record_.examples.find(bug);
  return found == record_.examples.end() ? nullptr : &found->second;
}

void Recorder::plan(const std::vector<std::string>& tests) {
  for (std::size_t place = 0; place < tests.size(); ++place) record_.tests[tests[place]].place = place;
}

void Recorder::leave_out(const std::string& test) {
  if (record::Test& own = record_.tests[test]; own.end == record::Test::End::not_run)
    own.text = "not run: --only leaves it out";
}

void Recorder::leave_uncounted(const std::string& test) {
  record::Test& own = record_.tests[test];
  if (own.end != record::Test::End::not_run) return;
  own.end = record::Test::End::untested;
  own.text = "not chosen; it ran only to measure the program";
}

void Recorder::want(const record::Item& item, const record::Wanted& wanted) {
  record::join(record_.wanted.try_emplace(item, wanted).first->second, wanted);
}

void Recorder::see(const record::Item& bug, const std::string& text, bool is_headline,
                   const std::string& brief) {
  facts_.bugs.try_emplace(
      bug, record::Sighting{1, part_.all_runs + 1, facts_.bugs.size(), is_headline, text, 0, brief});
}

void Recorder::explain(const record::Item& bug, const Test& row, record::Example example) {
  const auto [each, is_first] = record_.examples.try_emplace(bug);
  if (bug.of != record::Item::Of::evidence) example.signature = bug.name;
  example.test = row.name;
  example.shard = shard_;
  example.folder = each->second.folder;
  example.repeat = each->second.repeat;
  each->second = std::move(example);
  if (is_first) listener_.found(bug, row, each->second);
}

void Recorder::end_test(const std::string& name, record::Test test) {
  if (drops_the_run()) return;
  test.at = part_.all_runs + facts_.runs;
  test.facts = facts_;
  record::join(record_.tests[name], test);
  tell(true);
}

void Recorder::end_generated_run(std::uint64_t rounds, std::uint64_t work) {
  if (drops_the_run()) return;
  for (auto& [bug, sighting] : facts_.bugs)
    sighting.drawn_before = Shard{shard_, record_.identity.shards}.piece(rounds - 1);
  record::add(part_.generated, facts_);
  part_.rounds = rounds;
  part_.work = work;
  tell(false);
}

void Recorder::finish(bool has_stopped) {
  part_.is_finished = true;
  part_.has_stopped = has_stopped;
  tell(true);
}

bool Recorder::drops_the_run() {
  const bool has_failed = !facts_.bugs.empty() && facts_.bugs.begin()->first.of == record::Item::Of::failure;
  if (has_failed || !runner_.interrupted()) return false;
  facts_ = {};
  return true;
}

void Recorder::tell(bool has_news) {
  for (const auto& [bug, sighting] : std::exchange(facts_, {}).bugs) has_news |= bugs_.insert(bug).second;
  record_.count_own_runs();
  listener_.recorded(has_news);
}

}  // namespace hearsay::search
