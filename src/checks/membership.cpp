// Checks membership: at the end, each node must see exactly the running nodes as alive. This file feeds the
// events of the history into `MembershipViews`.

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/membership_views.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kWatched = "watched";

bool reports_only_changes(const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario::servers_in(scenario.programs), [](const scenario::Server* each) {
    return each->members && each->members->every == 0;
  });
}

class Membership final : public Check {
 public:
  explicit Membership(const Context& context)
      : Check(context),
        views_(context.history.nodes(), reports_only_changes(context.scenario),
               scenario::has_partial_views(context.scenario)) {
    for (NodeId node = 0; node < context.history.nodes(); ++node)
      if (!context.history.node_requirements(node).reports_members) views_.set_silent(node);
    views_.set_poll_period(scenario::period_of_members(context.scenario));
  }

  void observe(const history::HistoryEvent& record) override {
    if (const auto* step = std::get_if<history::InstantEnd>(&record)) views_.take_sample(step->at);
    if (const auto* message = std::get_if<history::Message>(&record);
        message != nullptr && message->what == history::Message::Type::delivered)
      views_.passed(message->from, message->to, message->at);
    if (const auto* peer_view = std::get_if<history::ViewChange>(&record)) note(*peer_view);
    if (const auto* own = std::get_if<history::SelfViewChange>(&record))
      views_.update_self_view(own->node, own->is_alive, own->at);
    if (const auto* ghost = std::get_if<history::GhostViewChange>(&record)) {
      std::erase_if(ghosts_, [&](const history::GhostViewChange& each) {
        return each.node == ghost->node && each.identity == ghost->identity;
      });
      if (ghost->is_alive) ghosts_.push_back(*ghost);
    }
    if (const auto* link = std::get_if<history::LinkChange>(&record);
        link != nullptr && is_member(link->one) && is_member(link->other))
      views_.set_cut(link->one, link->other, link->is_cut, link->at);
    if (const auto* change = std::get_if<history::NodeChange>(&record);
        change != nullptr && is_member(change->node))
      note(*change);
    if (history::enters(record, history::Phase::load)) begin();
    if (const auto* silence = std::get_if<history::Silence>(&record);
        silence != nullptr && silence->about == history::Silence::About::members)
      unresponsive_nodes_.push_back(silence->node);
  }

  Tick settles() const override { return ghosts_.empty() ? views_.settles() : kNever; }

  void conclude(metrics::ProgramResult& run_result) const override {
    const history::PhaseChange& end = context_.history.phase();
    views_.conclude(context_.history.outages(), unresponsive_nodes_, end.at, run_result,
                    end.fault_free_since);
    add_ghosts(end.at, run_result);
    if (!run_result.too_many_nodes_crashed && are_all_members_down())
      run_result.cannot_evaluate(kMembershipErrors, "no node is up at the end");
    run_result.measure(kWatched).add(std::min(end.at, scenario::last_deadline(context_.scenario)));
  }

 private:
  bool is_member(NodeId node) const { return context_.history.node_requirements(node).is_member; }

  /// Whether every member is down. A cluster with a single member does not count, since that member has no
  /// peer to be wrong about.
  bool are_all_members_down() const {
    NodeId members = 0;
    for (NodeId node = 0; node < context_.history.nodes(); ++node) {
      if (is_member(node) && context_.history.is_up(node)) return false;
      members += is_member(node) ? 1 : 0;
    }
    return members > 1;
  }

  /// Reports the earlier identities of restarted nodes that a peer still sees as alive. Each counts as an
  /// undetected dead member.
  void add_ghosts(Tick end, metrics::ProgramResult& run_result) const {
    std::set<NodeId> reported;
    for (const history::GhostViewChange& ghost : ghosts_)
      if (context_.history.is_up(ghost.node) && !std::ranges::contains(unresponsive_nodes_, ghost.node) &&
          reported.insert(ghost.about).second)
        run_result.add(
            kMembershipErrors,
            {.text = fmt::format("an earlier identity never expires: node {} has a new one, and at {} "
                                 "node {} still marks {} as alive",
                                 ghost.about, format_time(end), ghost.node, quoted_output(ghost.identity)),
             .kind = kNeverSeenDead,
             .node = ghost.node,
             .at = ghost.at,
             .scope = {{metrics::Symptom::peer_view}, {{ghost.about}, {ghost.node}}},
             .mark = "an earlier identity"});
  }

  /// Whether clock jumps are the only faults that begin until `end`. Any other fault might cause a false
  /// death, too.
  bool are_only_steps_until(Tick end) const {
    return std::ranges::all_of(context_.scenario.faults, [end](const scenario::Fault& each) {
      return each.effect == scenario::Effect::steps || each.effect == scenario::Effect::settles ||
             (each.spread ? each.spread->earliest : each.window).at > end;
    });
  }

  void begin() {
    for (NodeId node = 0; node < context_.history.nodes(); ++node)
      if (!context_.history.lifecycles().of(node).has_joined || !is_member(node)) views_.set_absent(node);
    views_.begin();
  }

  void note(const history::ViewChange& peer_view) {
    if (peer_view.is_outdated)
      return views_.misses_new_incarnation(peer_view.node, peer_view.about, peer_view.at);
    const std::int64_t before = views_.false_deaths();
    views_.update_view(peer_view.node, peer_view.about, peer_view.is_alive, peer_view.at);
    if (views_.false_deaths() > before &&
        context_.history.disturbances().is_undisturbed_since(peer_view.at - kMinute))
      context_.run_result.measure(kLateFalseDeaths).add(1);
  }

  void note(const history::NodeChange& change) {
    using Type = history::NodeChange::Type;
    if (change.what == Type::starts && context_.history.has_begun()) views_.restarted(change.node, change.at);
    if (change.what == Type::ready) views_.ready(change.node, change.at);
    if (change.what == Type::leaves) views_.leaves(change.node, change.at);
    if (change.what == Type::stepped && are_only_steps_until(change.at + MembershipViews::kAfterStep))
      views_.stepped(change.node, change.at);
    if (change.goes_down()) views_.went_down(change.node, change.at);
    if (change.exit && context_.history.has_begun()) views_.ended_by_itself(change.node, change.at);
    if (change.what == Type::paused || change.what == Type::resumed)
      views_.set_paused(change.node, change.what == Type::paused, change.at);
  }

  MembershipViews views_;
  std::vector<NodeId> unresponsive_nodes_;
  std::vector<history::GhostViewChange> ghosts_;
};

}  // namespace

Kind membership() {
  using Timeline = MetricSpec::TimelineKind;
  const auto wait = [](MetricSpec metric) {
    metric.unit = MetricSpec::Unit::time;
    metric.total = MetricSpec::Total::max;
    metric.zero = MetricSpec::Zero::never;
    metric.timeline = Timeline::members;
    metric.label = metric.name;
    metric.rank = 1;
    metric.precision = scenario::period_of_members;
    return metric;
  };
  return {
      .name = "membership",
      .metrics =
          {wait({.name = kDetection,
                 .meaning = "the longest time from a kill until all live nodes mark that node as dead",
                 .plain = "failure detection time",
                 .title = "The slowest failure detection",
                 .in_test_row = "failure detected",
                 .each = "death",
                 .none = "no live node had a death to notice",
                 .censored = "the node restarted before all had marked it as dead"}),
           wait({.name = kMerge,
                 .meaning = "the longest time from the end of a partition or a restart until all live nodes "
                            "mark each other as alive",
                 .plain = "convergence time",
                 .title = "The slowest convergence",
                 .in_test_row = "membership converged",
                 .each = "fault",
                 .none = "no partition healed, and no node came back",
                 .censored = "the next fault came before membership converged",
                 .includes_start = true}),
           {.name = kFalseDeaths,
            .meaning = "false positives: how often a node marked a live, reachable node as dead",
            .plain = "false positives",
            .zero = MetricSpec::Zero::without_faults,
            .timeline = Timeline::members,
            .title = "The first false positive",
            .breach = "nodes declared a live peer dead",
            .item = "time",
            .label = "false deaths",
            .in_test_row = "false positive",
            .per = kWatched},
           {.name = kMembershipErrors,
            .meaning = "nodes that others wrongly mark as dead or alive, at the end of the run or repeatedly",
            .plain = "membership converges",
            .priority = 3,
            .may_recover = true,
            .timeline = Timeline::members,
            .title = "Node {node} has the wrong membership",
            .breach = "the cluster is wrong about",
            .item = "node",
            .state = MetricSpec::State::seen},
           {.name = kReturns,
            .meaning = "how often a node marked a dead node as alive again after it had marked it as dead",
            .plain = "dead nodes marked alive again",
            .zero = MetricSpec::Zero::never,
            .timeline = Timeline::members},
           wait({.name = kJoining,
                 .meaning = "the longest time from the start of a late node until all live nodes know it",
                 .plain = "join time",
                 .title = "The slowest join",
                 .in_test_row = "node joined",
                 .each = "join",
                 .none = "no node joined late",
                 .censored = "the new node went down before all knew it",
                 .includes_start = true}),
           {.name = kUnnoticedPause,
            .meaning = "the longest time from the start of a pause until a node marks the paused one as "
                       "dead, or until the pause ends",
            .plain = "time to notice a paused node",
            .unit = MetricSpec::Unit::time,
            .total = MetricSpec::Total::max,
            .zero = MetricSpec::Zero::never,
            .timeline = Timeline::members,
            .each = "pause",
            .none = "no node was paused",
            .precision = scenario::period_of_members,
            .harmless = MetricSpec::Cause::short_pause,
            .net = kUnnoticedLongPause},
           {.name = kDeaths, .meaning = "", .zero = MetricSpec::Zero::never},
           time_of_count(kWatched)},
      .applies = scenario::has_members,
      .needs = "this needs a server with \"members\" in [nodes]",
      .make = make<Membership>,
      .subject = "who is believed alive",
      .request = "members"};
}

}  // namespace hearsay::checks
