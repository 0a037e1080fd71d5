#include "harness/images/sources.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <map>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "harness/images/tool.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

void download(const std::vector<std::string>& words) {
  if (const ToolResult result = run_tool(words, ToolUse::download); !result.has_succeeded)
    throw CannotRun(result.error_line);
}

ToolResult id_in(const std::string& engine, const std::string& name) {
  return run_tool({engine, "image", "inspect", "--format", "{{.Id}}", name});
}

ImageSource file_source(const fs::path& file) {
  struct stat is = {};
  if (stat(file.c_str(), &is) != 0 || !S_ISREG(is.st_mode))
    return {.why_not = S_ISDIR(is.st_mode)
                           ? "it is a folder; pack it with tar, since Hearsay reads only archives"
                           : "there is no such file",
            .is_file = true};
  return {
      fmt::format("{}-{}-{}-{}.{}", is.st_dev, is.st_ino, is.st_size, is.st_ctim.tv_sec, is.st_ctim.tv_nsec),
      [file](const fs::path& scratch) { return packed_in_archive(file, scratch); }};
}

/// Returns a source that exports the image whose id `found` reports. It exports by id, since a name may match
/// several images, or be retagged meanwhile.
ImageSource source_by_id(const std::string& engine, const ToolResult& found) {
  return {digest_of(found.output),
          [engine, id = std::string(trimmed(found.output))](const fs::path& scratch) {
            download({engine, "save", "--output", scratch / "saved.tar", id});
            return packed_in_archive(scratch / "saved.tar", scratch);
          }};
}

std::map<std::string, ImageSource>& built_sources() {
  static std::map<std::string, ImageSource> by_name;
  return by_name;
}

/// Returns the image from Docker or Podman, and pulls it if necessary. If the engine is not available, both
/// `fetch` and `why_not` are empty.
ImageSource engine_source(const std::string& engine, const std::string& name) {
  ToolResult found = id_in(engine, name);
  if (!found.has_succeeded) {
    if (!found.is_installed || !run_tool({engine, "info"}).has_succeeded) return {};
    const ToolResult pulled = run_tool({engine, "pull", name}, ToolUse::download);
    found = pulled.has_succeeded ? id_in(engine, name) : pulled;
  }
  if (!found.has_succeeded) return {.why_not = found.error_line};
  return source_by_id(engine, found);
}

bool is_on_loopback(const std::string& name) {
  const std::string host = name.substr(0, name.find_first_of(":/"));
  return name.contains('/') &&
         (host == "localhost" ||
          (host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string::npos));
}

/// Returns the image from a registry through skopeo. If `name` has both a tag and a digest, the tag is
/// dropped, since skopeo rejects that combination.
ImageSource skopeo_source(const std::string& name) {
  const std::size_t digest = name.find('@');
  const std::size_t tag = name.find(':', name.rfind('/') + 1);
  const std::string location =
      "docker://" +
      (digest == std::string::npos || tag > digest ? name : name.substr(0, tag) + name.substr(digest));
  const std::string tls = fmt::format("tls-verify={}", !is_on_loopback(name));
  const ToolResult found = run_tool({"skopeo", "inspect", "--raw", "--" + tls, location});
  if (!found.has_succeeded) return {.why_not = found.error_line};
  return {digest_of(found.output), [location, tls](const fs::path& scratch) {
            download({"skopeo", "copy", "--src-" + tls, location, "dir:" + (scratch / "parts").string()});
            return packed_in_directory(scratch / "parts");
          }};
}

}  // namespace

std::optional<fs::path> file_named(const std::string& name) {
  for (const std::string_view kind : {"docker-archive:", "oci-archive:"})
    if (name.starts_with(kind)) return name.substr(kind.size());
  const auto ends_with = [&](std::string_view end) { return name.ends_with(end); };
  const bool looks_like_one =
      name.find_first_of("./") == 0 ||
      (!name.contains(':') &&
       std::ranges::any_of(std::array{".tar", ".tar.gz", ".tgz", ".tar.zst", ".oci"}, ends_with));
  return looks_like_one ? std::optional<fs::path>(name) : std::nullopt;
}

std::string local_stamp_of(const std::string& name) {
  if (const std::optional<fs::path> file = file_named(name)) return file_source(*file).stamp;
  if (name.starts_with('-')) return "";
  for (const char* const engine : {"docker", "podman"})
    if (const ToolResult found = id_in(engine, name); found.has_succeeded) return digest_of(found.output);
  return "";
}

void note_built(const std::string& engine, const std::vector<std::string>& names) {
  const ToolResult found = id_in(engine, names.front());
  if (!found.has_succeeded)
    throw CannotRun(printable(fmt::format(
        "{0} has built {1}, but does not have that image. Use a builder that loads its images into {0}. {2}",
        engine, names.front(), found.error_line)));
  for (const std::string& name : names) built_sources()[name] = source_by_id(engine, found);
}

ImageSource source_of(const std::string& name) {
  if (built_sources().contains(name)) return built_sources().at(name);
  if (const std::optional<fs::path> file = file_named(name)) return file_source(*file);
  if (name.starts_with('-')) return {.why_not = "that is no name of an image"};
  std::vector<std::string> reasons;
  for (const std::string_view tool : {"docker", "podman", "skopeo"}) {
    ImageSource source = tool == "skopeo" ? skopeo_source(name) : engine_source(std::string(tool), name);
    if (source.fetch) return source;
    if (!source.why_not.empty()) reasons.push_back(source.why_not);
  }
  return {.why_not = reasons.empty()
                         ? "neither Docker nor Podman answers, and skopeo is not installed. Install one of "
                           "them, or name a file from `docker save`"
                         : fmt::format("{}", fmt::join(reasons, "; "))};
}

}  // namespace hearsay::images
