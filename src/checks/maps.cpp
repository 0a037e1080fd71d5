// Checks a key-value map: at the end, all nodes must serve the same values, and none that was overwritten or
// deleted. If a key has an owner, the values on that node are the correct ones.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/gaps.hpp"
#include "checks/key_history.hpp"
#include "checks/returning_values.hpp"
#include "history/joiners.hpp"

namespace hearsay::checks {
namespace {

class Maps final : public Check {
 public:
  explicit Maps(const Context& context) : Check(context), entries_(history_.entries()) {}

  void observe(const history::HistoryEvent& record) override {
    if (std::holds_alternative<history::Sample>(record) ||
        std::holds_alternative<history::NodeChange>(record) ||
        std::holds_alternative<history::Operation>(record) ||
        std::holds_alternative<history::EarlierWritesAwaited>(record))
      is_correct_.reset();
    returning_.observe(record);
  }

  Tick settles() const override {
    if (!is_correct_) is_correct_ = is_correct();
    return *is_correct_ ? 0 : kNever;
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    const std::vector<NodeId> nodes = history_.readable_nodes();
    bool has_evaluated = false;
    GapCount differing(kDiverged, GapCount::Kind::tolerated);
    GapCount undoing(kUndone, GapCount::Kind::tolerated);
    GapCount maybe_undoing(kUndone, GapCount::Kind::unchecked);
    for (const auto& [name, key] : entries_.keys()) {
      has_evaluated |= context_.scenario.programs.expires && required_.has_reached(key.writes.back(), nodes);
      std::string_view broken;
      if (const std::optional<VersionIndex> last = last_write(key, nodes)) {
        const std::vector<NodeId> bound = bound_to(*last, nodes);
        has_evaluated |= bound.size() > (required_.predates_end(*last) ? 1U : 0U);
        if (!bound.empty()) broken = check_key(name, *last, bound, run_result);
      }
      if (const auto back = returning_.findings().find(name);
          back != returning_.findings().end() && broken.empty()) {
        run_result.add(kUndone, back->second);
        continue;
      }
      if (broken.empty() && returning_.uncertain_keys().contains(name))
        undoing.add(
            [name = name] { return fmt::format("an old value of key {} was back for a while", name); });
      const ByValues served = by_values(key, nodes);
      const auto differs = [name = name] { return fmt::format("nodes differ in key {}", name); };
      if (served.size() > 1 && broken != kDiverged) differing.add(differs);
      if (served.size() > 1 && broken != kUndone) maybe_undoing.add(differs);
      if (served.size() == 1 && broken.empty() && undone(key, served.begin()->first, Writes::acknowledged))
        undoing.add([name = name] { return fmt::format("key {} lacks its last write", name); });
    }
    for (const GapCount* each : {&differing, &undoing, &maybe_undoing}) each->report(run_result);
    if (has_evaluated) return;
    for (const std::string_view metric : {kDiverged, kUndone, kMisordered})
      run_result.cannot_evaluate(metric, observed_.acknowledged() == 0
                                             ? "no node acknowledged a write"
                                             : "no node is required to keep any key");
  }

 private:
  using Key = history::Entries::Key;
  using ByValues = std::map<std::vector<VersionIndex>, std::vector<NodeId>>;

  /// Which writes must not be undone: only those that the cluster had to keep, or all acknowledged ones.
  enum class Writes : std::uint8_t { owed, acknowledged };

  /// A write that was undone, and the older value that it should have replaced. `value` is empty if the key
  /// is absent.
  struct Undoing {
    VersionIndex write;
    std::optional<VersionIndex> value = {};
  };

  /// Adds a finding if the key `name` is wrong on `nodes`. `last` is its last write. Returns the metric that
  /// fails, or "".
  std::string_view check_key(std::uint32_t name, VersionIndex last, const std::vector<NodeId>& nodes,
                             metrics::ProgramResult& run_result) const {
    const Key& key = entries_.keys().at(name);
    const KeyHistory key_history(history_, name);
    const ByValues served = by_values(key, nodes);
    if (served.size() > 1 && has_owners()) {
      add_unlike_owner(key_history, key, served, run_result);
      return kDiverged;
    }
    if (served.size() > 1)
      return add_diverged(key_history.diverged(served), last, served, run_result) ? kDiverged : "";
    const std::vector<VersionIndex>& values = served.begin()->first;
    const std::optional<Undoing> undoing = undone(key, values, Writes::owed);
    if (!undoing) return "";
    metrics::Finding finding = !undoing->value ? key_history.lost(undoing->write)
                               : has_owners()
                                   ? key_history.ignored(values, undoing->write)
                                   : key_history.came_back(values, *undoing->value, undoing->write);
    finding.scope = required_.scope_of(undoing->write, nodes);
    finding.scope.symptoms = {metrics::Symptom::order};
    finding.scope.is_repairable = false;
    run_result.add(kUndone, std::move(finding));
    return kUndone;
  }

  std::vector<NodeId> bound_to(VersionIndex last, const std::vector<NodeId>& nodes) const {
    return required_.predates_end(last) ? required_.bound_among(last, nodes) : nodes;
  }

  bool has_owners() const { return history_.lifecycles().are_owners(); }
  NodeId owner_of(const Key& key) const { return observed_.write(key.writes.front()).node; }

  /// Groups `nodes` by the values that they serve for `key`. A node that serves an orphan (a write that its
  /// owner has lost) is left out, since owners.cpp reports that.
  ByValues by_values(const Key& key, const std::vector<NodeId>& nodes) const {
    const auto is_orphan = [this](VersionIndex value) {
      return observed_.is_acknowledged(value) && required_.is_orphan(value);
    };
    ByValues all;
    for (const NodeId node : nodes)
      if (const std::vector<VersionIndex>& values = history::Entries::served(key, node);
          !has_owners() || node == owner_of(key) || std::ranges::none_of(values, is_orphan))
        all[values].push_back(node);
    return all;
  }

  bool is_correct() const {
    const std::vector<NodeId> nodes = history_.readable_nodes();
    const auto is_current = [this](NodeId node) { return entries_.is_current(node); };
    if (observed_.acknowledged() == 0 || nodes.empty() || !std::ranges::all_of(nodes, is_current))
      return false;
    return std::ranges::all_of(entries_.keys(), [&](const auto& each) {
      const std::optional<VersionIndex> last = last_write(each.second, nodes);
      if (!last || (required_.predates_end(*last) && !history_.awaits_earlier_writes())) return true;
      const ByValues served = by_values(each.second, bound_to(*last, nodes));
      return served.empty() ||
             (served.size() == 1 && !undone(each.second, served.begin()->first, Writes::owed));
    });
  }

  /// Returns the last write of `key` that is known to have taken effect, skipping those that a non-durable
  /// node may have lost when it went down. Returns nothing if no node had to keep that write; the key is then
  /// not checked. A key with an owner is checked as long as the owner can be read.
  std::optional<VersionIndex> last_write(const Key& key, const std::vector<NodeId>& nodes) const {
    if (has_owners())
      return std::ranges::contains(nodes, owner_of(key)) &&
                     observed_.write(key.writes.back()).asked >= history_.lifecycles().expired_before()
                 ? std::optional(key.writes.back())
                 : std::nullopt;
    for (const VersionIndex write : std::views::reverse(key.writes)) {
      if (!observed_.is_acknowledged(write) &&
          std::ranges::none_of(nodes, [&](NodeId node) { return observed_.trail(write, node).held; }))
        continue;
      if (required_.must_be_kept(write)) return write;
      if (!required_.predates_end(write)) break;
    }
    return {};
  }

  bool counts(VersionIndex write, Writes writes) const {
    return observed_.is_acknowledged(write) &&
           (writes == Writes::acknowledged || required_.must_be_kept(write));
  }

  /// Returns a write that is undone if the nodes serve `values`. Each value is tested separately, so only the
  /// values of concurrent writes may coexist.
  std::optional<Undoing> undone(const Key& key, const std::vector<VersionIndex>& values,
                                Writes writes) const {
    if (values.empty()) {
      const std::optional<VersionIndex> write =
          has_owners() ? undone_by_owner(key, {}, writes) : lost(key, writes);
      return write ? std::optional(Undoing{*write}) : std::nullopt;
    }
    for (const VersionIndex value : values)
      if (const std::optional<VersionIndex> write =
              has_owners() ? undone_by_owner(key, value, writes) : replaced(key, value, writes))
        return Undoing{*write, value};
    return {};
  }

  /// Returns a later write that should have replaced `value`, because its node had already shown that value.
  std::optional<VersionIndex> replaced(const Key& key, VersionIndex value, Writes writes) const {
    for (auto write = key.writes.rbegin(); *write != value; ++write)
      if (counts(*write, writes) && entries_.shown_before(value, *write) != kNever) return *write;
    return {};
  }

  /// Returns the owner's acknowledged write that should have replaced `value`, or the absence of the key if
  /// `value` is empty. The acknowledged writes of one owner are totally ordered. An unacknowledged write may
  /// take effect at any later time.
  std::optional<VersionIndex> undone_by_owner(const Key& key, std::optional<VersionIndex> value,
                                              Writes writes) const {
    if (value && !observed_.is_acknowledged(*value)) return {};
    for (const VersionIndex write : std::views::reverse(key.writes)) {
      if (observed_.write(write).deletes ? !value : value == write) break;
      if (observed_.is_acknowledged(write))
        return counts(write, writes) ? std::optional(write) : std::nullopt;
    }
    return {};
  }

  /// Returns the write that is lost if `key` is absent, or nothing if a delete explains the absence. Any
  /// delete can do so, unless the same node accepted a write to the key clearly after it.
  std::optional<VersionIndex> lost(const Key& key, Writes writes) const {
    std::map<NodeId, VersionIndex> last;  // By node: its last write to the key.
    std::optional<VersionIndex> latest;
    for (auto write = key.writes.rbegin(); write != key.writes.rend(); ++write) {
      const history::ObservedVersions::Write& own = observed_.write(*write);
      const auto later = last.find(own.node);
      if (own.deletes && (later == last.end() || !entries_.took_before(*write, later->second))) return {};
      if (own.deletes || !counts(*write, writes)) continue;
      last.try_emplace(own.node, *write);
      latest = latest.value_or(*write);
    }
    return latest;
  }

  void add_unlike_owner(const KeyHistory& key_history, const Key& key, const ByValues& served,
                        metrics::ProgramResult& run_result) const {
    metrics::Finding finding = key_history.unlike_owner(served);
    std::vector<NodeId> others;
    for (const auto& [values, nodes] : served)
      if (!std::ranges::contains(nodes, owner_of(key))) others.append_range(nodes);
    finding.scope = {.symptoms = {metrics::Symptom::missing_data},
                     .sides = {{owner_of(key)}, others},
                     .is_repairable = true,
                     .predates = required_.predates(key.writes.back(), others)};
    run_result.add(kDiverged, std::move(finding));
  }

  /// Reports that nodes differ in a key. That is a failure if the nodes that must have the last write differ
  /// among themselves. If only a joiner differs (a node that joined late, or that the others had to admit
  /// again), the finding may be just a warning. Returns whether a failure was added.
  bool add_diverged(metrics::Finding finding, VersionIndex last, const ByValues& served,
                    metrics::ProgramResult& run_result) const {
    using history::Requirement;
    const auto differ_among = [&served](auto is_among) {
      return std::ranges::count_if(
                 served, [&](const auto& each) { return std::ranges::any_of(each.second, is_among); }) > 1;
    };
    const auto must_have = [&](NodeId node) {
      return required_.requirement_of(last, node) == Requirement::have;
    };
    finding.scope = {.symptoms = {metrics::Symptom::missing_data},
                     .predates = required_.predates(last, emptied_in(last, served))};
    for (const auto& [values, nodes] : served) finding.scope.sides.push_back(nodes);
    if (differ_among(must_have)) {
      finding.scope.is_repairable = true;
      run_result.add(kDiverged, std::move(finding));
      return true;
    }
    const NodeId joiner = joiner_in(last, served);
    const bool needs_refill = differ_among(
        [&](NodeId node) { return required_.requirement_of(last, node) != Requirement::catch_up; });
    if (needs_refill) finding.scope.predates = metrics::FindingScope::Predates::wipe;
    const history::NodeLifecycles::Lifecycle& lifecycle = history_.lifecycles().of(joiner);
    const std::string rejoin_explanation =
        fmt::format("node {} {}, and a key from before {} never spreads: ", joiner, lifecycle.join_reason,
                    needs_refill ? "that" : "it was a member");
    // The reads of a map do not show when a restarted node had rejoined its peers, and so whether it should
    // have received the write. A control run therefore decides whether this is a failure.
    if (history_.lifecycles().is_volatile() && history_.observed_versions().holder(joiner).killed != kNever &&
        !lifecycle.may_stay_outside && !required_.predates_end(last)) {
      finding.scope.predates = metrics::FindingScope::Predates::rejoin;
      finding.scope.rejoin_explanation = rejoin_explanation;
      run_result.add(kDiverged, std::move(finding));
      return true;
    }
    metrics::Finding behind = finding;
    behind.text = rejoin_explanation + finding.text;
    behind.kind = kNoCatchUp;
    run_result.add(kBehind, std::move(behind));
    finding.node = joiner;
    if (needs_refill) run_result.add(kDiverged, std::move(finding));
    return needs_refill;
  }

  /// Returns the nodes that serve no value for the key, if a non-durable node went down after the write
  /// `last`. The result is empty if a delete may explain the absence.
  std::vector<NodeId> emptied_in(VersionIndex last, const ByValues& served) const {
    const auto deletes = [this](VersionIndex write) { return observed_.write(write).deletes; };
    const auto none = served.find({});
    return none == served.end() || !required_.predates_end(last) ||
                   std::ranges::any_of(entries_.keys().at(observed_.write(last).key).writes, deletes)
               ? std::vector<NodeId>()
               : none->second;
  }

  /// Returns the recently joined node that explains why nodes differ: the writer of `last` if it had just
  /// joined, or else a new node that differs from all established members.
  NodeId joiner_in(VersionIndex last, const ByValues& served) const {
    const history::Joiners joiners(observed_, history_.lifecycles());
    NodeId joiner = observed_.write(last).node;
    for (const auto& [values, nodes] : served) {
      if (joiners.has_new_writer(last, nodes.front())) return observed_.write(last).node;
      if (std::ranges::all_of(nodes, [&](NodeId node) { return joiners.is_new_reader(last, node); }))
        joiner = nodes.front();
    }
    return joiner;
  }

  const history::Entries& entries_;
  history::RequiredWrites required_ = history_.required_writes();
  ReturningValues returning_{scenario_, history_};
  mutable std::optional<bool> is_correct_;  // The cached result of `is_correct`. Empty after any change.
};

}  // namespace

Kind maps() {
  static const std::string undone = fmt::format(
      "resurrected values: keys that end with an overwritten or deleted value, lose their value, or go back "
      "to an overwritten one on some node. A value counts as overwritten if a node showed it, and at least "
      "{} later took another write to that key. With \"owned\", each later write that the owner acknowledges "
      "overwrites it",
      format_time(history::Entries::kTimeToApply));
  return {.name = "maps",
          .metrics = {{.name = kDiverged,
                       .meaning =
                           "keys of a map for which live nodes serve different values at the end of the run",
                       .plain = "all nodes serve the same values",
                       .priority = 1,
                       .may_recover = true,
                       .timeline = MetricSpec::TimelineKind::version,
                       .title = "Nodes serve different values",
                       .breach = "nodes differ in",
                       .item = "key",
                       .word = "converged",
                       .is_symptom = true,
                       .state = MetricSpec::State::seen},
                      {.name = kUndone,
                       .meaning = undone,
                       .plain = "no write or delete is undone",
                       .priority = 2,
                       .may_recover = true,
                       .timeline = MetricSpec::TimelineKind::version,
                       .title = "A write or a delete is undone",
                       .breach = "a write is undone in",
                       .item = "key"},
                      {.name = kMisordered,
                       .meaning = "the same as \"undone\", after a fault has skewed a clock",
                       .plain = "clock skew undoes no write",
                       .zero = MetricSpec::Zero::advisory,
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
