#include "checks/beliefs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/shown.hpp"
#include "checks/flaws.hpp"

namespace hearsay::checks {

// ---- The truth changes.

void Beliefs::restarted(NodeId node, Tick now) {
  Node& own = nodes_[node];
  if (std::exchange(own.is_awaited, false))
    add({kInitiator, node, own.killed, now}, true, waits_.detections, waits_.detection);
  own.runs = true;
  healed(fmt::format("node {} restarted", node), now);
}

void Beliefs::ready(NodeId node, Tick now) {
  nodes_[node].is_ready = true;
  if (has_begun_) nodes_[node].back = now;
  has_changed_ = true;
}

void Beliefs::went_down(NodeId node, Tick now) {
  nodes_[node] = {.runs = false, .is_paused = nodes_[node].is_paused, .killed = now, .is_awaited = true};
  for (NodeId about = 0; about < count(); ++about) {
    pair(node, about).is_alive = false;
    pair(node, about).declared = kNever;
  }
  has_changed_ = true;
}

void Beliefs::set_paused(NodeId node, bool is_paused, Tick now) {
  if (std::exchange(nodes_[node].is_paused, is_paused) == is_paused) return;
  if (is_paused) {
    ++hindrances_;
    return end_merge(now);
  }
  --hindrances_;
  nodes_[node].back = now;
  healed(fmt::format("the pause of node {} ended", node), now);
}

void Beliefs::set_cut(NodeId one, NodeId other, bool is_cut, Tick now) {
  if (pair(one, other).is_cut == is_cut) return;
  pair(one, other).is_cut = pair(other, one).is_cut = is_cut;
  if (is_cut) {
    ++hindrances_;
    return end_merge(now);
  }
  --hindrances_;
  pair(one, other).healed = pair(other, one).healed = now;
  healed("the partition healed", now);
}

/// Nodes cannot all see each other while some are still cut off or paused.
void Beliefs::healed(const std::string& cause, Tick now) {
  end_merge(now);
  if (hindrances_ == 0) merge_ = {.from = now, .cause = cause};
}

void Beliefs::end_merge(Tick now) {
  has_changed_ = true;
  std::optional<Case> merge = std::exchange(merge_, std::nullopt);
  if (!merge || merge->from == now) return;
  const bool is_broken_off = merge->until == kNever;
  merge->until = std::min(merge->until, now);
  add(*std::move(merge), is_broken_off, waits_.merges, waits_.merge);
}

void Beliefs::add(Case wait, bool is_broken_off, measure::Tally& times, std::optional<Case>& longest) {
  const Duration time = wait.until == kNever ? kNever : wait.until - wait.from;
  if (is_broken_off) wait.node = kInitiator;
  if (!longest || time > std::max(times.greatest, times.greatest_censored)) longest = std::move(wait);
  is_broken_off ? times.censor(time) : times.add(time);
}

// ---- Beliefs change.

bool Beliefs::is_excused(NodeId node, NodeId about, Tick now) const {
  const Pair& between = pair(node, about);
  return !nodes_[node].watches() || !nodes_[about].watches() || between.is_cut ||
         now < std::max({nodes_[node].back, nodes_[about].back, between.healed}) + kGrace;
}

void Beliefs::believes(NodeId node, NodeId about, bool is_alive, Tick now) {
  if (node == about || std::exchange(pair(node, about).is_alive, is_alive) == is_alive) return;
  has_changed_ = true;
  if (!has_begun_) return;
  if (is_alive) {
    if (merge_ && merge_->until == kNever) merge_->node = node, merge_->about = about;
    return;
  }
  pair(node, about).declared = now;
  nodes_[about].last_to_see = node;
  if (!is_excused(node, about, now) && ++false_deaths_ == 1) first_false_death_ = {node, about, now};
}

std::vector<NodeId> Beliefs::wrong_about(NodeId about) const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < count(); ++node)
    if (node != about && nodes_[node].watches() && pair(node, about).is_alive != nodes_[about].runs)
      nodes.push_back(node);
  return nodes;
}

void Beliefs::look(Tick now) {
  if (!std::exchange(has_changed_, false)) return;
  const bool is_watched = std::ranges::any_of(nodes_, &Node::watches);
  bool all_see_all = all_are_right_ = true;
  for (NodeId about = 0; about < count(); ++about) {
    Node& own = nodes_[about];
    const bool is_right = wrong_about(about).empty() && (!own.runs || own.watches());
    all_are_right_ &= is_right;
    if (own.runs) all_see_all &= is_right;
    if (is_right && std::exchange(own.is_awaited, false) && is_watched)
      add({own.last_to_see, about, own.killed, now}, false, waits_.detections, waits_.detection);
  }
  if (!merge_) return;
  if (all_see_all)
    merge_->until = std::min(merge_->until, now);
  else if (now < merge_->from + kGrace)
    merge_->until = kNever;  // an old suspicion has come true
}

Tick Beliefs::settles() const {
  if (!all_are_right_) return kNever;
  return merge_ ? merge_->from + kGrace : 0;
}

// ---- The end.

measure::Finding Beliefs::mistake_about(NodeId about, const std::vector<NodeId>& nodes,
                                        const history::Outages& outages, Tick end) const {
  const NodeId node = nodes.front();
  const std::string others = nodes.size() == 1 ? ""
                                               : fmt::format("; so {} {}", nodes.size() == 2 ? "does" : "do",
                                                             shown_count(nodes.size() - 1, "other node"));
  if (const Tick killed = nodes_[about].killed; !nodes_[about].runs) {
    const history::Outages::Absence* down = outages.absence(about, end);
    return {.text = fmt::format(
                "a dead node is never seen dead: {}, and {} later node {} still believes it alive{}",
                down == nullptr ? fmt::format("node {} is down", about)
                                : outages.text_of(*down, fmt::format("node {}", about)),
                shown_time(end - killed), node, others),
            .flaw = kNeverSeenDead,
            .node = node,
            .at = killed};
  }
  const Pair& between = pair(node, about);
  const Tick declared = between.declared == kNever ? nodes_[node].back : between.declared;
  const Tick since = std::max({declared, between.healed, nodes_[about].back, nodes_[node].back});
  const bool talks = between.passed > since + (end - since) / 2;
  std::string text = talks ? "a live node is believed dead, and stays so: " : "the cluster never merges: ";
  const Tick shortly_before = declared - kGrace;
  const NodeId absent = between.declared == kNever ? node : about;
  if (const history::Outages::Absence* absence = outages.absence(absent, shortly_before, true);
      absence != nullptr && absence->from <= declared)
    text += outages.text_of(*absence, fmt::format("node {}", absent)) + "; ";
  else if (const std::string losses = outages.losses(about, history::Outages::Way::from, shortly_before);
           !losses.empty())
    text += losses + "; ";
  text += between.declared == kNever
              ? fmt::format("node {} is back since {}, and at {} it still believes node {} dead{}", node,
                            shown_time(declared), shown_time(end), about, others)
              : fmt::format("node {} declared node {} dead at {}, and still believes that at {}{}", node,
                            about, shown_time(declared), shown_time(end), others);
  text += talks ? "; packets do pass between the two"
                : fmt::format("; no packet has passed between the two since {}", shown_time(between.passed));
  return {.text = text, .flaw = talks ? kStaysDead : kNeverMerges, .node = node, .at = declared};
}

void Beliefs::add_cases(const Waits& waits, const history::Outages& outages, measure::Programs& found) const {
  const auto add_case = [&](std::string_view figure, const Case& of, const std::string& text) {
    found.add(figure, {.text = text, .flaw = {std::string(figure)}, .node = of.about, .at = of.from});
  };
  if (const std::optional<Case>& wait = waits.detection) {
    const history::Outages::Absence* down = outages.absence(wait->about, wait->from - 1);
    const std::string whom = fmt::format("node {}", wait->about);
    const std::string kill = down == nullptr ? whom + " went down" : outages.text_of(*down, whom);
    if (wait->node == kInitiator)
      add_case(
          kDetection, *wait,
          fmt::format("{}; it restarted at {}, before all had seen that", kill, shown_time(wait->until)));
    else if (wait->until == kNever)
      add_case(kDetection, *wait, fmt::format("{}, and node {} never saw that", kill, wait->node));
    else
      add_case(
          kDetection, *wait,
          fmt::format("{}, and node {} saw that last, at {}", kill, wait->node, shown_time(wait->until)));
  }
  if (const std::optional<Case>& wait = waits.merge) {
    std::string text = fmt::format("{} at {}, and ", wait->cause, shown_time(wait->from));
    if (wait->until == kNever)
      text += "the nodes never all saw each other again";
    else if (wait->node == kInitiator)
      text += fmt::format("the wait ended at {}", shown_time(wait->until));
    else
      text += fmt::format("node {} saw node {} only at {}", wait->node, wait->about, shown_time(wait->until));
    add_case(kMerge, *wait, text);
  }
  if (const std::optional<Case>& death = first_false_death_) {
    const std::string losses =
        outages.losses(death->about, history::Outages::Way::from, death->from - kGrace, death->from);
    add_case(
        kFalseDeaths, *death,
        fmt::format("first node {} declared node {} dead at {}, though that was up and reachable{}{}",
                    death->node, death->about, shown_time(death->from), losses.empty() ? "" : "; ", losses));
  }
}

void Beliefs::conclude(const history::Outages& outages, const std::vector<NodeId>& mute, Tick end,
                       measure::Programs& found) const {
  Waits waits = waits_;
  for (NodeId about = 0; about < count(); ++about) {
    std::vector<NodeId> nodes = wrong_about(about);
    if (nodes_[about].is_awaited && !nodes.empty())
      add({nodes.front(), about, nodes_[about].killed, kNever}, false, waits.detections, waits.detection);
    std::erase_if(nodes, [&](NodeId node) { return std::ranges::count(mute, node) > 0; });
    const bool is_starting = nodes_[about].runs && !nodes_[about].is_ready;  // that has a finding of its own
    if (!nodes.empty() && !is_starting) found.add(kMistaken, mistake_about(about, nodes, outages, end));
  }
  if (merge_) add(*merge_, false, waits.merges, waits.merge);
  found.measure(kDetection) = waits.detections;
  found.measure(kMerge) = waits.merges;
  found.measure(kFalseDeaths).add(false_deaths_);
  found.measure(kMistaken);
  add_cases(waits, outages, found);
}

}  // namespace hearsay::checks
