#include "report/page/feed.hpp"

#include <algorithm>
#include <set>

#include "report/page/objects.hpp"
#include "report/result_object.hpp"

namespace hearsay::page {

using metrics::VersionRecord;

namespace {

/// Returns the latency quantiles as a JSON object, or null until a version is committed or lost. A quantile
/// that falls on a lost version is null.
Json quantiles_in_us(const metrics::CommitLatencies* latencies) {
  Json all;
  if (latencies == nullptr || latencies->committed() + latencies->lost() == 0) return all;
  for (const auto& [name, share] : metrics::kLatencyQuantiles) {
    const std::optional<Duration> time = latencies->at(share);
    all[std::string(name)] = time ? Json(*time) : Json();
  }
  return all;
}

Json backlog_object(const Feed::Backlog& backlog) {
  return {{"versions", backlog.versions}, {"stuck", backlog.stuck}, {"awaited", backlog.awaited}};
}

}  // namespace

Feed::Feed(const scenario::Scenario& scenario, Recorder& recorder, bool controls)
    : scenario_(scenario), recorder_(recorder), controls_(controls) {
  replace_faults(scenario.faults, 0);
}

void Feed::replace_faults(const std::vector<scenario::Fault>& faults, Tick now) {
  for (ShownFault& shown : faults_)
    if (shown.removed == kNever && !std::ranges::contains(faults, shown.fault.name, &scenario::Fault::name))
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
  if (record.write != nullptr) return update_written(record, now);
  const auto spread = recorder_.spreads().find(record.version);
  const bool is_decided = settled || record.committed != kNever || record.end == metrics::VersionEnd::lost;
  if (!is_decided || spread == recorder_.spreads().end()) return false;
  const Order order(record.published, record.version);
  if (const auto known = decided_.find(order);
      !settled && known != decided_.end() &&
      (known->second.spread.learned == spread->second.learned || now - known->second.sent_at < kSecond))
    return false;
  decided_[order] = {record, settled ? recorder_.take(record.version) : spread->second, now};
  if (decided_.size() > kMaxDecided) recorder_.take(decided_.extract(decided_.begin()).key().second);
  return decided_.contains(order);
}

/// Keeps about the newest `kMax` events. An older event is kept only if it explains why a node is still down
/// or paused.
bool Feed::have_nodes_news() {
  constexpr std::size_t kMax = 500;
  using Type = NodeEvent::Type;
  const std::vector<NodeEvent> news = recorder_.take_node_events();
  if (news.empty()) return false;
  node_events_.append_range(news);
  std::set<std::pair<NodeId, bool>> has_later;  // (node, is a pause or resume) pairs that have a newer event.
  std::vector<NodeEvent> kept;
  for (auto event = node_events_.rbegin(); event != node_events_.rend(); ++event) {
    const bool is_last =
        event->what != Type::wiped &&
        has_later.emplace(event->node, event->what == Type::paused || event->what == Type::resumed).second;
    if (kept.size() < kMax || (is_last && (event->what == Type::down || event->what == Type::paused)))
      kept.push_back(*event);
    // A `wiped` event (the node lost its data) belongs to the up or down event before it. If the limit would
    // drop that one, drop both.
    if (kept.size() == kMax && event->what == Type::wiped) kept.pop_back();
  }
  node_events_.assign(kept.rbegin(), kept.rend());
  return true;
}

std::string Feed::node_events() const { return text_of(report::array_of(node_events_, node_event_row)); }

/// Implements `has_news` for a version that writes keys and values. Further deliveries are sent to the page
/// at most once a second, which limits the cost with many nodes.
bool Feed::update_written(const VersionRecord& record, Tick now) {
  const auto spread = recorder_.spreads().find(record.version);
  if (spread == recorder_.spreads().end()) return false;  // Already evicted by `forget_written`.
  const std::uint64_t learned = spread->second.learned;
  const auto same = [&](const Written& written) { return written.record.version == record.version; };
  const auto known = std::ranges::find_if(written_, same);
  if (known == written_.end()) {
    written_.push_back({record, learned, now});
    if (written_.size() > kMaxWritten) forget_written();
    return recorder_.spreads().contains(record.version);
  }
  const bool learned_more = known->learned != learned && now - known->sent_at >= kSecond;
  if (known->record.end == record.end && !learned_more) return false;
  *known = {record, learned, now};
  return true;
}

/// Evicts the oldest version whose keys have all been overwritten by newer versions, since nodes may serve
/// any other version indefinitely. If there is no such version, evicts the oldest one.
void Feed::forget_written() {
  const auto newer = [this](const Write& write, const Entry& entry) {
    return std::ranges::any_of(written_, [&](const Written& other) {
      const Write& its = *other.record.write;
      return write.stamp < its.stamp && std::ranges::contains(its.entries, entry.key, &Entry::key);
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
  const VersionSpread& spread = record.write != nullptr
                                    ? recorder_.spreads().at(record.version)
                                    : decided_.at({record.published, record.version}).spread;
  return text_of(version_object(record, spread, {kTick}));
}

/// Chooses the version, not yet committed or lost, whose progress the status shows. Keeps the same version
/// for a while, so that the page can show it spreading, and then switches to the newest one.
const VersionSpread* Feed::watch(Tick now) {
  constexpr Duration kLongestWatch = 6 * kSecond;
  const VersionSpread* last = nullptr;
  for (const auto& [version, spread] : recorder_.spreads()) {
    const bool is_sent =
        decided_.contains({spread.published, version}) ||
        std::ranges::contains(written_, version, [](const Written& each) { return each.record.version; });
    // Above `Recorder::kMaxNodes` nodes, the recorder tracks only groups of nodes, and leaves the version
    // number and the time of publication at 0. Skip such versions too.
    if (is_sent || spread.version == 0) continue;
    if (version == watched_ && now - spread.published <= kLongestWatch) return &spread;
    if (last == nullptr || spread.published >= last->published) last = &spread;
  }
  if (last != nullptr) watched_ = last->version;
  return last;
}

std::string Feed::status(const Now& now) {
  Json open;
  if (const VersionSpread* spread = watch(now.at))
    open = version_object({.version = spread->version, .published = spread->published}, *spread, {kTick});
  return text_of(
      {{"now_us", now.at},
       {"commit_latency_us", quantiles_in_us(now.latencies)},
       {"down", now.down},
       {"backlog", backlog_object(now.backlog)},
       {"open", std::move(open)},
       {"faults", fault_objects(faults_, now.hits, scenario_.seed, scenario_.cluster.nodes, now.at)}});
}

std::string Feed::recording(const Now& now) const {
  Json recording = about(scenario_, "live", now.at, kTick);
  recording["verdict"] = nullptr;
  recording["interrupted"] = false;
  for (const char* none : {"expectations", "reasons", "remedies"}) recording[none] = Json::array();
  recording["node_events"] = report::array_of(node_events_, node_event_row);
  recording["faults"] = fault_objects(faults_, now.hits, scenario_.seed, scenario_.cluster.nodes, now.at);
  recording["commit_latency_us"] = quantiles_in_us(now.latencies);
  recording["backlog"] = backlog_object(now.backlog);
  recording["controls"] = controls_;
  recording["versions"] = Json::array();
  for (const auto& [order, decided] : decided_)
    recording["versions"].push_back(version_object(decided.record, decided.spread, {kTick}));
  for (const Written& written : written_)
    recording["versions"].push_back(
        version_object(written.record, recorder_.spreads().at(written.record.version), {kTick}));
  return text_of(recording);
}

}  // namespace hearsay::page
