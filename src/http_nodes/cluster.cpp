#include "http_nodes/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/raise_file_limit.hpp"
#include "base/units.hpp"

namespace hearsay::http_nodes {
namespace {

using EventKind = engine::Event::Kind;

constexpr Duration kMaxBatchTime = 2 * kMillisecond;
constexpr Duration kReportInterval = 100 * kMillisecond;

// After how many progress reports a transfer without progress counts as stuck, and over how many reports
// overload is measured. They count reports instead of wall time, so that suspending the process (^Z) for any
// length of time counts as only one report.
constexpr unsigned kReportsUntilStuck = 100;
constexpr unsigned kReportsUntilOverloaded = 20;

/// A machine counts as overloaded if the wall time passes this many times as fast as the scenario time.
constexpr int kOverloadFactor = 3;

/// Raises the limit on open files, and then creates the event loop. The limit is checked first, because
/// libevent would exit the process if it could not open the loop's descriptors.
EventLoop make_loop(NodeId nodes) {
  constexpr rlim_t kPerNode = 3;   // A listener, and both ends of one connection.
  constexpr rlim_t kOthers = 160;  // Standard streams, the event loop, output files and external clients.
  const rlim_t needed = kPerNode * nodes + kOthers;
  if (const rlim_t allowed = raise_file_limit(needed).raised; allowed < needed)
    throw CannotRun(fmt::format(
        "{} {} {} open files, but the system allows this process {}; `ulimit -Hn {}` as root, or a "
        "`nofile` line in /etc/security/limits.conf, raises the limit",
        nodes, nodes == 1 ? "node needs" : "nodes need", needed, allowed, needed));
  return {};
}

}  // namespace

Cluster::Cluster(const scenario::Scenario& scenario, engine::Observer& observer, ClockMode mode)
    : scenario_(scenario),
      observer_(observer),
      clock_waits_(mode == ClockMode::waiting),
      loop_(make_loop(scenario.cluster.nodes)),
      nodes_(start_nodes()),
      client_(loop_, ports()),
      engine_(
          scenario,
          {.latency = scenario.publish.versions == scenario::kEndless ? std::nullopt
                                                                      : std::optional(engine::kUsualLatency),
           .has_sockets = true,
           .slack = clock_waits_ ? kSlack : 0},
          observer) {}

/// Starts the HTTP server of each node. With `ClockMode::waiting`, connections have no idle timeout, since it
/// could expire while the process is suspended (^Z).
std::vector<Cluster::Node> Cluster::start_nodes() {
  const scenario::ClusterConfig& cluster = scenario_.cluster;
  NodeHandler& handler = *this;
  std::vector<Node> nodes;
  for (NodeId node = 0; node < cluster.nodes; ++node) {
    const auto port = static_cast<std::uint16_t>(cluster.start_port == 0 ? 0 : cluster.start_port + node);
    nodes.push_back({std::make_unique<NodeServer>(node, port, loop_, handler, !clock_waits_)});
  }
  return nodes;
}

std::uint16_t Cluster::open_to_control(const ControlOptions& options) {
  control_ = std::make_unique<ClusterControl>(
      options, scenario_, loop_, engine_, latencies_, [this] { return event_time(); },
      [this] { apply_node_changes(); });
  return control_->port();
}

std::vector<std::uint16_t> Cluster::ports() const {
  std::vector<std::uint16_t> ports;
  ports.reserve(nodes_.size());
  for (const Node& node : nodes_) ports.push_back(node.server->port());
  return ports;
}

metrics::Outcome Cluster::run() {
  observer_.ready(ports());
  run_until_done();
  observer_.progress(engine_.progress());
  const Duration waited = clock_.waited();
  const metrics::DurationQuantiles lag = lag_.lag();
  if (clock_waits_ && !interrupted_ && engine_.start_repair()) {
    // From here on, nodes only catch up on missing versions. No times are measured, so idle time can be
    // skipped.
    skips_idle_time_ = true;
    run_until_done();
  }
  check_descriptor_limit();
  check_accounts();
  latencies_.update(engine_.commit_counter(), engine_.now());
  metrics::Outcome outcome = engine_.finish(interrupted_);
  outcome.world = "live";
  outcome.lag = lag;
  if (outcome.clock) outcome.clock->waited = waited;
  return outcome;
}

void Cluster::run_until_done() {
  while (true) {
    read_responses();
    apply_due_events();
    serve_deferred_requests();
    client_.start_transfers();
    const bool has_responses = read_responses();  // A transfer to a node that is down fails immediately.
    if (wall_time() >= next_report_) report_progress();
    if (interrupted_ || engine_.is_done() || event_time() >= last_instant() + kSlack) break;
    if (has_responses)
      loop_.turn(0);
    else
      sleep();
  }
  apply_events(event_time(), {});
}

/// Applies the engine's events that are due. Stops after `kMaxBatchTime`, so that sockets and ^C are served
/// even under overload.
void Cluster::apply_due_events() {
  for (const Tick until = wall_time() + kMaxBatchTime; wall_time() < until;) {
    const Tick clock = now();
    if (taken_.empty()) taken_ = engine_.take_due(std::min(clock, last_instant()));
    if (taken_.empty() || must_wait(taken_)) return;
    const std::span<engine::Event> due = std::exchange(taken_, {});
    const Tick at = clock_waits_ ? std::max(due.front().at, engine_.now()) : clock;
    for (const engine::Event& event : due)
      if (event.kind == EventKind::timer)
        add_lag(event.node, event.sent_at());
      else if (event.kind != EventKind::message)
        lag_.add(clock_.lag(event.at));
    const auto requests = std::ranges::partition(due, [](const engine::Event& event) {
      return event.kind != EventKind::message || event.is_response;
    });
    for (const engine::Event& message : requests) send_request(message);
    apply_events(at, defer_responses(at, {due.begin(), requests.begin()}));
  }
}

/// Whether `events` must wait for requests that were due earlier but are still being transferred. Otherwise
/// the speed of the machine would decide whether a request comes before a node fault, or before a timer of
/// its receiver.
bool Cluster::must_wait(std::span<const engine::Event> events) const {
  return clock_waits_ && std::ranges::any_of(events, [this](const engine::Event& event) {
           if (event.kind == EventKind::timer)
             return engine_.timers_depend_on_messages() && client_.oldest_due(event.node) < event.at;
           return event.kind == EventKind::faults &&
                  std::min(client_.oldest_due(), deferred_.next()) < event.at;
         });
}

void Cluster::apply_events(Tick at, std::span<engine::Event> events) {
  engine_.apply_events(at, events);
  apply_node_changes();
}

/// Stops and starts the HTTP servers, and updates the queues of requests at paused or slow nodes, to match
/// what faults have done in the engine.
void Cluster::apply_node_changes() {
  using Type = engine::Engine::NodeChange::Type;
  if (control_) control_->log_step();
  for (const auto [what, node] : engine_.changes()) {
    nodes_[node].stalled_until = engine_.now();
    switch (what) {
      case Type::down:
        stop_node(node);
        break;
      case Type::up:
        nodes_[node].server->start();
        nodes_[node].restarted_at = engine_.now();
        break;
      case Type::attention:
        deferred_.attention_changed(node, engine_.now());
    }
  }
  if (lost_responses_.empty()) return;
  std::vector<engine::Event> lost = std::exchange(lost_responses_, {});
  deferred_responses_ -= lost.size();
  engine_.apply_events(engine_.now(), lost);
}

/// Stops a node's server, and fails the messages that wait at it. If the node was paused or slow, the
/// requests that `client_` has not yet started to send to it also count as waiting there, so they fail, too.
void Cluster::stop_node(NodeId node) {
  deferred_.clear(node, [this](const Waiting& waiting) {
    if (const auto* const answer = std::get_if<engine::Event>(&waiting))
      lost_responses_.emplace_back(*answer).cut = true;
  });
  nodes_[node].server->stop();
  if (!engine_.nodes().handles_immediately(node)) client_.cancel_queued(node);
  client_.resume(node, engine_.now());
}

/// Serves the sockets that are ready, or waits for one until the next timer or report.
void Cluster::sleep() {
  const Tick timer = next_timer();
  const Tick transfer = clock_waits_ ? client_.oldest_due() : kNever;
  if (transfer == kNever) clock_.make_up_for_wait(timer);
  if (skips_idle_time_ && transfer == kNever) clock_.skip_to(timer);
  const Duration until_timer = timer - now();
  const Duration until_report = next_report_ - wall_time();
  const bool stops_before_timer = (until_timer > 0 && transfer < timer - kSlack) || must_wait(taken_);
  loop_.turn(std::max<Duration>(stops_before_timer ? until_report : std::min(until_timer, until_report), 0));
}

void Cluster::report_progress() {
  next_report_ = wall_time() + kReportInterval;
  check_machine();
  if (control_) {
    control_->update_viewers();
    // Update the commit latencies regularly, so that a request for /metrics has few new versions to process.
    latencies_.update(engine_.commit_counter(), engine_.now());
  }
  engine::Progress progress = engine_.progress();
  progress.lag = lag_.max();
  progress.waited = clock_.waited();
  const std::uint64_t delivered = engine_.commit_counter().messages().delivered;
  const bool is_working = std::exchange(delivered_at_report_, delivered) != delivered;
  report_times_.push_back(now());
  if (report_times_.size() > kReportsUntilOverloaded) {
    const Duration advanced = report_times_.back() - report_times_.front();
    progress.is_overloaded =
        is_working && kOverloadFactor * advanced < kReportsUntilOverloaded * kReportInterval;
    report_times_.pop_front();
  }
  observer_.progress(progress);
  interrupted_ = observer_.interrupted();
}

void Cluster::check_machine() {
  check_descriptor_limit();
  if (!clock_waits_) return;
  if (const std::optional<NodeId> node = client_.find_stuck_transfer(kReportsUntilStuck))
    throw CannotRun(fmt::format(
        "a request to node {} on port {} got no whole response in {}, and no fault holds it up. Check "
        "whether a "
        "firewall filters 127.0.0.1, or use --world sim",
        *node, nodes_[*node].server->port(), format_duration(kReportsUntilStuck * kReportInterval)));
}

/// Throws `CannotRun` if a node has refused a connection because no file descriptor was left. Such a failure
/// says nothing about the protocol, so the result would be misleading.
void Cluster::check_descriptor_limit() const {
  if (!clock_waits_ || connections_turned_away() == turned_away_before_) return;
  throw CannotRun(
      "messages failed: other connections to the nodes used all files that this process may open; close "
      "them, or raise the limit with `ulimit -Hn`");
}

/// Asserts that each message that the commit counter has as in flight is in some queue or transfer.
void Cluster::check_accounts() {
  const auto taken = static_cast<std::size_t>(std::ranges::count_if(taken_, &engine::Event::is_in_flight));
  const auto answers = static_cast<std::size_t>(std::ranges::count_if(
      nodes_, [](const Node& node) { return node.answer && node.answer->is_in_flight(); }));
  HEARSAY_CHECK(engine_.commit_counter().messages().in_flight == engine_.count_queued_messages() +
                                                                     client_.count_undelivered() + answers +
                                                                     deferred_responses_ + taken,
                "the messages in flight are not those that the world carries");
}

Tick Cluster::wall_time() const {
  return (std::chrono::steady_clock::now() - started_) / std::chrono::microseconds(1);
}

/// The last time at which an event may happen, however late the loop wakes. It is one tick after the engine's
/// end, because a deadline event comes one tick after its deadline.
Tick Cluster::last_instant() const { return std::min(engine_.end(), kNever - 3 * kSlack) + 1; }

Tick Cluster::next_event() const {
  const Tick next = taken_.empty() ? engine_.next_due() : taken_.front().at;
  return next <= last_instant() ? next : kNever;
}

/// When the loop next has work that does not come from a socket. The run lasts `kSlack` beyond its last
/// instant, so that all requests that were due before then arrive.
Tick Cluster::next_timer() const {
  return std::min({next_event(), deferred_.next(), last_instant() + kSlack});
}

Tick Cluster::now() {
  return clock_.advance(wall_time(), clock_waits_ ? std::min(next_timer(), client_.oldest_due()) : kNever);
}

/// Returns the timestamp for something that has just arrived on a socket. With `ClockMode::waiting`, it is
/// never later than the engine's next event, so that the engine's events happen exactly when they are due.
Tick Cluster::event_time() {
  return clock_waits_ ? std::max(std::min(now(), next_event()), engine_.now()) : now();
}

void Cluster::add_lag(NodeId node, Tick due) {
  lag_.add(clock_.lag(std::max(due, nodes_[node].stalled_until)));
}

metrics::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer) {
  return Cluster(scenario, observer).run();
}

}  // namespace hearsay::http_nodes
