#include "host/file_times.hpp"

#include <fcntl.h>

#include <algorithm>

namespace hearsay::host {
namespace {

Nanos nanos_of(const statx_timestamp& time) { return nanos(timespec{time.tv_sec, time.tv_nsec}); }

/// Returns the real time, rounded down to a second, since some file systems store only whole seconds.
Nanos real_second() {
  timespec now = {};
  clock_gettime(CLOCK_REALTIME_COARSE, &now);
  return now.tv_sec * kNanosInSecond;
}

}  // namespace

FileTimes::FileTimes(Nanos date) : date_(date), real_date_(real_second()) {}

FileTimes::Times FileTimes::before_run(const struct statx& file) const {
  constexpr Nanos kWindow = 3'600 * kNanosInSecond;
  constexpr Nanos kCompression = 1'000'000;  // With this divisor, a century fits into `kWindow`.
  const auto shown = [this](const statx_timestamp& time) {
    const Nanos real = nanos_of(time);
    const Nanos latest = date_ - kNanosInSecond;
    const Nanos begin = date_ - kWindow;
    if (real >= real_date_) return latest;
    return real <= begin ? real : std::min(begin + (real - begin) / kCompression, latest);
  };
  return {shown(file.stx_atime), shown(file.stx_mtime), shown(file.stx_ctime), shown(file.stx_btime)};
}

bool FileTimes::is_recent(const struct statx& file) const { return nanos_of(file.stx_ctime) >= real_date_; }

FileTimes::Times* FileTimes::of(const std::filesystem::path& place, bool follows_link) {
  struct statx is = {};
  if (statx(AT_FDCWD, place.c_str(), follows_link ? 0 : AT_SYMLINK_NOFOLLOW, STATX_BASIC_STATS | STATX_BTIME,
            &is) != 0)
    return nullptr;
  return &all_.try_emplace(identity_in(is), before_run(is)).first->second;
}

const FileTimes::Times* FileTimes::find(const FileIdentity& file) const {
  const auto found = all_.find(file);
  return found == all_.end() ? nullptr : &found->second;
}

void FileTimes::hand_over(const FileIdentity& from, const FileIdentity& to) {
  if (const Times* const times = find(from)) all_[to] = *times;
}

}  // namespace hearsay::host
