// How versions enter a run: the initiator publishes them, nodes write them, or external clients send them.

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "faults/selection.hpp"
#include "gossip/engine/engine.hpp"

namespace hearsay::engine {
namespace {

/// A version may write several keys. On average, one in `kDeletes` of these writes deletes its key.
constexpr std::uint32_t kDeletes = 10;

/// Versions that external clients write at node n get numbers above (n + 1) * `kFirstOfNode`.
constexpr Version kFirstOfNode = 1'000'000'000;

}  // namespace

void Engine::publish(const Event& due) {
  if (due.number != 0) {
    timers_.on_fired(due.content, kInitiator);
    return send_to_cluster(due.content, due.at, due.number);
  }
  if (commit_counter_.count_opened() == kMaxVersions) return;
  publish_next(due.at);
  if (++published_ < scenario_.publish.versions)
    queue_.push({.at = scenario_.publish.time_of(published_ + 1), .kind = Event::Kind::publish});
}

/// Publishes the next version. Skips the numbers that external clients have already used.
void Engine::publish_next(Tick due) {
  while (commit_counter_.find(++last_version_)) continue;
  observer_.published(last_version_);
  if (!writers_.empty()) return write_next(last_version_, due);
  send_to_cluster(open(last_version_, due), due, 0);
}

void Engine::send_to_cluster(VersionIndex version, Tick due, Round number) {
  attempts_.begin(version, due, number);
  ActingNode initiator(*this, {.node = kInitiator, .at = due, .version = version, .round = number});
  initiator.gossip(version, scenario_.publish.fanout);
  settle_candidates_.push_back(version);
}

/// Records that a message of the initiator has failed, or will get no response. Schedules a retry if all
/// messages of the attempt have failed.
void Engine::fail_attempt(VersionIndex version) {
  const std::optional<Event> next = attempts_.fail(version, now_, commit_counter_.deadline(version));
  if (!next) return;
  timers_.set(version, kInitiator);
  next->at <= now_ ? publishing_.push_back(*next) : queue_.push(*next);
}

VersionIndex Engine::open(Version version, Tick due, std::shared_ptr<const Write> write) {
  HEARSAY_CHECK(commit_counter_.count_opened() < kMaxVersions,
                "a version index would collide with the content ids of other messages");
  const VersionIndex index = commit_counter_.open(version, due, std::move(write));
  if (index > 0 && commit_counter_.version(index - 1) != version - 1) number_gaps_.push_back(index);
  network_.faults().count_pending_hits();
  network_.faults().on_version_opened(index, version);
  timers_.open();
  if (slack_) slack_->opened();
  end_ = std::max(end_, commit_counter_.deadline(index));
  queue_.push({.at = commit_counter_.deadline(index) + 1, .content = index, .kind = Event::Kind::deadline});
  emit({.at = now_, .kind = metrics::Event::Kind::publish, .version = version});
  return index;
}

/// Whether an external client may add a version. Space is reserved for the versions that the scenario has yet
/// to publish.
bool Engine::has_space() const {
  const bool endless = scenario_.publish.versions == scenario::kEndless;
  const std::uint64_t to_come = endless ? 0 : scenario_.publish.versions - published_;
  return commit_counter_.count_opened() + to_come < kMaxVersions && !commit_counter_.state().full();
}

std::optional<VersionIndex> Engine::open_foreign(Version version, Tick now,
                                                 std::shared_ptr<const Write> write) {
  if (!has_space()) return std::nullopt;
  now_ = now;
  const VersionIndex index = open(version, now, std::move(write));
  commit_counter_.mark_external(index);
  return index;
}

std::optional<Version> Engine::publish_now(Tick now) {
  if (commit_counter_.count_opened() == kMaxVersions) return std::nullopt;
  control(now, [&](faults::NodeControl&) { publish_next(now); });
  return last_version_;
}

// ---- Versions that carry entries: keys with their new values. A node writes such a version itself, stamps
// it with its hybrid logical clock, and holds it immediately.

/// Returns the nodes that write the scenario's versions. Empty if the versions carry no entries.
std::vector<NodeId> Engine::writers_of(const scenario::Scenario& scenario) {
  if (scenario.publish.entries == 0) return {};
  const scenario::Fault nothing = {};
  const faults::Context context = faults::context_of(nothing, scenario.seed, scenario.cluster.nodes);
  return faults::NodeSelection(scenario.publish.writers, context, "writers").nodes(0);
}

/// Draws a random node from `writers_`, and lets it write the version. If that node is down or paused, the
/// next available one takes over. If none is available, the version counts as published, but never reaches a
/// node.
void Engine::write_next(Version version, Tick due) {
  const auto number = static_cast<std::uint32_t>(version);
  const RandomBlock drawn = draws_of_writes_.block(number, 0, 0, 0);
  const std::size_t first = scaled(writers_.size(), drawn[0]);
  std::size_t tried = 0;
  const auto writer = [&] { return writers_[(first + tried) % writers_.size()]; };
  while (tried < writers_.size() && (!nodes_.is_up(writer()) || nodes_.is_paused(writer()))) ++tried;
  if (tried == writers_.size()) return settle_candidates_.push_back(open(version, due));
  std::vector<Entry> entries;
  for (std::uint32_t i = 0; i < scenario_.publish.entries; ++i) {
    const std::uint64_t key = (scaled(scenario_.publish.keys, drawn[1]) + i) % scenario_.publish.keys;
    const bool deletes = scaled(kDeletes, draws_of_writes_.block(number, i, 1, 0)[0]) == 0;
    entries.push_back({.key = fmt::format("key{}", key + 1),
                       .value = deletes ? std::nullopt : std::optional(fmt::format("{}", version))});
  }
  write(version, writer(), std::move(entries), due);
}

VersionIndex Engine::write(Version version, NodeId node, std::vector<Entry> entries, Tick due) {
  const Stamp last = commit_counter_.state().latest(node);
  const auto clock = static_cast<Tick>(nodes_.local_time(node, due));
  const Stamp stamp =
      clock > last.time ? Stamp{clock, 0, version} : Stamp{last.time, last.count + 1, version};
  const VersionIndex index =
      open(version, due, std::make_shared<const Write>(Write{stamp, std::move(entries)}));
  learn({index, node, kInitiator, due});
  return index;
}

std::optional<Version> Engine::write_outside(Tick now, NodeId node, Entry entry) {
  if (!has_space()) return std::nullopt;
  Version version = (Version{node} + 1) * kFirstOfNode + 1;
  while (commit_counter_.find(version)) ++version;
  control(now, [&](faults::NodeControl&) {
    commit_counter_.mark_external(write(version, node, {std::move(entry)}, now));
  });
  return version;
}

}  // namespace hearsay::engine
