#include "base/build_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>
#include <xxhash.h>

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <fstream>
#include <iterator>
#include <memory>
#include <ranges>
#include <set>
#include <string_view>
#include <system_error>
#include <utility>

#include "base/digest.hpp"
#include "base/shell.hpp"
#include "base/unicode.hpp"

namespace hearsay {
namespace {

constexpr std::string_view kTrailerHeading = "\n# The nodes executed or read these files:";
constexpr std::size_t kDigitsOfHash = 16;

std::string variable_or_empty(const char* name) {
  const char* const value = std::getenv(name);
  return value != nullptr ? value : "";
}

std::filesystem::path program_on_path(const std::string& name) {
  std::error_code error;
  for (const std::string& each : paths_of_program(name, variable_or_empty("PATH")))
    if (std::filesystem::is_regular_file(each, error) && access(each.c_str(), X_OK) == 0) return each;
  return {};
}

/// Returns the local path for a name from `name_in_build`.
std::filesystem::path file_in_build(const std::string& name) {
  if (name.starts_with("~/")) return variable_or_empty("HOME") + name.substr(1);
  return name.contains('/') ? std::filesystem::path(name) : program_on_path(name);
}

std::string percent_encoded(std::string_view name) {
  std::string text;
  for (const char letter : name)
    text += letter >= ' ' && letter <= '~' && letter != '%'
                ? std::string(1, letter)
                : fmt::format("%{:02x}", static_cast<unsigned char>(letter));
  return text;
}

std::string percent_decoded(std::string_view text) {
  std::string name;
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto letter = static_cast<unsigned char>(text[i]);
    if (letter == '%' && i + 2 < text.size()) {
      const std::string_view digits = text.substr(i + 1, 2);
      std::from_chars(std::to_address(digits.begin()), std::to_address(digits.end()), letter, 16);
      i += 2;
    }
    name += static_cast<char>(letter);
  }
  return name;
}

}  // namespace

std::string content_hash(const std::filesystem::path& file) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(file, error)) return "";
  std::ifstream in(file, std::ios::binary);
  const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state(XXH3_createState(), XXH3_freeState);
  if (!in || !state) return "";
  XXH3_64bits_reset(state.get());
  std::string block(std::size_t{1} << 16, '\0');
  while (in.read(block.data(), std::ssize(block)).gcount() > 0)
    XXH3_64bits_update(state.get(), block.data(), static_cast<std::size_t>(in.gcount()));
  return fmt::format("{:016x}", XXH3_64bits_digest(state.get()));
}

std::string hash_of_directory(const std::filesystem::path& directory) {
  std::set<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator each(directory, error); !error && each != end(each);
       each.increment(error))
    if (std::string name = each->path().filename(); !name.starts_with('.') && name != "__pycache__")
      names.insert(std::move(name));
  return error ? "" : hash_of_text(fmt::format("{}", fmt::join(names, "/")));
}

std::string hash_of_variable(const std::string& name) {
  const char* const value = std::getenv(name.c_str());
  return value != nullptr ? hash_of_text(value) : kHashOfAbsent;
}

/// A file gets a relative name if it shares an ancestor directory with the working directory, because it then
/// probably moves with the checkout. The home directory and top-level directories such as /tmp do not count
/// as such ancestors.
std::string name_in_build(const std::filesystem::path& file) {
  namespace fs = std::filesystem;
  std::error_code error;
  const fs::path here = fs::current_path(error);
  const fs::path home = variable_or_empty("HOME");
  const auto depth_shared_with = [&](const fs::path& directory) {
    return std::distance(directory.begin(), std::ranges::mismatch(directory, file).in1);
  };
  const auto is_below = [&](const fs::path& directory) {
    return directory.has_filename() && depth_shared_with(directory) == std::ranges::distance(directory);
  };
  if (is_below(here)) return "./" + file.lexically_relative(here).string();
  if (depth_shared_with(here) > std::max<std::ptrdiff_t>(2, is_below(home) ? depth_shared_with(home) : 0))
    return file.lexically_relative(here);
  if (fs::equivalent(program_on_path(file.filename()), file, error)) return file.filename();
  return is_below(home) ? "~/" + file.lexically_relative(home).string() : file.string();
}

std::string hash_in_build(const std::string& name) {
  if (name.starts_with('$')) return hash_of_variable(name.substr(1));
  if (name.starts_with(kServerPrefix)) return hash_in_build(name.substr(1));
  if (std::error_code error; name.starts_with('?'))
    return hash_of_text(
        fmt::to_string(std::to_underlying(std::filesystem::status(name.substr(1), error).type())));
  std::string hash = name.ends_with('/') ? hash_of_directory(name) : content_hash(file_in_build(name));
  return hash.empty() ? kHashOfAbsent : hash;
}

std::optional<std::string> differing_file(const BuildFiles& one, const BuildFiles& other) {
  for (const auto& [name, hash] : one)
    if (const auto found = other.find(name); found != other.end() && found->second != hash)
      return printable(name);
  return std::nullopt;
}

std::optional<std::string> change_since(const BuildFiles& build, MissingFile missing) {
  for (const auto& [name, hash] : build)
    if (const std::string now = hash_in_build(name);
        now != hash && (now != kHashOfAbsent || missing == MissingFile::is_change))
      return printable(name) + (now == kHashOfAbsent    ? " has vanished"
                                : hash == kHashOfAbsent ? " has appeared"
                                                        : " has changed");
  return std::nullopt;
}

std::string build_trailer(const BuildFiles& build) {
  std::string text(kTrailerHeading);
  for (const auto& [name, hash] : build) text += fmt::format("\n# {} {}", hash, percent_encoded(name));
  return text;
}

std::optional<BuildFiles> take_build_trailer(std::string& text) {
  const std::size_t begin = text.rfind(kTrailerHeading);
  if (begin == std::string::npos) return {};
  BuildFiles build;
  const std::string_view lines = std::string_view(text).substr(begin);
  for (const auto each : lines | std::views::split('\n'))
    if (const std::string_view line(each);
        line.size() > kDigitsOfHash + 3 && line != kTrailerHeading.substr(1))
      build[percent_decoded(line.substr(kDigitsOfHash + 3))] = line.substr(2, kDigitsOfHash);
  if (build_trailer(build) != lines) return {};
  text.resize(begin);
  return build;
}

}  // namespace hearsay
