// The part of `MembershipViews` that builds the findings about wrong membership views at the end of a run.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/membership_views.hpp"

namespace hearsay::checks {
namespace {

metrics::Finding eviction_of(NodeId node, Tick since, Tick end) {
  return {.text = fmt::format(
              "node {} is up, but no longer lists itself among its members: from {} until the end, at {}",
              node, format_time(since), format_time(end)),
          .kind = kEvictsItself,
          .node = node,
          .at = since,
          .scope = {{metrics::Symptom::peer_view}}};
}

std::string kill_of(NodeId node, const history::Outages& outages, std::set<FaultId>& attributed_faults) {
  const history::Outages::Absence* down = outages.absence(node, kNever - 1);
  return down == nullptr ? fmt::format("node {} is down", node)
                         : outages.text_of(*down, fmt::format("node {}", node), attributed_faults);
}

}  // namespace

/// Returns the detail for the signature of a finding (`Finding::mark`): how `about` went down before `node`
/// got a wrong view of it, such as "after a kill". If `about` has restarted, its downtime is named only if
/// the wrong view began during that downtime.
std::string MembershipViews::mark_of_downtime(NodeId about, NodeId node,
                                              const history::Outages& outages) const {
  const Tick declared = pair(node, about).declared;
  if (nodes_[about].runs && declared == kNever) return "";
  const history::Outages::Absence* const down =
      outages.absence(about, nodes_[about].runs ? declared - 1 : kNever - 1);
  if (down == nullptr || (nodes_[about].runs && down->from > declared + kSecond)) return "while it ran";
  constexpr std::array kWays = {"after a kill", "after a stop", "after a loss of power"};
  const bool has_crashed =
      down->why == history::NodeChange::Type::crashed || down->why == history::NodeChange::Type::hung;
  return has_crashed ? "after a crash" : kWays.at(static_cast<std::size_t>(down->stop_mode));
}

/// Returns the finding that `node` has never known the live node `about`, if one of the two joined late.
/// Otherwise returns nothing.
std::optional<metrics::Finding> MembershipViews::never_seen_error(NodeId about, NodeId node,
                                                                  const history::Outages& outages,
                                                                  Tick end) const {
  const NodeId late = nodes_[about].joined != kNever ? about : node;
  const Tick joined = nodes_[late].joined;
  if (joined == kNever || pair(node, about).declared != kNever) return {};
  std::string text = fmt::format("node {} never joins: it started at {}, and at {} ", late,
                                 format_time(joined), format_time(end));
  text += late == about ? fmt::format("node {} still does not know it", node)
                        : fmt::format("it still does not know node {}", about);
  if (pair(about, node).is_alive) text += fmt::format(", though node {} knows node {}", about, node);
  const std::string observed = text;
  std::set<FaultId> attributed_faults;
  if (const std::string losses =
          outages.losses(late, history::Outages::Direction::from, joined, attributed_faults);
      !losses.empty())
    text += ". " + losses;
  return metrics::Finding{.text = text,
                          .kind = kNeverJoins,
                          .node = late,
                          .at = joined,
                          .attributed_faults = attributed_faults,
                          .takes_out = late,
                          .observed = observed};
}

metrics::Finding MembershipViews::membership_error_about(NodeId about, const std::vector<NodeId>& nodes,
                                                         const history::Outages& outages, Tick end,
                                                         Tick fault_free_since) const {
  const NodeId node = nodes.front();
  std::set<FaultId> attributed_faults;
  const std::string others = nodes.size() == 1 ? ""
                                               : fmt::format(". So {} {}", nodes.size() == 2 ? "does" : "do",
                                                             format_count(nodes.size() - 1, "other node"));
  if (const Tick killed = nodes_[about].killed; !nodes_[about].runs)
    return {.text = fmt::format("a dead node is {}: {}, and {} later node {} still marks it as alive{}",
                                pair(node, about).returns.empty() ? "not detected" : "marked alive again",
                                kill_of(about, outages, attributed_faults), format_time(end - killed), node,
                                others),
            .kind = pair(node, about).returns.empty() ? kNeverSeenDead : kComesBack,
            .node = node,
            .at = killed,
            .attributed_faults = attributed_faults};
  if (are_partial_) {
    std::string text =
        fmt::format("the views are split: at {}, no chain of views connects node {} with node {}",
                    format_time(end), about, node);
    if (const history::Outages::Absence* absence = outages.absence(about, 0, true))
      text += ". Before that, " + outages.text_of(*absence, fmt::format("node {}", about), attributed_faults);
    return {.text = text,
            .kind = kNeverMerges,
            .node = about,
            .at = fault_free_since,
            .attributed_faults = attributed_faults,
            .takes_out = about};
  }
  if (std::optional<metrics::Finding> unknown = never_seen_error(about, node, outages, end))
    return *std::move(unknown);
  const Pair& between = pair(node, about);
  if (!between.misses_new_incarnation && between.declared != kNever &&
      between.declared > std::max(end - kGrace, fault_free_since))
    return {.text = fmt::format("a live node is declared dead: node {} declared node {} dead at {}, when no "
                                "fault had acted for {}{}",
                                node, about, format_time(between.declared),
                                format_time(between.declared - fault_free_since), others),
            .kind = kHasty,
            .node = node,
            .at = between.declared};
  const Tick declared = between.declared == kNever ? nodes_[node].back : between.declared;
  const Tick since = std::max({declared, between.healed, nodes_[about].back, nodes_[node].back});
  const bool talks = between.passed > since + (end - since) / 2;
  const bool is_young = end - since < kGrace;
  std::string text = !talks                           ? "the cluster never merges: "
                     : between.misses_new_incarnation ? "a restarted node stays unknown: "
                     : between.declared == kNever     ? "a live node stays unknown: "
                     : is_young                       ? "a live node is still believed dead: "
                                                      : "a live node stays marked as dead: ";
  if (between.misses_new_incarnation)
    text +=
        fmt::format("at {} node {} still does not know the restarted node {}{}", format_time(end), node,
                    about, nodes.size() == 1 ? "" : ", like " + format_count(nodes.size() - 1, "other node"));
  else if (between.declared != kNever)
    text += fmt::format("node {} declared node {} dead at {}, and still marks it dead at {}{}", node, about,
                        format_time(declared), format_time(end), others);
  else if (declared == kLongAgo)
    text += fmt::format("at {} node {} still does not know node {}{}", format_time(end), node, about,
                        nodes.size() == 1 ? "" : ", like " + format_count(nodes.size() - 1, "other node"));
  else
    text += fmt::format("node {} came back at {}, and at {} it still marks node {} as dead{}", node,
                        format_time(declared), format_time(end), about, others);
  const std::string observed = text;
  const Tick shortly_before = declared - kGrace;
  const NodeId absent = between.declared == kNever ? node : about;
  if (const history::Outages::Absence* absence = outages.absence(absent, shortly_before, true);
      absence != nullptr && absence->from <= declared)
    text += ". Before that, " + outages.text_of(*absence, fmt::format("node {}", absent), attributed_faults);
  else if (const std::string losses =
               outages.losses(about, history::Outages::Direction::from, shortly_before, attributed_faults);
           !losses.empty())
    text += ". " + losses;
  if (is_young && talks)
    return {.text = text + ". A longer \"quiet\" may fix that",
            .kind = kStillDead,
            .node = node,
            .at = declared,
            .attributed_faults = attributed_faults,
            .observed = observed};
  const std::string packets = talks ? ". Yet packets pass between the two nodes"
                                    : fmt::format(". No packet has passed between the two nodes since {}",
                                                  format_time(between.passed));
  metrics::FindingKind kind = talks ? kStaysDead : kNeverMerges;
  if (talks && between.misses_new_incarnation)
    kind.should = "a node should accept the new incarnation of a restarted peer";
  else if (between.declared == kNever)
    kind.should = "a node that starts should introduce itself until it and its peers know each other";
  return {.text = text + packets,
          .kind = kind,
          .node = node,
          .at = declared,
          .attributed_faults = attributed_faults,
          .takes_out = talks ? std::nullopt : std::optional(about),
          .observed = observed + packets};
}

/// Returns a finding for the first node that has marked the dead node `about` as alive again at least `min`
/// times since `since`.
std::optional<metrics::Finding> MembershipViews::returns_of(NodeId about, Tick since, std::size_t min,
                                                            const history::Outages& outages) const {
  for (NodeId node = 0; node < count(); ++node) {
    const std::vector<Tick>& times = pair(node, about).returns;
    if (static_cast<std::size_t>(times.end() - std::ranges::lower_bound(times, since)) < min) continue;
    const std::string when = times.front() == times.back()
                                 ? "at " + format_time(times.front())
                                 : fmt::format("{} times, from {} to {}", times.size(),
                                               format_time(times.front()), format_time(times.back()));
    std::set<FaultId> attributed_faults;
    const bool was_early = pair(node, about).was_early;
    return metrics::Finding{
        .text = fmt::format("a dead node comes back: {}. Node {} {}, but marked it alive again {}",
                            kill_of(about, outages, attributed_faults), node,
                            was_early ? "had marked it dead even before" : "saw that", when),
        .kind = kComesBack,
        .node = node,
        .at = times.front(),
        .attributed_faults = attributed_faults};
  }
  return {};
}

void MembershipViews::add_cases(const Waits& waits, const history::Outages& outages,
                                metrics::ProgramResult& run_result) const {
  std::set<FaultId> attributed_faults;
  const auto add_case = [&](std::string_view metric, const Case& of, const std::string& text) {
    run_result.add(metric, {.text = text,
                            .kind = {std::string(metric)},
                            .node = of.about,
                            .at = of.from,
                            .attributed_faults = std::exchange(attributed_faults, {})});
  };
  if (const std::optional<Case>& wait = waits.detection) {
    const history::Outages::Absence* down = outages.absence(wait->about, wait->from - 1);
    const std::string whom = fmt::format("node {}", wait->about);
    const std::string kill =
        down == nullptr ? whom + " went down" : outages.text_of(*down, whom, attributed_faults);
    if (wait->until == wait->from)
      add_case(kDetection, *wait, kill + ", and all had seen that by then");
    else if (wait->node == kInitiator)
      add_case(
          kDetection, *wait,
          fmt::format("{}. {} at {}, before all had noticed its death", kill,
                      !nodes_[wait->about].runs && nodes_[wait->about].killed == wait->from ? "The run ended"
                                                                                            : "It restarted",
                      format_time(wait->until)));
    else if (wait->until == kNever)
      add_case(kDetection, *wait, fmt::format("{}, and node {} never saw that", kill, wait->node));
    else
      add_case(
          kDetection, *wait,
          fmt::format("{}, and node {} saw that last, at {}", kill, wait->node, format_time(wait->until)));
  }
  if (const std::optional<Case>& wait = waits.merge) {
    std::string text = fmt::format("{} at {}, and ", wait->cause, format_time(wait->from));
    if (wait->until == kNever)
      text += "membership never converged";
    else if (wait->node == kInitiator)
      text += fmt::format("the wait ended at {}", format_time(wait->until));
    else
      text +=
          fmt::format("node {} saw node {} only at {}", wait->node, wait->about, format_time(wait->until));
    add_case(kMerge, *wait, text);
  }
  if (const std::optional<Case>& wait = waits.join) {
    const std::string end =
        wait->until == kNever ? fmt::format("node {} never knew it", wait->node)
        : wait->node == kInitiator
            ? fmt::format("the wait ended at {}", format_time(wait->until))
            : fmt::format("node {} knew it last, at {}", wait->node, format_time(wait->until));
    add_case(kJoining, *wait,
             fmt::format("node {} started at {}, and {}", wait->about, format_time(wait->from), end));
  }
}

void MembershipViews::add_deaths(const history::Outages& outages, metrics::ProgramResult& run_result) const {
  std::set<FaultId> attributed_faults;
  if (const std::optional<Case>& death = first_false_death_) {
    const std::string losses = outages.losses(death->about, history::Outages::Direction::from,
                                              death->from - kGrace, attributed_faults, death->from);
    run_result.add(
        kFalseDeaths,
        {.text = fmt::format("node {} declared node {} dead at {}, though that node was up and reachable{}{}",
                             death->node, death->about, format_time(death->from),
                             losses.empty() ? "" : ". Before that, ", losses),
         .kind = {std::string(kFalseDeaths)},
         .node = death->about,
         .at = death->from,
         .attributed_faults = attributed_faults});
  }
  if (const std::optional<Case>& death = death_after_step_)
    run_result.add(
        kWarning,
        {.text = fmt::format("node {} declared node {} dead at {}, though that node was up "
                             "and reachable. A wall clock had jumped at {}",
                             death->node, death->about, format_time(death->until), format_time(death->from)),
         .kind = kWallClock,
         .node = death->node,
         .at = death->until});
}

/// If a dead node is marked as alive again only once, that is just a warning. A rumor from before its death
/// may still have been in flight, or held up behind a partition.
void MembershipViews::conclude(const history::Outages& outages, const std::vector<NodeId>& unresponsive_nodes,
                               Tick end, metrics::ProgramResult& run_result, Tick fault_free_since) const {
  Waits waits = waits_;
  std::optional<metrics::Finding> warning;
  for (NodeId about = 0; about < count(); ++about) {
    std::vector<NodeId> nodes = wrong_about(about);
    const bool is_too_soon = has_just_ended(about, end, fault_free_since);
    if (nodes_[about].is_awaited && !nodes.empty())
      add({nodes.front(), about, nodes_[about].killed, is_too_soon ? end : kNever}, is_too_soon,
          waits.detections, waits.detection);
    if (nodes_[about].is_new && !nodes.empty())
      add({nodes.front(), about, nodes_[about].joined, kNever}, false, waits.joins, waits.join);
    std::erase_if(nodes, [&](NodeId node) {
      return is_too_soon || has_just_ended(node, end, fault_free_since) ||
             std::ranges::contains(unresponsive_nodes, node);
    });
    if (has_evicted_itself(about) && !is_too_soon && !std::ranges::contains(unresponsive_nodes, about))
      run_result.add(kMembershipErrors, eviction_of(about, nodes_[about].evicted, end));
    // A node that never becomes ready gets a separate finding.
    const bool is_starting = nodes_[about].runs && !nodes_[about].is_ready;

    std::optional<metrics::Finding> violation = returns_of(about, fault_free_since + kGrace, 2, outages);
    if (violation)
      nodes.push_back(violation->node);
    else if (!nodes.empty() && !is_starting)
      violation = membership_error_about(about, nodes, outages, end, fault_free_since);
    if (violation) {
      violation->scope = {{metrics::Symptom::peer_view}, {{about}, nodes}};
      violation->mark = mark_of_downtime(about, nodes.front(), outages);
      run_result.add(kMembershipErrors, *violation);
    } else if (!warning) {
      warning = returns_of(about, 0, 1, outages);
    }
  }
  if (warning) run_result.add(kWarning, *warning);
  const bool is_unobserved = merge_ && merge_->until != kNever && has_unknown_view();
  if (merge_ && !is_unobserved) add(*merge_, false, waits.merges, waits.merge);
  if (is_unobserved && waits.merges.count == 0)
    run_result.cannot_evaluate(kMerge, "a restarted node has not logged whether it sees the others");
  run_result.measure(kDetection) = waits.detections;
  run_result.measure(kMerge) = waits.merges;
  run_result.measure(kFalseDeaths).add(false_deaths_);
  run_result.measure(kDeaths).add(deaths_);
  if (unnoticed_pauses_.count > 0) {
    run_result.measure(kUnnoticedPause) += unnoticed_pauses_;
    run_result.measure(kUnnoticedLongPause) += unnoticed_long_pauses_;
    if (!longest_pause_.empty())
      run_result.worst_cases.push_back({std::string(kUnnoticedPause), longest_pause_});
  }
  run_result.measure(kReturns).add(returns_);
  if (!could_return_ && returns_ == 0)
    run_result.inapplicable.emplace(
        kReturns, are_partial_ ? "the views are partial" : "no node was marked dead while it was down");

  if (waits.join) run_result.measure(kJoining) = waits.joins;
  add_cases(waits, outages, run_result);
  add_deaths(outages, run_result);
}

}  // namespace hearsay::checks
