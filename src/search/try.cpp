#include "search/try.hpp"

#include "search/examine.hpp"
#include "search/tester.hpp"
#include "search/turns.hpp"

namespace hearsay::search {

Counterexample* LocalSearchState::first_new() {
  const auto found = std::ranges::find_if(failures, &Counterexample::is_new);
  return found == failures.end() ? nullptr : &*found;
}

LocalSearchState try_program(runner::Runner& runner, const TryPlan& plan, record::SearchRecord& record,
                             TryListener& listener) {
  Recorder recorder(record, plan.shard.value_or(Shard{}).number, runner, listener);
  LocalSearchState trial;
  runner::CountingRunner counting(runner, trial.effort);
  Tester tester = {counting, plan, listener, recorder, trial};
  for (const record::CoverageItem& bug : recorder.bugs())  // The bugs that a resumed shard had found before.
    if (bug.of == record::CoverageItem::Category::failure && !checks::kinds_named_by(bug.name).empty()) {
      tester.confirmer.remember_kinds(bug.name);
      if (!plan.keeps_going) tester.failing_kinds.push_back(checks::kinds_named_by(bug.name));
    }
  take_turns(tester);
  listener.advanced(1);
  const bool is_out_of_time = runner.is_out_of_time() && !tester.must_stop();
  const bool is_finished = tester.must_stop() || is_out_of_time || !runner.interrupted();
  if (is_out_of_time) recorder.leave_rest_untested();
  if (plan.is_by_clock && std::ranges::contains(plan.only, kSearch) && recorder.part().rounds == 0 &&
      is_finished && !tester.must_stop())
    recorder.leave_undecided(std::string(kSearch), std::string(record::kOutOfTime));
  while (examine_next_failure(tester)) {
  }
  if (is_finished) recorder.finish(tester.must_stop() || !tester.failing_kinds.empty());
  return trial;
}

}  // namespace hearsay::search
