#include "http_nodes/control.hpp"

#include <utility>

namespace hearsay::http_nodes {
namespace {

/// Rare enough that an open page hardly slows a small cluster.
constexpr Duration kStatusEvery = 250 * kMillisecond;

}  // namespace

Control::Control(const ControlOptions& options, const scenario::Scenario& scenario, Loop& loop,
                 engine::Engine& engine, metrics::CommitLatencies& latencies, std::function<Tick()> now,
                 std::function<void()> changed)
    : engine_(engine),
      nodes_(scenario.cluster.nodes),
      now_(std::move(now)),
      changed_(std::move(changed)),
      latencies_(latencies),
      api_(scenario, options.known, options.token, *this),
      recorder_(options.recorder),
      viewers_([this] { return feed_->recording(state()); }),
      server_(options.port, loop, api_, recorder_ != nullptr ? &viewers_ : nullptr) {
  if (recorder_ != nullptr) feed_.emplace(scenario, *recorder_, !options.watch_only);
}

void Control::update_viewers() {
  if (!feed_) return;
  std::vector<Slot> spreading;
  for (const auto& [version, spread] : recorder_->spreads())
    if (const auto slot = engine_.ledger().find(version)) spreading.push_back(*slot);
  for (const Slot slot : spreading) {
    const metrics::VersionRecord& record = engine_.ledger().record(slot);
    if (feed_->has_news(record, engine_.ledger().settled(slot), now_()) && !viewers_.empty())
      viewers_.tell("version", feed_->version(record));
  }
  if (viewers_.empty() || now_() < next_status_) return;
  viewers_.tell("status", feed_->status(state()));
  next_status_ = now_() + kStatusEvery;
}

page::Feed::Now Control::state() {
  const control::Status now = status();
  return {.at = now.now,
          .published = now.published,
          .committed = now.committed,
          .down = now.down,
          .paused = now.paused,
          .messages = now.messages,
          .evidence = evidence(),
          .latencies = &latencies()};
}

control::Status Control::status() {
  const metrics::Ledger& ledger = engine_.ledger();
  control::Status status;
  status.now = now_();
  status.nodes = nodes_;
  for (NodeId node = 0; node < nodes_; ++node) {
    if (!engine_.nodes().is_up(node)) status.down.push_back(node);
    if (engine_.nodes().is_paused(node)) status.paused.push_back(node);
  }
  status.published = ledger.opened();
  status.in_time = engine_.published();
  status.committed = ledger.commits();
  status.messages = ledger.messages();
  return status;
}

const metrics::CommitLatencies& Control::latencies() {
  latencies_.update(engine_.ledger(), engine_.progress().now);
  return latencies_;
}

std::vector<metrics::Evidence> Control::evidence() { return engine_.evidence(); }

void Control::replace_faults(const std::vector<scenario::Fault>& faults, Tick since) {
  engine_.replace_faults(now_(), faults, since);
  if (feed_) feed_->replace_faults(faults, since);
  changed_();
}

void Control::act(const std::function<void(faults::NodeControl&)>& act) {
  engine_.control(now_(), act);
  changed_();
}

bool Control::kill(NodeId node, bool wipe) {
  if (!engine_.nodes().is_up(node)) return false;
  act([&](faults::NodeControl& nodes) { nodes.kill(node, wipe); });
  return true;
}

bool Control::restart(NodeId node) {
  if (engine_.nodes().is_up(node)) return false;
  act([&](faults::NodeControl& nodes) { nodes.restart(node); });
  return true;
}

bool Control::pause(NodeId node) {
  if (!engine_.nodes().is_up(node) || engine_.nodes().is_paused(node)) return false;
  act([&](faults::NodeControl& nodes) { nodes.pause(node); });
  paused_.insert(node);
  return true;
}

bool Control::resume(NodeId node) {
  if (paused_.erase(node) == 0) return false;
  act([&](faults::NodeControl& nodes) { nodes.resume(node); });
  return true;
}

std::optional<Version> Control::publish() { return engine_.publish_now(now_()); }

}  // namespace hearsay::http_nodes
