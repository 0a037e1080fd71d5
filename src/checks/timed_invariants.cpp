// An invariant with `within` holds again on each node that is up, at most so long after the last fault has
// ended. servers/invariants.hpp asks the nodes at that moment.

#include <fmt/format.h>

#include <map>
#include <set>

#include "base/shown.hpp"
#include "checks/bounds.hpp"
#include "checks/invariants.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kLateInvariants = "late_invariants";
constexpr std::string_view kSlowInvariants = "slow_invariants";

template <bool kWarns>
bool is_timed_invariant(const scenario::Ask& ask) {
  return ask.within > 0 && ask.only_warns == kWarns;
}

template <bool kWarns>
class TimedInvariants final : public Check {
 public:
  explicit TimedInvariants(const Context& context) : context_(context), history_(context.history) {
    for (NodeId node = 0; node < history_.nodes(); ++node)
      for (const auto& [name, ask] : invariants_of(context.scenario, node))
        if (is_timed_invariant<kWarns>(ask)) decided_[{name, node}] = kEver;
  }

  void observe(const history::Record& record) override {
    if (const auto* inquiry = std::get_if<history::Inquiry>(&record)) take(*inquiry);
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

  void finish(metrics::Programs& found) const override {
    bounds_.report(kFigure, found);
    if (!kWarns && !unknown_.empty()) found.filter_error = unknown_.begin()->second;
    if (!why_unsure_.empty()) found.cannot_judge(kFigure, why_unsure_);
    for (const auto& [asked, finding] : silences_) found.cannot_judge(kFigure, why_silent(asked));
  }

 private:
  using Asked = std::pair<std::string_view, NodeId>;
  using Findings = std::map<Asked, metrics::Finding>;
  static constexpr std::string_view kFigure = kWarns ? kSlowInvariants : kLateInvariants;

  /// Returns when the bounds began to run, or kNever. No other check looks at an invariant that only warns,
  /// so its bound also runs from time 0.
  Tick start() const {
    return kWarns && !history_.disturbances().has_any() ? 0 : history_.disturbances().calm_since();
  }

  bool is_open(const Asked& asked) const {
    return history_.is_up(asked.second) && decided_.at(asked) < start();
  }

  /// A death may break the invariant some time after the members have agreed on it. Without "members", only
  /// the invariant shows that a node has noticed a death.
  bool may_break_later(const Asked& asked) const {
    return history_.is_any_down() && (has_new_death_ || !scenario::has_members(context_.scenario)) &&
           !(broken_.contains(asked) && broken_.at(asked) >= start());
  }

  /// A node that gives no answer at the bound is late, once an answer has shown that the request can work.
  void take(const history::Inquiry& inquiry) {
    const auto own = decided_.find({inquiry.invariant, inquiry.node});
    if (own == decided_.end() || !history_.has_begun() || inquiry.asked < start()) return;
    const scenario::Ask& ask = invariants_of(context_.scenario, inquiry.node).find(inquiry.invariant)->second;
    if (history_.phase().phase >= history::Phase::end && !ask.is_always) return;  // A relapse only warns.
    const bool is_due = inquiry.asked >= start() + ask.within;
    if (inquiry.holds == false) broken_[own->first] = inquiry.asked;
    own->second = is_due || (inquiry.holds == true && !may_break_later(own->first)) ? inquiry.asked : kEver;
    if (auto silence = inquiry.holds ? silences_.extract(own->first) : Findings::node_type())
      context_.found.add(kFigure, std::move(silence.mapped()));
    if (is_due && inquiry.has_filter_error)
      unknown_.emplace(own->first, fmt::format("the invariant {} is unknown at its bound: {}",
                                               quote(inquiry.invariant), inquiry.failure));
    if (!is_due || inquiry.has_filter_error || inquiry.holds == true ||
        (ask.is_always && !inquiry.is_excepted) || !late_.emplace(own->first, start()).second)
      return;
    metrics::Finding finding = finding_of(
        inquiry, ask,
        fmt::format("at {}, though it must hold within {} after {}", shown_time(inquiry.at),
                    format_duration(ask.within),
                    history_.disturbances().has_any() ? "the faults, which ended at " + shown_time(start())
                                                      : "the start"));
    finding.flaw = {"late-invariant", "the invariant should hold again in the time that \"within\" allows"};
    finding.old_mark.reset();
    if (inquiry.holds)
      context_.found.add(kFigure, std::move(finding));
    else
      silences_.emplace(own->first, std::move(finding));
  }

  static std::string why_silent(const Asked& asked) {
    return fmt::format("node {} gave no answer to the invariant {}", asked.second, quote(asked.first));
  }

  /// Notes which bounds the wait of a round, or the last one, has judged on all nodes that are up.
  void end_wait() {
    std::set<std::string> judged;
    std::map<std::string, std::string> misses;
    for (const auto& [asked, at] : decided_) {
      const std::string bound = bound_of_invariant(asked.first);
      if (start() == kNever || !history_.is_up(asked.second)) {
        bounds_.miss(bound,
                     start() == kNever ? history_.disturbances().why_never_calm() : "its nodes are down");
      } else if (is_open(asked)) {
        why_unsure_ =
            fmt::format("the recovery period ended before the bound of the invariant {}", quote(asked.first));
        misses[bound] = why_unsure_;
      } else if (unknown_.contains(asked)) {
        misses[bound] = why_unsure_ = unknown_.at(asked);
      } else if (silences_.contains(asked)) {
        misses[bound] = why_silent(asked);
      } else {
        judged.insert(bound);
      }
    }
    for (const std::string& bound : judged)
      if (!misses.contains(bound)) bounds_.judge(bound);
    for (const auto& [bound, why] : misses) bounds_.miss(bound, why);
    has_new_death_ = false;
  }

  Context context_;
  const history::History& history_;
  std::map<Asked, Tick> decided_;  // The last question came then, if it held or was due. Else this is kEver.
  std::set<std::pair<Asked, Tick>> late_;  // Each wait gives one finding for each node and invariant.
  std::map<Asked, Tick> broken_;           // The last question that found it broken came at this time.
  Findings silences_;
  std::map<Asked, std::string> unknown_;  // A jq filter has failed at the bound.
  JudgedBounds bounds_;
  std::string why_unsure_;
  bool has_new_death_ = false;  // A node has died for good in this round.
};

template <bool kWarns>
bool has_timed_invariants(const scenario::Scenario& scenario) {
  return has_invariants(scenario, is_timed_invariant<kWarns>);
}

}  // namespace

Kind timed_invariants() {
  return {
      .name = "timed invariants",
      .figures = {{.name = kLateInvariants,
                   .meaning = "invariants that did not hold again \"within\" their time, once for each node",
                   .plain = "invariants recover in time",
                   .gravity = 1,
                   .title = "Node {node} violates an invariant for too long",
                   .is_optional = true}},
      .applies = has_timed_invariants<false>,
      .needs = "this needs a server with \"within\" in one of [nodes.invariants]",
      .make = make<TimedInvariants<false>>};
}

Kind warning_timed_invariants() {
  Figure figure =
      wished(kSlowInvariants, "the same for invariants with severity = \"warn\"",
             "warn-only invariants recover in time", "Node {node} violates an invariant for too long",
             "no invariant with \"within\" only warns");
  figure.state = Figure::State::seen;
  return {.name = "timed invariants that warn",
          .figures = {figure},
          .applies = has_timed_invariants<true>,
          .make = make<TimedInvariants<true>>};
}

}  // namespace hearsay::checks
