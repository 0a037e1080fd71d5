#pragma once

#include <sys/stat.h>

#include <filesystem>
#include <tuple>

namespace hearsay {

/// All is 0 if there is no such file.
inline struct stat status_of_file(const std::filesystem::path& path) {
  struct stat is = {};
  stat(path.c_str(), &is);
  return is;
}

/// Differs once something has touched the file. A database writes in place, so the size says too little.
using FileStamp = std::tuple<ino_t, off_t, time_t, long>;
inline FileStamp stamp_of(const struct stat& is) {
  return {is.st_ino, is.st_size, is.st_ctim.tv_sec, is.st_ctim.tv_nsec};
}

}  // namespace hearsay
