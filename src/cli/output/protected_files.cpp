#include "cli/output/protected_files.hpp"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <system_error>

#include "base/unicode.hpp"
#include "cli/input/shell_command.hpp"
#include "scenario/load.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::cli {
namespace {

constexpr std::uintmax_t kBytesInspected = 4096;  // How much is read at each end of a file.

std::string bytes_at(const std::string& path, std::uintmax_t offset, std::uintmax_t max = kBytesInspected) {
  std::ifstream file(path, std::ios::binary);
  std::string bytes(max, '\0');
  file.seekg(static_cast<std::streamoff>(offset));
  file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(file.gcount()));
  return bytes;
}

/// Whether the file is an SQLite store, or one of the -wal and -shm files beside it, where SQLite keeps the
/// newest rows.
bool is_of_a_store(std::string path) {
  if (path.ends_with("-wal") || path.ends_with("-shm")) path.resize(path.rfind('-'));
  return is_file(path) && bytes_at(path, 0).starts_with("SQLite format 3");
}

/// Whether `json`, the start and the end of a file, has the `schema` field of a baseline. It is not parsed,
/// so that a baseline with merge conflicts is also recognized.
bool names_schema_of_baseline(std::string json) {
  std::erase(json, ' ');
  return json.contains(R"("schema":"hearsay/baseline/)");
}

/// Whether the file has the schema name of a history file (--nights). The whole file is searched, since a
/// tool may have reformatted it and reordered its keys.
bool names_schema_of_nights(const std::string& path, std::uintmax_t size) {
  if (size > kMaxBytesOfSearch || !looks_like_search(path)) return false;
  const std::string json = bytes_at(path, 0, size);
  for (const std::string_view schema : {R"("hearsay/nights/)", R"("hearsay\/nights\/)"})
    for (std::size_t at = json.find(schema); at != std::string::npos; at = json.find(schema, at + 1))
      if (const std::size_t end = json.find_first_not_of("0123456789", at + schema.size());
          end != std::string::npos && json[end] == '"' && json[at - 1] != '\\')
        return true;
  return false;
}

}  // namespace

bool looks_like_search(const std::string& path) {
  if (!is_file(path)) return false;
  const std::string begin = bytes_at(path, 0);
  // Skip whitespace and a byte order mark.
  const std::size_t first = begin.find_first_not_of(" \t\r\n\xEF\xBB\xBF");
  return first != std::string::npos && begin[first] == '{';
}

std::optional<std::string_view> protected_file_kind(const std::string& path) {
  std::error_code error;
  // Fails for anything but a regular file.
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error || size == 0) return std::nullopt;
  static const scenario::Pattern source(R"(\.(py|[cm]?js|ts|rb|lua|sh|go|rs|java|jar|dll|[ch](pp)?)$)");
  if (const std::string begin = bytes_at(path, 0);
      begin.starts_with("\177ELF") || begin.starts_with("#!") || source.is_in(path))
    return "a program";
  if (is_of_a_store(path)) return "a store";
  if (names_schema_of_nights(path, size)) return kFileOfNights;
  if (names_schema_of_baseline(bytes_at(path, 0) + bytes_at(path, size - std::min(size, kBytesInspected))))
    return "a baseline";
  if (lower_case(path).ends_with(".toml") || scenario::is_scenario(path)) return "a scenario";
  return std::nullopt;
}

}  // namespace hearsay::cli
