#pragma once

// The common implementation of the faults that take nodes down: `kill`, `stop` and `power-off`.

#include <memory>
#include <string_view>
#include <vector>

#include "base/random_duration.hpp"
#include "faults/fault.hpp"
#include "faults/restarts.hpp"

namespace hearsay::faults {

/// Reads a `Takedown` from the parameters of a rule. Parameters that the rule's kind does not have keep their
/// defaults.
Takedown takedown_of(const scenario::Fault& rule, Takedown::Mode how);

/// Draws how long each node stays down, as `restart_after` says.
class DowntimeSampler {
 public:
  explicit DowntimeSampler(const Context& context)
      : model_(context.rule.get<DurationModel>(kRestart)),
        random_(model_),
        key_(context.key.with("downtimes")) {}

  bool vary() const { return model_.low != model_.high; }

  Duration next() { return random_.of(key_.block(drawn_++, 0, 0, 0)[0]); }

 private:
  DurationModel model_;
  RandomDuration random_;
  RandomKey key_;
  std::uint32_t drawn_ = 0;
};

/// Returns a fault that takes its nodes down at each opening of its window. If the rule has `restart_after`,
/// each node restarts that long after it has exited.
std::unique_ptr<NodeFault> make_takedown_fault(const Context& context, Takedown::Mode how);

/// Returns the parameters that these kinds share, plus the kind's extra parameter `own`. `states` are the
/// choices for the key `state`, and the first is the default.
std::vector<Parameter> parameters_of_takedown(std::vector<std::string_view> states, const Parameter& own);

/// Returns a variant of the rule after which the node keeps its address and all its files, including unsynced
/// ones. See `Kind::without_tolerance`.
scenario::Fault with_data_and_address_kept(scenario::Fault rule);

/// A value for `FaultGenerator::fits`: whether the search may restart the program. Servers may always be
/// restarted. Other programs speak the protocol of the test tool Maelstrom, and need not survive a restart
/// unless the user declares them durable.
inline bool may_restart(const GeneratorContext& generator_context) {
  return generator_context.program.server || generator_context.is_durable;
}

inline const Parameter kMoment = Parameter::choice(
    "moment", {"exact", "busy"},
    "busy: a program in virtual time dies at one of its next writes, within 100ms; a server within 2s");
inline const Parameter kGrace =
    Parameter::duration("grace", "30s", {0}, "a node that has not left within this time is killed");

}  // namespace hearsay::faults
