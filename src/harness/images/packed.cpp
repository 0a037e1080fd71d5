#include "harness/images/packed.hpp"

#include <archive.h>
#include <archive_entry.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fstream>
#include <map>
#include <nlohmann/json.hpp>

#include "base/errors.hpp"
#include "base/json_text.hpp"
#include "host/arch/processor.hpp"

namespace hearsay::images {
namespace {

namespace fs = std::filesystem;

/// The files of a packed image, by their names.
class PackedFiles {
 public:
  std::map<fs::path, Blob> blobs;

  const Blob& at(const fs::path& name) const {
    const auto found = blobs.find(name.lexically_normal());
    if (found == blobs.end()) throw CannotRun(fmt::format("it is damaged: it lacks {}", name.string()));
    return found->second;
  }

  /// Returns the blob that an OCI descriptor refers to. skopeo names its file by the hex digits alone, while
  /// an archive has it in "blobs/sha256/".
  const Blob& with_digest(const nlohmann::json& descriptor) const {
    const std::string digest = descriptor.at("digest");
    const std::string digits = digest.substr(digest.find(':') + 1);
    return at(blobs.contains(digits) ? digits : "blobs/sha256/" + digits);
  }

  /// Returns the text of a JSON blob, after checking its size and depth. If `digest` is a valid digest, the
  /// text must match it.
  static std::string text_of(const Blob& blob, const std::string& digest = "") {
    constexpr std::int64_t kMaxOfJson = 8 << 20;
    constexpr std::size_t kMaxDepth = 50;
    std::string text;
    for (const Stream bytes = bytes_of(blob); std::ssize(text) <= kMaxOfJson;)
      if (const std::size_t before = text.size(); text.append(bytes()).size() == before) break;
    if (std::ssize(text) > kMaxOfJson || extent_of_json(text).depth > kMaxDepth)
      throw CannotRun("its manifest or its configuration is too large: each may have 8 MiB");
    if (is_digest(digest) && digest_of(text) != digest)
      throw CannotRun(fmt::format("it is damaged: a part does not have its digest {}", digest));
    return text;
  }

  PackedImage of_manifest(nlohmann::json manifest) const {
    while (manifest.contains("manifests")) {
      const nlohmann::json chosen = own_entry_of(manifest.at("manifests"));
      manifest = nlohmann::json::parse(text_of(with_digest(chosen), chosen.at("digest")));
    }
    PackedImage packed = {text_of(with_digest(manifest.at("config")), manifest.at("config").at("digest")),
                          {}};
    for (const nlohmann::json& layer : manifest.at("layers")) packed.layers.push_back(with_digest(layer));
    return packed;
  }

  /// Reads the format of `docker save`, in which the configuration's file name is its digest.
  PackedImage of_docker() const {
    const auto images = nlohmann::json::parse(text_of(at("manifest.json")));
    if (images.size() != 1) refuse_count(images.size());
    const fs::path config = images.at(0).at("Config").get<std::string>();
    PackedImage packed = {text_of(at(config), "sha256:" + config.stem().string()), {}};
    for (const nlohmann::json& layer : images.at(0).at("Layers"))
      packed.layers.push_back(at(layer.get<std::string>()));
    return packed;
  }

 private:
  [[noreturn]] static void refuse_count(std::size_t count) {
    throw CannotRun(fmt::format("the file has {} images; save each to a file of its own", count));
  }

  /// Whether an index entry is an image manifest or a nested index. An index may also list other documents.
  static bool leads_to_image(const nlohmann::json& entry) {
    const std::string type = entry.value("mediaType", "");
    return type.empty() || type.starts_with("application/vnd.docker.distribution.manifest.") ||
           type == "application/vnd.oci.image.manifest.v1+json" ||
           type == "application/vnd.oci.image.index.v1+json";
  }

  /// Returns the index entry for this machine's platform. Among several variants of the architecture it picks
  /// the oldest, which runs on every such processor.
  static nlohmann::json own_entry_of(const nlohmann::json& index) {
    std::map<std::string, std::vector<nlohmann::json>> variants;
    std::vector<std::string> others;
    for (const nlohmann::json& entry : index) {
      if (!leads_to_image(entry)) continue;
      const nlohmann::json platform = entry.value("platform", nlohmann::json::object());
      const std::string architecture = platform.value("architecture", own_architecture());
      const std::string system = platform.value("os", "linux");
      if (architecture != own_architecture() || system != "linux")
        others.push_back(system == "linux" ? architecture : fmt::format("{}/{}", system, architecture));
      else if (is_digest(entry.at("digest").get<std::string>()))
        if (auto& same = variants[platform.value("variant", "")];
            same.empty() || same[0].at("digest") != entry.at("digest"))
          same.push_back(entry);
    }
    const auto own = variants.empty() ? std::vector<nlohmann::json>() : variants.begin()->second;
    if (own.empty() && !others.empty())
      throw CannotRun(fmt::format("it is built for {}, but this machine is {}", fmt::join(others, ", "),
                                  own_architecture()));
    if (own.size() != 1) refuse_count(own.size());
    return own.front();
  }
};

fs::path without_compression(const fs::path& file, const fs::path& scratch) {
  const Blob whole = {file, 0, static_cast<std::int64_t>(fs::file_size(file))};
  const Stream first = bytes_of(whole);
  if (const std::string_view head = first();
      !head.starts_with("\x1f\x8b") && !head.starts_with("\x28\xb5\x2f\xfd"))
    return file;
  std::ofstream plain(scratch / "plain.tar", std::ios::binary);
  const Stream bytes = decompressed(bytes_of(whole));
  for (std::string_view block = bytes(); !block.empty(); block = bytes())
    if (!(plain << block << std::flush)) throw CannotRun("the disk of the cache is full");
  return scratch / "plain.tar";
}

}  // namespace

std::string own_architecture() { return host::processor().name == "x86_64" ? "amd64" : "arm64"; }

/// Symbolic links in the archive are followed, since older Docker releases save a repeated layer as a link.
PackedImage packed_in_archive(const fs::path& file, const fs::path& scratch) {
  const fs::path plain = without_compression(file, scratch);
  PackedFiles files;
  std::map<fs::path, fs::path> links;
  Tar tar(plain);
  while (archive_entry* const entry = tar.next()) {
    const fs::path name =
        fs::path(archive_entry_pathname(entry) == nullptr ? "" : archive_entry_pathname(entry))
            .lexically_normal();
    if (const char* const target = archive_entry_symlink(entry))
      links[name] = name.parent_path() / target;
    else
      files.blobs[name] = {plain, tar.position(), archive_entry_size(entry)};
  }
  if (!files.blobs.contains("manifest.json") && !files.blobs.contains("index.json"))
    throw CannotRun(
        "it is no file from `docker save` and no OCI archive: it lacks manifest.json and index.json");
  for (const auto& [name, target] : links) files.blobs[name] = files.at(target);
  if (files.blobs.contains("manifest.json")) return files.of_docker();
  return files.of_manifest(nlohmann::json::parse(PackedFiles::text_of(files.at("index.json"))));
}

PackedImage packed_in_directory(const fs::path& directory) {
  PackedFiles files;
  for (const fs::directory_entry& each : fs::directory_iterator(directory))
    files.blobs[each.path().filename()] = {each.path(), 0, static_cast<std::int64_t>(each.file_size())};
  return files.of_manifest(nlohmann::json::parse(PackedFiles::text_of(files.at("manifest.json"))));
}

}  // namespace hearsay::images
