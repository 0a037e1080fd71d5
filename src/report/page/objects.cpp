#include "report/page/objects.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <variant>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/window.hpp"
#include "report/metric_cells.hpp"
#include "scenario/written.hpp"

namespace hearsay::page {
namespace {

Json or_null(Tick at) { return at == kNever ? Json() : Json(at); }
std::int64_t sender(NodeId node) { return node == kInitiator ? -1 : std::int64_t{node}; }

Json value_of(const scenario::Value& value) {
  if (const auto* number = std::get_if<double>(&value)) return *number;
  if (const auto* count = std::get_if<std::uint64_t>(&value)) return *count;
  if (const auto* word = std::get_if<std::string>(&value)) return *word;
  if (const auto* span = std::get_if<Duration>(&value)) return format_duration(*span);
  return nullptr;
}

Json gossip_object(const scenario::GossipConfig& gossip) {
  Json parameters = Json::object();
  for (const auto& [name, value] : gossip.parameters)
    if (Json shown = value_of(value); !shown.is_null()) parameters[name] = std::move(shown);
  return {{"protocol", gossip.protocol}, {"parameters", std::move(parameters)}};
}

/// Returns the parameters of a fault, as the scenario file writes them.
Json parameters_of(const scenario::Fault& fault) {
  Json parameters = Json::object();
  for (const scenario::Member& member : fault.written.members) {
    if (member.key == "name" || member.key == "kind") continue;
    const auto text = member.node.as<scenario::Text>();
    parameters[member.key] = text ? text->text : scenario::toml_value(member.node);
  }
  return parameters;
}

/// Returns the latest windows of a fault that opened by the time `end`, as [begin, end] pairs. The end of a
/// window that is still open is null.
Json windows_of(const scenario::Fault& fault, Tick end, Tick removed) {
  constexpr std::uint64_t kMax = 1'000;
  const faults::Window window(fault.window);
  const std::uint64_t opened = window.first_from(std::min(end, removed) + 1);
  Json windows = Json::array();
  for (std::uint64_t opening = opened - std::min(opened, kMax); opening < opened; ++opening) {
    const Tick begin = window.begin(opening);
    const Tick closes =
        fault.window.length == kNever ? removed : std::min(begin + fault.window.length, removed);
    windows.push_back({begin, closes <= end ? Json(closes) : Json()});
  }
  return windows;
}

/// Whether the fault is open, or will open again.
bool may_be_open(const scenario::Fault& fault, Tick now) {
  const faults::Window window(fault.window);
  return window.opening(now) || window.change_after(now) != kNever;
}

/// Returns the keys and values that a version writes, and its timestamp by the writer's clock. The newest
/// timestamp wins a conflict.
Json write_object(const Write* write) {
  if (write == nullptr) return nullptr;
  Json entries = Json::object();
  for (const auto& [key, value] : write->entries) entries[key] = value ? Json(*value) : Json();
  return {{"time", write->stamp.time}, {"count", write->stamp.count}, {"entries", std::move(entries)}};
}

/// Appends `node` as two base-40 characters, which compress better than JSON numbers. "00" is the initiator.
/// `nodesOf` in recording.js decodes them.
void add_node(std::string& letters, NodeId node) {
  constexpr std::int64_t kLetters = 40;
  static_assert('0' + Recorder::kMaxNodes / kLetters <= '~');
  const std::int64_t number = sender(node) + 1;
  letters += static_cast<char>('0' + number / kLetters);
  letters += static_cast<char>('0' + number % kLetters);
}

/// Adds the version's dropped messages as four parallel arrays: time, sender, receiver and fault. Only every
/// `every`-th message of each fault is listed. `unshown` counts the others, by fault and receiver.
template <typename Ticks>
void add_losses(Json& version, const VersionSpread& spread, std::uint64_t every, Ticks ticks) {
  std::vector<VersionSpread::Loss> losses = spread.losses;
  std::ranges::sort(losses, {},
                    [](const auto& loss) { return std::tuple(loss.at, sender(loss.from), loss.to); });
  std::map<FaultId, std::uint64_t> left;
  for (const VersionSpread::Loss& loss : losses) ++left[loss.dropped_by];
  std::map<FaultId, std::vector<std::uint64_t>> unshown;
  Json times = Json::array();
  Json faults = Json::array();
  std::string senders;
  std::string receivers;
  for (const auto& [at, from, to, fate] : losses) {
    if (--left[fate] % every != 0) {  // Counting down ensures that each fault's last drop is shown.
      unshown[fate].resize(spread.deliveries.size());
      ++unshown[fate][to];
      continue;
    }
    times.push_back(ticks(at));
    add_node(senders, from);
    add_node(receivers, to);
    faults.push_back(fate - 1);
  }
  version["losses"] = {std::move(times), senders, receivers, std::move(faults)};
  version["unshown"] = Json::array();
  for (const auto& [fate, counts] : unshown) version["unshown"].push_back({fate - 1, counts});
}

/// Returns how many of the version's messages arrived, were dropped, failed or were still in flight at its
/// deadline, by receiver. Only receivers that did not hold the version at its deadline are counted.
Json fates_of(const VersionSpread& spread) {
  constexpr std::array kNames = {"arrived", "dropped", "refused", "rejected", "under_way"};
  Json all = Json::array();
  for (auto [fate, counts] : spread.fates) {
    for (std::size_t node = 0; node < counts.size(); ++node)
      if (spread.has_in_time[node]) counts[node] = 0;
    if (std::ranges::max(counts) == 0) continue;
    all.push_back(Json::array({fate.dropped_by == kNoFault ? Json(kNames.at(std::to_underlying(fate.end)))
                                                           : Json(fate.dropped_by - 1),
                               counts}));
  }
  return all;
}

/// The first few nodes that a fault has hit.
std::set<NodeId> first_victims(const metrics::FaultHits& hits) {
  constexpr std::size_t kMax = 5;
  std::set<NodeId> victims;
  for (const NodeId node : hits.victims)
    if (victims.size() < kMax) victims.insert(node);
  return victims;
}

}  // namespace

Json fault_objects(const std::vector<ShownFault>& faults, const std::vector<metrics::FaultHits>& hits,
                   std::uint64_t seed, NodeId nodes, Tick now) {
  Json all = Json::array();
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto& [fault, removed] = faults[i];
    const faults::Window window(fault.window);
    all.push_back({{"name", fault.name},
                   {"kind", fault.kind},
                   {"on_nodes", hits[i].on_nodes},
                   {"victims", first_victims(hits[i])},
                   {"next_us", or_null(window.begin(window.first_from(now + 1)))},
                   {"lasts", faults::is_lasting(fault)},
                   {"hit", hits[i].hit},
                   {"parameters", parameters_of(fault)},
                   {"windows", windows_of(fault, now, removed)},
                   {"in_force", removed == kNever && may_be_open(fault, now)}});
    if (nodes > Recorder::kMaxNodes) continue;
    if (const auto sides = faults::sides_of(fault, seed, nodes); !sides.empty()) all.back()["sides"] = sides;
  }
  return all;
}

Json node_event_row(const NodeEvent& event) {
  constexpr std::array kNames = {"down", "up", "wiped", "paused", "resumed"};
  return {event.at, event.node, kNames.at(static_cast<std::size_t>(event.what))};
}

Json version_object(const metrics::VersionRecord& record, const VersionSpread& spread, const Scale& scale) {
  const auto ticks = [&](Tick at) { return (at - record.published) / scale.tick; };
  Json learned = Json::array();
  Json flight = Json::array();
  std::string from;
  for (const auto& [at, left, sent_by] : spread.deliveries) {
    learned.push_back(at == kNever ? -1 : ticks(at));
    if (spread.sent == 0) continue;  // A huge cluster records no individual messages.
    flight.push_back(at == kNever ? 0 : (at - left) / scale.tick);
    add_node(from, sent_by);
  }
  Json again = Json::array();
  for (const auto& [node, at] : spread.again) again.insert(again.end(), {node, ticks(at)});
  Json version = {{"version", record.version},
                  {"published_us", record.published},
                  {"committed_us", or_null(record.committed)},
                  {"end", report::to_string(record.end)},
                  {"required", record.required},
                  {"holding", record.holding},
                  {"overtaken", record.overtaken},
                  {"sent", record.sent},
                  {"learned", std::move(learned)},
                  {"flight", std::move(flight)},
                  {"from", from},
                  {"write", write_object(record.write.get())},
                  {"again", std::move(again)},
                  {"late", spread.late},
                  {"fates", fates_of(spread)}};
  add_losses(version, spread, scale.every, ticks);
  return version;
}

Json about(const scenario::Scenario& scenario, const std::string& world, Tick now, Tick tick) {
  const NodeId nodes = scenario.cluster.nodes;
  const bool shares = nodes > Recorder::kMaxNodes;
  return {{"name", scenario.name},
          {"world", world},
          {"seed", scenario.seed},
          {"nodes", nodes},
          {"weight", shares ? static_cast<double>(nodes) / Recorder::kShares : 1},
          {"commit", scenario.cluster.commit == scenario::CommitRule::all ? "all" : "alive"},
          {"interval_us", scenario.publish.interval},
          {"deadline_us", scenario.publish.deadline},
          {"duration_us", now},
          {"gossip", scenario.programs.command.empty() ? gossip_object(scenario.gossip) : Json()},
          {"tick_us", tick}};
}

std::string text_of(const Json& json) { return json.dump(-1, ' ', false, Json::error_handler_t::replace); }

}  // namespace hearsay::page
