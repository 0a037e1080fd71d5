// Checks the invariants with the key `within`: each must hold again on every running node at most that long
// after the last fault has ended. harness/servers/invariants.hpp queries the nodes at that deadline.

#include <fmt/format.h>

#include <map>
#include <set>

#include "base/formatting.hpp"
#include "checks/bounds.hpp"
#include "checks/invariants.hpp"
#include "checks/unobserved.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kLateInvariants = "late_invariants";
constexpr std::string_view kSlowInvariants = "slow_invariants";

template <bool kWarns>
bool is_timed_invariant(const scenario::RequestSpec& request) {
  return request.within > 0 && request.only_warns == kWarns;
}

template <bool kWarns>
class TimedInvariants final : public Check {
 public:
  explicit TimedInvariants(const Context& context) : Check(context) {
    for (NodeId node = 0; node < history_.nodes(); ++node)
      for (const auto& [name, ask] : invariants_of(context.scenario, node))
        if (is_timed_invariant<kWarns>(ask)) decided_[{name, node}] = kBeforeAllTime;
  }

  void observe(const history::HistoryEvent& record) override {
    if (const auto* reply = std::get_if<history::InvariantReply>(&record)) take(*reply);
    if (const auto* change = history::going_down(record))
      has_new_death_ |= !change->comes_back && !change->is_restarted;
    if (const auto* round = std::get_if<history::Round>(&record); round != nullptr && !round->is_settling)
      end_wait();
    if (history::enters(record, history::Phase::end)) end_wait();
  }

  bool is_timing() const override {
    return history_.is_waiting() && start() != kNever &&
           std::ranges::any_of(decided_, [this](const auto& each) { return is_open(each.first); });
  }

  void finish(metrics::ProgramResult& run_result) const override {
    bounds_.report(kMetric, run_result);
    if (!kWarns && !unknown_.empty()) note_unobserved(run_result, unknown_.begin()->second);
    if (!why_unsure_.empty()) run_result.cannot_evaluate(kMetric, why_unsure_);
    for (const auto& [asked, finding] : silences_) run_result.cannot_evaluate(kMetric, why_silent(asked));
  }

 private:
  using Asked = std::pair<std::string_view, NodeId>;
  using Findings = std::map<Asked, metrics::Finding>;
  static constexpr std::string_view kMetric = kWarns ? kSlowInvariants : kLateInvariants;

  /// Returns the time from which `within` is measured, or `kNever`. For an invariant that only warns, that is
  /// time 0 until the first fault, since no other check covers such an invariant.
  Tick start() const {
    return kWarns && !history_.disturbances().has_any() ? 0 : history_.disturbances().fault_free_since();
  }

  bool is_open(const Asked& asked) const {
    return history_.is_up(asked.second) && decided_.at(asked) < start();
  }

  /// Whether an invariant that holds now may still be violated as a result of a node's death. If so, the run
  /// waits until the invariant has been violated and holds again, or until `within` has expired. Such a
  /// violation can come some time after the membership views have shown the death. And if the description has
  /// no `members` request, only the invariant shows that a node has noticed a death at all.
  bool may_break_later(const Asked& asked) const {
    return history_.is_any_down() && (has_new_death_ || !scenario::has_members(context_.scenario)) &&
           !(broken_.contains(asked) && broken_.at(asked) >= start());
  }

  /// Evaluates one result of an invariant. A node that does not respond at the deadline counts as late only
  /// once a later response has shown that the request can work.
  void take(const history::InvariantReply& reply) {
    const auto own = decided_.find({reply.invariant, reply.node});
    if (own == decided_.end() || !history_.has_begun() || reply.asked < start()) return;
    const scenario::RequestSpec& request =
        invariants_of(context_.scenario, reply.node).find(reply.invariant)->second;
    // A violation after the end of the run only warns; invariants.cpp reports it.
    if (history_.phase().phase >= history::Phase::end && !request.is_always) return;
    const bool is_due = reply.asked >= start() + request.within;
    if (reply.holds == false) broken_[own->first] = reply.asked;
    own->second =
        is_due || (reply.holds == true && !may_break_later(own->first)) ? reply.asked : kBeforeAllTime;
    if (auto silence = reply.holds ? silences_.extract(own->first) : Findings::node_type())
      context_.run_result.add(kMetric, std::move(silence.mapped()));
    if (is_due && reply.has_filter_error)
      unknown_.emplace(own->first, fmt::format("the invariant {} is unknown at its bound: {}",
                                               quote(reply.invariant), reply.failure));
    if (!is_due || reply.has_filter_error || reply.holds == true ||
        (request.is_always && !reply.is_excepted) || !late_.emplace(own->first, start()).second)
      return;
    metrics::Finding finding = finding_of(
        reply, request,
        fmt::format("at {}, though it must hold within {} after {}", format_time(reply.at),
                    format_duration(request.within),
                    history_.disturbances().has_any() ? "the faults, which ended at " + format_time(start())
                                                      : "the start"));
    finding.kind = {"late-invariant", "the invariant should hold again in the time that \"within\" allows"};
    if (reply.holds)
      context_.run_result.add(kMetric, std::move(finding));
    else
      silences_.emplace(own->first, std::move(finding));
  }

  static std::string why_silent(const Asked& asked) {
    return fmt::format("node {} gave no answer to the invariant {}", asked.second, quote(asked.first));
  }

  /// Records which deadlines were evaluated on all running nodes during the recovery period that now ends.
  void end_wait() {
    std::set<std::string> evaluated;
    std::map<std::string, std::string> misses;
    for (const auto& [asked, at] : decided_) {
      const std::string bound = bound_of_invariant(asked.first);
      if (start() == kNever || !history_.is_up(asked.second)) {
        bounds_.miss(
            bound, start() == kNever ? history_.disturbances().why_never_fault_free() : "its nodes are down");
      } else if (is_open(asked)) {
        why_unsure_ =
            fmt::format("the recovery period ended before the bound of the invariant {}", quote(asked.first));
        misses[bound] = why_unsure_;
      } else if (unknown_.contains(asked)) {
        misses[bound] = why_unsure_ = unknown_.at(asked);
      } else if (silences_.contains(asked)) {
        misses[bound] = why_silent(asked);
      } else {
        evaluated.insert(bound);
      }
    }
    for (const std::string& bound : evaluated)
      if (!misses.contains(bound)) bounds_.mark_evaluated(bound);
    for (const auto& [bound, why] : misses) bounds_.miss(bound, why);
    has_new_death_ = false;
  }

  // When the latest query was sent, if it was conclusive: the invariant held, or the deadline had passed.
  // Otherwise `kBeforeAllTime`.
  std::map<Asked, Tick> decided_;
  // The violations reported so far, by `start()`, so that each recovery period gives one finding per node and
  // invariant.
  std::set<std::pair<Asked, Tick>> late_;
  std::map<Asked, Tick> broken_;  // When the latest query that found a violation was sent.
  Findings silences_;
  // The reason for each result that is unknown because a jq filter failed at the deadline.
  std::map<Asked, std::string> unknown_;
  EvaluatedBounds bounds_;
  std::string why_unsure_;
  bool has_new_death_ = false;  // Whether a node has died permanently in this round.
};

template <bool kWarns>
bool has_timed_invariants(const scenario::Scenario& scenario) {
  return has_invariants(scenario, is_timed_invariant<kWarns>);
}

}  // namespace

Kind timed_invariants() {
  return {
      .name = "timed invariants",
      .metrics = {{.name = kLateInvariants,
                   .meaning = "invariants that did not hold again \"within\" their time, once for each node",
                   .plain = "invariants recover in time",
                   .priority = 1,
                   .title = "Node {node} violates an invariant for too long",
                   .is_optional = true}},
      .applies = has_timed_invariants<false>,
      .needs = "this needs a server with \"within\" in one of [nodes.invariants]",
      .make = make<TimedInvariants<false>>};
}

Kind warning_timed_invariants() {
  MetricSpec metric =
      advisory(kSlowInvariants, "the same for invariants with severity = \"warn\"",
               "warn-only invariants recover in time", "Node {node} violates an invariant for too long",
               "no invariant with \"within\" only warns");
  metric.state = MetricSpec::State::seen;
  return {.name = "timed invariants that warn",
          .metrics = {metric},
          .applies = has_timed_invariants<true>,
          .make = make<TimedInvariants<true>>};
}

}  // namespace hearsay::checks
