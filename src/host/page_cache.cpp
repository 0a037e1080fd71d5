#include "host/page_cache.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"

namespace hearsay::host {

PageCache::PageCache(NodeDirectory directory, Tick now)
    : directory_(std::move(directory)),
      durable_(directory_.directories_on_disk(), mapped_),
      snapshot_time_(now) {}

/// Models writeback with a snapshot of the disk every 30 s, which becomes durable 30 s later. No program has
/// run since the last call, so the disk's current content can serve for each snapshot that was due in
/// between.
void PageCache::pass_time(Tick now) {
  constexpr Duration kToExpire = 30 * kSecond;
  const std::int64_t marks = (now - snapshot_time_) / kToExpire;
  snapshot_time_ += marks * kToExpire;
  for (std::int64_t left = std::min<std::int64_t>(marks, 2); left > 0; --left) {
    if (next_durable_) durable_ = *std::move(next_durable_);
    next_durable_.emplace(directory_.directories_on_disk(), mapped_);
  }
}

void PageCache::before_write(const std::filesystem::path& path, ByteRange bytes) {
  const ino_t file = status_of_file(path).st_ino;
  if (next_durable_) next_durable_->before_write(file, bytes);
  durable_.before_write(file, bytes);
}

void PageCache::before_mapping(const std::filesystem::path& path) {
  mapped_.insert(status_of_file(path).st_ino);
  before_write(path);
}

void PageCache::sync(const std::filesystem::path& path, ByteRange bytes) {
  const auto resized = resized_.extract(resized_.empty() ? 0 : status_of_file(path).st_ino);
  const off_t length = resized ? resized.mapped() : 0;
  if (next_durable_) next_durable_->sync(path, bytes, length);
  durable_.sync(path, bytes, length);
}

void PageCache::sync_all() {
  if (next_durable_) next_durable_->sync_all();
  durable_.sync_all();
}

void PageCache::sync_all_in(const std::filesystem::path& top) {
  if (next_durable_) next_durable_->sync_all_in(top);
  durable_.sync_all_in(top);
}

void PageCache::hand_over(const std::filesystem::path& old, const std::filesystem::path& copy) {
  if (next_durable_) next_durable_->hand_over(old, copy);
  durable_.hand_over(old, copy);
}

void PageCache::resize(const std::filesystem::path& path, off_t length) {
  if (const ino_t file = status_of_file(path).st_ino) resized_[file] = length;
}

std::string PageCache::lose_power(const SyncedData::Replaced& replaced) {
  constexpr std::size_t kMaxNamed = 3;
  if (!durable_.error().empty())
    throw CannotRun(fmt::format(
        "a node cannot lose power, since Hearsay could not keep each of its synced files open: {}",
        durable_.error()));
  std::vector<std::string> losses =
      durable_.losses([this](const std::filesystem::path& path) { return directory_.name_of(path); });
  if (losses.empty()) return "";
  durable_.restore(replaced);
  next_durable_.reset();
  resized_.clear();
  mapped_.clear();
  durable_ = SyncedData(directory_.directories_on_disk(), mapped_);
  const std::size_t more = losses.size() - std::min(losses.size(), kMaxNamed);
  losses.resize(losses.size() - more);
  return fmt::format("{}{}", fmt::join(losses, ", "), more == 0 ? "" : fmt::format(", and {} more", more));
}

}  // namespace hearsay::host
