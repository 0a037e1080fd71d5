#include "host/page_cache.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/formatting.hpp"

namespace hearsay::host {

constexpr off_t kPage = 4'096;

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
  if (const auto failed = failed_syncs_.find(file); failed != failed_syncs_.end())
    failed->second.on_disk.forget(bytes.from / kPage * kPage,
                                  std::min(bytes.to - 1, ByteRange().to - kPage) / kPage * kPage + kPage);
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

void PageCache::fail_sync(const std::filesystem::path& path) {
  const ino_t file = status_of_file(path).st_ino;
  OldBytes on_disk = durable_.undo_log_of(path);
  // The writes to a mapped file are not seen, so its pages may be dirty again at any time.
  if (on_disk.is_empty() || mapped_.contains(file)) return;
  FailedSync& failed = failed_syncs_[file];
  if (!failed.file) failed.file = Descriptor(open(path.c_str(), O_RDWR | O_CLOEXEC));
  failed.on_disk.add_missing(std::move(on_disk));
}

void PageCache::tear(const RandomKey& key) {
  durable_.tear(key, [this](const std::filesystem::path& path) { return directory_.name_of(path); });
}

/// Restores the bytes whose sync has failed, and returns a description of each such loss.
std::vector<std::string> PageCache::undo_failed_syncs() {
  std::set<std::string> losses;
  for (auto& [number, failed] : std::exchange(failed_syncs_, {})) {
    std::error_code error;
    const std::filesystem::path path = std::filesystem::read_symlink(failed.file.path(), error);
    if (error || status_of_file(path).st_ino != number) continue;  // The file has been deleted.
    // The bytes that are not durable anyway are left to `SyncedData::restore`.
    failed.on_disk.forget(durable_.undo_log_of(path));
    if (const std::uint64_t count = failed.on_disk.count_changed(failed.file.number());
        count > 0 && failed.on_disk.write_back(failed.file.number()))
      losses.insert(fmt::format("{} of {} whose sync had failed", format_count(count, "byte"),
                                quoted_output(directory_.name_of(path))));
  }
  return {losses.begin(), losses.end()};
}

std::string PageCache::lose_power(const SyncedData::Replaced& replaced) {
  constexpr std::size_t kMaxNamed = 3;
  if (!durable_.error().empty())
    throw CannotRun(fmt::format(
        "a node cannot lose power, since Hearsay could not keep each of its synced files open: {}",
        durable_.error()));
  std::vector<std::string> losses = undo_failed_syncs();
  losses.append_range(
      durable_.losses([this](const std::filesystem::path& path) { return directory_.name_of(path); }));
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
