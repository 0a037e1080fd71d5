#include "page/recording.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>
#include <variant>

#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/window.hpp"
#include "page/traffic.hpp"
#include "report/figures.hpp"

namespace hearsay::page {
namespace {

using Json = nlohmann::ordered_json;
using measure::Outcome;
using measure::VersionRecord;

/// With more nodes than this, the recording has less detail, so that it stays small.
constexpr NodeId kFew = 300;

/// How much detail is left out to keep the recording small.
struct Scale {
  Tick tick;                ///< times are written as multiples of this
  std::uint64_t every = 1;  ///< only each `every`-th message that a fault dropped is shown
};

Json or_null(Tick at) { return at == kNever ? Json() : Json(at); }
std::int64_t sender(NodeId node) { return node == kInitiator ? -1 : std::int64_t{node}; }

Json value_of(const scenario::Value& value) {
  if (const auto* number = std::get_if<double>(&value)) return *number;
  if (const auto* count = std::get_if<std::uint64_t>(&value)) return *count;
  if (const auto* word = std::get_if<std::string>(&value)) return *word;
  if (const auto* span = std::get_if<Duration>(&value)) return format_duration(*span);
  return nullptr;
}

Json gossip_object(const scenario::Gossip& gossip) {
  Json parameters = Json::object();
  for (const auto& [name, value] : gossip.parameters)
    if (Json shown = value_of(value); !shown.is_null()) parameters[name] = std::move(shown);
  return {{"protocol", gossip.protocol}, {"parameters", std::move(parameters)}};
}

/// What a scenario says of a fault, in its own words.
Json parameters_of(const scenario::Fault& fault) {
  Json parameters = Json::object();
  for (const scenario::Member& member : fault.written.members) {
    if (member.key == "name" || member.key == "kind") continue;
    if (const auto* text = member.node.as<scenario::Text>()) parameters[member.key] = text->text;
    if (const auto* count = member.node.as<std::int64_t>()) parameters[member.key] = *count;
    if (const auto* number = member.node.as<double>()) parameters[member.key] = *number;
  }
  return parameters;
}

/// The last windows of a fault that opened until `end`. A window that is still open has null as its end.
Json windows_of(const scenario::Fault& fault, Tick end, Tick removed) {
  constexpr std::uint64_t kMost = 1'000;
  const faults::Window window(fault.window);
  const std::uint64_t opened = window.first_from(std::min(end, removed) + 1);
  Json windows = Json::array();
  for (std::uint64_t opening = opened - std::min(opened, kMost); opening < opened; ++opening) {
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

Json fault_objects(const std::vector<ShownFault>& faults, const std::vector<measure::Evidence>& evidence,
                   std::uint64_t seed, NodeId nodes, Tick now) {
  Json all = Json::array();
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto& [fault, removed] = faults[i];
    all.push_back({{"name", fault.name},
                   {"kind", fault.kind},
                   {"on_nodes", evidence[i].on_nodes},
                   {"eligible", evidence[i].eligible},
                   {"hit", evidence[i].hit},
                   {"parameters", parameters_of(fault)},
                   {"windows", windows_of(fault, now, removed)},
                   {"in_force", removed == kNever && may_be_open(fault, now)}});
    if (nodes > Recorder::kMostNodes) continue;
    if (const auto sides = faults::sides_of(fault, seed, nodes); !sides.empty()) all.back()["sides"] = sides;
  }
  return all;
}

Json account(const measure::Messages& messages) {
  return {{"sent", messages.sent},
          {"delivered", messages.delivered},
          {"dropped", messages.dropped},
          {"failed", messages.failed},
          {"in_flight", messages.in_flight}};
}

std::string_view to_string(NodeEvent::What what) {
  if (what == NodeEvent::What::wiped) return "wiped";
  return what == NodeEvent::What::up ? "up" : "down";
}

Json node_events(const std::vector<NodeEvent>& events) {
  Json all = Json::array();
  for (const auto& [what, at, node] : events) all.push_back({at, node, to_string(what)});
  return all;
}

/// The entries of a version and its timestamp by the writer's clock. The newest timestamp wins.
Json write_object(const Write* write) {
  if (write == nullptr) return nullptr;
  Json entries = Json::object();
  for (const auto& [key, value] : write->entries) entries[key] = value ? Json(*value) : Json();
  return {{"time", write->stamp.time}, {"count", write->stamp.count}, {"entries", std::move(entries)}};
}

/// Two letters for each node pack better than numbers. The first two stand for the initiator.
void add_node(std::string& letters, NodeId node) {
  constexpr std::int64_t kLetters = 40;
  static_assert('0' + Recorder::kMostNodes / kLetters <= '~');
  const std::int64_t number = sender(node) + 1;
  letters += static_cast<char>('0' + number / kLetters);
  letters += static_cast<char>('0' + number % kLetters);
}

/// Dropped messages in four columns: when each was dropped, its sender, its receiver, and the fault that
/// dropped it. For messages that are not shown, `unshown` has their number for each fault and receiver.
template <typename Ticks>
void add_losses(Json& version, const Spread& spread, std::uint64_t every, Ticks ticks) {
  std::vector<Spread::Loss> losses = spread.losses;
  std::ranges::sort(losses, {},
                    [](const auto& loss) { return std::tuple(loss.at, sender(loss.from), loss.to); });
  std::map<Fate, std::uint64_t> left;
  for (const Spread::Loss& loss : losses) ++left[loss.fate];
  std::map<Fate, std::vector<std::uint64_t>> unshown;
  Json times = Json::array();
  Json faults = Json::array();
  std::string senders;
  std::string receivers;
  for (const auto& [at, from, to, fate] : losses) {
    if (--left[fate] % every != 0) {  // the last one is always shown
      unshown[fate].resize(spread.learnings.size());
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

Json version_object(const VersionRecord& record, const Spread& spread, const Scale& scale) {
  const auto ticks = [&](Tick at) { return (at - record.published) / scale.tick; };
  Json learned = Json::array();
  Json flight = Json::array();
  std::string from;
  for (const auto& [at, left, sent_by] : spread.learnings) {
    learned.push_back(at == kNever ? -1 : ticks(at));
    if (spread.sent == 0) continue;  // the entries are shares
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
                  {"again", std::move(again)}};
  add_losses(version, spread, scale.every, ticks);
  return version;
}

/// With many nodes, the longest spread of a version is 1,000 ticks. And then a version shows, on average, at
/// most half as many dropped messages as there are nodes.
Scale scale_of(const Outcome& run, const Recorder& recorder) {
  const bool few = run.nodes <= kFew;
  if (few && run.programs) return {1};  // the diagram needs exact times
  Tick longest = 1;
  for (const VersionRecord& version : run.versions)
    if (version.last_learned != kNever) longest = std::max(longest, version.last_learned - version.published);
  const Tick tick = std::max<Tick>(longest / (few ? 4'000 : 1'000), 1);
  std::uint64_t losses = 0;
  for (const auto& [version, spread] : recorder.spreads()) losses += spread.losses.size();
  const std::uint64_t most = run.versions.size() * run.nodes / 2;
  return {tick, few ? 1 : 1 + losses / (most + 1)};
}

Json version_objects(const Outcome& run, const Recorder& recorder, const Scale& scale) {
  Json all = Json::array();
  for (const VersionRecord& record : run.versions) {
    const auto spread = recorder.spreads().find(record.version);
    all.push_back(
        version_object(record, spread == recorder.spreads().end() ? Spread() : spread->second, scale));
  }
  return all;
}

Json expectation_objects(const verdict::Judgement& judgement) {
  Json all = Json::array();
  for (const verdict::Judged& judged : judgement.expectations)
    all.push_back(
        {{"that", judged.that}, {"verdict", verdict::to_string(judged.verdict)}, {"why", judged.why}});
  return all;
}

Json remedy_objects(const std::vector<Remedy>& remedies) {
  Json all = Json::array();
  for (const Remedy& remedy : remedies)
    all.push_back({{"with", remedy.with},
                   {"saves", remedy.saves},
                   {"loses", remedy.loses},
                   {"messages", remedy.messages}});
  return all;
}

/// What all recordings begin with.
Json about(const scenario::Scenario& scenario, const std::string& world, Tick now, Tick tick) {
  const NodeId nodes = scenario.cluster.nodes;
  const bool shares = nodes > Recorder::kMostNodes;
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

}  // namespace

std::string recording_of(const report::Result& judged, const Outcome& run, const Recorder& recorder,
                         const std::vector<Remedy>& remedies) {
  const scenario::Scenario& scenario = judged.scenario;
  const Scale scale = scale_of(run, recorder);
  std::vector<ShownFault> faults;
  faults.reserve(scenario.faults.size());
  for (const scenario::Fault& fault : scenario.faults) faults.push_back({fault});
  Json recording = about(scenario, run.world, run.duration, scale.tick);
  recording["verdict"] = verdict::to_string(judged.judgement.verdict);
  recording["interrupted"] = run.interrupted;
  recording["expectations"] = expectation_objects(judged.judgement);
  recording["reasons"] = judged.judgement.reasons;
  recording["messages"] = account(run.messages);
  recording["faults"] = fault_objects(faults, run.faults, run.seed, run.nodes, run.duration);
  recording["node_events"] = node_events(recorder.node_events());
  recording["remedies"] = remedy_objects(remedies);
  recording["controls"] = false;
  recording["virtual"] = run.programs && !run.lag;
  recording["traffic"] = traffic_of(scenario, run, recorder);
  recording["versions"] = version_objects(run, recorder, scale);
  return text_of(recording);
}

Feed::Feed(const scenario::Scenario& scenario, Recorder& recorder, bool controls)
    : scenario_(scenario), recorder_(recorder), controls_(controls) {
  replace_faults(scenario.faults, 0);
}

void Feed::replace_faults(const std::vector<scenario::Fault>& faults, Tick now) {
  for (ShownFault& shown : faults_)
    if (shown.removed == kNever &&
        std::ranges::find(faults, shown.fault.name, &scenario::Fault::name) == faults.end())
      shown.removed = now;
  for (const scenario::Fault& fault : faults) {
    const auto name = [](const ShownFault& shown) { return shown.fault.name; };
    const auto known = std::ranges::find(faults_, fault.name, name);
    if (known == faults_.end())
      faults_.push_back({fault});
    else
      *known = {fault};
  }
}

bool Feed::has_news(const VersionRecord& record, bool settled, Tick now) {
  if (record.write != nullptr) return writes_have_news(record, now);
  if (!settled) return false;
  finished_.emplace_back(record, recorder_.take(record.version));
  if (finished_.size() > kMostVersions) finished_.pop_front();
  return true;
}

/// What nodes learn is sent at most once a second, so that a page with many nodes costs little.
bool Feed::writes_have_news(const VersionRecord& record, Tick now) {
  const auto spread = recorder_.spreads().find(record.version);
  if (spread == recorder_.spreads().end()) return false;  // it was removed to make room for newer ones
  const std::uint64_t learned = spread->second.learned;
  const auto same = [&](const Written& written) { return written.record.version == record.version; };
  const auto known = std::ranges::find_if(written_, same);
  if (known == written_.end()) {
    written_.push_back({record, learned, now});
    if (written_.size() > kMostVersions) forget_written();
    return recorder_.spreads().contains(record.version);
  }
  const bool learned_more = known->learned != learned && now - known->told >= kSecond;
  if (known->record.end == record.end && !learned_more) return false;
  *known = {record, learned, now};
  return true;
}

/// Forgets the oldest version whose keys were all overwritten by newer versions. Nodes may serve the other
/// versions for ever. If there is no such version, forgets the oldest one.
void Feed::forget_written() {
  const auto newer = [this](const Write& write, const Entry& entry) {
    return std::ranges::any_of(written_, [&](const Written& other) {
      const Write& its = *other.record.write;
      return write.stamp < its.stamp &&
             std::ranges::find(its.entries, entry.key, &Entry::key) != its.entries.end();
    });
  };
  auto oldest = std::ranges::find_if(written_, [&](const Written& written) {
    const Write& write = *written.record.write;
    return std::ranges::all_of(write.entries, [&](const Entry& entry) { return newer(write, entry); });
  });
  if (oldest == written_.end()) oldest = written_.begin();
  recorder_.take(oldest->record.version);
  written_.erase(oldest);
}

std::string Feed::version(const VersionRecord& record) const {
  const auto written = recorder_.spreads().find(record.version);
  const Spread& spread = written == recorder_.spreads().end() ? finished_.back().second : written->second;
  return text_of(version_object(record, spread, {kTick}));
}

/// Stays with one version, so that the page can watch it spread, and then takes the newest.
const Spread* Feed::watch(Tick now) {
  constexpr Duration kLongestWatch = 6 * kSecond;
  const std::map<Version, Spread>& open = recorder_.spreads();
  if (open.empty() || !written_.empty()) return nullptr;  // versions with entries are sent at once
  auto watched = open.find(watched_);
  if (watched == open.end() || now - watched->second.published > kLongestWatch)
    watched = std::prev(open.end());
  watched_ = watched->first;
  return watched->second.version == 0 ? nullptr : &watched->second;  // shares have no time of publishing
}

std::string Feed::status(const Now& now) {
  Json open;
  if (const Spread* spread = watch(now.at))
    open = version_object({.version = spread->version, .published = spread->published}, *spread, {kTick});
  Json wiped = Json::array();
  for (const auto& [node, wipe] : recorder_.wipes())
    if (wipe.at != kNever) wiped.push_back({wipe.at, node});
  return text_of(
      {{"now_us", now.at},
       {"published", now.published},
       {"committed", now.committed},
       {"down", now.down},
       {"paused", now.paused},
       {"wiped", std::move(wiped)},
       {"open", std::move(open)},
       {"messages", account(now.messages)},
       {"faults", fault_objects(faults_, now.evidence, scenario_.seed, scenario_.cluster.nodes, now.at)}});
}

std::string Feed::recording(const Now& now) const {
  Json recording = about(scenario_, "live", now.at, kTick);
  recording["verdict"] = nullptr;
  recording["interrupted"] = false;
  for (const char* none : {"expectations", "reasons", "remedies", "node_events"})
    recording[none] = Json::array();
  for (const auto& [node, wipe] : recorder_.wipes())
    if (wipe.at != kNever) recording["node_events"].push_back({wipe.at, node, "wiped"});
  recording["messages"] = account(now.messages);
  recording["faults"] = fault_objects(faults_, now.evidence, scenario_.seed, scenario_.cluster.nodes, now.at);
  recording["controls"] = controls_;
  recording["versions"] = Json::array();
  for (const auto& [record, spread] : finished_)
    recording["versions"].push_back(version_object(record, spread, {kTick}));
  for (const Written& written : written_)
    recording["versions"].push_back(
        version_object(written.record, recorder_.spreads().at(written.record.version), {kTick}));
  return text_of(recording);
}

}  // namespace hearsay::page
