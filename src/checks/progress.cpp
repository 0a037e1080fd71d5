// Checks that healthy nodes keep receiving writes while another node is paused.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/formatting.hpp"
#include "checks/check.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kStalled = "stalled";

class Progress final : public Check {
 public:
  static constexpr Duration kLong = 15 * kSecond;

  using Check::Check;

  void observe(const history::HistoryEvent& record) override {
    if (const auto* fault_free = std::get_if<history::FaultFreeReference>(&record);
        fault_free != nullptr && fault_free->has_writes)
      spread_ = fault_free->loses_writes ? kNever : fault_free->spread;
    const auto* change = std::get_if<history::NodeChange>(&record);
    if (change != nullptr && change->what == history::NodeChange::Type::paused)
      paused_[change->node] = {change->node, change->at, observed_.versions()};
    if (change != nullptr && change->what == history::NodeChange::Type::resumed &&
        paused_.contains(change->node)) {
      Pause& pause = pauses_.emplace_back(paused_.extract(change->node).mapped());
      pause.until = change->at;
      pause.end = observed_.versions();
    }
    if (history::enters(record, history::Phase::end))
      for (const Pause& pause : pauses_) inspect(pause);
  }

  bool is_undecided() const override { return longest_.length >= kLong && !spread_; }

  /// A program may just be slow. So a stall is reported only if it is at least twice the latency of a
  /// fault-free reference run.
  void finish(metrics::ProgramResult& run_result) const override {
    if (std::ranges::none_of(pauses_, [](const Pause& each) { return each.until - each.from >= kLong; }))
      return run_result.cannot_evaluate(kStalled, "no pause lasted 15s");
    if (!has_news_to_wait_for_)
      return run_result.cannot_evaluate(kStalled,
                                        "no healthy node took a write 15s or more before the end of a pause");
    if (longest_.length < kLong || !spread_ || *spread_ > longest_.length / 2) return;
    run_result.add(
        kStalled,
        {.text = fmt::format("while node {} was paused, node {} got no new write for {}, although node {} "
                             "accepted write {} at {}. Without faults, a write arrives within {}",
                             longest_.frozen, longest_.node, format_time(longest_.length),
                             observed_.write(longest_.index).node, longest_.index + 1,
                             format_time(observed_.write(longest_.index).asked), format_time(*spread_)),
         .kind = {"waits-for-frozen", "a node should not wait for one peer before it talks to the others"},
         .version = Version{longest_.index} + 1,
         .node = longest_.node,
         .at = observed_.write(longest_.index).asked});
  }

 private:
  struct Pause {
    NodeId node;
    Tick from;
    VersionIndex first;  // The writes during the pause are those from `first` up to `end`.
    Tick until = kNever;
    VersionIndex end = 0;
  };

  /// The time from a write until a node showed that write or any later one.
  struct Stall {
    Duration length = 0;
    NodeId frozen = 0;
    NodeId node = 0;
    VersionIndex index = 0;
  };

  void inspect(const Pause& pause) {
    if (pause.until - pause.from < kLong) return;
    const auto is_healthy = [&](NodeId node) {
      const history::Outages::Absence* absence = history_.outages().absence(node, pause.from, true);
      return absence == nullptr || absence->from >= pause.until;
    };
    for (NodeId node = 0; node < observed_.nodes(); ++node) {
      Tick news = kNever;  // The earliest time at which the node may have had this write or a later one.
      for (VersionIndex version_index = pause.end; is_healthy(node) && version_index-- > pause.first;) {
        const history::ObservedVersions::Write& write = observed_.write(version_index);
        const history::ObservedVersions::Trail& trail = observed_.trail(version_index, node);
        if (write.node == node || !is_healthy(write.node) || !observed_.is_acknowledged(version_index) ||
            trail.seen == kNever)
          continue;
        has_news_to_wait_for_ |= pause.until - write.acknowledged >= kLong;
        news = std::min({news, trail.absent_until, pause.until});
        if (news - write.acknowledged > longest_.length)
          longest_ = {news - write.acknowledged, pause.node, node, version_index};
      }
    }
  }

  std::map<NodeId, Pause> paused_;
  std::vector<Pause> pauses_;
  Stall longest_;
  bool has_news_to_wait_for_ = false;
  std::optional<Duration> spread_;  // The longest latency of a write in the fault-free reference run.
};

/// Whether the scenario has servers with writes, and pauses are its only faults. Any other fault could itself
/// explain a stall.
bool only_pauses(const scenario::Scenario& scenario) {
  return scenario.programs.server && scenario.publish.versions > 0 && !scenario.faults.empty() &&
         std::ranges::all_of(scenario.faults, [](const scenario::Fault& fault) {
           return fault.effect == scenario::Effect::pauses;
         });
}

}  // namespace

Kind progress() {
  static const std::string meaning = fmt::format(
      "1 if a healthy server gets no new write for {} while another one is paused, and for at least twice "
      "the latency without faults",
      format_time(Progress::kLong));
  return {.name = "progress",
          .metrics = {advisory(kStalled, meaning, "a paused node blocks no other",
                               "Node {node} waits for a paused node",
                               "this needs a server with writes, and pauses as its only faults")},
          .applies = only_pauses,
          .make = make<Progress>,
          .subject = "news beside a frozen node"};
}

}  // namespace hearsay::checks
