#include "models/live/cluster.hpp"

#include <event2/util.h>
#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <ctime>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"

namespace hearsay::live {
namespace {

constexpr Duration kMostAtOnce = 2 * kMillisecond;
constexpr Duration kWatchEvery = 100 * kMillisecond;

// Each node needs a listener and both ends of one connection. Standard streams, the event loop, transfers in
// flight, output files and foreign clients need some more.
constexpr rlim_t kANode = 3;
constexpr rlim_t kBeside = 160;

/// Makes sure that this process may open enough file descriptors for `nodes` nodes. Raises the limit as far
/// as the system allows. If that is too low, throws CannotRun, which says how many are needed and how to
/// allow them.
void need_descriptors(std::uint32_t nodes) {
  const rlim_t needed = kANode * nodes + kBeside;
  rlimit limit = {};
  getrlimit(RLIMIT_NOFILE, &limit);
  const rlim_t most = std::max(needed, limit.rlim_max);
  const rlimit raised = {most, most};
  if (limit.rlim_cur == most || setrlimit(RLIMIT_NOFILE, &raised) == 0) return;
  throw CannotRun(
      fmt::format("{} {} {} open files, but the system allows this process {}; `ulimit -Hn {}` as root, or a "
                  "`nofile` line in /etc/security/limits.conf, raises the limit",
                  nodes, nodes == 1 ? "node needs" : "nodes need", needed, limit.rlim_max, needed));
}

/// Checks the limit on open files before the event loop opens any: libevent would end the process.
const scenario::Scenario& with_room(const scenario::Scenario& scenario) {
  need_descriptors(scenario.cluster.nodes);
  return scenario;
}

std::vector<std::unique_ptr<NodeServer>> start_servers(const scenario::Cluster& cluster, Loop& loop,
                                                       NodeHandler& handler) {
  std::vector<std::unique_ptr<NodeServer>> servers;
  for (NodeId node = 0; node < cluster.nodes; ++node) {
    const std::uint32_t port = cluster.start_port == 0 ? 0 : cluster.start_port + node;
    servers.push_back(std::make_unique<NodeServer>(node, static_cast<std::uint16_t>(port), loop, handler));
  }
  return servers;
}

/// Whether the ranges hold few enough versions for one message.
bool may_tell(const std::vector<wire::Range>& ranges) {
  Version left = kMaxNewVersions;
  for (const auto [first, last] : ranges) {
    if (last - first >= left) return false;
    left -= last - first + 1;
  }
  return true;
}

}  // namespace

Cluster::Cluster(const scenario::Scenario& scenario, engine::Observer& observer)
    : scenario_(with_room(scenario)),
      observer_(observer),
      servers_(start_servers(scenario.cluster, loop_, *this)),
      client_(loop_, ports()),
      engine_(scenario, {.has_sockets = true, .lag = &lag_}, observer),
      inbox_(engine_.nodes()),
      excused_until_(scenario.cluster.nodes),
      started_(std::chrono::steady_clock::now()) {}

std::uint16_t Cluster::open_to_control(const ControlOptions& options) {
  control_ = std::make_unique<Control>(
      options, scenario_, loop_, engine_, latencies_, [this] { return now(); }, [this] { follow_changes(); });
  return control_->port();
}

std::vector<std::uint16_t> Cluster::ports() const {
  std::vector<std::uint16_t> ports;
  ports.reserve(servers_.size());
  for (const auto& server : servers_) ports.push_back(server->port());
  return ports;
}

measure::Outcome Cluster::run() {
  observer_.ready(ports());
  for (step(); !interrupted_ && !engine_.done() && now() <= engine_.end(); step()) wait();
  observer_.progress(engine_.progress());
  mind_files();
  apply_events(now(), {});
  HEARSAY_CHECK(engine_.ledger().messages().in_flight == engine_.messages_here() + client_.outstanding(),
                "the messages in flight are not those that the world carries");
  latencies_.update(engine_.ledger(), engine_.progress().now);
  measure::Outcome outcome = engine_.finish(interrupted_);
  outcome.world = "live";
  outcome.lag = lag_.lag();
  return outcome;
}

void Cluster::step() {
  catch_up();
  serve();
  hurry_ = client_.pump(lost_);
  for (const Parcel& parcel : lost_) lose(parcel.message);
  lost_.clear();
  if (now() < next_watch_) return;
  next_watch_ = now() + kWatchEvery;
  if (control_) control_->tell();
  mind_files();
  engine::Progress progress = engine_.progress();
  if (control_) latencies_.update(engine_.ledger(), progress.now);  // so that no scrape has much to add
  progress.lag = lag_.max();
  observer_.progress(progress);
  interrupted_ = observer_.interrupted();
}

/// Handles all events that are due, and sends the messages that are due. Stops after kMostAtOnce, so that
/// sockets and ^C get their turn even under overload.
void Cluster::catch_up() {
  const Tick until = now() + kMostAtOnce;
  for (Tick at = now(); at < until; at = now()) {
    const std::span<engine::Event> due = engine_.take(at);
    if (due.empty()) return;
    const auto messages = std::partition(due.begin(), due.end(), [](const engine::Event& event) {
      return event.kind != engine::Event::Kind::message || event.is_answer;
    });
    for (const engine::Event& event : due)
      if (event.kind == engine::Event::Kind::timer)
        lag_.add(at - std::max(event.left(), excused_until_[event.node]));
      else if (event.kind != engine::Event::Kind::message)
        lag_.add(at - event.at);
    std::for_each(messages, due.end(), [this](const engine::Event& message) { carry(message); });
    apply_events(at, {due.begin(), messages});
  }
}

/// Answers are not sent here: they came with the HTTP response. Nobody will hear a message that is cut.
void Cluster::carry(const engine::Event& message) {
  client_.send({.message = message, .body = engine_.body(engine_.payloads().read(message.what))});
  if (message.cut) engine_.forget(message);
}

void Cluster::apply_events(Tick at, std::span<engine::Event> events) {
  engine_.apply_events(at, events);
  follow_changes();
}

/// Applies to the HTTP servers what faults did to the engine's nodes.
void Cluster::follow_changes() {
  for (const auto [what, node] : engine_.changes()) {
    switch (what) {
      case engine::Engine::NodeChange::What::down:
        take_down(node);
        break;
      case engine::Engine::NodeChange::What::up:
        servers_[node]->start();
        break;
      case engine::Engine::NodeChange::What::attention:
        inbox_.attention_changed(node, now());
        client_.attention_changed(node, engine_.nodes().attends(node));
        if (engine_.nodes().attends(node)) excused_until_[node] = now();
    }
  }
}

// If the node is paused or slow, messages that still wait in the client count as having reached the node. So
// they fail when it goes down.
void Cluster::take_down(NodeId node) {
  inbox_.clear(node, [](evhttp_request*) {});
  servers_[node]->stop();
  if (!engine_.nodes().attends(node)) client_.give_up(node, lost_);
  excused_until_[node] = now();
}

void Cluster::serve() {
  inbox_.serve(now(), [this](NodeId node, Tick due, evhttp_request* request) {
    excused_until_[node] = due;
    servers_[node]->attend(request);
  });
}

/// Ends the run if messages failed because no file descriptor was left: that says nothing about the protocol.
/// A cluster that runs for ever has no verdict, so it goes on.
void Cluster::mind_files() const {
  if (scenario_.publish.versions == scenario::kEndless || connections_turned_away() == turned_away_) return;
  throw CannotRun(
      "messages failed: other connections to the nodes used all files that this process may open; close "
      "them, or raise the limit with `ulimit -Hn`");
}

void Cluster::wait() {
  const Tick next = std::min({engine_.next(), inbox_.next(), next_watch_});
  loop_.turn(hurry_ ? 0 : std::max<Duration>(next - now(), 0));
}

Tick Cluster::now() const {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - started_)
      .count();
}

bool Cluster::attends(NodeId node, evhttp_request* request) {
  if (engine_.nodes().attends(node)) return true;
  inbox_.put(node, now(), request);
  return false;
}

Answer Cluster::hear(NodeId node, const std::optional<wire::Body>& said, std::string_view ticket) {
  const Parcel* parcel = client_.take(ticket);
  if (parcel == nullptr) {
    if (!Client::issued(ticket)) engine_.count_external_request();
    if (!said) return {Answer::Kind::wrong};
    return ticket.empty() ? receive_external(node, *said) : Answer{Answer::Kind::retired};
  }
  engine::Event message = parcel->message;
  message.attended = true;
  const Tick at = now();
  measure_lag(message, at);
  apply_events(at, {&message, 1});
  if (!said) return {message.unheard ? Answer::Kind::unheard : Answer::Kind::wrong};
  return reply(said->only.has_value());
}

/// A message with too many versions is refused before the ledger opens any of them: no node would hold them.
Answer Cluster::receive_external(NodeId node, const wire::Body& said) {
  if (!may_tell(said.tells)) return {Answer::Kind::full};
  const Tick at = now();
  std::vector<Slot> told;
  for (const auto [first, last] : said.tells)
    for (Version version = first; version <= last; ++version) {
      const std::optional<Slot> slot = engine_.admit(version, at);
      if (!slot) return {Answer::Kind::full};
      told.push_back(*slot);
      if (version == last) break;
    }
  for (const Write& write : said.writes) {
    const std::optional<Slot> slot =
        engine_.admit(write.stamp.name, at, std::make_shared<const Write>(write));
    if (!slot) return {Answer::Kind::full};
    told.push_back(*slot);
  }
  std::ranges::sort(told);
  protocol::Payload payload = {.holds = known(said.holds), .wants = known(said.wants)};
  for (const Slot slot : told) payload.tells.add(slot);
  engine_.receive_external(at, node, payload);
  follow_changes();
  return reply(said.only.has_value());
}

/// The versions in `ranges` that the cluster knows.
Versions Cluster::known(const std::vector<wire::Range>& ranges) const {
  Versions known;
  for (Slot slot = 0; !ranges.empty() && slot < engine_.ledger().opened(); ++slot) {
    const Version version = engine_.ledger().version(slot);
    const auto has = [version](const wire::Range& range) {
      return range.first <= version && version <= range.last;
    };
    if (std::ranges::any_of(ranges, has)) known.add(slot);
  }
  return known;
}

/// What the node answers to the last message. `to_number`: that message was a plain version.
Answer Cluster::reply(bool to_number) const {
  const auto& [known, heard, payload] = engine_.reply();
  if (!heard) return {Answer::Kind::unheard};
  if (to_number && payload.tells.empty() && payload.wants.empty())
    return {known ? Answer::Kind::known : Answer::Kind::learned};
  return {Answer::Kind::json, engine_.body(payload)};
}

void Cluster::measure_lag(const engine::Event& message, Tick at) {
  lag_.add(at - std::max(message.at, excused_until_[message.node]));
}

/// The message failed: its connection broke, or its receiver refused it.
void Cluster::lose(engine::Event message) {
  const Tick at = now();
  measure_lag(message, at);
  message.cut = true;
  apply_events(at, {&message, 1});
}

std::vector<Version> Cluster::versions(NodeId node) {
  const measure::Ledger& ledger = engine_.ledger();
  std::vector<Version> held;
  for (Slot slot = 0; slot < ledger.opened(); ++slot)
    if (ledger.holds(slot, node)) held.push_back(ledger.version(slot));
  std::ranges::sort(held);
  return held;
}

std::map<std::string, std::string> Cluster::state(NodeId node) {
  return engine_.ledger().state().values(node, engine_.ledger().holding());
}

std::optional<Version> Cluster::write(NodeId node, Entry entry) {
  const std::optional<Version> version = engine_.write_outside(now(), node, std::move(entry));
  if (version) follow_changes();
  return version;
}

const char* Cluster::date() {
  const std::int64_t second = std::time(nullptr);
  if (second != date_second_) {
    date_second_ = second;
    evutil_date_rfc1123(date_, sizeof date_, nullptr);
  }
  return date_;
}

measure::Outcome run(const scenario::Scenario& scenario, engine::Observer& observer) {
  return Cluster(scenario, observer).run();
}

}  // namespace hearsay::live
