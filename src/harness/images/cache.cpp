#include "harness/images/cache.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "base/errors.hpp"
#include "base/read_file.hpp"
#include "harness/images/layers.hpp"
#include "host/cache_directory.hpp"
#include "host/descriptor.hpp"
#include "host/guard.hpp"
#include "host/own_files.hpp"
#include "host/temp_directory.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

constexpr const char* kExtent = "extent";
constexpr const char* kPinned = "pinned";

fs::path cache_of_images() { return host::cache_directory("images"); }

fs::path note_of(const std::string& name) {
  return cache_of_images() / ("name-" + digest_of(name).substr(7, 32));
}

CachedName name_in(const fs::path& note) {
  CachedName name;
  std::ifstream(note) >> name.stamp >> name.id;
  return name;
}

/// Opens and locks `directory` with the flock operation `how`. Returns an invalid descriptor on failure. A
/// process holds a shared lock on each cache directory that it uses.
host::Descriptor locked(const fs::path& directory, int how) {
  host::Descriptor opened(open(directory.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened && flock(opened.number(), how) == 0 ? std::move(opened) : host::Descriptor();
}

struct ImageExtent {
  std::uint64_t entries = 0;
  std::uint64_t bytes = 0;

  std::string text() const { return fmt::format("hearsay/image/2 {} {}\n", entries, bytes); }
};

ImageExtent extent_of(const fs::path& root) {
  ImageExtent extent;
  std::error_code error;
  for (fs::recursive_directory_iterator each(root, error); !error && each != end(each);
       each.increment(error)) {
    ++extent.entries;
    if (struct stat is = {}; lstat(each->path().c_str(), &is) == 0 && S_ISREG(is.st_mode))
      extent.bytes += static_cast<std::uint64_t>(is.st_size);
  }
  return extent;
}

/// Whether the cached image in `directory` must never be evicted. That includes an image without the file
/// "extent": Hearsay 0.7 cached it, and did not record which images are needed to replay saved failures.
bool is_pinned(const fs::path& directory) {
  return fs::exists(directory / kPinned) || !fs::exists(directory / kExtent);
}

bool is_complete(const std::string& id) {
  const fs::path directory = directory_of_image(id);
  std::error_code damaged;
  if (digest_of(read_file(directory / "config.json", damaged)) != id) return false;
  const ImageExtent extent = extent_of(directory / "root");
  return fs::exists(directory / kExtent) ? read_file(directory / kExtent, damaged) == extent.text()
                                         : extent.bytes > 0;
}

void check_platform(const nlohmann::json& config) {
  const std::string platform =
      fmt::format("{}/{}", config.value("os", "linux"), config.value("architecture", ""));
  if (platform != "linux/" + own_architecture())
    throw CannotRun(
        fmt::format("it is built for {}, but this machine is linux/{}; Hearsay emulates no processor",
                    platform, own_architecture()));
}

}  // namespace

fs::path directory_of_image(const std::string& id) { return cache_of_images() / id.substr(id.find(':') + 1); }

/// `in_use` is never destroyed, so that its locks are held until the process exits.
bool is_cached(const std::string& id) {
  static auto& in_use = *new std::map<std::string, host::Descriptor>();
  if (!is_digest(id) || in_use.contains(id)) return is_digest(id);
  host::Descriptor lock = locked(directory_of_image(id), LOCK_SH);
  if (is_complete(id)) in_use.emplace(id, std::move(lock));
  return in_use.contains(id);
}

std::string add_to_cache(const ImageSource& source) {
  const host::TempDirectory scratch(cache_of_images() / "part-");
  const PackedImage packed = source.fetch(scratch.path());
  const std::string id = digest_of(packed.config);
  if (is_cached(id)) return id;
  const auto config = nlohmann::json::parse(packed.config);
  check_platform(config);
  const std::vector<std::string> digests = config.at("rootfs").at("diff_ids");
  if (digests.size() != packed.layers.size())
    throw CannotRun("it is damaged: its manifest lacks some layers");
  const fs::path directory = scratch.path() + "/image";
  fs::create_directories(directory / "root");
  unpack(packed.layers, digests, directory / "root");
  if (!(std::ofstream(directory / "config.json") << packed.config << std::flush))
    throw CannotRun(fmt::format("cannot write to {}", cache_of_images().string()));
  std::ofstream(directory / kExtent) << extent_of(directory / "root").text();
  if (fs::exists(directory_of_image(id)) && !is_cached(id)) {
    if (is_pinned(directory_of_image(id))) std::ofstream(directory / kPinned).flush();
    host::remove_tree(directory_of_image(id));
  }
  if (std::error_code error; fs::rename(directory, directory_of_image(id), error), !is_cached(id))
    throw CannotRun(fmt::format("cannot write to {}: {}", cache_of_images().string(), error.message()));
  return id;
}

CachedName cached_name(const std::string& name) { return name_in(note_of(name)); }

void note_name(const std::string& name, const CachedName& now) {
  std::ofstream(note_of(name)) << now.stamp << ' ' << now.id << '\n';
}

std::string cached_with_stamp(const std::string& stamp) {
  std::error_code missing;
  for (const fs::path& each : std::vector<fs::path>(fs::directory_iterator(cache_of_images(), missing), {}))
    if (each.filename().string().starts_with("name-"))
      if (const CachedName noted = name_in(each); noted.stamp == stamp && is_cached(noted.id))
        return noted.id;
  return "";
}

void pin(const std::string& id) { std::ofstream(directory_of_image(id) / kPinned).flush(); }

void tidy_cache(std::uint64_t max_bytes) {
  // An unlocked, half-unpacked directory younger than this may still be in use, since a process of Hearsay
  // 0.7 may share the cache, and takes no locks.
  constexpr std::chrono::hours kToUnpack(1);
  std::set<fs::path> named;
  std::multimap<fs::file_time_type, std::pair<fs::path, std::uint64_t>> by_age;
  std::uint64_t bytes = 0;
  for (const fs::path& each : std::vector<fs::path>(fs::directory_iterator(cache_of_images()), {})) {
    const std::string name = each.filename();
    std::error_code gone;
    const fs::file_time_type made = fs::last_write_time(each, gone);
    if (name.starts_with("name-")) named.insert(directory_of_image(name_in(each).id));
    if (is_digest("sha256:" + name))
      bytes += by_age.emplace(made, std::pair(each, extent_of(each).bytes))->second.second;
    if (name.starts_with("part-") && made + kToUnpack < fs::file_time_type::clock::now() &&
        locked(each, LOCK_EX | LOCK_NB))
      host::remove_tree(each);
  }
  for (const auto& [made, image] : by_age) {
    if (bytes <= max_bytes || named.contains(image.first)) continue;
    if (const host::Descriptor lock = locked(image.first, LOCK_EX | LOCK_NB);
        lock && !is_pinned(image.first)) {
      host::remove_tree(image.first);
      bytes -= image.second;
    }
  }
}

}  // namespace hearsay::images
