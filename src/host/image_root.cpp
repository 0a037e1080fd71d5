#include "host/image_root.hpp"

#include <utility>

#include "host/own_files.hpp"

namespace hearsay::host {

/// The mount points are created in a separate overlay layer above the image, named "points". A mount point
/// below another mount is created in the source of that mount instead.
std::vector<Mount> mounts_of_image(const NodeDirectory& directory, const ImageLayout& layout,
                                   std::uint32_t incarnation) {
  namespace fs = std::filesystem;
  const fs::path layer = layer_of(directory.path());
  std::map<fs::path, fs::path> mounts = layout.shared;
  for (const auto& [path, is_read_only] : layout.volumes)
    if (path != "/") mounts.emplace(path, directory.inside(path));
  for (const char* const path :
       {"/proc", "/sys", "/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"})
    if (std::error_code error; fs::exists(path, error)) mounts.emplace(path, path);
  // The run's directory is below /tmp, which a container may clean out. So only this node's parts of it are
  // mounted, and an empty directory hides the storage of its volumes.
  for (const fs::path& own : {directory.path(), fs::path(assertions_of(directory.path())).parent_path(),
                              counters_in(directory.of_run())}) {
    make_directories(directory.of_run(), own);
    mounts.emplace(own, own);
  }
  make_directories(directory.of_run(), layer / "empty");
  mounts.emplace(directory.path() / "private", layer / "empty");

  std::vector<Mount> plan;
  const auto place_of = [&](const fs::path& path) {
    fs::path place = layer / "points" / path.relative_path();
    for (const Mount& above : plan)
      if (is_within(path, above.path))
        place =
            path == above.path ? fs::path(above.source) : above.source / path.lexically_relative(above.path);
    return place;
  };
  const auto make = [&](const fs::path& path, bool is_dir) {
    const fs::path place = place_of(path);
    if (!is_within(place, directory.of_run())) return;
    make_directories(directory.of_run(), is_dir ? place : place.parent_path());
    if (!is_dir) open_to_write(place, 0);
  };
  for (const char* const path : {"/etc/hosts", "/etc/hostname", "/etc/resolv.conf"}) make(path, false);
  for (const auto& [path, source] : mounts) {
    std::error_code error;
    make(path, fs::is_directory(source, error));
    plan.push_back({path, source});
  }
  if (layout.start != "/") make(layout.start, true);
  for (const auto& [name, target] :
       {std::pair("fd", ""), {"stdin", "/0"}, {"stdout", "/1"}, {"stderr", "/2"}})
    if (std::error_code exists; open_directory(layer / "points/dev"))
      fs::create_symlink(std::string("/proc/self/fd") + target, layer / "points/dev" / name, exists);
  plan.insert(plan.begin(), overlay_for(directory, "/", {layer / "points", directory.root()}, incarnation));
  for (const auto& [path, is_read_only] : layout.volumes)
    if (is_read_only) plan.push_back({.path = path, .kind = Mount::Kind::seal});
  return plan;
}

}  // namespace hearsay::host
