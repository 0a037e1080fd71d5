// The transport of servers: each node is a machine on a virtual network, and faults see its packets.

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <variant>

#include <fmt/format.h>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "harness/servers/causes.hpp"
#include "harness/servers/client.hpp"
#include "harness/servers/names.hpp"
#include "harness/servers/packet_network.hpp"
#include "harness/servers/stray_clients.hpp"
#include "harness/transport.hpp"
#include "host/proc.hpp"
#include "scenario/written.hpp"

namespace hearsay::harness {
namespace {

class ServerTransport final : public Transport {
 public:
  explicit ServerTransport(const TransportContext& parts)
      : cluster_(parts.cluster),
        observed_(parts.history.observed_versions()),
        lifecycles_(parts.history.lifecycles()),
        has_no_faults_(parts.scenario.faults.empty()),
        has_baseline_(parts.scenario.plan.has_baseline),
        has_clients_(!scenario::generates_own_writes(parts.scenario)),
        has_containers_(scenario::has_containers(parts.scenario.programs)),
        shares_files_(!parts.scenario.programs.shared.empty()),
        causes_(parts.scenario.programs.server.value(), parts.cluster),
        client_(parts.scenario, parts.cluster, parts.history, parts.inspector, parts.network.faults(),
                parts.is_correct),
        packet_network_(parts.scenario, cluster_.stacks(), parts.network, parts.commit_counter, parts.events,
                        hooks(parts)) {
    for (host::net::Stack* stack : cluster_.stacks())
      stack->has_route = [this, &faults = parts.network.faults(), &history = parts.history,
                          from = static_cast<NodeId>(stack->machine())](std::size_t to) {
        return !history.has_begun() || !faults.fails_send(from, static_cast<NodeId>(to), cluster_.run_time());
      };
  }

  workload::Client& client() override { return client_; }

  void observe(const history::HistoryEvent& record) override {
    if (history::enters(record, history::Phase::load)) packet_network_.begin(cluster_.now());
    if (const auto* reply = std::get_if<history::InvariantReply>(&record);
        reply != nullptr && has_containers_ && reply->holds == true)
      responses_[reply->node].emplace(reply->invariant, reply->response);
    if (const auto* line = std::get_if<history::LogLine>(&record)) {
      causes_.on_output(line->text);
      note_phrase(line->text);
    }
  }

  Tick next() const override {
    const Tick next = std::min(packet_network_.next(), stray_clients_.next());
    return next == kNever ? kNever : next - cluster_.began();
  }
  void advance() override { packet_network_.advance(cluster_.now()); }
  void deliver() override {
    stray_clients_.connect_due();
    packet_network_.deliver(cluster_.now());
  }
  void collect() override { packet_network_.collect(cluster_.now()); }
  void woke(NodeId node) override { client_.woke(node); }

  /// Prepares a kill that strikes just before the server sends a packet or changes a file, and returns how
  /// long it may wait for that. Servers send packets all the time, but seldom change a file. So half of these
  /// kills ignore packets, and wait for a file change.
  Duration stop_at_a_write(NodeId node, std::function<bool(std::uint32_t)> one_in) override {
    const bool only_files = one_in(2);
    cluster_.program(node).stop_before([only_files, one_in = std::move(one_in)](bool changes_file) {
      return changes_file ? one_in(3) : !only_files && one_in(4);
    });
    return 2 * kSecond;
  }

  void set_slow(NodeId node, faults::Slowdown& by, bool is_slow) override {
    packet_network_.set_slow(node, by, is_slow, cluster_.now());
  }

  void set_stray_client(NodeId node, const StrayClient& client, bool begins) override {
    begins ? stray_clients_.add(node, client) : stray_clients_.remove(node, client);
  }

  const std::vector<std::uint64_t>& sent_by() const override { return packet_network_.sent_by(); }
  std::uint64_t requests() const override { return packet_network_.requests(); }
  std::uint64_t spared_packets() const override { return packet_network_.spared_packets(); }
  metrics::Loss fragments() const override { return packet_network_.fragments(); }

  std::optional<metrics::Finding> flood() const override {
    constexpr std::uint64_t kMaxMebibytes = 512;
    if (packet_network_.packets_in_flight() > host::net::Stack::kMaxLeaving)
      return flood_among_nodes(format_count(packet_network_.packets_in_flight(), "packet"),
                               packet_network_.sent_by());
    if (packet_network_.bytes_in_flight() > kMaxMebibytes << 20)
      return flood_among_nodes(fmt::format("more than {} MiB", kMaxMebibytes), packet_network_.sent_by());
    return {};
  }

  std::optional<Unresponsiveness> unresponsiveness_of(NodeId node) const override {
    const Tick lately = cluster_.now() - 30 * kSecond;
    const bool ignores_input = client_.is_unresponsive(node) || cluster_.stack(node).has_unread_input();
    if (client_.is_unresponsive(node) ||
        (spoke_[node] < lately && (ignores_input || std::ranges::max(spoke_) >= lately)))
      return Unresponsiveness{spoke_[node] - cluster_.began(), ignores_input, client_.is_unresponsive(node)};
    return {};
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    client_.conclude(run_result);
    run_result.phrases.insert_range(phrases_);
    add_traffic(run_result.traffic);
    add_activities(run_result.traffic);
    run_result.measure(metrics::kLostRequests)
        .add(static_cast<std::int64_t>(packet_network_.lost_requests()));
    if (has_containers_) add_services(run_result.traffic.services);
    if (has_no_faults_) run_result.traffic.seeds = seeds_of(cluster_);
    if (checks::violations_in(run_result).empty()) return;
    for (const std::string& cause :
         {causes_.unsupported(), causes_.unshared_file(have_talked()), causes_.only_localhost()})
      if (!cause.empty()) run_result.add(checks::kWarning, {.text = cause, .kind = checks::kOfMachine});
    if (const std::optional<NodeId> node = node_with_disk_errors();
        node && run_result.count_of(checks::kCrashes) == 0)
      run_result.add(
          checks::kWarning,
          {.text = fmt::format(
               "node {} has not written a file again since it had an error there. If it needs a "
               "restart after disk errors by design, set restart_after_disk_error = true in [nodes]",
               *node),
           .kind = {"needs-restart", "a node should work again once its disk does"}});
    if (const std::string cause = causes_.other_localhost(has_any_packet()); !cause.empty())
      run_result.add(checks::kWarning, {.text = cause, .kind = checks::kSeeksLocalhost});
  }
  std::optional<std::int64_t> later_date() const override { return causes_.later_date(); }
  std::string explained(const std::string& error) const override {
    return causes_.explained(error, have_talked(), has_any_packet());
  }
  void stop_programs(const metrics::ProgramResult& run_result) override {
    // Skip `refuse_shared_data` if the description is already known to be wrong. For example, two writes with
    // the same name would look like data that passed through a shared file.
    if (run_result.description_error.empty()) refuse_shared_data();
    refuse_nodes_that_cannot_meet(run_result);
    client_.stop_servers(run_result);
  }

  /// Adds the servers' measurements to `outcome`. For the statistics, a whole run counts as one sample:
  /// Hearsay cannot parse the packets, so versions may have travelled together, and are not independent. For
  /// the faults that machines carry out, the hits are DNS lookups, calls on a disk or stray connections.
  void complete(metrics::Outcome& outcome) const override {
    outcome.unit = metrics::SamplingUnit::run;
    outcome.trace_digest = packet_network_.digest();
    outcome.outline = packet_network_.outline();
    for (const HitsByFault* hits :
         {&cluster_.name_server().hits(), &cluster_.disk_hits(), &stray_clients_.hits()})
      for (metrics::FaultHits& fault : outcome.faults)
        if (const auto count = hits->find(fault.name); count != hits->end()) {
          fault.eligible = count->second.eligible;
          fault.hit = count->second.hit;
        }
  }

 private:
  bool have_talked() const {
    for (NodeId node = 0; node < cluster_.nodes(); ++node)
      if (!packet_network_.is_addressed(node)) return false;
    return true;
  }

  std::optional<NodeId> node_with_disk_errors() const {
    for (NodeId node = 0; node < cluster_.nodes(); ++node)
      if (lifecycles_.runs(node) && cluster_.disk_faults(node).has_abandoned_file()) return node;
    return {};
  }

  bool has_any_packet() const {
    for (NodeId node = 0; node < cluster_.nodes(); ++node)
      if (packet_network_.is_addressed(node)) return true;
    return false;
  }

  /// Throws `CannotRun` if the nodes never exchanged a packet, and the description is the likely cause. This
  /// applies only if all violations are liveness failures, since a crash is a bug whatever the description
  /// says. Nor does it apply with a baseline: the description has worked before, so the program has changed.
  void refuse_nodes_that_cannot_meet(const metrics::ProgramResult& run_result) const {
    const std::vector<metrics::Finding> violations = checks::violations_in(run_result);
    const auto is_of_connection = [](const metrics::Finding& each) {
      return checks::metric_named(each.metric)->may_recover;
    };
    if (!has_baseline_ && !violations.empty() && std::ranges::all_of(violations, is_of_connection) &&
        !has_any_packet() && !(causes_.other_localhost(false) + causes_.unshared_file(false)).empty())
      throw CannotRun("no node has sent anything to another one, so there is no cluster to test");
  }

  /// Records the ports on which nodes listen, and the node whose name was looked up most often. Of the nodes
  /// that share a description, only the first one's ports are recorded.
  void add_traffic(metrics::ProgramResult::Traffic& traffic) const {
    std::set<const scenario::Server*> seen;
    for (NodeId node = 0; node < cluster_.nodes(); ++node)
      if (seen.insert(&cluster_.server(node)).second)
        for (const auto& [protocol, ports] :
             {std::pair(host::net::Protocol::udp, &traffic.udp), {host::net::Protocol::tcp, &traffic.tcp}})
          for (const std::uint16_t port : cluster_.stack(node).ports(protocol)) ports->insert(port);
    if (const auto& lookups = cluster_.name_server().lookups(); !lookups.empty())
      traffic.most_looked_up = static_cast<NodeId>(
          std::ranges::max_element(lookups, {}, [](const auto& each) { return each.second; })->first);
  }

  /// Call this after `add_traffic`.
  void add_activities(metrics::ProgramResult::Traffic& traffic) const {
    using enum metrics::Activity;
    if (!traffic.tcp.empty()) traffic.activities.insert(listens_on_tcp);
    if (packet_network_.has_tcp_data()) traffic.activities.insert(sends_over_tcp);
    if (packet_network_.requests() > 0) traffic.activities.insert(sends_http_requests);
    for (NodeId node = 0; node < cluster_.nodes(); ++node) {
      if (const host::Disk* const disk = cluster_.disk(node); disk != nullptr && disk->is_touched())
        traffic.activities.insert(writes_files);
      if (!cluster_.stack(node).open_connections().empty()) traffic.activities.insert(keeps_connections_open);
    }
  }

  void add_services(std::vector<metrics::ProgramResult::Service>& services) const {
    for (NodeId node = 0; node < cluster_.nodes(); ++node) {
      const bool has_finished = lifecycles_.of(node).has_finished;
      auto& service = services.emplace_back(metrics::ProgramResult::Service{
          has_finished, !has_finished && !cluster_.runs(node), packet_network_.senders_to(node)});
      if (responses_.contains(node)) service.answers = responses_.at(node);
      if (!cluster_.runs(node)) continue;
      service.program =
          trimmed(host::read_small_file(fmt::format("/proc/{}/comm", cluster_.program(node).main_process())));
      for (const auto& [protocol, ports] :
           {std::pair(host::net::Protocol::udp, &service.udp), {host::net::Protocol::tcp, &service.tcp}})
        for (const std::uint16_t port : cluster_.stack(node).ports(protocol)) ports->insert(port);
    }
  }

  void note_phrase(std::string_view line) {
    constexpr std::size_t kMaxPhrases = 500;
    if (const std::string_view phrase = checks::phrase_of(line);
        !phrase.empty() && phrases_.size() < kMaxPhrases && !phrases_.contains(phrase))
      phrases_.emplace(phrase);
  }

  /// Throws `CannotRun` if a write reached a node without passing through the network, where faults could hit
  /// it. The sign is that a node shows another node's write before any packet has reached it since that
  /// write. But a client may have followed a redirect, or a program may log its own message late. So the sign
  /// counts only if the nodes share files, or if the node was never sent a packet.
  void refuse_shared_data() const {
    const bool share_a_file = has_clients_ && shares_files_;
    for (NodeId node = 0; cluster_.stacks().size() > 1 && node < observed_.nodes(); ++node) {
      if (!share_a_file && packet_network_.is_addressed(node)) continue;
      for (VersionIndex index = 0; index < observed_.versions(); ++index)
        if (const Tick reached = index < reached_[node].size() ? reached_[node][index] : kNever;
            observed_.write(index).node != node && observed_.trail(index, node).seen < reached)
          throw CannotRun(fmt::format(
              "node {} shows write {}, which a client made at node {}, though no packet had "
              "reached it since. So it came through a shared file, where no fault can hit. Let each "
              "node keep its data on its own disk, such as in {{dir}}",
              node, index + 1, observed_.write(index).node));
    }
  }

  PacketNetwork::Hooks hooks(const TransportContext& parts) {
    using Type = history::Message::Type;
    history::History& history = parts.history;
    PacketNetwork::Hooks hooks = {
        .is_up = [this](NodeId node) { return cluster_.runs(node); },
        .sent =
            [this, &history](NodeId from, NodeId to, std::size_t bytes, bool opens, const Traffic& traffic) {
              if (bytes > 0 && from != kInitiator) spoke_[from] = cluster_.now();
              history.add(history::Message{.at = cluster_.run_time(),
                                           .from = from,
                                           .to = to,
                                           .what = Type::sent,
                                           .bytes = bytes,
                                           .opens = opens,
                                           .traffic = traffic});
            },
        .arrived =
            [this, &history](NodeId from, NodeId to, FaultId damaged_by) {
              reached_[to].resize(observed_.versions(), cluster_.run_time());
              history.add(history::Message{.at = cluster_.run_time(),
                                           .from = from,
                                           .to = to,
                                           .what = Type::delivered,
                                           .damaged_by = damaged_by});
            },
        .lost =
            [this, &history](NodeId from, NodeId to, std::size_t fault) {
              history.add(history::Message{cluster_.run_time(), from, to, Type::dropped,
                                           static_cast<FaultId>(fault + 1)});
            },
        .inspector = &parts.inspector,
        .date = cluster_.date()};
    if (scenario::form_of_read(parts.scenario) == "wire")
      hooks.payload = [this](NodeId to, std::string_view bytes) { client_.on_wire_bytes(to, bytes); };
    return hooks;
  }

  Cluster& cluster_;
  const history::ObservedVersions& observed_;
  const history::NodeLifecycles& lifecycles_;
  bool has_no_faults_;
  bool has_baseline_;
  bool has_clients_;
  bool has_containers_;
  bool shares_files_;
  std::map<NodeId, std::map<std::string, std::string>> responses_;
  FailureCauses causes_;
  ServerClient client_;
  PacketNetwork packet_network_;
  StrayClients stray_clients_{cluster_};
  std::set<std::string, std::less<>> phrases_;
  // When each node last sent a packet with data.
  std::vector<Tick> spoke_ = std::vector<Tick>(cluster_.nodes());
  /// For each node and version, when the first packet reached the node after that write.
  std::vector<std::vector<Tick>> reached_ = std::vector<std::vector<Tick>>(cluster_.nodes());
};

/// Returns the text from which the run's directory is named. Runs that may execute concurrently must differ
/// in it, while a replay must not.
std::string identity_of_run(const scenario::Scenario& scenario) {
  const scenario::ProgramConfig& programs = scenario.programs;
  std::string text =
      fmt::format("{} {} {} {} {} {}", scenario.seed, scenario.cluster.nodes, scenario.publish.versions,
                  scenario.publish.interval, scenario.run.length, programs.command);
  for (const auto& [name, value] : programs.values) text += ' ' + value;
  if (scenario::has_containers(programs)) text += programs.server->container->image;
  for (const scenario::Fault& fault : scenario.faults) text += fmt::format(" {} {}", fault.name, fault.kind);
  if (const scenario::Member* faults = scenario.written ? scenario.written->find("fault") : nullptr;
      faults != nullptr && !scenario.faults.empty())
    text += scenario::toml_lines({{*faults}});
  // A follow-up run needs another directory, since the main run may still be using its own.
  if (scenario.plan.limits.follow_up_level == scenario::FollowUpLevel::least && scenario.plan.traced.empty())
    text += " again";
  return text;
}

/// Sets the cluster options for servers. The environment disables HTTP proxies, which nodes cannot reach, and
/// Python's buffering of output to a pipe.
void configure_server_cluster(const scenario::Scenario& scenario, Cluster::Options& options) {
  const scenario::Server& server = scenario.programs.server.value();
  options.has_network = true;
  options.shares_machine = server.one_process;
  options.may_hang = true;
  options.exposes_writes = std::ranges::any_of(scenario.faults, scenario::names_initiator);
  options.traps_files |= options.traps_all_writes;
  options.environment = {"no_proxy=*", "NO_PROXY=*", "PYTHONUNBUFFERED=1"};
  options.identity = identity_of_run(scenario);
}

/// The default recovery period is long, since real servers recover slowly: some retry a lost peer only every
/// 30 s, and only with some probability.
PhaseTiming server_timing(const scenario::Scenario& scenario) {
  const Duration recovery_period = scenario.clients.recovery_period.value_or(
      scenario::recovery_period_for_bounds(scenario, 180 * kSecond));
  return {.is_watched = true,
          .recovery_period = recovery_period,
          .min_correct_time = std::min(30 * kSecond, recovery_period / 2)};
}

}  // namespace

TransportKind server_transport() {
  return {.world = "servers",
          .needs_virtual_time = "a server runs only in virtual time, so that it opens no real port",
          .configure_cluster = configure_server_cluster,
          .pace = server_timing,
          .make = [](const TransportContext& parts) -> std::unique_ptr<Transport> {
            return std::make_unique<ServerTransport>(parts);
          }};
}

}  // namespace hearsay::harness
