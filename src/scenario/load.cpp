#include "scenario/load.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <fstream>
#include <optional>
#include <system_error>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/decode.hpp"
#include "scenario/gossip_reader.hpp"
#include "scenario/included.hpp"
#include "scenario/toml.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMostBytes = std::size_t{1} << 20;
constexpr std::size_t kMostFiles = 8;

/// The path that `extends` or `file` has, and where.
struct Extension {
  std::string text;
  Location where;
  std::string_view verb = "extend";  ///< what is done with that file
};

/// Throws with `why` at the file itself, or, for a base, where it is named.
[[noreturn]] void refuse(const fs::path& path, const std::optional<Extension>& from, const std::string& why) {
  if (!from) fail({path.string()}, why);
  fail(from->where, fmt::format("cannot {} {}: {}", from->verb, quote(from->text), why));
}

/// Why a file is not even to be opened: a pipe or a device may never end. Empty for a regular file.
std::string unfit(const fs::path& path) {
  std::error_code error;
  const fs::file_status status = fs::status(path, error);
  if (status.type() == fs::file_type::not_found) return "no such file";
  if (error) return "cannot be read: " + error.message();
  if (fs::is_directory(status)) return "is a directory, not a scenario file";
  return fs::is_regular_file(status) ? "" : "is not a regular file";
}

std::string read_text_file(const fs::path& path, const std::optional<Extension>& from) {
  const std::string why = unfit(path);
  if (!why.empty()) refuse(path, from, why);
  std::ifstream in(path, std::ios::binary);
  if (!in) refuse(path, from, "cannot be read: " + std::generic_category().message(errno));
  std::string text(kMostBytes + 1, '\0');
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  if (in.bad()) refuse(path, from, "cannot be read");
  text.resize(static_cast<std::size_t>(in.gcount()));
  if (text.starts_with("\177ELF"))
    refuse(path, from, "is a program, not a scenario; `hearsay try` tests programs");
  if (text.size() > kMostBytes) refuse(path, from, "larger than 1 MiB");
  std::optional<std::string> utf8 = decoded(std::move(text));
  if (!utf8) refuse(path, from, "is not a text file");
  return *std::move(utf8);
}

std::optional<Extension> take_extension(Table& tree) {
  const Member* member = tree.find("extends");
  if (member == nullptr) return {};
  Reading<std::string> reading = plain_text("base.toml").read(member->node);
  if (!reading.value) fail(member->node.where, "\"extends\" " + reading.why);
  Extension extension{*std::move(reading.value), member->node.where};
  tree.erase("extends");
  return extension;
}

fs::path identity(const fs::path& path) {
  std::error_code error;
  fs::path canonical = fs::weakly_canonical(path, error);
  return error ? path : canonical;
}

/// `path` without "." and "..". After a linked folder, ".." is the parent of the folder that the link leads
/// to.
fs::path simplified(const fs::path& path) {
  const auto folder_of = [](const fs::path& file) { return identity(fs::path(".") / file.parent_path()); };
  const fs::path plain = path.lexically_normal();
  return folder_of(plain) == folder_of(path) ? plain : folder_of(path) / path.filename();
}

/// The file that `extends` names in `file`. If `file` is a link, this looks beside the file that the link
/// leads to, and then beside the link.
fs::path extended_by(const fs::path& file, const std::string& extends) {
  fs::path named = simplified(file.parent_path() / extends);
  std::error_code error;
  if (!fs::is_symlink(file, error)) return named;
  const fs::path real = simplified(identity(file).parent_path() / extends);
  return fs::exists(real, error) ? real : named;
}

/// `chain` holds the files that led here.
Table load(const fs::path& path, const Known& known, const std::optional<Extension>& from,
           std::vector<fs::path>& chain, std::vector<fs::path>& included) {
  if (chain.size() == kMostFiles) refuse(path, from, "files extend each other in a chain of more than 8");
  const fs::path self = identity(path);
  if (std::find(chain.begin(), chain.end(), self) != chain.end()) {
    refuse(path, from, "the files extend each other in a circle");
  }
  chain.push_back(self);
  Table tree = parse_toml(read_text_file(path, from), path.string());
  include_files(tree, [&](const std::string& file, const Location& where) {
    included.push_back(identity(extended_by(path, file)));
    return read_text_file(included.back(), Extension{file, where, "include"});
  });
  const std::optional<Extension> extension = take_extension(tree);
  if (!extension) return tree;
  Table base = load(extended_by(path, extension->text), known, extension, chain, included);
  base.erase("name");
  drop_overruled(base, tree, known);
  merge(base, std::move(tree));
  return base;
}

}  // namespace

void refuse_yaml(const fs::path& path) {
  if (const std::string end = lower_case(path.extension().string());
      (end == ".yml" || end == ".yaml") && unfit(path).empty() && !is_scenario(path))
    fail({path.string()},
         "Hearsay runs no compose file and no manifest. It needs a description in TOML, which can keep your "
         "commands. The recipe \"From a compose file\" in docs/recipes.md translates one key by key");
}

Loaded load(const fs::path& path, const Known& known) {
  refuse_yaml(path);
  Loaded loaded;
  std::vector<fs::path> included;
  loaded.tree = load(path, known, {}, loaded.files, included);
  loaded.files.insert(loaded.files.end(), included.begin(), included.end());
  return loaded;
}

bool is_scenario(const fs::path& path) {
  try {
    return !parse_toml(read_text_file(path, {}), "").members.empty();
  } catch (const InputError&) {
    return false;
  }
}

}  // namespace hearsay::scenario
