// Checks that each of the user's invariants holds on each running node: at the end of the run or, with the
// key `always`, at all times.

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <utility>
#include <variant>

#include "base/formatting.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/invariants.hpp"
#include "checks/time_to_hold.hpp"
#include "checks/unobserved.hpp"

namespace hearsay::checks {

const scenario::RequestSpecs& invariants_of(const scenario::Scenario& scenario, NodeId node) {
  return scenario::server_of(scenario.programs, node).invariants;
}

bool has_invariants(const scenario::Scenario& scenario,
                    bool (*is_such)(const scenario::RequestSpec& request)) {
  for (NodeId node = 0; scenario.programs.server && node < scenario.cluster.nodes; ++node)
    for (const auto& [name, ask] : invariants_of(scenario, node))
      if (is_such(ask)) return true;
  return false;
}

/// The signature includes the response only if that states a reason: the output of a failed command, or a
/// response of mostly plain words. Any other response is state, which differs from run to run.
metrics::Finding finding_of(const history::InvariantReply& reply, const scenario::RequestSpec& request,
                            const std::string& when) {
  const std::string_view first = reply.response.substr(0, reply.response.find('\n'));
  const bool is_command = request.form == scenario::RequestSpec::Form::run && request.match.empty();
  const bool has_reason = !first.empty() && (is_command || 2 * phrase_of(first).size() > first.size());
  std::string response(reply.response);
  std::ranges::replace(response, '\n', ' ');
  return {
      .text = fmt::format("node {} violates the invariant {} {}: {}", reply.node, quote(reply.invariant),
                          when, response.empty() ? std::string(reply.failure) : quoted_output(response)),
      .kind = {"invariant", request.is_always
                                ? "the invariant should hold on each node at any time"
                                : "the invariant should hold on each node once the cluster has converged"},
      .node = reply.node,
      .at = reply.at,
      .scope = {{metrics::Symptom::missing_data}},
      .counts_as = fmt::format("{} {}", reply.node, reply.invariant),
      .request = std::string(reply.invariant),
      .mark = std::string(reply.invariant) +
              (has_reason ? ": " + masked(is_command ? first : phrase_of(first)) : "")};
}

namespace {

std::string why_unanswered(const history::InvariantReply& reply) {
  if (reply.has_filter_error)
    return fmt::format("the invariant {} is unknown on node {}: {}", quote(reply.invariant), reply.node,
                       reply.failure);
  return fmt::format("node {} gave no answer to the invariant {}: {}", reply.node, quote(reply.invariant),
                     reply.failure);
}

constexpr std::string_view kLapses = "lapses";

/// Whether the invariant is checked at the end of the run. That includes an `always` invariant with the key
/// `except`, which suspends it after certain steps: it must hold again by the end.
bool must_hold_in_the_end(const scenario::RequestSpec& request) {
  return !request.only_warns && (!request.is_always || !request.except.empty());
}

template <bool kWarns>
bool must_always_hold(const scenario::RequestSpec& request) {
  return request.is_always && request.only_warns == kWarns;
}

/// Checks the invariants that must hold once the cluster has recovered.
class EventualInvariants final : public Check {
 public:
  explicit EventualInvariants(const Context& context) : Check(context), time_(context) {}

  void observe(const history::HistoryEvent& record) override {
    time_.observe(record);
    const auto* round = std::get_if<history::Round>(&record);
    if (const auto* reply = std::get_if<history::InvariantReply>(&record))
      take(*reply);
    else if (const auto* change = history::going_down(record))
      std::erase_if(last_, [&](const auto& each) { return each.first.second == change->node; });
    else if (history::enters(record, history::Phase::wait) || (round != nullptr && !round->is_settling))
      last_.clear();
  }

  Tick settles() const override { return !history_.needs_state() || all_hold() ? 0 : kNever; }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (last_.empty()) run_result.cannot_evaluate(kBroken, "no node was up to answer the invariants");
    time_.measure(kInvariantTime, run_result);
    for (const auto& [key, last] : last_) {
      if (!last.why_not.empty()) run_result.cannot_evaluate(kBroken, last.why_not);
      if (!last.broken) continue;
      metrics::Finding finding = *last.broken;
      finding.at = history_.phase().at;
      run_result.add(kBroken, std::move(finding));
    }
  }

  /// An invariant that was violated during the recovery period may be violated again when a timer fires, so
  /// it is watched for `kRelapseWatchTime`.
  Tick watches_until() const override {
    return broken_at_ && settles() == 0 ? *broken_at_ + kRelapseWatchTime : 0;
  }

  /// A violation after the end of the run has had no recovery period, so it only warns. But if it lasts until
  /// Hearsay stops watching, the run is inconclusive.
  void finish(metrics::ProgramResult& run_result) const override {
    for (const auto& [name, relapse] : relapses_) run_result.add(kWarning, relapse);
    for (const auto& [key, finding] : still_broken_)
      if (entry_for(finding, scenario_.search, scenario_.faults).empty())
        note_unobserved(
            run_result, scenario_, kBroken,
            fmt::format("the invariant {} broke again on node {}, and was still broken at {}, when Hearsay "
                        "stopped watching. A longer \"length\" in [run] shows whether it stays so",
                        quote(key.first), key.second, format_time(finding.at)));
  }

 private:
  struct Last {
    std::optional<metrics::Finding> broken = {};
    std::string why_not = {};  // Set if the node did not respond: the reason.
  };

  bool all_hold() const {
    std::size_t wanted = 0;
    for (NodeId node = 0; node < history_.nodes(); ++node)
      for (const auto& [name, ask] : invariants_of(scenario_, node))
        wanted += must_hold_in_the_end(ask) && history_.is_up(node) ? 1U : 0U;
    const auto holds = [](const auto& each) { return !each.second.broken && each.second.why_not.empty(); };
    return last_.size() == wanted && std::ranges::all_of(last_, holds);
  }

  void take(const history::InvariantReply& reply) {
    const auto& [name, ask] = *invariants_of(scenario_, reply.node).find(reply.invariant);
    if (!must_hold_in_the_end(ask)) return;
    if (history_.phase().phase >= history::Phase::end) return note_relapse(reply, name, ask);
    if (history_.phase().phase == history::Phase::wait && reply.holds == false) broken_at_ = reply.at;
    Last& last = last_[{name, reply.node}] = {};
    if (!reply.holds)
      last.why_not = why_unanswered(reply);
    else if (!*reply.holds && (!ask.is_always || reply.is_excepted))
      last.broken = finding_of(reply, ask, "at the end");
    time_.take_sample(reply.at, last.broken || !reply.holds, all_hold());
  }

  void note_relapse(const history::InvariantReply& reply, std::string_view name,
                    const scenario::RequestSpec& request) {
    if (reply.holds == true) still_broken_.erase({name, reply.node});
    if (reply.holds != false || history_.phase().phase != history::Phase::end || settles() != 0) return;
    if (request.is_always && !reply.is_excepted) return;  // The check `AlwaysInvariants` reports this case.
    still_broken_.insert_or_assign({name, reply.node}, finding_of(reply, request, "at the end"));
    metrics::Finding finding =
        finding_of(reply, request,
                   fmt::format("again at {}, after {}", format_time(reply.at),
                               history_.disturbances().has_any() ? "the cluster had recovered"
                                                                 : "it had held, and without any fault"));
    finding.kind = {"relapses", "an invariant should keep holding while no fault acts"};
    relapses_.try_emplace(name, std::move(finding));
  }

  TimeToHold time_;
  std::optional<Tick> broken_at_;  // The time of the last violation in the recovery period.
  // By invariant: its first violation after the end of the run.
  std::map<std::string_view, metrics::Finding> relapses_;
  // The violations after the end of the run that have not gone away.
  std::map<std::pair<std::string_view, NodeId>, metrics::Finding> still_broken_;
  // By invariant and node: the latest result in the node's current incarnation.
  std::map<std::pair<std::string_view, NodeId>, Last> last_;
};

/// Checks the invariants with the key `always`. `kWarns` selects those that only warn.
template <bool kWarns>
class AlwaysInvariants final : public Check {
 public:
  explicit AlwaysInvariants(const Context& context) : Check(context) {
    for (NodeId node = 0; node < context.scenario.cluster.nodes; ++node)
      for (const auto& [name, ask] : invariants_of(context.scenario, node))
        if (must_always_hold<kWarns>(ask))
          unevaluated_[name] = fmt::format("no node could be asked for the invariant {}", quote(name));
  }

  void observe(const history::HistoryEvent& record) override {
    // The cluster has recovered, and the tolerances that end with a recovery are over. They may cover the
    // findings so far, so a violation that occurs again must get a new finding.
    if (std::holds_alternative<history::ClusterRecovered>(record) && !context_.history.tolerances().may_end())
      have_broken_.clear();
    if (const auto* change = history::going_down(record))
      std::erase_if(silent_, [&](const auto& each) { return each.first.second == change->node; });
    const auto* reply = std::get_if<history::InvariantReply>(&record);
    if (reply == nullptr) return;
    const auto& [name, ask] = *invariants_of(context_.scenario, reply->node).find(reply->invariant);
    if (!must_always_hold<kWarns>(ask)) return;
    excepted_.erase({name, reply->node});
    if (reply->is_excepted && reply->holds == false) {
      if (reply->follows_other_step && silent_[{name, reply->node}].empty())
        note_inconclusive(
            context_.run_result, name,
            fmt::format("node {} violated it at {}, after a step that \"except\" does not name. An "
                        "earlier step had suspended it",
                        reply->node, format_time(reply->at)));
      if (kWarns && ask.within == 0) excepted_[{name, reply->node}] = finding_of(*reply, ask, "at the end");
      silent_[{name, reply->node}] =
          fmt::format("node {} has broken the invariant {} ever since a step that \"except\" names",
                      reply->node, quote(name));
      return;
    }
    if (reply->has_filter_error && !reply->is_excepted && context_.history.has_begun()) {
      context_.run_result.cannot_evaluate(kMetric, why_unanswered(*reply));
      if (kWarns) note_inconclusive(context_.run_result, name, why_unanswered(*reply));
    }
    if (!kWarns && !reply->holds && history_.has_begun() && history_.is_up(reply->node) &&
        !history_.disturbances().has_any())
      note_unobserved(
          run_result_, scenario_, kMetric,
          fmt::format("at {}, without any fault, {}", format_time(reply->at), why_unanswered(*reply)));
    if (reply->holds)
      unevaluated_.erase(name);
    else if (unevaluated_.contains(name))
      unevaluated_[name] = why_unanswered(*reply);
    silent_[{name, reply->node}] = reply->holds ? "" : why_unanswered(*reply);
    if (reply->holds != false) return;
    const bool has_begun = context_.history.has_begun();
    metrics::Finding finding =
        finding_of(*reply, ask, has_begun ? "at " + format_time(reply->at) : "before clients began");
    if (!has_begun) finding.at = 0;
    if (have_broken_.size() < kMax && have_broken_.emplace(finding.mark, reply->node).second)
      context_.run_result.add(kMetric, std::move(finding));
  }

  /// Keeps the run waiting while a warn-only invariant that its key `except` has suspended is still violated.
  /// No other check waits for such an invariant.
  bool is_timing() const override {
    return context_.history.phase().phase == history::Phase::wait &&
           std::ranges::any_of(
               excepted_, [this](const auto& each) { return context_.history.is_up(each.first.second); });
  }

  /// If a running node no longer responds, the invariant is not evaluated, since the node has not shown that
  /// it holds.
  void conclude(metrics::ProgramResult& run_result) const override {
    for (auto [key, finding] : excepted_) {
      finding.mark += ", in the end";
      if (context_.history.is_up(key.second)) run_result.add(kMetric, std::move(finding));
    }
    for (const auto& [key, why] : silent_)
      if (!why.empty() && context_.history.is_up(key.second)) {
        run_result.cannot_evaluate(kMetric, why);
        if (kWarns && !excepted_.contains(key)) note_inconclusive(run_result, key.first, why);
      }
  }

  void finish(metrics::ProgramResult& run_result) const override {
    for (const auto& [name, why] : unevaluated_) {
      run_result.cannot_evaluate(kMetric, why);
      if (kWarns) note_inconclusive(run_result, name, why);
    }
  }

 private:
  static constexpr std::size_t kMax = 1'000;
  static constexpr std::string_view kMetric = kWarns ? kLapses : kBreaches;

  /// Reports that the invariant was not evaluated. An invariant that only warns has no expectation that would
  /// show this to the user.
  static void note_inconclusive(metrics::ProgramResult& run_result, std::string_view name,
                                const std::string& why) {
    run_result.bounds.try_emplace("the invariant " + quote(name), why);
  }

  std::map<std::string_view, std::string> unevaluated_;  // By invariant: why no node has given a result yet.
  // By invariant and node: why the latest request gave no usable result, or "".
  std::map<std::pair<std::string_view, NodeId>, std::string> silent_;
  // The violations that have been reported, as (`Finding::mark`, node): the invariant with its reason, and
  // the node.
  std::set<std::pair<std::string, NodeId>> have_broken_;
  // The warn-only invariants that are currently suspended by `except`, and violated.
  std::map<std::pair<std::string_view, NodeId>, metrics::Finding> excepted_;
};

}  // namespace

Kind invariants() {
  return {
      .name = "invariants",
      .metrics = {{.name = kBroken,
                   .meaning = "invariants that a node violates at the end of the run, once for each node",
                   .plain = "invariants hold eventually",
                   .priority = 2,
                   .may_recover = true,
                   .title = "Node {node} violates an invariant",
                   .state = MetricSpec::State::asked},
                  time_to_hold(kInvariantTime,
                               "the longest time from the end of a fault until all invariants hold for good",
                               "time until invariants hold")},
      .applies =
          [](const scenario::Scenario& scenario) { return has_invariants(scenario, must_hold_in_the_end); },
      .needs = "this needs a server with [nodes.invariants]",
      .make = make<EventualInvariants>,
      .subject = "invariants"};
}

Kind lasting_invariants() {
  return {.name = "lasting invariants",
          .metrics = {{.name = kBreaches,
                       .meaning =
                           "invariants with \"always\" that a node violated at any time, once for each node",
                       .plain = "invariants hold at all times",
                       .priority = 5,
                       .title = "Node {node} violates an invariant",
                       .state = MetricSpec::State::asked}},
          .applies =
              [](const scenario::Scenario& scenario) {
                return has_invariants(scenario, must_always_hold<false>);
              },
          .needs = "this needs a server with \"always\" in one of [nodes.invariants]",
          .make = make<AlwaysInvariants<false>>,
          .subject = "invariants at any time"};
}

Kind warning_lasting_invariants() {
  MetricSpec metric = advisory(kLapses, "the same as \"breaches\", for invariants with severity = \"warn\"",
                               "warn-only invariants hold", "Node {node} violates an invariant",
                               "no invariant with \"always\" only warns");
  metric.state = MetricSpec::State::seen;
  return {
      .name = "lasting invariants that warn",
      .metrics = {metric},
      .applies =
          [](const scenario::Scenario& scenario) { return has_invariants(scenario, must_always_hold<true>); },
      .make = make<AlwaysInvariants<true>>,
      .subject = "invariants that only warn"};
}

}  // namespace hearsay::checks
