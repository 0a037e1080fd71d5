#include "host/disk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "base/file_status.hpp"

namespace hearsay::host {

Disk::Disk(NodeFolder folder, Tick now) : folder_(std::move(folder)), safe_(folder_.path()), marked_(now) {}

/// No program has worked since the last call, so the folder still is as it was at each mark in between.
void Disk::pass_time(Tick now) {
  constexpr Duration kToExpire = 30 * kSecond;
  const std::int64_t marks = (now - marked_) / kToExpire;
  marked_ += marks * kToExpire;
  for (std::int64_t left = std::min<std::int64_t>(marks, 2); left > 0; --left) {
    if (ageing_) safe_ = *std::move(ageing_);
    ageing_.emplace(folder_.path());
  }
}

/// Where we find a file that a program has at or below a private path. Any other path stays.
std::filesystem::path Disk::outer_path(const std::filesystem::path& path) const {
  std::error_code error;
  const std::string seen = !folder_.private_paths().empty() && path.string().starts_with("/proc/")
                               ? std::filesystem::read_symlink(path, error)
                               : path;
  return seen.ends_with(" (deleted)") ? path : folder_.place_of(seen).value_or(path);
}

void Disk::sync(const std::filesystem::path& path, std::optional<off_t> until) {
  const std::filesystem::path outer = outer_path(path);
  if (const auto length = resized_.extract(resized_.empty() ? 0 : status_of_file(outer).st_ino);
      length && until)
    until = std::max(*until, length.mapped());
  if (ageing_) ageing_->sync(outer, until);
  if (!safe_.sync(outer, until))
    of_outside_ = "it syncs files outside of its data directory, and the fault does not affect those";
}

void Disk::sync_all() {
  if (ageing_) ageing_->sync_all();
  safe_.sync_all();
}

void Disk::resize(const std::filesystem::path& path, off_t length) {
  if (const ino_t file = status_of_file(outer_path(path)).st_ino) resized_[file] = length;
}

bool Disk::is_with(const std::filesystem::path& path) const {
  return status_of_file(path).st_dev == status_of_file(folder_.path()).st_dev;
}

std::string Disk::lose_power() {
  constexpr std::size_t kMaxNamed = 3;
  if (!safe_.error().empty()) keep_all("Hearsay cannot hold on to its files: " + safe_.error());
  const auto name = [this](const std::filesystem::path& path) { return folder_.name_of(path); };
  std::vector<std::string> losses =
      why_all_is_kept_.empty() ? safe_.losses(name) : std::vector<std::string>();
  if (losses.empty()) return "";
  safe_.restore();
  ageing_.reset();
  resized_.clear();
  safe_ = SyncedData(folder_.path());
  const std::size_t more = losses.size() - std::min(losses.size(), kMaxNamed);
  losses.resize(losses.size() - more);
  return fmt::format("{}{}", fmt::join(losses, ", "), more == 0 ? "" : fmt::format(", and {} more", more));
}

}  // namespace hearsay::host
