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
  take_turns(tester);
  listener.advanced(1);
  const bool is_finished = tester.must_stop() || !runner.interrupted();
  while (examine_next_failure(tester)) {
  }
  if (is_finished) recorder.finish(tester.must_stop());
  return trial;
}

}  // namespace hearsay::search
