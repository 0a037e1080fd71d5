#include "scenario/compose/mounts.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::scenario::compose {
namespace {

namespace fs = std::filesystem;

ServiceMount mount_at(const std::string& path, const Location& where) {
  return {Table().set_text("path", path, where)};
}

/// Translates a bind mount. A missing source becomes an empty volume, because Docker would create the
/// directory.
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

/// An entry of `volumes`, parsed from the short or the long syntax.
struct Volume {
  std::string type;
  std::string source;
  std::string target;
  bool is_empty = false;
  bool is_read_only = false;
};

Volume short_volume(const std::string& text, std::set<std::string>& ignored) {
  static const Pattern option("[^:,]+");
  const std::size_t colon = text.find(':');
  const bool has_source = colon != std::string::npos && text.substr(colon).starts_with(":/");
  const std::string rest = text.substr(has_source ? colon + 1 : 0);
  Volume volume = {.type = has_source && text.find_first_of("./~") == 0 ? "bind" : "volume",
                   .source = has_source ? text.substr(0, colon) : "",
                   .target = rest.substr(0, rest.find(':'))};
  for (const std::string_view each : option.all_in(std::string_view(rest).substr(volume.target.size())))
    if (each == "nocopy")
      volume.is_empty = true;
    else if (each == "ro")
      volume.is_read_only = true;
    else if (each != "rw")
      ignored.insert(fmt::format(":{} of volumes", each));
  return volume;
}

Volume long_volume(const Yaml& entry, std::set<std::string>& ignored) {
  note_unread(entry, "volumes", {"type", "source", "target", "read_only", "volume", "bind", "tmpfs"},
              ignored);
  note_unread(entry["volume"], "volumes.volume", {"nocopy"}, ignored);
  note_unread(entry["bind"], "volumes.bind",
              {is_true(entry["bind"]["create_host_path"]) ? "create_host_path" : ""}, ignored);
  note_unread(entry["tmpfs"], "volumes.tmpfs", {}, ignored);
  return {entry["type"].text, entry["source"].text, entry["target"].text, is_true(entry["volume"]["nocopy"]),
          is_true(entry["read_only"])};
}

ServiceMount mount_of(const Volume& volume, const Yaml& entry, const Project& project,
                      std::set<std::string>& ignored) {
  const auto& [type, source, target, is_empty, is_read_only] = volume;
  if (type == "bind") return bind_mount(source, target, entry.where, project);
  ServiceMount mount = mount_at(target, entry.where);
  if (type == "tmpfs") return {mount.written.set("temporary", true, entry.where)};
  if (type != "volume" || entry["volume"]["subpath"])
    fail(entry.where, R"(a volume must have the type "volume", "bind" or "tmpfs", and no "subpath")");
  const Yaml& declared = project["volumes"][source];
  const Yaml& options = declared["driver_opts"];
  if (options["o"] && options["o"].text != "bind") ignored.insert("the options in volumes.driver_opts.o");
  if (options["o"].text.contains("bind"))
    return bind_mount(options["device"].text, target, entry.where, project);
  note_unread(declared, "volumes", {"name"}, ignored);
  if (is_empty) mount.written.set("empty", true, entry.where);
  mount.source = source;
  return mount;
}

ServiceMount volume_of(const Yaml& entry, const Project& project, std::set<std::string>& ignored) {
  const Volume volume =
      entry.is == Yaml::Type::map ? long_volume(entry, ignored) : short_volume(text_of(entry), ignored);
  ServiceMount mount = mount_of(volume, entry, project, ignored);
  if (volume.is_read_only) mount.written.set("read_only", true, entry.where);
  return mount;
}

/// Translates one entry of `configs` or `secrets`; `kind` says which. The file is mounted in `directory`,
/// unless its target is an absolute path.
ServiceMount given_file(const Yaml& entry, const std::string& kind, const fs::path& directory,
                        const Project& project) {
  const std::string& name = text_of(entry.is == Yaml::Type::map ? entry["source"] : entry);
  const Yaml& given = project[kind][name];
  ServiceMount mount = mount_at(directory / (entry["target"] ? entry["target"].text : name), entry.where);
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

std::vector<ServiceMount> mounts_of(const Yaml& service, const Project& project,
                                    std::set<std::string>& ignored) {
  std::vector<ServiceMount> all;
  for (const Yaml& entry : list_of(service["volumes"])) all.push_back(volume_of(entry, project, ignored));
  for (const Yaml& entry : list_of(service["tmpfs"])) {
    const std::size_t colon = text_of(entry).find(':');
    if (colon != std::string::npos) ignored.insert("the options of tmpfs");
    all.push_back(
        {mount_at(entry.text.substr(0, colon), entry.where).written.set("temporary", true, entry.where)});
  }
  for (const char* const kind : {"configs", "secrets"})
    for (const Yaml& entry : list_of(service[kind])) {
      note_unread(entry, kind, {"source", "target"}, ignored);
      note_unread(project[kind][entry.is == Yaml::Type::map ? entry["source"].text : entry.text], kind,
                  {"name", "file", "content", "environment"}, ignored);
    }
  for (const Yaml& entry : list_of(service["configs"]))
    all.push_back(given_file(entry, "configs", "/", project));
  for (const Yaml& entry : list_of(service["secrets"]))
    all.emplace_back(given_file(entry, "secrets", "/run/secrets", project))
        .written.set("secret", true, entry.where);
  return all;
}

}  // namespace hearsay::scenario::compose
