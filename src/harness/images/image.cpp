#include "harness/images/image.hpp"

#include <fmt/format.h>

#include <map>
#include <mutex>
#include <nlohmann/json.hpp>

#include "base/errors.hpp"
#include "base/read_file.hpp"
#include "base/unicode.hpp"
#include "harness/images/cache.hpp"
#include "harness/images/layers.hpp"
#include "harness/images/sources.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

Image read_image(const std::string& name, const std::string& id) {
  const auto whole = nlohmann::json::parse(read_file(directory_of_image(id) / "config.json"));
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
                 .root = directory_of_image(id) / "root",
                 .entrypoint = words("Entrypoint"),
                 .command = words("Cmd"),
                 .environment = words("Env"),
                 .healthcheck = words("Healthcheck/Test"),
                 .shell = words("Shell"),
                 .user = text("User"),
                 .directory = text("WorkingDir"),
                 .stop_signal = text("StopSignal")};
  const nlohmann::json volumes = at("Volumes");
  for (const auto& volume : volumes.items()) image.volumes.push_back(volume.key());
  return image;
}

std::string note_on_damage(const std::string& id) {
  return is_digest(id) && fs::exists(directory_of_image(id)) && !is_cached(id)
             ? fmt::format(". Its copy in the cache is damaged: {}", directory_of_image(id).string())
             : "";
}

Image present_image(const std::string& name) {
  CachedName last = cached_name(name);
  const ImageSource source = source_of(name);
  if (!source.fetch && (!is_cached(last.id) || source.is_file)) throw CannotRun(source.why_not);
  if (source.fetch && (last.stamp != source.stamp || !is_cached(last.id))) {
    const std::string same = cached_with_stamp(source.stamp);
    last = {source.stamp, same.empty() ? add_to_cache(source) : same};
    note_name(name, last);
    tidy_cache();
  }
  Image image = read_image(name, last.id);
  image.why_cached = source.why_not;
  return image;
}

struct UsedImages {
  std::mutex mutex;
  std::map<std::string, Image> by_name;
};

UsedImages& used_images() {
  static UsedImages all;
  return all;
}

Image find_image(const std::string& written) {
  const std::size_t mark = written.rfind("#sha256:");
  const std::string name = written.substr(0, mark);
  const std::string pin = mark == std::string::npos ? "" : written.substr(mark + 1);
  const auto refuse = [&](std::string_view why) {
    throw CannotRun(printable(fmt::format("the image {} cannot be used: {}{}", name, why,
                                          note_on_damage(pin.empty() ? cached_name(name).id : pin))));
  };
  std::string id = pin;
  try {
    Image image = is_cached(pin) ? read_image(name, pin) : present_image(name);
    id = image.id;
    if (pin.empty() || id == pin) return image;
  } catch (const nlohmann::json::exception& error) {
    refuse(fmt::format("its manifest or its configuration is damaged: {}", error.what()));
  } catch (const std::runtime_error& error) {
    refuse(error.what());
  }
  refuse(
      fmt::format("it is {} now, but the scenario asks for {}, which the cache lacks. To take the new image, "
                  "add --set nodes.pinned=false",
                  id, pin));
  return {};
}

}  // namespace

fs::path Image::resolved(const fs::path& path) const { return resolved_below(root, path); }

const Image& image_named(const std::string& name) {
  auto& [mutex, known] = used_images();
  const std::scoped_lock lock(mutex);
  if (!known.contains(name)) known.emplace(name, find_image(name));
  return known.at(name);
}

void forget_image(const std::string& name) {
  const std::scoped_lock lock(used_images().mutex);
  used_images().by_name.erase(name);
}

/// This compares image ids, since an archive file may have been rewritten and still hold the same image. If
/// the image's source cannot be read, the image counts as replaced. That is no error, since the cached copy
/// can still run.
bool is_replaced(const Image& image) try {
  const std::string id =
      local_stamp_of(image.name).empty() ? cached_name(image.name).id : image_named(image.name).id;
  return !id.empty() && id != image.id;
} catch (const CannotRun&) {
  return true;
}

void pin_used_images() {
  const std::scoped_lock lock(used_images().mutex);
  for (const auto& [name, image] : used_images().by_name)
    if (has_pin(name)) pin(image.id);
}

}  // namespace hearsay::images
