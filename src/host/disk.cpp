#include "host/disk.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {

void Disk::isolate(std::unique_ptr<const Isolation> isolation) {
  isolation_ = std::move(isolation);
  is_mounted_ = true;
}

void Disk::follow_syncs(Tick now) {
  if (!cache_) cache_.emplace(directory_, now);
}

std::string Disk::lose_power(Tick now, bool syncs_first, const std::optional<RandomKey>& tearing) {
  is_mounted_ = false;
  if (!cache_) return "";
  cache_->pass_time(now);
  if (syncs_first) cache_->keep_all();
  if (tearing) cache_->tear(*tearing);
  return cache_->lose_power([this](const Path& old, const Path& copy) {
    times_.hand_over(identity_of_file(old), identity_of_file(copy));
  });
}

void Disk::wipe() {
  is_mounted_ = false;
  cache_.reset();
  const WriteAccess of_run(directory_.of_run());
  for (const Path& each : directory_.directories_on_disk()) remove_tree(each);
}

void Disk::walk(const std::function<void(const Path&, const struct stat&)>& each) const {
  namespace fs = std::filesystem;
  for (const Path& directory : directory_.directories_on_disk()) {
    std::error_code error;
    for (fs::recursive_directory_iterator at(directory, fs::directory_options::skip_permission_denied, error),
         end;
         !error && at != end; at.increment(error))
      if (struct stat is = {}; lstat(at->path().c_str(), &is) == 0) each(at->path(), is);
  }
}

void Disk::for_each_file(const std::function<void(const Path&)>& each) const {
  walk([&](const Path& place, const struct stat& is) {
    if (S_ISREG(is.st_mode)) each(place);
  });
}

std::string Disk::list() const {
  std::set<std::string> lines;
  walk([&](const Path& place, const struct stat& is) {
    if (S_ISDIR(is.st_mode)) return;
    const std::string name = directory_.name_of(place);
    const std::string what = S_ISREG(is.st_mode)
                                 ? format_count(static_cast<std::uint64_t>(is.st_size), "byte")
                             : is_whiteout(is)     ? "removed"
                             : S_ISLNK(is.st_mode) ? "a link"
                                                   : "a socket or a pipe";
    const bool is_in_directory = directory_.seen_at(place) == place && is_within(place, directory_.path());
    lines.insert(fmt::format("{}{} ({})\n", is_in_directory ? "{dir}/" : "", printable(name), what));
  });
  return fmt::to_string(fmt::join(lines, ""));
}

}  // namespace hearsay::host
