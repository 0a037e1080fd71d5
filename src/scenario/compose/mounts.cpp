#include "scenario/compose/mounts.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "scenario/pattern.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario::compose {
namespace {

namespace fs = std::filesystem;

ServiceMount mount_at(const std::string& path, const Location& where) {
  return {Table().set_text("path", path, where)};
}

/// Docker makes a missing folder, so that is an empty volume.
ServiceMount bind_mount(const std::string& source, const std::string& target, const Location& where,
                        const Project& project) {
  const fs::path path = project.path_of(source);
  std::error_code error;
  const fs::file_status status = fs::status(path, error);
  if (fs::is_other(status) || path.extension() == ".sock")
    fail(where, fmt::format("Hearsay cannot mount the socket or device {}", quote(path.string())));
  ServiceMount mount = mount_at(target, where);
  if (fs::exists(status)) mount.written.set_text("from", path, where);
  if (!fs::is_regular_file(status)) mount.source = (path / "").string();
  return mount;
}

ServiceMount volume_of(const Yaml& entry, const Project& project) {
  std::string source = entry["source"].text;
  std::string target = entry["target"].text;
  std::string type = entry["type"].text;
  if (entry.is != Yaml::Is::map) {
    const std::size_t colon = text_of(entry).find(':');
    const bool has_source = colon != std::string::npos && entry.text.substr(colon).starts_with(":/");
    source = has_source ? entry.text.substr(0, colon) : "";
    target = entry.text.substr(has_source ? colon + 1 : 0);
    target = target.substr(0, target.find(':'));
    type = source.find_first_of("./~") == 0 ? "bind" : "volume";
  }
  if (type == "bind") return bind_mount(source, target, entry.where, project);
  ServiceMount mount = mount_at(target, entry.where);
  if (type == "tmpfs") return {mount.written.set("temporary", true, entry.where)};
  if (type != "volume" || entry["volume"]["subpath"])
    fail(entry.where, R"(a volume must have the type "volume", "bind" or "tmpfs", and no "subpath")");
  const Yaml& options = project["volumes"][source]["driver_opts"];
  if (options["o"].text.find("bind") != std::string::npos)
    return bind_mount(options["device"].text, target, entry.where, project);
  mount.source = source;
  return mount;
}

/// `kind` is "configs" or "secrets", and `folder` is where they lie unless they have an absolute target.
ServiceMount given_file(const Yaml& entry, const std::string& kind, const fs::path& folder,
                        const Project& project) {
  const std::string& name = text_of(entry.is == Yaml::Is::map ? entry["source"] : entry);
  const Yaml& given = project[kind][name];
  ServiceMount mount = mount_at(folder / (entry["target"] ? entry["target"].text : name), entry.where);
  if (const fs::path file = project.path_of(given["file"].text); given["file"]) {
    if (std::error_code error; !fs::exists(file, error))
      fail(given["file"].where, fmt::format("there is no file {}", quote(file.string())));
    mount.written.set_text("from", file, entry.where);
  } else if (given["content"]) {
    mount.written.set_text("text", text_of(given["content"]), entry.where);
  } else if (const std::optional<std::string> value = project.variable(given["environment"].text)) {
    mount.written.set_text("text", *value, entry.where);
  } else {
    fail(entry.where, fmt::format(R"({} in "{}" needs "file", "content", or an "environment" that is set)",
                                  quote(name), kind));
  }
  return mount;
}

}  // namespace

std::vector<ServiceMount> mounts_of(const Yaml& service, const Project& project) {
  std::vector<ServiceMount> all;
  static const Pattern read_only("[:,]ro(?:,|$)");
  for (const Yaml& entry : list_of(service["volumes"]))
    all.emplace_back(volume_of(entry, project)).is_read_only =
        read_only.is_in(entry.text) || is_true(entry["read_only"]);
  for (const Yaml& entry : list_of(service["tmpfs"]))
    all.push_back({mount_at(text_of(entry).substr(0, entry.text.find(':')), entry.where)
                       .written.set("temporary", true, entry.where)});
  for (const Yaml& entry : list_of(service["configs"]))
    all.push_back(given_file(entry, "configs", "/", project));
  for (const Yaml& entry : list_of(service["secrets"]))
    all.emplace_back(given_file(entry, "secrets", "/run/secrets", project))
        .written.set("secret", true, entry.where);
  return all;
}

}  // namespace hearsay::scenario::compose
