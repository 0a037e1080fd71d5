// Turns the reads of a key-value map into delivery events, so that the commit counter measures commits and
// staleness as it does for the built-in nodes.
//
// The commit counter decides which write to a key wins by comparing their `Stamp`s, which are logical
// timestamps. Hearsay cannot see the timestamps that a program uses, so it infers stamps: writes are ordered
// by their invocation time, unless reads show that an earlier write has won. Only metrics use the inferred
// stamps; no check does.

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "harness/timeline.hpp"

namespace hearsay::harness {
namespace {

using history::Entries;

/// Infers the stamps of the writes to one key, and derives each node's events for that key. A "span" is a
/// series of consecutive reads of a node that showed the same values.
class KeyTimeline {
 public:
  KeyTimeline(const history::History& history, const Entries::Key& key, std::vector<Stamp>& stamps)
      : history_(history),
        observed_(history.observed_versions()),
        entries_(history.entries()),
        key_(key),
        stamps_(stamps) {
    for (const VersionIndex index : key.writes) {
      stamps_[index] = {observed_.write(index).asked, 0, Version{index} + 1};
      if (observed_.write(index).deletes) deletes_.push_back(index);
    }
    // Each key belongs to one node, which gets all writes to it. So their invocation order is already the
    // right one.
    if (history.lifecycles().are_owners()) return;
    for (int pass = 0; pass < 2; ++pass)
      for (NodeId node = 0; node < observed_.nodes(); ++node) order_by_reads(node);
    order_by_end();
  }

  void add_events(NodeId node, std::vector<TimelineEvent>& all) const {
    const std::vector<Entries::Span>& spans = key_.spans[node];
    const std::vector<Entries::Read>& reads = entries_.reads(node);
    std::vector<VersionIndex> held;  // The versions that the node has had, oldest first.
    for (std::size_t i = 0; i < spans.size(); ++i) {
      const std::size_t first = spans[i].first;
      const Shown shown = spans[i].values.empty() ? deletes_in(node, i, held) : values_in(spans[i]);
      if (!held.empty() && (shown.empty() || shown.front().first > first ||
                            stamps_[newest(shown, first)] < stamps_[held.back()])) {
        for (const VersionIndex index : key_.writes)
          if (stamps_[index] <= stamps_[held.back()])
            all.push_back({reads[first].at, TimelineEvent::Type::forgets, node, index});
        held.clear();
      }
      for (const auto& [read, slot] : shown) {
        if (!held.empty() && stamps_[slot] <= stamps_[held.back()]) continue;
        held.push_back(slot);
        // Deleting an absent key has no visible effect, so more frequent reads could not have shown it
        // sooner. It adds no latency uncertainty.
        const bool is_invisible = observed_.write(slot).deletes && (read > first || i == 0);
        const Tick earliest = is_invisible
                                  ? reads[read].at
                                  : std::max(reads[read].unchanged_until, observed_.write(slot).asked);
        all.push_back({reads[read].at, TimelineEvent::Type::learns, node, slot,
                       observed_.first_sender(slot, node), earliest, true});
      }
    }
  }

 private:
  // Pairs of a read's index and a version that this read was the first to show.
  using Shown = std::vector<std::pair<std::size_t, VersionIndex>>;

  static VersionIndex newest(const Shown& shown, std::size_t read) {
    return std::prev(std::ranges::upper_bound(shown, read, {}, &Shown::value_type::first))->second;
  }

  /// Raises the stamp of `winner` above that of `loser`. The exception is a value that was already visible
  /// before `loser` was written: if that value reappears, it has not won, but `loser` has been lost.
  void let_win(VersionIndex winner, VersionIndex loser) {
    if (stamps_[loser] < stamps_[winner] || winner == loser) return;
    if (!observed_.write(winner).deletes && entries_.shown_before(winner, loser) != kNever) return;
    stamps_[winner] = {stamps_[loser].time, stamps_[loser].count + 1, Version{winner} + 1};
  }

  std::optional<VersionIndex> last_delete(Tick until) const {
    const auto end = std::ranges::upper_bound(
        deletes_, until, {}, [this](VersionIndex index) { return observed_.write(index).asked; });
    return end == deletes_.begin() ? std::nullopt : std::optional(*std::prev(end));
  }

  /// Corrects the order of the writes by the reads of one node. Within one incarnation, a value that a read
  /// shows has won over the values that the node showed before, and over the writes that the node had
  /// acknowledged before that read.
  void order_by_reads(NodeId node) {
    const std::vector<Entries::Span>& spans = key_.spans[node];
    const std::vector<Entries::Read>& reads = entries_.reads(node);
    const auto let_span_win = [&](const Entries::Span& span, VersionIndex loser, Tick at) {
      if (std::ranges::binary_search(span.values, loser)) return;
      for (const VersionIndex value : span.values) let_win(value, loser);
      if (const std::optional<VersionIndex> erased = last_delete(at); erased && span.values.empty())
        let_win(*erased, loser);
    };
    for (std::size_t i = 1; i < spans.size(); ++i)
      for (const VersionIndex before : spans[i - 1].values)
        if (reads[spans[i].first].incarnation == reads[spans[i - 1].first].incarnation)
          let_span_win(spans[i], before, reads[spans[i].first].at);
    for (const VersionIndex index : key_.writes) {
      const history::ObservedVersions::Write& write = observed_.write(index);
      const auto read = std::ranges::upper_bound(reads, write.acknowledged, {}, &Entries::Read::asked);
      if (write.node != node || read == reads.end() || read->incarnation > write.asked) continue;
      const auto span = std::ranges::upper_bound(spans, static_cast<std::size_t>(read - reads.begin()), {},
                                                 &Entries::Span::first);
      if (span != spans.begin()) let_span_win(*std::prev(span), index, read->at);
    }
  }

  /// If all readable nodes serve the same value at the end, that value has won over all other writes.
  void order_by_end() {
    const std::vector<NodeId> nodes = history_.readable_nodes();
    if (nodes.empty()) return;
    const std::vector<VersionIndex>& values = Entries::served(key_, nodes.front());
    if (std::ranges::any_of(nodes, [&](NodeId node) { return Entries::served(key_, node) != values; }))
      return;
    const std::optional<VersionIndex> winner = values.empty() ? last_delete(kNever) : values.back();
    for (const VersionIndex index : key_.writes)
      if (winner && !std::ranges::binary_search(values, index)) let_win(*winner, index);
  }

  Shown values_in(const Entries::Span& span) const {
    Shown shown;
    for (const VersionIndex index : span.values) shown.emplace_back(span.first, index);
    std::ranges::sort(shown, {}, [this](const auto& each) { return stamps_[each.second]; });
    return shown;
  }

  /// Returns the deletes that a node is assumed to have during a span in which the key is absent. A read
  /// cannot show which delete removed the key. So the node is credited with each delete that has been
  /// invoked, and that is older than the next value that the node shows.
  Shown deletes_in(NodeId node, std::size_t span, const std::vector<VersionIndex>& held) const {
    const std::vector<Entries::Span>& spans = key_.spans[node];
    const std::vector<Entries::Read>& reads = entries_.reads(node);
    const bool is_last = span + 1 == spans.size();
    const auto end =
        is_last ? reads.end() : reads.begin() + static_cast<std::ptrdiff_t>(spans[span + 1].first);
    auto read = reads.begin() + static_cast<std::ptrdiff_t>(spans[span].first);
    const std::optional<VersionIndex> first = last_delete(read->at);
    const Stamp next =
        is_last || spans[span + 1].values.empty() ? Stamp{kNever} : stamps_[spans[span + 1].values.front()];
    auto index = first ? std::ranges::lower_bound(deletes_, *first) : deletes_.begin();
    while (index != deletes_.begin() && next < stamps_[*index] &&
           (held.empty() || stamps_[held.back()] <= stamps_[*std::prev(index)]))
      --index;
    Shown shown;
    for (; index != deletes_.end(); ++index) {
      read = std::ranges::lower_bound(read, end, observed_.write(*index).asked, {}, &Entries::Read::at);
      if (read == end || (next < stamps_[*index] && (!shown.empty() || held.empty()))) break;
      shown.emplace_back(read - reads.begin(), *index);
    }
    return shown;
  }

  const history::History& history_;
  const history::ObservedVersions& observed_;
  const Entries& entries_;
  const Entries::Key& key_;
  std::vector<Stamp>& stamps_;  // By version index.
  std::vector<VersionIndex> deletes_;
};

}  // namespace

void add_map(const history::History& history, VersionHistory& spread) {
  const history::ObservedVersions& observed = history.observed_versions();
  std::vector<Stamp> stamps(observed.versions());
  for (const auto& [name, key] : history.entries().keys()) {
    const KeyTimeline timeline(history, key, stamps);
    for (NodeId node = 0; node < observed.nodes(); ++node) timeline.add_events(node, spread.events);
  }
  std::vector<bool> has_happened = spread.acknowledged;
  for (const TimelineEvent& each : spread.events)
    if (each.what == TimelineEvent::Type::learns) has_happened[each.index] = true;
  spread.writes.resize(observed.versions());
  for (VersionIndex index = 0; index < observed.versions(); ++index)
    if (const history::ObservedVersions::Write& write = observed.write(index); has_happened[index])
      spread.writes[index] = std::make_shared<const Write>(
          Write{stamps[index],
                {{fmt::to_string(write.key),
                  write.deletes ? std::nullopt : std::optional(fmt::to_string(index + 1))}}});
}

}  // namespace hearsay::harness
