#include "metrics/key_value_state.hpp"

#include <algorithm>
#include <cmath>

namespace hearsay::metrics {
namespace {

/// An upper bound on the size of a text in JSON, where an escaped character takes up to six bytes.
std::size_t bytes_of(const std::string& text) {
  const auto is_escaped = [](char letter) {
    return static_cast<unsigned char>(letter) < ' ' || letter == '"' || letter == '\\';
  };
  return text.size() + 5 * static_cast<std::size_t>(std::ranges::count_if(text, is_escaped));
}

bool same(const std::string* a, const std::string* b) {
  return a == nullptr || b == nullptr ? a == b : *a == *b;
}

/// Returns the smallest value that at least the fraction `share` of the values do not exceed. Reorders `all`.
Duration quantile(std::vector<Duration>& all, double share) {
  const auto rank = static_cast<std::ptrdiff_t>(std::ceil(share * static_cast<double>(all.size())));
  std::ranges::nth_element(all, all.begin() + rank - 1);
  return all[static_cast<std::size_t>(rank) - 1];
}

}  // namespace

bool KeyValueState::add(VersionIndex version, std::shared_ptr<const Write> write, Tick at) {
  if (version >= writes_.size()) writes_.resize(version + 1);
  bool wins = true;
  for (const Entry& entry : write->entries) {
    std::vector<Written>& writes = keys_[entry.key].writes;
    const auto place = std::ranges::upper_bound(writes, std::pair(write->stamp, version), {}, &Written::rank);
    wins = wins && place == writes.end();
    bytes_ += bytes_of(entry.key) + (entry.value ? bytes_of(*entry.value) : 0);
    const Tick first = place == writes.end() ? at : std::min(at, place->first_published);
    auto older = writes.insert(place, {write->stamp, version, first, &entry});
    while (older != writes.begin() && (--older)->first_published > at) older->first_published = at;
  }
  beaten_ += wins ? 0 : 1;
  bytes_ += 100;  // An allowance for the stamp.
  writes_[version] = std::move(write);
  return wins;
}

const std::shared_ptr<const Write>& KeyValueState::write(VersionIndex version) const {
  static const std::shared_ptr<const Write> none;
  return version < writes_.size() ? writes_[version] : none;
}

/// Returns the position of a version among the writes of a key. Most often, it is the last one.
std::size_t KeyValueState::position(const Key& key, VersionIndex version) const {
  if (key.writes.back().version == version) return key.writes.size() - 1;
  const std::pair rank(writes_[version]->stamp, version);
  return static_cast<std::size_t>(std::ranges::lower_bound(key.writes, rank, {}, &Written::rank) -
                                  key.writes.begin());
}

/// Returns the newest write of `key` that the node holds, or null if it holds none.
const KeyValueState::Written* KeyValueState::served(const Key& key, NodeId node, const Holds& holds) const {
  if (key.newest.empty() || !key.newest[node]) return nullptr;
  for (std::size_t i = position(key, *key.newest[node]) + 1; i-- > 0;)
    if (holds(key.writes[i].version, node)) return &key.writes[i];
  return nullptr;
}

const std::string* KeyValueState::seen(const Written* served) {
  return served != nullptr && served->entry->value ? &*served->entry->value : nullptr;
}

std::optional<std::string> KeyValueState::value(std::string_view key, NodeId node, const Holds& holds) const {
  const auto found = keys_.find(key);
  const Written* const written = found == keys_.end() ? nullptr : served(found->second, node, holds);
  return written == nullptr ? std::nullopt : written->entry->value;
}

std::map<std::string, std::string> KeyValueState::values(NodeId node, const Holds& holds) const {
  std::map<std::string, std::string> values;
  for (const auto& [name, key] : keys_)
    if (const Written* written = served(key, node, holds); written != nullptr && written->entry->value)
      values.emplace(name, *written->entry->value);
  return values;
}

bool KeyValueState::overtook(VersionIndex version, NodeId node, const Holds& holds) const {
  const Write& write = *writes_[version];
  return std::ranges::all_of(write.entries, [&](const Entry& entry) {
    const Written* const written = served(keys_.find(entry.key)->second, node, holds);
    return written != nullptr && write.stamp < written->stamp;
  });
}

std::vector<VersionIndex> KeyValueState::learn(VersionIndex version, NodeId node, Tick at,
                                               const Holds& holds) {
  std::vector<VersionIndex> older;
  const std::shared_ptr<const Write>& write = this->write(version);
  if (write == nullptr) return older;
  latest_.resize(nodes_);
  latest_[node] = std::max(latest_[node], write->stamp);
  const std::pair rank(write->stamp, version);
  for (const Entry& entry : write->entries) {
    Key& key = keys_.find(entry.key)->second;
    key.since.resize(nodes_);
    key.newest.resize(nodes_);
    const Written* const before = served(key, node, holds);
    if (before != nullptr && rank < before->rank()) continue;
    key.newest[node] = version;
    const auto first =
        before == nullptr ? key.writes.begin() : key.writes.begin() + (before - key.writes.data());
    for (auto each = first; each->version != version; ++each) older.push_back(each->version);
    const Tick since = std::max(key.since[node], overwritten(key, before));
    if (seen(before) != nullptr && key.since[node] < at) staleness_.push_back(time_served(node, since, at));
    key.since[node] = at;
  }
  return older;
}

/// Returns when the first write of `key` that is newer than `served` was published, or `kNever` if there is
/// none.
Tick KeyValueState::overwritten(const Key& key, const Written* served) {
  const std::size_t next = served == nullptr ? 0 : static_cast<std::size_t>(served - key.writes.data()) + 1;
  return next < key.writes.size() ? key.writes[next].first_published : kNever;
}

void KeyValueState::wipe(NodeId node, Tick at, const Holds& holds) {
  end_service(node, at, holds, staleness_);
  if (!latest_.empty()) latest_[node] = {};
  for (auto& [name, key] : keys_)
    if (!key.newest.empty()) key.newest[node].reset();
}

void KeyValueState::serve(NodeId node, bool serves, Tick at) {
  if (serves == this->serves(node)) return;
  if (serves)
    outages_[node].back().second = at;
  else
    outages_[node].emplace_back(at, kNever);
}

bool KeyValueState::serves(NodeId node) const {
  const auto outages = outages_.find(node);
  return outages == outages_.end() || outages->second.back().second != kNever;
}

Duration KeyValueState::time_served(NodeId node, Tick from, Tick to) const {
  Duration up = std::max<Duration>(to - from, 0);
  const auto outages = outages_.find(node);
  if (outages == outages_.end()) return up;
  for (auto each = outages->second.rbegin(); each != outages->second.rend() && each->second > from; ++each)
    up -= std::max<Duration>(std::min(each->second, to) - std::max(each->first, from), 0);
  return up;
}

std::vector<DivergentKey> KeyValueState::apart(Tick at, const Holds& holds, std::size_t max) const {
  std::vector<DivergentKey> all;
  std::vector<std::pair<NodeId, const Written*>> serving;
  for (const auto& [name, key] : keys_) {
    if (all.size() == max) break;
    serving.clear();
    const Written* newest = nullptr;
    for (NodeId node = 0; node < nodes_; ++node) {
      if (!serves(node)) continue;
      const Written* const written = served(key, node, holds);
      serving.emplace_back(node, written);
      // Both point into one array that is sorted by stamp, so the greater pointer is the newer write.
      newest = std::max(newest, written);
    }
    const std::string* const right = seen(newest);
    DivergentKey apart = {.key = name, .since = at};
    for (const auto& [node, written] : serving) {
      if (same(right, seen(written))) continue;
      const auto outages = outages_.find(node);
      const Tick up = outages == outages_.end() ? 0 : outages->second.back().second;
      apart.since = std::min(apart.since, std::max(up, overwritten(key, written)));
      apart.behind.push_back(node);
    }
    if (apart.behind.empty()) continue;
    apart.newest = newest->stamp.name;
    all.push_back(std::move(apart));
  }
  return all;
}

/// Call this when a node stops serving its values. For each of them that was outdated, appends to `staleness`
/// how long the node served it while it was.
void KeyValueState::end_service(NodeId node, Tick at, const Holds& holds,
                                std::vector<Duration>& staleness) const {
  for (const auto& [name, key] : keys_) {
    const Written* const last = served(key, node, holds);
    if (seen(last) == nullptr) continue;
    const Tick since = std::max(key.since[node], overwritten(key, last));
    if (since < at) staleness.push_back(time_served(node, since, at));
  }
}

ServedValues KeyValueState::served(Tick at, const Holds& holds) const {
  ServedValues served = {.apart = apart(at, holds), .beaten = beaten_};
  std::vector<Duration> staleness = staleness_;
  for (const auto& [name, key] : keys_)
    for (NodeId node = 0; node < nodes_; ++node) {
      const std::string* const last = serves(node) ? seen(this->served(key, node, holds)) : nullptr;
      if (last != nullptr && !same(last, seen(&key.writes.back()))) staleness.push_back(kNever);
    }
  for (NodeId node = 0; node < nodes_; ++node)
    if (!serves(node)) end_service(node, at, holds, staleness);
  if (!staleness.empty())
    served.staleness = {quantile(staleness, 0.5), quantile(staleness, 0.99), quantile(staleness, 1)};
  return served;
}

}  // namespace hearsay::metrics
