#include "http_nodes/control.hpp"

#include <utility>

namespace hearsay::http_nodes {
namespace {

/// The interval of status updates. It is long enough that an open dashboard hardly slows a small cluster.
constexpr Duration kStatusEvery = 250 * kMillisecond;

}  // namespace

ClusterControl::ClusterControl(const ControlOptions& options, const scenario::Scenario& scenario,
                               EventLoop& loop, engine::Engine& engine, metrics::CommitLatencies& latencies,
                               std::function<Tick()> now, std::function<void()> changed)
    : engine_(engine),
      nodes_(scenario.cluster.nodes),
      awaits_down_nodes_(scenario.cluster.commit == scenario::CommitRule::all),
      now_(std::move(now)),
      changed_(std::move(changed)),
      latencies_(latencies),
      api_(scenario, options.known, options.token, *this),
      recorder_(options.recorder),
      viewers_([this] { return feed_->recording(state()); }),
      server_(options.port, loop, api_, recorder_ != nullptr ? &viewers_ : nullptr) {
  if (recorder_ != nullptr) feed_.emplace(scenario, *recorder_, !options.watch_only);
}

void ClusterControl::log_step() {
  using Type = engine::Engine::NodeChange::Type;
  const Tick now = engine_.now();
  api_.note_step(now);
  for (const auto [what, node] : engine_.changes()) {
    const Incarnation incarnation = engine_.commit_counter().incarnation(node);
    if (what == Type::down)
      outage_logs_.kills.begin(node, now, std::exchange(incarnations_[node], incarnation) != incarnation);
    else if (what == Type::up)
      outage_logs_.kills.end(node, now);
    else if (engine_.nodes().is_paused(node))
      outage_logs_.pauses.begin(node, now);
    else
      outage_logs_.pauses.end(node, now);
  }
}

void ClusterControl::update_viewers() {
  if (!feed_) return;
  if (feed_->have_nodes_news() && !viewers_.empty()) viewers_.broadcast("nodes", feed_->node_events());
  const metrics::CommitCounter& counter = engine_.commit_counter();
  std::vector<VersionIndex> spreading;
  for (const auto& [version, spread] : recorder_->spreads())
    if (const auto index = counter.find(version)) spreading.push_back(*index);
  for (const VersionIndex index : spreading) {
    metrics::VersionRecord record = counter.record(index);
    if (is_overdue(index)) {
      record.end = metrics::VersionEnd::lost;
      record.required = nodes_;
      record.holding = counter.holders(index);
    }
    if (feed_->has_news(record, counter.is_settled(index), now_()) && !viewers_.empty())
      viewers_.broadcast("version", feed_->version(record));
  }
  if (viewers_.empty() || now_() < next_status_) return;
  viewers_.broadcast("status", feed_->status(state()));
  next_status_ = now_() + kStatusEvery;
}

page::Feed::Now ClusterControl::state() {
  const control::Status now = status();
  return {.at = now.now,
          .down = now.down,
          .hits = fault_hits(),
          .latencies = &latencies(),
          .backlog = backlog(now)};
}

/// Counts the versions that are still spreading, and finds the paused or down nodes that keep them from
/// committing.
page::Feed::Backlog ClusterControl::backlog(const control::Status& status) const {
  const metrics::CommitCounter& counter = engine_.commit_counter();
  std::vector<NodeId> off = status.paused;
  std::erase_if(off, [this](NodeId node) { return !engine_.nodes().is_up(node); });
  if (awaits_down_nodes_) off.append_range(status.down);
  page::Feed::Backlog backlog;
  for (const VersionIndex index : counter.unsettled()) {
    if (counter.is_settled(index) || counter.is_committed(index) || is_overdue(index)) continue;
    bool is_stuck = false;
    for (const NodeId node : off) {
      if (counter.holds(index, node)) continue;
      backlog.awaited.insert(node);
      is_stuck = true;
    }
    ++backlog.versions;
    backlog.stuck += is_stuck ? 1 : 0;
  }
  return backlog;
}

/// Whether a version has missed its deadline but has not settled yet, because messages with it are still in
/// flight. The dashboard already shows it as lost.
bool ClusterControl::is_overdue(VersionIndex index) const {
  const metrics::CommitCounter& counter = engine_.commit_counter();
  return !counter.is_settled(index) && !counter.is_committed(index) &&
         engine_.now() > counter.deadline(index);
}

control::Status ClusterControl::status() {
  const metrics::CommitCounter& commit_counter = engine_.commit_counter();
  control::Status status;
  status.now = now_();
  status.nodes = nodes_;
  for (NodeId node = 0; node < nodes_; ++node) {
    if (!engine_.nodes().is_up(node)) status.down.push_back(node);
    if (engine_.nodes().is_paused(node)) status.paused.push_back(node);
  }
  status.published = commit_counter.count_opened();
  status.on_schedule = engine_.published();
  status.committed = commit_counter.commits();
  status.messages = commit_counter.messages();
  return status;
}

const metrics::CommitLatencies& ClusterControl::latencies() {
  latencies_.update(engine_.commit_counter(), engine_.progress().now);
  return latencies_;
}

std::vector<metrics::FaultHits> ClusterControl::fault_hits() { return engine_.fault_hits(); }

void ClusterControl::replace_faults(const std::vector<scenario::Fault>& faults, Tick since) {
  engine_.replace_faults(now_(), faults, since);
  if (feed_) feed_->replace_faults(faults, since);
  changed_();
}

void ClusterControl::act(const std::function<void(faults::NodeControl&)>& act) {
  engine_.control(now_(), act);
  changed_();
}

bool ClusterControl::kill(NodeId node, bool wipe) {
  if (!engine_.nodes().is_up(node)) return false;
  act([&](faults::NodeControl& nodes) { nodes.kill(node, wipe); });
  return true;
}

bool ClusterControl::restart(NodeId node) {
  if (engine_.nodes().is_up(node)) return false;
  act([&](faults::NodeControl& nodes) { nodes.restart(node); });
  return true;
}

bool ClusterControl::pause(NodeId node) {
  if (!engine_.nodes().is_up(node) || engine_.nodes().is_paused(node)) return false;
  act([&](faults::NodeControl& nodes) { nodes.pause(node); });
  return true;
}

bool ClusterControl::resume(NodeId node) {
  if (!engine_.nodes().is_paused(node)) return false;
  engine_.end_pauses(now_(), node);
  changed_();
  return true;
}

std::optional<Version> ClusterControl::publish() { return engine_.publish_now(now_()); }

}  // namespace hearsay::http_nodes
