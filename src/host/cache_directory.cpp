#include "host/cache_directory.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <system_error>

#include "base/errors.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::host {

std::filesystem::path cache_directory(std::string_view name) {
  namespace fs = std::filesystem;
  const char* const cache = std::getenv("XDG_CACHE_HOME");
  const char* const home = std::getenv("HOME");
  const fs::path path =
      (cache != nullptr && *cache == '/' ? fs::path(cache)
       : home != nullptr && *home == '/' ? fs::path(home) / ".cache"
                                         : temporary_directory() / fmt::format("cache-{}", geteuid())) /
      "hearsay" / name;
  std::error_code error;
  if (fs::create_directories(path, error)) fs::permissions(path, fs::perms::owner_all, error);
  if (struct stat is = {}; stat(path.c_str(), &is) != 0 || is.st_uid != geteuid())
    throw CannotRun(fmt::format("the cache {} {}; let XDG_CACHE_HOME name a folder of your own",
                                path.string(),
                                error ? "cannot be made: " + error.message() : "belongs to another user"));
  return fs::canonical(path);
}

}  // namespace hearsay::host
