#include "host/disk.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <system_error>
#include <utility>

#include "host/private_paths.hpp"

namespace hearsay::host {
namespace {

/// All is 0 if there is no such file.
struct stat status_of_file(const std::filesystem::path& path) {
  struct stat is = {};
  stat(path.c_str(), &is);
  return is;
}

}  // namespace

Disk::Disk(const std::filesystem::path& folder, const std::vector<std::string>& private_paths, Tick now)
    : folder_(std::filesystem::canonical(folder)), safe_(folder_), marked_(now) {
  std::error_code error;
  for (const std::string& path : private_paths)
    places_[std::filesystem::weakly_canonical(path, error)] = PrivatePaths::place_of(path, folder_);
}

/// No program has worked since the last call, so the folder still is as it was at each mark in between.
void Disk::pass_time(Tick now) {
  constexpr Duration kToExpire = 30 * kSecond;
  const std::int64_t marks = (now - marked_) / kToExpire;
  marked_ += marks * kToExpire;
  for (std::int64_t left = std::min<std::int64_t>(marks, 2); left > 0; --left) {
    if (ageing_) safe_ = *std::move(ageing_);
    ageing_.emplace(folder_);
  }
}

/// Where we find a file that a program has at or below a private path. Any other path stays.
std::filesystem::path Disk::outer_path(const std::filesystem::path& path) const {
  std::error_code error;
  const std::string seen = !places_.empty() && path.string().starts_with("/proc/")
                               ? std::filesystem::read_symlink(path, error)
                               : path;
  for (const auto& [own, place] : places_)
    if ((seen + '/').starts_with(own + '/') && !seen.starts_with(folder_.string()) &&
        !seen.ends_with(" (deleted)"))
      return place + seen.substr(own.size());
  return path;
}

void Disk::sync(const std::filesystem::path& path, std::optional<off_t> until) {
  const std::filesystem::path outer = outer_path(path);
  if (const auto length = resized_.extract(resized_.empty() ? 0 : status_of_file(outer).st_ino);
      length && until)
    until = std::max(*until, length.mapped());
  if (ageing_) ageing_->sync(outer, until);
  if (!safe_.sync(outer, until))
    of_outside_ = "it syncs files outside of its folder, and these keep everything";
}

void Disk::sync_all() {
  if (ageing_) ageing_->sync_all();
  safe_.sync_all();
}

void Disk::resize(const std::filesystem::path& path, off_t length) {
  if (const ino_t file = status_of_file(path).st_ino) resized_[file] = length;
}

bool Disk::is_with(const std::filesystem::path& path) const {
  return status_of_file(path).st_dev == status_of_file(folder_).st_dev;
}

std::string Disk::lose_power() {
  constexpr std::size_t kMostNamed = 3;
  if (!safe_.error().empty()) keep_all("Hearsay cannot hold on to its files: " + safe_.error());
  const auto name = [this](const std::filesystem::path& path) {
    for (const auto& [own, place] : places_)
      if (path.string().starts_with(place + '/')) return own + path.string().substr(place.size());
    return path.lexically_relative(folder_).string();
  };
  std::vector<std::string> losses =
      why_all_is_kept_.empty() ? safe_.losses(name) : std::vector<std::string>();
  if (losses.empty()) return "";
  safe_.restore();
  ageing_.reset();
  resized_.clear();
  safe_ = Synced(folder_);
  const std::size_t more = losses.size() - std::min(losses.size(), kMostNamed);
  losses.resize(losses.size() - more);
  return fmt::format("{}{}", fmt::join(losses, ", "), more == 0 ? "" : fmt::format(", and {} more", more));
}

}  // namespace hearsay::host
