// The transport of programs that speak Maelstrom's protocol: JSON lines on standard input and output.

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "checks/finding_kinds.hpp"
#include "harness/maelstrom/client.hpp"
#include "harness/maelstrom/hints.hpp"
#include "harness/maelstrom/links.hpp"
#include "harness/maelstrom/service_links.hpp"
#include "harness/transport.hpp"

namespace hearsay::harness {
namespace {

class MaelstromTransport final : public Transport {
 public:
  explicit MaelstromTransport(const TransportContext& parts)
      : parts_(parts),
        cluster_(parts.cluster),
        history_(parts.history),
        kind_(workload::kind_of(parts.scenario)),
        services_(parts.scenario.seed, cluster_.nodes()),
        client_(parts.scenario, history_, parts.generator,
                {.now = [this] { return now(); },
                 .send = std::bind_front(&MaelstromTransport::ask, this),
                 .last_words = [this](NodeId node) { return cluster_.log(node).last_words(); },
                 .report_violation = std::bind_front(&MaelstromTransport::report_violation, this)}),
        links_(parts, [this](NodeId node,
                             const std::string& line) { cluster_.send(node, with_id(line, next_id_++)); }),
        service_links_(parts.scenario, services_,
                       parts.inspector.is_on()
                           ? ServiceLinks::Left(std::bind_front(&MaelstromTransport::add_to_run_log, this))
                           : nullptr),
        protocol_errors_(cluster_.nodes()) {}

  workload::Client& client() override { return client_; }

  void observe(const history::HistoryEvent& record) override {
    if (const auto* change = std::get_if<history::NodeChange>(&record)) take(*change);
    if (history::enters(record, history::Phase::load))
      for (auto& [due, message] : std::exchange(early_, {})) links_.send(std::move(message), now());
    for (NodeId node = 0; history::enters(record, history::Phase::end) && node < cluster_.nodes(); ++node)
      if (const std::optional<metrics::Finding> seen = services_.suspicion(node))
        history_.add(history::Hint{node, history::Hint::About::versions, seen->text, seen->kind});
  }

  Tick next() const override {
    const Tick of_services = service_links_.next();
    if (is_idle() && !early_.empty()) return std::min(early_.front().first, of_services);
    return std::min(links_.next(), of_services == kNever ? kNever : of_services - cluster_.began());
  }

  void deliver() override {
    if (history_.has_begun()) links_.deliver(now());
    for (; is_idle() && !early_.empty() && early_.front().first <= now(); early_.pop_front())
      cluster_.send(early_.front().second.to, with_id(early_.front().second.line, next_id_++));
    service_links_.deliver(cluster_.now(), [this](const std::string& service, NodeId node, const Json& body) {
      cluster_.send(node, line_of(service, name_of(node), body, next_id_++));
      client_.saw_activity(node);
    });
  }

  void wrote(NodeId node, std::string&& line) override {
    if (parts_.transcript != nullptr) parts_.transcript->push_back({now(), node, line});
    client_.spoke(node);
    Envelope envelope = open_envelope(line, node, cluster_.nodes());
    if (envelope.protocol_error)
      report_violation(node, envelope.protocol_error->text, envelope.protocol_error->kind);
    if (envelope.to == Envelope::To::client) {
      add_to_run_log(name_of(node), envelope.name, envelope.body, 0);
      client_.on_reply(node, envelope.name, envelope.body);
    } else if (envelope.to == Envelope::To::service) {
      history_.add(history::Message{now(), node, kInitiator, history::Message::Type::sent});
      service_links_.send(node, std::move(envelope.name), std::move(envelope.body), cluster_.now());
    } else if (envelope.to == Envelope::To::node) {
      send(node, std::move(envelope), std::move(line));
    }
  }

  void woke(NodeId node) override { client_.saw_activity(node); }

  /// Prepares a kill that strikes right after the program has written a message. It strikes after a reply to
  /// a client with probability 1/2, and after any other message with probability 1/8.
  Duration stop_at_a_write(NodeId node, std::function<bool(std::uint32_t)> one_in) override {
    cluster_.program(node).stop_after([this, node, one_in = std::move(one_in)](std::string_view bytes) {
      return bytes.ends_with('\n') &&
             one_in(open_envelope(bytes, node, cluster_.nodes()).to == Envelope::To::client ? 2 : 8);
    });
    return 100 * kMillisecond;
  }

  void set_slow(NodeId node, faults::Slowdown&, bool) override { links_.attention_changed(node, now()); }
  Tick last_arrival() const override { return links_.last_arrival(); }

  const std::vector<std::uint64_t>& sent_by() const override { return sent_; }

  /// Returns a finding if the number of messages in flight exceeds a limit. Nodes that answer each message
  /// with several others cause exponential growth, and soon exceed it. Messages to a paused node pile up too,
  /// but slowly, so the limit rises with time.
  std::optional<metrics::Finding> flood() const override {
    constexpr std::uint64_t kMaxSlowly = 2'000'000;
    const std::uint64_t nodes = cluster_.nodes();
    const std::uint64_t max = 1'000 * nodes + 20 * nodes * nodes * parts_.scenario.publish.versions;
    const std::uint64_t between = parts_.commit_counter.messages().in_flight + early_.size();
    const std::uint64_t in_transit = between + service_links_.in_flight();
    const auto seconds = static_cast<std::uint64_t>(std::max<Tick>(now(), 0) / kSecond);
    if (in_transit <= std::max(max, std::min(max * (1 + seconds), kMaxSlowly))) return {};
    if (2 * between > in_transit) return flood_among_nodes(format_count(in_transit, "message"), sent_);
    const auto [node, service] = service_links_.busiest();
    return metrics::Finding{
        .text = fmt::format("node {} floods {}: {} messages are on their way", node, service, in_transit),
        .kind = checks::kFloodOfOne,
        .node = node};
  }

  void conclude(metrics::ProgramResult& run_result) const override {
    run_result.service_messages = service_links_.sent();
  }
  void stop_programs(const metrics::ProgramResult&) override {
    cluster_.stop(parts_.scenario.programs.stop_within);
  }

  void complete(metrics::Outcome& outcome) const override {
    if (!cluster_.is_virtual()) outcome.lag = links_.lag();
    outcome.outline = links_.outline();
  }

 private:
  Tick now() const { return cluster_.run_time(); }
  bool is_idle() const { return history_.phase().phase == history::Phase::idle; }

  void take(const history::NodeChange& change) {
    using Type = history::NodeChange::Type;
    if (change.what == Type::paused || change.what == Type::resumed)
      links_.attention_changed(change.node, change.at);
    if (change.goes_down()) service_links_.forget(change.node);
    if (change.was_up) links_.lose(change.node, change.at);
  }

  void ask(const std::string& client, NodeId node, const Json& body) {
    add_to_run_log(client, name_of(node), body, 0);
    cluster_.send(node, line_of(client, name_of(node), body, next_id_++), type_of(body) == "read");
  }

  /// Sends a message to another node. Before time 0 it goes to `early_`, where faults and counters do not see
  /// it. It stays there while the cluster forms, since its receiver may not have started yet.
  void send(NodeId from, Envelope envelope, std::string line) {
    ++sent_[from];
    MentionedVersions mentioned =
        versions_mentioned_by(envelope.body, from, kind_, history_.observed_versions());
    history_.add(history::Message{.at = now(),
                                  .from = from,
                                  .to = envelope.node,
                                  .what = history::Message::Type::sent,
                                  .carried = mentioned.versions,
                                  .is_ambiguous = mentioned.is_ambiguous,
                                  .body = &envelope.body});
    Links::Message message = {from, envelope.node, std::move(line), std::move(mentioned.versions),
                              std::move(envelope.type)};
    if (history_.has_begun())
      links_.send(std::move(message), now());
    else
      early_.emplace_back(
          now() + latency_.of(key_.block(static_cast<std::uint32_t>(sent_[from]), from, 0, 0)[0]),
          std::move(message));
  }

  void add_to_run_log(const std::string& from, const std::string& to, const Json& body, Duration takes) {
    if (!parts_.inspector.is_on()) return;
    parts_.inspector.add({.from = from,
                          .to = to,
                          .sent = now(),
                          .ended = now() + takes,
                          .end = Inspector::Message::End::delivered,
                          .type = type_of(body),
                          .body = body.dump()});
  }

  /// Records only the first protocol violation of each node. At `kMax` violations the node is killed, or the
  /// run is refused if the cluster has not formed yet.
  void report_violation(NodeId node, const std::string& what, const metrics::FindingKind& kind) {
    constexpr std::uint32_t kMax = 10'000;
    if (++protocol_errors_[node] == kMax && !history_.has_formed())
      throw CannotRun(fmt::format("node {} {}", node, what));
    if (protocol_errors_[node] == kMax) parts_.control.kill(node, false);
    if (protocol_errors_[node] == 1)
      history_.add(metrics::Finding{.text = fmt::format("node {} {}", node, what),
                                    .kind = kind,
                                    .node = node,
                                    .at = history_.has_begun() ? now() : 0,
                                    .metric = std::string(checks::kCrashes)});
  }

  TransportContext parts_;
  Cluster& cluster_;
  history::History& history_;
  const workload::Kind& kind_;
  Services services_;
  MaelstromClient client_;
  Links links_;
  ServiceLinks service_links_;  // Uses cluster time, since nodes may call services before time 0.
  std::uint64_t next_id_ = 0;   // The "id" of the next message to a node.
  std::deque<std::pair<Tick, Links::Message>> early_;  // Messages sent before time 0, with their due times.
  RandomDuration latency_{parts_.scenario.network.latency.value_or(DurationModel{})};
  RandomKey key_{parts_.scenario.seed, "early messages"};
  std::vector<std::uint64_t> sent_ = std::vector<std::uint64_t>(cluster_.nodes());
  std::vector<std::uint32_t> protocol_errors_;  // The number of violations of each node.
};

/// Returns the timing of the phases. If clients read the nodes regularly to measure latency
/// (`workload::is_timed`), the run ends as soon as all nodes agree. Otherwise it waits for the whole recovery
/// period.
PhaseTiming maelstrom_timing(const scenario::Scenario& scenario) {
  const std::optional<Duration>& recovery_period = scenario.clients.recovery_period;
  if (!workload::is_timed(workload::kind_of(scenario), scenario))
    return {.is_watched = false, .recovery_period = recovery_period.value_or(workload::kMaelstromWaits)};
  return {.is_watched = true,
          .reads_may_help = true,
          .recovery_period = std::max(scenario.publish.deadline, recovery_period.value_or(0))};
}

}  // namespace

TransportKind maelstrom_transport() {
  return {.world = "processes",
          .configure_cluster = [](const scenario::Scenario&, Cluster::Options&) {},
          .pace = maelstrom_timing,
          .make = [](const TransportContext& parts) -> std::unique_ptr<Transport> {
            return std::make_unique<MaelstromTransport>(parts);
          }};
}

}  // namespace hearsay::harness
