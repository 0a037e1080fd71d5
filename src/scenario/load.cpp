#include "scenario/load.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <optional>
#include <system_error>
#include <utility>

#include "base/read_file.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/compose/compose.hpp"
#include "scenario/declared/tables.hpp"
#include "scenario/decode.hpp"
#include "scenario/fault_defaults.hpp"
#include "scenario/gossip_reader.hpp"
#include "scenario/included.hpp"
#include "scenario/inherited_expectations.hpp"
#include "scenario/old_formats.hpp"
#include "scenario/toml.hpp"
#include "scenario/types.hpp"

namespace hearsay::scenario {
namespace {

namespace fs = std::filesystem;

// A saved scenario embeds all included files, so its size limit is far higher than that of one included file.
constexpr std::size_t kMaxMebibytesOfScenario = 256;
constexpr std::size_t kMaxMebibytesOfPart = 1;
constexpr std::size_t kMaxFiles = 8;

/// A reference to another file, such as `extends` or `file`: the path as written, and its location.
struct Extension {
  std::string text;
  Location where;
  std::string_view verb = "extend";  ///< The verb for errors, as in "cannot extend".
};

/// Throws `InputError` with `why`. The error is located at the reference `from` if there is one, and
/// otherwise at the file itself.
[[noreturn]] void refuse(const fs::path& path, const std::optional<Extension>& from, const std::string& why) {
  if (!from) fail({path.string()}, why);
  fail(from->where, fmt::format("cannot {} {}: {}", from->verb, quote(from->text), why));
}

std::string read_text_file(const fs::path& path, const std::optional<Extension>& from,
                           std::size_t max_mebibytes) {
  std::error_code error;
  if (fs::is_directory(path, error)) refuse(path, from, "is a directory, not a scenario file");
  if (const std::optional<std::string> why = why_not_readable(path)) refuse(path, from, *why);
  std::string text = read_file(path, error, (max_mebibytes << 20) + 1);
  if (error) refuse(path, from, "cannot be read: " + error.message());
  if (text.starts_with("\177ELF"))
    refuse(path, from, "is a program, not a scenario; `hearsay try` tests programs");
  if (text.size() > max_mebibytes << 20) refuse(path, from, fmt::format("larger than {} MiB", max_mebibytes));
  std::optional<std::string> utf8 = as_text(std::move(text));
  if (!utf8)
    refuse(path, from,
           "is not UTF-8 text: it has a zero byte; save it as UTF-8, or convert it, such as with "
           "`iconv -f UTF-16 -t UTF-8`");
  return *std::move(utf8);
}

std::optional<Extension> take_extension(Table& tree) {
  const Member* member = tree.find("extends");
  if (member == nullptr) return {};
  ParsedValue<std::string> reading = plain_text("base.toml").read(member->node);
  if (!reading) fail(member->node.where, "\"extends\" " + reading.error().why);
  Extension extension{*std::move(reading), member->node.where};
  tree.erase("extends");
  return extension;
}

/// Validates the key `format`, the version of the file format. Each file of an `extends` chain has its own
/// version, so this runs before the merge.
void check_format(const Table& tree) {
  const Member* const member = tree.find("format");
  if (member == nullptr) return;
  if (const auto reading = declared<TopKeys>().format.type({}).read(member->node); !reading)
    fail(member->node.where,
         "\"format\" " + reading.error().why + ". A later release may have written this file");
}

fs::path identity(const fs::path& path) {
  std::error_code error;
  fs::path canonical = fs::weakly_canonical(path, error);
  return error ? path : canonical;
}

/// Returns `path` without "." and "..". After a symbolic link to a directory, ".." is the parent of the
/// link's target.
fs::path simplified(const fs::path& path) {
  const auto directory_of = [](const fs::path& file) { return identity(fs::path(".") / file.parent_path()); };
  const fs::path plain = path.lexically_normal();
  return directory_of(plain) == directory_of(path) ? plain : directory_of(path) / path.filename();
}

/// Resolves the relative path `extends`, which is written in `file`. If `file` is a symbolic link, this looks
/// beside the link's target first, and then beside the link.
fs::path extended_by(const fs::path& file, const std::string& extends) {
  fs::path named = simplified(file.parent_path() / extends);
  std::error_code error;
  if (!fs::is_symlink(file, error)) return named;
  const fs::path real = simplified(identity(file).parent_path() / extends);
  return fs::exists(real, error) ? real : named;
}

/// Loads one file with all that it extends and includes.
class ChainLoader {
 public:
  explicit ChainLoader(const Registry& known) : known_(known) {}

  Table load(const fs::path& path, const std::optional<Extension>& from) {
    if (chain_.size() == kMaxFiles) refuse(path, from, "files extend each other in a chain of more than 8");
    const fs::path self = identity(path);
    if (std::ranges::contains(chain_, self)) refuse(path, from, "the files extend each other in a circle");
    chain_.push_back(self);
    if (is_yaml(path)) return load_compose(path, from);
    const std::string text = read_text_file(path, from, kMaxMebibytesOfScenario);
    Table tree = parse_toml(text, path.string());
    check_format(tree);
    const bool is_old = has_first_format(path, text, tree);
    if (!is_old) notify(path, notice_on_age(tree, false));
    if (is_old) upgrade_own_keys(tree);
    // A file with format 1, that of early releases, gets the defaults of those releases after the merge. If
    // it extends this file, and this file declares its own `format`, the old defaults must not apply to this
    // file's faults. `as_saved` prevents that by writing out the current ones.
    const bool keeps_its_defaults = has_old_format_in_chain_ && tree.find("format") != nullptr;
    has_old_format_in_chain_ |= is_old;
    const bool inherits_expect = take_inherit_expect(tree);
    take_services(tree);
    include_files(tree, [&](const std::string& file, const Location& where) {
      included_.push_back(identity(extended_by(path, file)));
      return read_text_file(included_.back(), Extension{file, where, "include"}, kMaxMebibytesOfPart);
    });
    has_command_ |= tree["nodes"].table().find("command") != nullptr;
    const std::optional<Extension> extension = take_extension(tree);
    if (extension) {
      Table base = base_at(extended_by(path, extension->text), *extension);
      for (const char* key : {"name", "format"}) base.erase(key);
      if (!inherits_expect) base.erase("expect");
      inherit_expectations(base, tree);
      drop_inapplicable_parameters(base, tree, known_);
      merge(base, std::move(tree));
      tree = std::move(base);
    }
    if (is_old) notify(path, notice_on_age(tree, true));
    if (is_old) upgrade_defaults(tree);
    if (tree.find("format") != nullptr) upgrade_http_delays(tree);
    return keeps_its_defaults ? as_saved(std::move(tree)) : tree;
  }

  /// Returns all files that were read. The included ones come last.
  std::vector<fs::path> files() const {
    std::vector<fs::path> all = chain_;
    all.append_range(included_);
    return all;
  }

  /// Throws if some file has the key `services`, but the chain has no Compose file.
  void check_services() const {
    if (!services_.members.empty())
      fail(services_.members.front().where, "\"services\" needs a compose file in \"extends\"");
  }

 private:
  void notify(const fs::path& path, const std::string& notice) const {
    if (!notice.empty() && known_.notify != nullptr)
      known_.notify(printable(fmt::format("notice: {} {}.", path.string(), notice)));
  }

  /// Moves the key `services`, which overrides services of a Compose file, from `tree` into `services_`.
  /// Overrides from the files that extend `tree` were loaded earlier, and take precedence.
  void take_services(Table& tree) {
    const Member* const member = tree.find("services");
    if (member == nullptr) return;
    if (!member->node.is<Table>())
      fail(member->node.where, "\"services\" must be a table, such as { grafana = false }");
    Table own = member->node.table();
    merge(own, std::move(services_));
    services_ = std::move(own);
    tree.erase("services");
  }

  Table load_compose(const fs::path& path, const std::optional<Extension>& from) {
    const compose::Project project(read_text_file(path, from, kMaxMebibytesOfPart), path,
                                   [this](const fs::path& file, const Location& where) {
                                     included_.push_back(identity(file));
                                     return read_text_file(file, Extension{file, where, "read"},
                                                           kMaxMebibytesOfPart);
                                   });
    compose::ComposeResult composed = compose::description_of(project, std::exchange(services_, {}));
    for (const std::string& note : composed.notes)
      if (known_.notify != nullptr) known_.notify(note);
    return std::move(composed.tree);
  }

  /// Loads the target of `extends`. An existing file takes precedence over a known server of the same name,
  /// unless the file is an executable. The path of a known server's executable also selects that server.
  Table base_at(const fs::path& path, const Extension& extension) {
    std::error_code error;
    if (extends_from_working_directory(path, extension.text)) {
      if (known_.notify != nullptr)
        known_.notify(printable(fmt::format(
            R"(warning: {} extends {}, which does not exist. Hearsay takes {} from the working folder instead. Correct the path in "extends".)",
            extension.where.file, path.string(),
            fs::absolute(extension.text, error).lexically_normal().string())));
      return load(extension.text, extension);
    }
    if (known_.describe_server == nullptr || (fs::is_regular_file(path, error) && !is_program(path)))
      return load(path, extension);
    const bool is_name = !extension.text.contains('/');
    if (is_name || is_program(path)) {
      const fs::path program = is_name                  ? fs::path(extension.text)
                               : path.has_parent_path() ? path
                                                        : "." / path;
      if (const std::optional<std::string> text = known_.describe_server(program.string(), !has_command_))
        return parse_toml(*text, kFileOfKnownServer + program.filename().string());
    }
    if (extension.text.find_first_of("./") == std::string::npos && !fs::exists(path, error) && !error)
      refuse(path, extension, "no such file or known server" + suggestion(extension.text, known_.servers));
    return load(path, extension);
  }

  const Registry& known_;
  std::vector<fs::path> chain_;  // Each of these files extends the next one.
  std::vector<fs::path> included_;
  Table services_;
  bool has_old_format_in_chain_ = false;  // Whether a file in `chain_` has format 1.
  // Whether a file in `chain_` sets `command`. The known server's own program then need not be installed.
  bool has_command_ = false;
};

}  // namespace

bool is_yaml(const fs::path& path) {
  const std::string end = lower_case(path.extension().string());
  return (end == ".yml" || end == ".yaml") && !is_scenario(path);
}

LoadedFiles load(const fs::path& path, const Registry& known) {
  ChainLoader loader(known);
  Table tree = loader.load(path, {});
  loader.check_services();
  return {std::move(tree), loader.files()};
}

bool is_program(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(path, error) && access(path.c_str(), X_OK) == 0 && !is_scenario(path);
}

bool is_scenario(const fs::path& path) {
  try {
    return !parse_toml(read_text_file(path, {}, kMaxMebibytesOfPart), "").members.empty();
  } catch (const InputError&) {
    return false;
  }
}

}  // namespace hearsay::scenario
