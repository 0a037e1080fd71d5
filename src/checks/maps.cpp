// In the end, all nodes of a map serve the same values, and none that was overwritten or deleted. If a key
// has an owner, the values of that node are the right ones.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/key_history.hpp"

namespace hearsay::checks {
namespace {

class Maps final : public Check {
 public:
  explicit Maps(const Context& context)
      : context_(context),
        history_(context.history),
        observed_(history_.observed_versions()),
        entries_(history_.entries()) {}

  void observe(const history::HistoryEvent& record) override {
    if (std::holds_alternative<history::Sample>(record) ||
        std::holds_alternative<history::NodeChange>(record) ||
        std::holds_alternative<history::Operation>(record))
      is_right_.reset();
  }

  Tick settles() const override {
    if (!is_right_) is_right_ = is_right();
    return *is_right_ ? 0 : kNever;
  }

  void conclude(metrics::ProgramResult& found) const override {
    const std::vector<NodeId> nodes = history_.witnesses();
    bool has_judged = false;
    for (const auto& [name, key] : entries_.keys()) {
      const std::optional<VersionIndex> last = nodes.empty() ? std::nullopt : last_write(key, nodes);
      has_judged |= last || (context_.scenario.programs.expires &&
                             history_.required_writes().has_reached(key.writes.back(), nodes));
      if (!last) continue;
      const KeyHistory key_history(history_, name);
      const ByValues served = by_values(key, nodes);
      if (served.size() > 1 && has_owners())
        add_unlike_owner(key_history, key, served, found);
      else if (served.size() > 1)
        add_diverged(key_history.diverged(served), *last, served, found);
      else if (const std::vector<VersionIndex>& values = served.begin()->first;
               const std::optional<VersionIndex> write = undone(key, values))
        found.add(kUndone,
                  with_scope_of(*write, values.empty() ? key_history.lost(*write)
                                        : has_owners() ? key_history.ignored(values, *write)
                                                       : key_history.came_back(values.front(), *write)));
    }
    if (has_judged) return;
    for (const std::string_view metric : {kDiverged, kUndone, kMisordered})
      found.cannot_judge(metric, observed_.acknowledged() == 0 ? "no node acknowledged a write"
                                                               : "no node is required to keep any key");
  }

 private:
  using Key = history::Entries::Key;
  using ByValues = std::map<std::vector<VersionIndex>, std::vector<NodeId>>;

  bool has_owners() const { return history_.lifecycles().are_owners(); }
  NodeId owner_of(const Key& key) const { return observed_.write(key.writes.front()).node; }

  /// This leaves out a node that serves an orphan, since the check "owners" reports that.
  ByValues by_values(const Key& key, const std::vector<NodeId>& nodes) const {
    const auto is_orphan = [this](VersionIndex value) {
      return observed_.is_acknowledged(value) && history_.required_writes().is_orphan(value);
    };
    ByValues all;
    for (const NodeId node : nodes)
      if (const std::vector<VersionIndex>& values = history::Entries::served(key, node);
          !has_owners() || node == owner_of(key) || std::ranges::none_of(values, is_orphan))
        all[values].push_back(node);
    return all;
  }

  bool is_right() const {
    const std::vector<NodeId> nodes = history_.witnesses();
    const auto is_current = [this](NodeId node) { return entries_.is_current(node); };
    if (observed_.acknowledged() == 0 || nodes.empty() || !std::ranges::all_of(nodes, is_current))
      return false;
    return std::ranges::all_of(entries_.keys(), [&](const auto& each) {
      const ByValues served = by_values(each.second, nodes);
      return !last_write(each.second, nodes) ||
             (served.size() == 1 && !undone(each.second, served.begin()->first));
    });
  }

  /// The last one that is known to have happened. Nothing if nobody owes it: the key is then not judged.
  /// A key with an owner is judged as long as that node can be read.
  std::optional<VersionIndex> last_write(const Key& key, const std::vector<NodeId>& nodes) const {
    if (has_owners())
      return std::ranges::count(nodes, owner_of(key)) > 0 &&
                     observed_.write(key.writes.back()).asked >= history_.lifecycles().owed_from()
                 ? std::optional(key.writes.back())
                 : std::nullopt;
    for (auto write = key.writes.rbegin(); write != key.writes.rend(); ++write)
      if (observed_.is_acknowledged(*write) ||
          std::ranges::any_of(nodes, [&](NodeId node) { return observed_.trail(*write, node).held; }))
        return history_.required_writes().is_owed(*write) ? std::optional(*write) : std::nullopt;
    return {};
  }

  bool counts(VersionIndex write) const {
    return observed_.is_acknowledged(write) && history_.required_writes().is_owed(write);
  }

  /// A write or delete after which the key must not have only these values.
  std::optional<VersionIndex> undone(const Key& key, const std::vector<VersionIndex>& values) const {
    if (has_owners()) return undone_by_owner(key, values);
    if (values.size() > 1) return {};
    if (values.empty()) return lost(key);
    for (auto write = key.writes.rbegin(); *write != values.front(); ++write)
      if (counts(*write) && entries_.shown_before(values.front(), *write) != kNever) return *write;
    return {};
  }

  /// The acknowledged writes of one owner have a sure order. One without an answer may take effect later.
  std::optional<VersionIndex> undone_by_owner(const Key& key, const std::vector<VersionIndex>& values) const {
    if (!std::ranges::all_of(values, [this](VersionIndex value) { return observed_.is_acknowledged(value); }))
      return {};
    for (auto write = key.writes.rbegin(); write != key.writes.rend(); ++write) {
      if (observed_.write(*write).deletes ? values.empty() : std::ranges::binary_search(values, *write))
        break;
      if (observed_.is_acknowledged(*write)) return counts(*write) ? std::optional(*write) : std::nullopt;
    }
    return {};
  }

  /// Any delete may explain that a key is absent, unless its own node has taken a write since.
  std::optional<VersionIndex> lost(const Key& key) const {
    std::map<NodeId, VersionIndex> last;  // write of each node
    std::optional<VersionIndex> latest;
    for (auto write = key.writes.rbegin(); write != key.writes.rend(); ++write) {
      const history::ObservedVersions::Write& own = observed_.write(*write);
      const auto later = last.find(own.node);
      if (own.deletes && (later == last.end() || !entries_.took_before(*write, later->second))) return {};
      if (own.deletes || !counts(*write)) continue;
      last.try_emplace(own.node, *write);
      latest = latest.value_or(*write);
    }
    return latest;
  }

  /// Nobody tells when a newcomer has become a member.
  bool is_new_at(NodeId node, VersionIndex write) const {
    constexpr Duration kToBeTakenIn = 10 * kSecond;
    const history::NodeLifecycles::Lifecycle& incarnation = history_.lifecycles().of(node);
    const Tick asked = observed_.write(write).asked;
    return incarnation.entered != kNever && asked < incarnation.entered + kToBeTakenIn &&
           (incarnation.lacks_past || asked >= incarnation.started);
  }

  /// Whether the older members differ only in what they have of a newcomer's writes. One that keeps a value
  /// which an older member has overwritten differs by its own fault.
  bool only_lack(VersionIndex last, const ByValues& served) const {
    const history::ObservedVersions::Write& write = observed_.write(last);
    if (!is_new_at(write.node, last)) return false;
    return std::ranges::none_of(served, [&](const auto& each) {
      return std::ranges::any_of(each.second, [&](NodeId node) { return !is_new_at(node, last); }) &&
             std::ranges::binary_search(each.first, last);
    });
  }

  /// Whether a node that differs from the writer was believed alive by it, and so needed no catch-up.
  bool has_known_reader(VersionIndex last, const ByValues& served) const {
    const history::ObservedVersions::Write& write = observed_.write(last);
    const history::NodeLifecycles& lifecycles = history_.lifecycles();
    const auto was_known = [&](NodeId node) {
      return lifecycles.of(node).entered <= write.asked && !lifecycles.of(node).may_stay_outside &&
             (lifecycles.knows_since(write.node, node) <= write.asked ||
              lifecycles.has_missed_restart(write.node, node, write.asked));
    };
    return std::ranges::any_of(served, [&](const auto& each) {
      return std::ranges::count(each.second, write.node) == 0 && std::ranges::any_of(each.second, was_known);
    });
  }

  void add_unlike_owner(const KeyHistory& key_history, const Key& key, const ByValues& served,
                        metrics::ProgramResult& found) const {
    metrics::Finding finding = key_history.unlike_owner(served);
    std::vector<NodeId> others;
    for (const auto& [values, nodes] : served)
      if (std::ranges::count(nodes, owner_of(key)) == 0)
        others.insert(others.end(), nodes.begin(), nodes.end());
    finding.scope = {
        .symptoms = {metrics::Symptom::lack}, .sides = {{owner_of(key)}, others}, .is_repairable = true};
    found.add(kDiverged, std::move(finding));
  }

  void add_diverged(metrics::Finding finding, VersionIndex last, const ByValues& served,
                    metrics::ProgramResult& found) const {
    NodeId newcomer = kInitiator;  // none
    std::size_t of_members = 0;    // how many different values the others serve
    for (const auto& [values, nodes] : served) {
      if (std::ranges::all_of(nodes, [&](NodeId node) { return is_new_at(node, last); }))
        newcomer = nodes.front();
      else
        ++of_members;
    }

    if (const history::ObservedVersions::Write& write = observed_.write(last);
        is_new_at(write.node, last) && write.asked >= history_.lifecycles().of(write.node).started)
      newcomer = write.node;
    if (of_members > 1 && !only_lack(last, served)) newcomer = kInitiator;
    if (newcomer != kInitiator && newcomer != observed_.write(last).node && has_known_reader(last, served)) {
      newcomer = kInitiator;
      finding.set_former_signature(kNoCatchUp.name);
    }
    finding.scope = {.symptoms = {metrics::Symptom::lack}, .is_repairable = newcomer == kInitiator};
    for (const auto& [values, nodes] : served) finding.scope.sides.push_back(nodes);
    if (newcomer != kInitiator) {
      finding.text = fmt::format("node {} {}, and a key from before it was a member never spreads: {}",
                                 newcomer, history_.lifecycles().of(newcomer).novelty, finding.text);
      finding.kind = kNoCatchUp;
      found.add(kBehind, std::move(finding));
    } else {
      found.add(kDiverged, std::move(finding));
    }
  }

  metrics::Finding with_scope_of(VersionIndex write, metrics::Finding finding) const {
    finding.scope = history_.required_writes().scope_of(write, history_.witnesses());
    finding.scope.symptoms = {metrics::Symptom::order};
    finding.scope.is_repairable = false;
    return finding;
  }

  Context context_;
  const history::History& history_;
  const history::ObservedVersions& observed_;
  const history::Entries& entries_;
  mutable std::optional<bool> is_right_;  // nothing: something has changed
};

}  // namespace

Kind maps() {
  return {
      .name = "maps",
      .metrics =
          {{.name = kDiverged,
            .meaning = "keys of a map for which live nodes serve different values at the end of the run",
            .plain = "all nodes serve the same values",
            .gravity = 1,
            .may_mend = true,
            .timeline = MetricSpec::TimelineKind::version,
            .title = "Nodes serve different values",
            .word = "converged",
            .is_symptom = true,
            .state = MetricSpec::State::seen},
           {.name = kUndone,
            .meaning =
                "resurrected values: keys that end with an overwritten or deleted value, or lose their value",
            .plain = "no write or delete is undone",
            .gravity = 2,
            .may_mend = true,
            .timeline = MetricSpec::TimelineKind::version,
            .title = "A write or a delete is undone"},
           {.name = kMisordered,
            .meaning = "the same as \"undone\", after a fault has skewed a clock",
            .plain = "clock skew undoes no write",
            .zero = MetricSpec::Zero::wished,
            .timeline = MetricSpec::TimelineKind::version,
            .title = "A wrong clock undoes a write"}},
      .applies =
          [](const scenario::Scenario& scenario) {
            return scenario::is_map(scenario) && scenario.publish.versions > 0;
          },
      .needs = "no key is overwritten; this needs a server whose \"write\" in [nodes] has {key}",
      .make = make<Maps>,
      .subject = "keys that differ or come back",
      .request = "read"};
}

}  // namespace hearsay::checks
