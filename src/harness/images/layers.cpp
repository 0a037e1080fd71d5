#include "harness/images/layers.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <optional>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "host/own_files.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

/// Pads a stream with zeros to a multiple of the tar block size. Some tools end a layer right after the last
/// byte of its last file. Docker accepts that, but libarchive does not.
Stream in_whole_blocks(Stream bytes) {
  static constexpr std::array<char, 512> kZeros = {};
  return [source = std::move(bytes), used = std::size_t{0}]() mutable {
    std::string_view next = source();
    if (next.empty() && used > 0) next = {kZeros.data(), kZeros.size() - used};
    used = (used + next.size()) % kZeros.size();
    return next;
  };
}

/// Applies layers to a root directory. Nothing else modifies that directory meanwhile, so a path that was
/// resolved to lie inside it cannot be redirected outside before it is used.
class Unpacker {
 public:
  explicit Unpacker(fs::path root) : root_(std::move(root)) {}

  void add_layer(const Blob& blob, const std::string& digest) {
    Sha256 hash;
    const Stream plain = decompressed(bytes_of(blob));
    const Stream hashed = [&] {
      const std::string_view bytes = plain();
      hash.add(bytes);
      return bytes;
    };
    of_layer_.clear();
    Tar tar(in_whole_blocks(hashed));
    while (archive_entry* const entry = tar.next()) add_entry(tar, entry);
    while (!hashed().empty()) continue;
    if (hash.digest() != digest)
      throw CannotRun(fmt::format("it is damaged: a layer does not have its digest {}", digest));
  }

 private:
  static fs::path absolute(const char* name) {
    const fs::path path = ("/" / fs::path(name == nullptr ? "" : name)).lexically_normal();
    return path.has_filename() ? path : path.parent_path();
  }

  fs::path place_of(const fs::path& path) const {
    return root_ / (resolved_below(root_, path.parent_path()) / path.filename()).relative_path();
  }

  void add_entry(Tar& tar, archive_entry* entry) {
    constexpr std::string_view kWhiteout = ".wh.";
    bytes_ += std::clamp<std::int64_t>(archive_entry_size(entry), 0, kMaxBytes + 1);
    if (++entries_ > kMaxEntries || bytes_ > kMaxBytes)
      throw CannotRun(fmt::format("it is too large: its layers may have {} GiB and {} entries",
                                  kMaxBytes >> 30, kMaxEntries));
    const fs::path path = absolute(archive_entry_pathname(entry));
    const std::string name = path.filename();
    if (name.empty()) return;
    const fs::path place = place_of(path);
    for (fs::path each = place; each != root_ && of_layer_.insert(each).second;) each = each.parent_path();
    if (name.starts_with(kWhiteout)) {
      const std::string hidden = name.substr(kWhiteout.size());
      if (hidden == ".wh..opq")
        remove_lower_in(place.parent_path());
      else if (!hidden.empty() && hidden != "." && hidden != "..")
        remove_lower(place.parent_path() / hidden);
      return;
    }
    std::error_code error;
    fs::create_directories(place.parent_path(), error);
    if (!make(tar, entry, place))
      throw CannotRun(fmt::format("{} cannot be unpacked: {}", path.string(), std::strerror(errno)));
    const std::array<timespec, 2> times = {{{0, UTIME_OMIT}, {archive_entry_mtime(entry), 0}}};
    utimensat(AT_FDCWD, place.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  }

  /// Applies a whiteout: removes what earlier layers put at `place`, and keeps what the current layer put
  /// there.
  void remove_lower(const fs::path& place) const {
    of_layer_.contains(place) ? remove_lower_in(place) : host::remove_tree(place);
  }

  void remove_lower_in(const fs::path& directory) const {
    if (std::error_code error; fs::is_directory(fs::symlink_status(directory, error)))
      for (const fs::path& each : std::vector<fs::path>(fs::directory_iterator(directory), {}))
        remove_lower(each);
  }

  bool make(Tar& tar, archive_entry* entry, const fs::path& place) {
    const mode_t type = archive_entry_filetype(entry);
    const mode_t mode = archive_entry_perm(entry) & (ACCESSPERMS | S_ISVTX);
    struct stat old = {};
    const bool exists = lstat(place.c_str(), &old) == 0;
    const bool stays = exists && S_ISDIR(old.st_mode) && S_ISDIR(type);
    if (exists && !stays) host::remove_tree(place);
    if (const char* const other = archive_entry_hardlink(entry)) {
      const fs::path first = place_of(absolute(other));
      return link(first.c_str(), place.c_str()) == 0 || (errno == ENOENT && devices_.contains(first));
    }
    if (S_ISDIR(type))
      return (stays || mkdir(place.c_str(), S_IRWXU) == 0) && chmod(place.c_str(), mode | S_IRWXU) == 0;
    if (S_ISLNK(type))
      return archive_entry_symlink(entry) != nullptr &&
             symlink(archive_entry_symlink(entry), place.c_str()) == 0;
    if (S_ISFIFO(type)) return mkfifo(place.c_str(), mode) == 0;
    if (!S_ISREG(type)) {
      devices_.insert(place);
      return true;
    }
    const host::Descriptor file(
        open(place.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR | S_IWUSR));
    if (!file) return false;
    tar.copy_to(file.number());
    return ftruncate(file.number(), archive_entry_size(entry)) == 0 &&
           fchmod(file.number(), mode | S_IRUSR | S_IWUSR) == 0;
  }

  fs::path root_;
  std::set<fs::path> of_layer_;  // The paths that the current layer has created, and their parents.
  std::set<fs::path> devices_;   // Skipped device files. Hard links to them are skipped too.
  std::int64_t bytes_ = 0;
  std::int64_t entries_ = 0;
};

}  // namespace

fs::path resolved_below(const fs::path& root, const fs::path& path) {
  const std::optional<fs::path> resolved =
      host::resolved_path("/" / path, [&](const fs::path& seen) { return root / seen.relative_path(); });
  if (!resolved) throw CannotRun(fmt::format("{} has a loop of links", path.string()));
  return *resolved;
}

void unpack(const std::vector<Blob>& layers, const std::vector<std::string>& digests, const fs::path& root) {
  Unpacker unpacker(root);
  for (std::size_t i = 0; i < layers.size(); ++i) unpacker.add_layer(layers[i], digests.at(i));
}

}  // namespace hearsay::images
