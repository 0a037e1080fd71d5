#include "programs/images/image.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <mutex>
#include <nlohmann/json.hpp>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "programs/host/guard.hpp"
#include "programs/host/own_files.hpp"
#include "programs/images/layers.hpp"
#include "programs/images/sources.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

/// An overlay cannot change the files of another user.
fs::path cache_of_images() {
  const char* const cache = std::getenv("XDG_CACHE_HOME");
  const char* const home = std::getenv("HOME");
  const fs::path path =
      (cache != nullptr && *cache == '/' ? fs::path(cache)
       : home != nullptr && *home == '/' ? fs::path(home) / ".cache"
                                         : host::temporary_folder() / fmt::format("cache-{}", geteuid())) /
      "hearsay/images";
  std::error_code error;
  if (fs::create_directories(path, error)) fs::permissions(path, fs::perms::owner_all, error);
  if (struct stat is = {}; stat(path.c_str(), &is) != 0 || is.st_uid != geteuid())
    throw CannotRun(fmt::format("the cache {} {}; let XDG_CACHE_HOME name a folder of your own",
                                path.string(),
                                error ? "cannot be made: " + error.message() : "belongs to another user"));
  return fs::canonical(path);
}

fs::path folder_of_image(const std::string& id) { return cache_of_images() / id.substr(id.find(':') + 1); }

bool is_cached(const std::string& id) {
  std::error_code error;
  return is_digest(id) && fs::is_directory(folder_of_image(id) / "root", error);
}

/// A folder in the cache that is removed in the end, also if Hearsay is killed.
class Scratch {
 public:
  Scratch() : path_(cache_of_images() / "part-XXXXXX") {
    if (mkdtemp(path_.data()) == nullptr) throw CannotRun(path_ + ": cannot make a folder there");
    host::entrust_folder(path_);
  }
  ~Scratch() { host::remove_tree(path_); }
  Scratch(const Scratch&) = delete;
  Scratch& operator=(const Scratch&) = delete;

  fs::path path() const { return path_; }

 private:
  std::string path_;
};

void check_platform(const nlohmann::json& config) {
  const std::string platform =
      fmt::format("{}/{}", config.value("os", "linux"), config.value("architecture", ""));
  if (platform != "linux/" + own_architecture())
    throw CannotRun(
        fmt::format("it is built for {}, but this machine is linux/{}; Hearsay emulates no processor",
                    platform, own_architecture()));
}

/// Returns the id. The image appears in the cache at once, and only if all its layers have their digests.
std::string add_to_cache(const Source& source) {
  const Scratch scratch;
  const Packed packed = source.fetch(scratch.path());
  const std::string id = digest_of(packed.config);
  if (is_cached(id)) return id;
  const auto config = nlohmann::json::parse(packed.config);
  check_platform(config);
  const std::vector<std::string> digests = config.at("rootfs").at("diff_ids");
  if (digests.size() != packed.layers.size())
    throw CannotRun("it is damaged: its manifest lacks some layers");
  const fs::path folder = scratch.path() / "image";
  fs::create_directories(folder / "root");
  unpack(packed.layers, digests, folder / "root");
  if (!(std::ofstream(folder / "config.json") << packed.config << std::flush))
    throw CannotRun(fmt::format("cannot write to {}", cache_of_images().string()));
  if (std::error_code error; fs::rename(folder, folder_of_image(id), error), error && !is_cached(id))
    throw CannotRun(fmt::format("cannot write to {}: {}", cache_of_images().string(), error.message()));
  return id;
}

/// The cache notes what each name gave last. That holds while its source has the same stamp, or cannot be
/// reached.
std::string id_of_name(const std::string& name) {
  const fs::path note = cache_of_images() / ("name-" + digest_of(name).substr(7, 32));
  std::string stamp;
  std::string id;
  std::ifstream(note) >> stamp >> id;
  const Source source = source_of(name);
  if (!source.fetch && (!is_cached(id) || source.is_file)) throw CannotRun(source.why_not);
  if (!source.fetch)
    fmt::print(stderr, "{}: Hearsay takes the cached copy, since {}\n", printable(name),
               printable(source.why_not));
  if (!source.fetch || (stamp == source.stamp && is_cached(id))) return id;
  id = add_to_cache(source);
  std::ofstream(note) << source.stamp << ' ' << id << '\n';
  return id;
}

Image read_image(const std::string& name, const std::string& id) {
  const auto whole = nlohmann::json::parse(std::ifstream(folder_of_image(id) / "config.json"));
  const auto at = [&](const std::string& path) {
    const nlohmann::json::json_pointer pointer("/config/" + path);
    return whole.contains(pointer) ? whole.at(pointer) : nlohmann::json();
  };
  const auto words = [&](const char* path) {
    return at(path).is_null() ? std::vector<std::string>() : at(path).get<std::vector<std::string>>();
  };
  const auto text = [&](const char* path) { return at(path).is_null() ? "" : at(path).get<std::string>(); };
  Image image = {.name = name,
                 .id = id,
                 .root = folder_of_image(id) / "root",
                 .entrypoint = words("Entrypoint"),
                 .command = words("Cmd"),
                 .environment = words("Env"),
                 .healthcheck = words("Healthcheck/Test"),
                 .user = text("User"),
                 .folder = text("WorkingDir"),
                 .stop_signal = text("StopSignal")};
  const nlohmann::json volumes = at("Volumes");
  for (const auto& volume : volumes.items()) image.volumes.push_back(volume.key());
  return image;
}

Image find_image(const std::string& written) {
  const std::size_t mark = written.rfind("#sha256:");
  const std::string name = written.substr(0, mark);
  const std::string pin = mark == std::string::npos ? "" : written.substr(mark + 1);
  const auto refuse = [&](std::string_view why) {
    throw CannotRun(printable(fmt::format("the image {} cannot be used: {}", name, why)));
  };
  std::string id = pin;
  try {
    if (!is_cached(pin)) id = id_of_name(name);
    if (pin.empty() || id == pin) return read_image(name, id);
  } catch (const nlohmann::json::exception& error) {
    refuse(fmt::format("its manifest or its configuration is damaged: {}", error.what()));
  } catch (const std::runtime_error& error) {
    refuse(error.what());
  }
  refuse(
      fmt::format("it is {} now, but the scenario asks for {}, which the cache lacks. To take the new image, "
                  "remove \"#sha256:…\" from \"image\"",
                  id, pin));
  return {};
}

}  // namespace

fs::path Image::resolved(const fs::path& path) const { return resolved_below(root, path); }

const Image& image_named(const std::string& name) {
  static std::mutex mutex;
  static std::map<std::string, Image> known;
  const std::scoped_lock lock(mutex);
  if (!known.contains(name)) known.emplace(name, find_image(name));
  return known.at(name);
}

}  // namespace hearsay::images
