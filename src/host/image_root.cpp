#include "host/image_root.hpp"

#include <fmt/format.h>

#include <utility>

#include "host/command.hpp"
#include "host/own_files.hpp"

namespace hearsay::host {
namespace {

namespace fs = std::filesystem;

std::string escaped_for_overlay(const fs::path& path) {
  std::string text;
  for (const char letter : path.native())
    text +=
        letter == ',' || letter == ':' || letter == '\\' ? std::string{'\\', letter} : std::string{letter};
  return text;
}

}  // namespace

fs::path layer_of(const fs::path& node_folder) { return node_folder.string() + ".layer"; }

/// The points of all mounts lie in a layer of their own above the image, or else in the mount that covers
/// them. The overlay is volatile, since it would else sync the whole file system when it ends.
ImageRoot image_root_for(const NodeFolder& folder, const std::map<fs::path, fs::path>& shared,
                         const fs::path& start, std::uint32_t incarnation) {
  const fs::path layer = layer_of(folder.path());
  const fs::path work = layer / fmt::format("work-{}", incarnation);
  std::map<fs::path, fs::path> mounts = shared;
  for (const fs::path& path : folder.private_paths())
    mounts.emplace(path, folder.place_of(path).value_or(""));
  for (const char* const path :
       {"/proc", "/sys", "/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom"})
    if (std::error_code error; fs::exists(path, error)) mounts.emplace(path, path);
  // The folder of the run lies below /tmp, which a container may tidy. So it shows no other node, and no
  // volume.
  for (const fs::path& own :
       {folder.path(), fs::path(assertions_of(folder.path())).parent_path(), counters_in(folder.of_run())}) {
    make_folders(folder.of_run(), own);
    mounts.emplace(own, own);
  }
  make_folders(folder.of_run(), layer / "empty");
  mounts.emplace(folder.path() / "private", layer / "empty");

  ImageRoot root = {fmt::format("userxattr,volatile,lowerdir={}:{},upperdir={},workdir={}",
                                escaped_for_overlay(layer / "points"), escaped_for_overlay(folder.root()),
                                escaped_for_overlay(layer / "upper"), escaped_for_overlay(work)),
                    {}};
  const auto place_of = [&](const fs::path& path) {
    fs::path place = layer / "points" / path.relative_path();
    for (const BindMount& above : root.plan)
      if (is_within(path, above.path))
        place =
            path == above.path ? fs::path(above.source) : above.source / path.lexically_relative(above.path);
    return place;
  };
  const auto make = [&](const fs::path& path, bool is_folder) {
    const fs::path place = place_of(path);
    if (!is_within(place, folder.of_run())) return;
    make_folders(folder.of_run(), is_folder ? place : place.parent_path());
    if (!is_folder) open_to_write(place, 0);
  };
  for (const fs::path& each : {layer / "upper", work}) make_folders(folder.of_run(), each);
  for (const char* const path : {"/etc/hosts", "/etc/hostname", "/etc/resolv.conf"}) make(path, false);
  for (const auto& [path, source] : mounts) {
    std::error_code error;
    make(path, fs::is_directory(source, error));
    root.plan.push_back({path, source});
  }
  if (start != "/") make(start, true);
  for (const auto& [name, target] :
       {std::pair("fd", ""), {"stdin", "/0"}, {"stdout", "/1"}, {"stderr", "/2"}})
    if (std::error_code exists; open_folder(layer / "points/dev"))
      fs::create_symlink(std::string("/proc/self/fd") + target, layer / "points/dev" / name, exists);
  return root;
}

}  // namespace hearsay::host
