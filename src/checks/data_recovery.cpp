// Checks that data recovers promptly, and measures how long it stays wrong after the faults. It warns about
// three problems that the final read cannot show: a write that was missing for a long time, a deleted value
// that came back temporarily, and new writes that spread slowly.

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/formatting.hpp"
#include "checks/check.hpp"
#include "checks/evaluation/attribution.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/returning_values.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kSlowData = "slow_data";

class DataRecovery final : public Check {
 public:
  static constexpr Duration kLong = 20 * kSecond;

  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record);
        fault_free != nullptr && fault_free->has_writes)
      fault_free_ = *fault_free;
    if (const auto* fault_free = std::get_if<history::FaultFreeWrites>(&record);
        fault_free != nullptr && !fault_free->loses_any)
      fault_free_delay_ = fault_free->longest_delay;
    returning_.observe(record);
    if (!history_.disturbances().has_any() || history_.phase().phase >= history::Phase::end) return;
    if (const auto* round = std::get_if<history::Round>(&record); round != nullptr && !round->is_settling)
      longest_ = longest_recovery();
    if (const auto* peer_view = std::get_if<history::ViewChange>(&record);
        peer_view != nullptr && has_full_views())
      last_view_change_ = peer_view->at;
    if (const auto* sample = std::get_if<history::Sample>(&record); sample != nullptr && sample->is_complete)
      take(*sample);
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    if (fault_free_since() == kNever)
      return run_result.cannot_evaluate(kDataRecovery, history_.disturbances().why_never_fault_free());
    measure_refills(run_result);
    if (observed_.acknowledged() == 0 || observed_.write(0).asked >= fault_free_since())
      return run_result.cannot_evaluate(kDataRecovery,
                                        "no node acknowledged a write before the faults ended");
    const auto wrong = std::ranges::find_if(run_result.findings, [](const metrics::Finding& each) {
      return (each.metric == kGone || each.metric == kMissing || each.metric == kOrphans ||
              each.metric == kDiverged || each.metric == kUndone) &&
             !each.scope.may_need_node_down();
    });
    const bool stays_wrong = wrong != run_result.findings.end();
    if (std::ranges::any_of(run_result.findings,
                            [this](const auto& each) { return is_lasting_relapse(each); }))
      run_result.cannot_evaluate(kSlowData, "some data is still wrong at the end");
    run_result.measure(kDataRecovery).add(stays_wrong ? kNever : longest_recovery());
    if (const std::string text = stays_wrong ? wrong->text : last_repair_in_words(); !text.empty())
      run_result.worst_cases.push_back({std::string(kDataRecovery), text});
  }

  bool is_undecided() const override { return gone_ && !fault_free_; }

  /// Compares the delays with a fault-free reference run, since a program that always spreads writes slowly
  /// may also repair slowly.
  void finish(metrics::ProgramResult& run_result) const override {
    if (!has_complete_reads_)
      run_result.cannot_evaluate(kSlowData, R"(this needs a fault, and a "read" with "every")");
    if (const auto& back = returning_.back_after_a_fault()) run_result.add(kSlowData, *back);
    if (gone_ && fault_free_ && fault_free_->spread <= longest_gap_ / 3) run_result.add(kSlowData, *gone_);
    if (!fault_free_ || fault_free_->loses_writes) return;
    // The normal latency is the longer of two that were measured without faults: that of the load, and that
    // of the new writes after the final read.
    const Duration usual = std::max(fault_free_->spread, fault_free_delay_);
    if (const history::Arrivals::Delay& delay = history_.arrivals().longest_delay();
        delay.is_far_longer_than(usual))
      run_result.add(kSlowData, finding_of(delay, usual));
  }

 private:
  struct Repair {
    Tick at = 0;
    VersionIndex index = 0;
    NodeId node = 0;
  };

  static metrics::Finding finding_of(const history::Arrivals::Delay& delay, Duration spread) {
    return {
        .text = fmt::format("new writes arrive slowly: node {} acknowledged them from {}, while no fault "
                            "acted, and node {} showed none until {}. Without faults, they take at most {}",
                            delay.writer, format_time(delay.from), delay.reader, format_time(delay.until),
                            format_time(spread)),
        .kind = {"slow-writes", "a node should send new writes as fast as it did before the faults"},
        .node = delay.writer,
        .at = delay.until,
        .scope = {{metrics::Symptom::missing_data}, {{kInitiator}}, delay.from, delay.until}};
  }

  /// Whether `node` may have data that its log does not show. A node that restarts with its files intact need
  /// not log their contents again.
  bool may_hide_its_data(NodeId node) const {
    const history::NodeChange& end = history_.lifecycles().last_end(node);
    return !observed_.holder(node).reads_are_complete && end.what != history::NodeChange::Type::wiped &&
           end.lost.empty() && end.has_files;
  }

  /// Measures whether each restarted node has got the older writes back. A program that is not durable need
  /// not get them, and the run does not wait for them. But a comparison of two builds can still show that a
  /// restarted node no longer gets them.
  void measure_refills(metrics::ProgramResult& run_result) const {
    const history::RequiredWrites required_writes = history_.required_writes();
    for (const NodeId node : history_.readable_nodes()) {
      if (observed_.holder(node).killed == kNever || may_hide_its_data(node)) continue;
      const Tick started = history_.lifecycles().of(node).started;
      std::vector<VersionIndex> missing;
      for (VersionIndex version_index = 0;
           version_index < observed_.versions() && observed_.write(version_index).asked < started;
           ++version_index)
        if (!observed_.is_shown_since_kill(version_index, node) &&
            !required_writes.sources_of(version_index).empty())
          missing.push_back(version_index);
      run_result.measure(kNotRefilled).add(missing.empty() ? 0 : 1);
      if (!missing.empty())
        run_result.worst_cases.push_back(
            {std::string(kNotRefilled),
             fmt::format(
                 "node {} restarted at {}, and at {} it has not shown {} again, such as write {}, which "
                 "node {} has",
                 node, format_time(started), format_time(history_.phase().at),
                 format_count(missing.size(), "older write"), missing.front() + 1,
                 required_writes.sources_of(missing.front()).front())});
    }
  }

  /// Whether `finding` is about data that was once correct, and is wrong at the end. A missing write that the
  /// node has never had does not count: it points to a lost message, and not to slow recovery.
  bool is_lasting_relapse(const metrics::Finding& finding) const {
    if (finding.metric == kMissing && finding.version > 0 && finding.node < history_.nodes())
      return observed_.trail(static_cast<VersionIndex>(finding.version - 1), finding.node).seen != kNever;
    return finding.metric == kGone || finding.metric == kOrphans || finding.metric == kDiverged ||
           finding.metric == kUndone;
  }

  /// Whether each node's membership view lists all peers. Only then does the last change of a view show when
  /// the membership has recovered. Partial views, which list only some peers, may keep changing forever.
  bool has_full_views() const { return !scenario::has_partial_views(scenario_); }

  Tick fault_free_since() const { return history_.disturbances().fault_free_since(); }

  /// Returns the latest repair: a node received a write from before the end of the faults, or dropped an
  /// orphan (a write that its owner no longer serves). A write counts even if it arrives after its delete, or
  /// if a restarted node only logs it again. If reads are polled, the time may be too late by one poll
  /// interval.
  Repair last_repair() const {
    Repair last;
    for (const NodeId node : history_.readable_nodes())
      for (VersionIndex index = 0;
           index < observed_.versions() && observed_.write(index).asked < fault_free_since(); ++index)
        if (const history::ObservedVersions::Trail& trail = observed_.trail(index, node);
            trail.changed > last.at && (trail.held || history_.required_writes().is_orphan(index)))
          last = {trail.changed, index, node};
    return last;
  }

  Duration longest_recovery() const {
    if (fault_free_since() == kNever) return longest_;
    return std::max(longest_,
                    (scenario::is_map(scenario_) ? keys_agreed_ : last_repair().at) - fault_free_since());
  }

  /// Describes the slowest repair. Returns "" if nothing needed a repair after the last faults, or if an
  /// earlier round took longer.
  std::string last_repair_in_words() const {
    if (longest_recovery() == longest_) return "";
    const std::string ended = ". The faults ended at " + format_time(fault_free_since());
    if (scenario::is_map(scenario_))
      return keys_agreed_ <= fault_free_since() ? ""
                                                : fmt::format("nodes differed in key {} until {}{}",
                                                              last_key_, format_time(keys_agreed_), ended);
    const auto [at, index, node] = last_repair();
    if (at <= fault_free_since()) return "";
    if (observed_.trail(index, node).held) return arrival_in_words(context_, index, node, at) + ended;
    return fmt::format("node {} served write {} until {}, though its owner had gone down{}", node, index + 1,
                       format_time(at), ended);
  }

  /// Tracks which keys of a map still need repair. A key needs it if nodes differ in it before its first
  /// write after the faults, or when an older value has just reached one of them late. It is repaired once
  /// the nodes agree, or all serve a write from after the faults.
  void follow_keys(Tick now) {
    const std::vector<NodeId> nodes = history_.readable_nodes();
    const auto is_new = [this](VersionIndex write) {
      return observed_.write(write).asked >= fault_free_since();
    };
    for (const auto& [name, key] : history_.entries().keys()) {
      bool are_equal = true;
      bool are_new = true;
      bool has_late_value = false;
      for (const NodeId node : nodes) {
        const std::vector<VersionIndex>& values = history::Entries::served(key, node);
        are_equal &= values == history::Entries::served(key, nodes.front());
        are_new &= std::ranges::any_of(values, is_new);
        for (const VersionIndex value : values)
          has_late_value |= !is_new(value) && observed_.trail(value, node).changed == now;
      }
      if (!are_equal && (has_late_value || !is_new(key.writes.back()))) wrong_keys_.insert(name);
      if ((are_equal || are_new) && wrong_keys_.erase(name) > 0) {
        keys_agreed_ = now;
        last_key_ = name;
      }
    }
  }

  void take(const history::Sample& sample) {
    has_complete_reads_ = true;
    if (scenario::is_map(scenario_) && fault_free_since() != kNever) follow_keys(sample.at);
    for (const auto& [index, missing_at] : observed_.change().regained)
      if (missing_at >= history_.lifecycles().of(sample.node).started &&
          returning_.deleted_at(index) == kNever)
        note_gap(index, missing_at, sample);
  }

  /// Records that a node was missing a write which it had served before, if no write has been missing for
  /// longer. Only the time after the faults counts, and only as far as reads prove that the write was
  /// missing.
  void note_gap(VersionIndex index, Tick missing_at, const history::Sample& sample) {
    if (fault_free_since() == kNever) return;
    const Duration of_members = std::max<Duration>(last_view_change_ - fault_free_since(), 0);
    const Duration gap = sample.unchanged_until - std::max(missing_at, fault_free_since());
    if (gap < kLong + 2 * of_members || gap <= longest_gap_) return;
    longest_gap_ = gap;
    gone_ = metrics::Finding{
        .kind = {"slow-recovery",
                 "a node should get the data of a peer back as soon as it sees that peer again"},
        .version = Version{index} + 1,
        .node = sample.node,
        .at = sample.at,
        .scope = {{metrics::Symptom::missing_data},
                  {{observed_.write(index).node}, {sample.node}},
                  missing_at,
                  sample.at}};
    gone_->text = fmt::format(
        "data recovers slowly: node {} had served write {}, but lacked it from {} to {}. The "
        "faults ended at {}{}",
        sample.node, index + 1, format_time(missing_at), format_time(sample.at),
        format_time(fault_free_since()),
        scenario::has_members(scenario_) && has_full_views()
            ? ", and membership took " + format_time(of_members)
            : "");
  }

  bool has_complete_reads_ = false;
  Tick last_view_change_ = 0;
  Duration longest_ = 0;  // The longest recovery in the earlier rounds.
  std::set<std::uint32_t> wrong_keys_;
  Tick keys_agreed_ = 0;
  std::uint32_t last_key_ = 0;  // The key on which the nodes agreed last, at `keys_agreed_`.
  ReturningValues returning_{scenario_, history_};
  std::optional<metrics::Finding> gone_;
  Duration longest_gap_ = 0;
  std::optional<history::FaultFreeReference> fault_free_;
  // The longest delay of the new writes in the fault-free reference run.
  Duration fault_free_delay_ = kNever;
};

}  // namespace

Kind data_recovery() {
  constexpr std::string_view kNone = "this needs a server with writes, and faults";
  static const std::string meaning = fmt::format(
      "1 for each of three cases after the faults, if \"read\" has \"every\". A node lacks a write that it "
      "had served, for {} plus twice the time that membership took to converge, and for at least three times "
      "the latency without faults. A deleted value comes back for {}. A node shows none of a peer's new "
      "writes for a minute plus three times their latency without faults",
      format_time(DataRecovery::kLong), format_time(history::Entries::kTimeToApply));
  MetricSpec slow = advisory(kSlowData, meaning, "data recovers promptly",
                             "The data of node {node} recovers slowly", kNone);
  slow.is_optional = true;
  return {
      .name = "data recovery",
      .metrics = {{.name = kDataRecovery,
                   .meaning =
                       "the time from the end of the last fault until the data of all nodes has converged",
                   .plain = "data convergence time",
                   .unit = MetricSpec::Unit::time,
                   .total = MetricSpec::Total::max,
                   .zero = MetricSpec::Zero::never,
                   .in_test_row = "data converged",
                   .none = kNone},
                  slow,
                  {.name = kNotRefilled,
                   .meaning =
                       "restarted nodes that have not shown again each older write that a peer has; with a "
                       "log, only those that have lost data or have no files",
                   .plain = "restarted nodes without their older data",
                   .zero = MetricSpec::Zero::never,
                   .none = "no node restarted, or its log need not show its older data"}},
      .applies =
          [](const scenario::Scenario& scenario) {
            return scenario.programs.server && scenario.publish.versions > 0 && !scenario.faults.empty();
          },
      .make = make<DataRecovery>,
      .subject = "data that recovers slowly",
      .request = "read"};
}

}  // namespace hearsay::checks
