#include "http_nodes/decoder.hpp"

#include <algorithm>
#include <memory>

namespace hearsay::http_nodes {
namespace {

bool has_at_most(const std::vector<wire::Range>& ranges, Version limit) {
  for (const auto [first, last] : ranges) {
    if (last - first >= limit) return false;
    limit -= last - first + 1;
  }
  return true;
}

/// Whether two writes have the same timestamp, keys and values. Null stands for a version that writes no
/// keys. The entries of `received` must be sorted by key, as `wire::read_body` returns them.
bool is_same_write(const Write* published, const Write* received) {
  if (published == nullptr || received == nullptr) return published == received;
  const auto was_received = [received](const Entry& entry) {
    const auto found = std::ranges::lower_bound(received->entries, entry.key, {}, &Entry::key);
    return found != received->entries.end() && *found == entry;
  };
  return published->stamp == received->stamp && published->entries.size() == received->entries.size() &&
         std::ranges::all_of(published->entries, was_received);
}

Versions union_of(std::vector<Versions::Range>& ranges) {
  std::ranges::sort(ranges, {}, &Versions::Range::begin);
  Versions all;
  for (const Versions::Range range : ranges) all.append(range);
  return all;
}

}  // namespace

std::optional<protocol::Payload> BodyDecoder::decode(const wire::Body& body, Sender sender, Tick now) {
  const Version limit =
      wire::kMaxNewVersions + (sender == Sender::peer ? engine_.commit_counter().count_opened() : 0);
  if (!has_at_most(body.carries, limit)) return std::nullopt;
  std::vector<Versions::Range> carried;
  const auto add = [&](Version version, const Write* write) {
    const std::optional<VersionIndex> index = index_of(version, write, sender, now);
    if (index) carried.push_back({*index, *index + 1});
    return index.has_value();
  };
  for (const auto [first, last] : body.carries)
    for (Version offset = 0; offset <= last - first; ++offset)
      if (!add(first + offset, nullptr)) return std::nullopt;
  for (const Write& write : body.writes)
    if (!add(write.stamp.name, &write)) return std::nullopt;
  return protocol::Payload{
      .carries = union_of(carried), .holds = known_versions(body.holds), .wants = known_versions(body.wants)};
}

std::optional<VersionIndex> BodyDecoder::index_of(Version version, const Write* write, Sender sender,
                                                  Tick now) {
  const metrics::CommitCounter& commit_counter = engine_.commit_counter();
  const auto matches = [&](VersionIndex index) {
    return is_same_write(commit_counter.record(index).write.get(), write);
  };
  const std::optional<VersionIndex> published = commit_counter.find(version);
  if (published && (sender == Sender::external || matches(*published))) return published;
  for (auto [each, end] = altered_.equal_range(version); each != end; ++each)
    if (matches(each->second)) return each->second;
  const std::optional<VersionIndex> foreign =
      engine_.open_foreign(version, now, write == nullptr ? nullptr : std::make_shared<const Write>(*write));
  if (foreign && sender == Sender::peer) engine_.mark_unpublished(*foreign);
  if (foreign && published) altered_.emplace(version, *foreign);
  return foreign;
}

/// Translates version numbers to indices. Leaves out the numbers that no version of the run has.
Versions BodyDecoder::known_versions(const std::vector<wire::Range>& ranges) {
  if (ranges.empty()) return {};
  update_index();
  std::vector<wire::Range> ascending = ranges;
  std::ranges::sort(ascending, {}, &wire::Range::first);
  std::vector<Versions::Range> found;
  Version covered = 0;  // The highest number looked up so far, since ranges may overlap.
  for (const wire::Range& range : ascending) {
    if (range.last <= covered) continue;
    const Version first = std::max(range.first, covered + 1);
    covered = range.last;
    for (auto row = index_.lower_bound(first); row != index_.end(); ++row) {
      const auto [row_last, indices] = *row;
      const Version row_first = row_last - (indices.end - indices.begin - 1);
      if (row_first > range.last) break;
      found.push_back({indices.begin + static_cast<VersionIndex>(std::max(first, row_first) - row_first),
                       indices.end - static_cast<VersionIndex>(row_last - std::min(range.last, row_last))});
    }
  }
  return union_of(found);
}

void BodyDecoder::update_index() {
  const metrics::CommitCounter& commit_counter = engine_.commit_counter();
  for (; indexed_ < commit_counter.count_opened(); ++indexed_) {
    const Version version = commit_counter.version(indexed_);
    // Skip a version that was altered in transit. It has the same number as its original, and that number
    // must map to the original.
    if (commit_counter.find(version) != indexed_) continue;
    Versions::Range indices = {indexed_, indexed_ + 1};
    if (const auto row = index_.find(version - 1); row != index_.end() && row->second.end == indexed_) {
      indices.begin = row->second.begin;
      index_.erase(row);
    }
    index_.emplace(version, indices);
  }
}

}  // namespace hearsay::http_nodes
