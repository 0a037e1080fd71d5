#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "questions/draft.hpp"
#include "questions/shrink/shrink.hpp"
#include "verdict/failure.hpp"

namespace hearsay::questions {

/// The smallest scenario so far, and its failure.
class Shrinker {
 public:
  enum class End : std::uint8_t {
    fails,  ///< in the same way
    passes,
    unknown,  ///< it is not valid, did not run, judged nothing, or failed in another way
  };

  /// `draft` must be valid, and must fail like `failure`.
  Shrinker(runner::Runner& runner, runner::Listener& listener, Draft draft, verdict::Failure failure);

  Draft draft() const { return draft_; }
  const scenario::Scenario& scenario() const { return scenario_; }
  const verdict::Failure& failure() const { return failure_; }
  std::uint32_t runs() const { return runs_; }

  /// Gives the next steps this much time. `allows_other_losses`: with fewer faults, a loss may show another
  /// cause.
  void begin_stage(std::optional<Duration> most, bool allows_other_losses);
  bool is_over() { return runner_.interrupted() || limit_.interrupted(); }

  /// Goes on with the first of these drafts that fails. Returns the end of each. Several run in parallel, so
  /// some runs may be unnecessary.
  std::vector<End> take_first(const std::vector<Draft>& smaller);
  End take(const Draft& smaller) { return take_first({smaller}).front(); }

  void leave_out_faults();

  /// Clients stay as many for each node.
  Draft with_nodes(NodeId nodes) const;

  /// The key of a fault's length; empty: it has none.
  std::string length_key(std::size_t fault) const;

 private:
  End judge(const scenario::Scenario& scenario, const measure::Outcome& outcome);

  runner::Runner& runner_;
  Draft draft_;
  scenario::Scenario scenario_;
  verdict::Failure failure_;
  bool allows_other_losses_ = false;
  std::uint32_t runs_ = 1;  // with the one that showed the failure
  runner::Stopwatch stopwatch_;
  runner::ProgressLine progress_;
  runner::TimeLimit limit_{
      std::nullopt};  // even a small run may take minutes if its nodes never stop sending
};

/// The first stage, for programs. It makes one thing milder at a time, and keeps the seed.
std::vector<Threshold> ease(Shrinker& shrinker, bool keeps_nodes);

/// The second stage. It also tries other seeds, and other times.
void reduce(Shrinker& shrinker);

}  // namespace hearsay::questions
