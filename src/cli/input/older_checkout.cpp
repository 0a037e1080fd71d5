#include "cli/input/older_checkout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <ranges>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/input/started_program.hpp"
#include "harness/images/tool.hpp"
#include "host/node_directory.hpp"
#include "host/used_files.hpp"
#include "runner/load.hpp"
#include "scenario/groups.hpp"
#include "scenario/key_role.hpp"
#include "scenario/keys.hpp"
#include "scenario/load.hpp"
#include "scenario/reader.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

/// Whether a key, such as "nodes.write.http", describes the program. The keys of checks, such as `forbid`, do
/// not.
bool describes_program(const std::string& key) {
  const auto is_key = [&key](const Parameter& each) {
    return (key + '.').starts_with(fmt::format("nodes.{}.", each.name));
  };
  return scenario::is_of_program(key) && std::ranges::none_of(known_with_servers().keys_of_checks, is_key);
}

fs::path counterpart_in(const std::string& directory, const fs::path& file) {
  return fs::path(directory) / fs::proximate(file);
}

/// Replaces the keys in `tree` that describe the program with their older values. `tree` is the whole
/// scenario, merged from its files. `older` and `newer` are one of those files, as each checkout has it. A
/// key is replaced only if `tree` has its value from `newer`, that is, if no other file overrides it. Keys
/// that configure checks, such as `forbid`, are not replaced, so that both builds are evaluated alike.
void take_program(const scenario::Table& older, const scenario::Table& newer, scenario::Table& tree,
                  const std::string& section = "") {
  const auto text_in = [](const scenario::Table& table, const std::string& key) {
    return table.find(key) == nullptr ? "" : scenario::toml_value(table[key]);
  };
  std::set<std::string> keys;
  for (const scenario::Table* table : {&older, &newer})
    for (const scenario::Member& each : table->members) keys.insert(each.key);
  for (const std::string& key : keys) {
    const bool is_of_program = describes_program(section + key);
    if (is_of_program && text_in(tree, key) == text_in(newer, key)) {
      tree.erase(key);
      if (const scenario::Member* const member = older.find(key)) tree.put(*member);
    } else if (tree[key].is<scenario::Table>() && (is_of_program || key == "nodes" || key == "publish")) {
      take_program(older[key].table(), newer[key].table(), tree.table_at(key), section + key + '.');
    }
  }
}

/// Returns the root of the Git repository that contains `directory`, or `directory` itself if there is none.
fs::path top_of_repository(const fs::path& directory) {
  std::error_code error;
  for (fs::path top = directory; top.has_filename(); top = top.parent_path())
    if (fs::exists(top / ".git", error)) return top;
  return directory;
}

/// The root directories of the two checkouts. The older one may be inside the newer one.
struct TwoCheckouts {
  fs::path older;
  fs::path newer;

  /// Whether the file at this relative path has the same content in both checkouts.
  bool agree_on(const fs::path& name) const {
    return content_hash(older / name) == content_hash(newer / name);
  }
};

TwoCheckouts tops_of_checkouts(const fs::path& checkout) {
  const TwoCheckouts tops = {top_of_repository(checkout), top_of_repository(fs::current_path())};
  return tops.older == tops.newer ? TwoCheckouts{checkout, fs::current_path()} : tops;
}

/// Throws `CannotRun` if the nodes used an installed copy of a file that differs between the checkouts.
/// `by_name` has the used files outside both checkouts, by file name. A copy has the same name and content;
/// empty files are ignored, since they all match.
void refuse_installed_copies(const TwoCheckouts& tops, const std::multimap<fs::path, fs::path>& by_name) {
  for (const fs::path& top : {tops.newer, tops.older})
    for (fs::recursive_directory_iterator each(top, fs::directory_options::skip_permission_denied);
         each != end(each); ++each) {
      if (each->path() == tops.older || each->path().filename() == ".git") each.disable_recursion_pending();
      const auto [first, last] = by_name.equal_range(each->path().filename());
      for (const auto& [name, used] : std::ranges::subrange(first, last))
        if (content_hash(used) == content_hash(*each) && !fs::is_empty(used) &&
            !tops.agree_on(each->path().lexically_relative(top)))
          throw CannotRun(
              printable(fmt::format("its nodes use {}, a copy of {}. So both sides would run the same code. "
                                    "Install each build in its own checkout",
                                    used.string(), each->path().string())));
    }
}

}  // namespace

OlderScenario in_older_checkout(const scenario::Scenario& newer, const std::string& directory,
                                const std::vector<std::string>& settings) {
  const fs::path checkout = fs::canonical(directory);
  if (checkout == fs::current_path())
    throw InputError(
        fmt::format("--against {}: is the current folder; give another checkout", printable(directory)));
  const auto counterpart = [&](const fs::path& file) { return counterpart_in(directory, file); };
  const auto file = std::ranges::find_if(newer.files, [&](const std::string& each) {
    return is_file(counterpart(each)) && !fs::equivalent(counterpart(each), each);
  });
  OlderScenario older = {newer, file != newer.files.end()};
  try {
    if (older.has_description) {
      const auto tree_of = [](const fs::path& path) {
        return scenario::load(path, known_with_servers()).tree;
      };
      scenario::Table tree = tree_of(newer.file);
      take_program(tree_of(counterpart(*file)), tree_of(fs::proximate(*file)), tree);
      try {
        older.scenario = scenario::read_tree(std::move(tree), newer.file, known_with_servers(), settings);
        runner::validate(older.scenario);
      } catch (const InputError& error) {
        return {newer, true, error.what()};
      }
      older.scenario.name = newer.name;
      if (!older.scenario.missing_secrets.empty()) throw InputError(older.scenario.missing_secrets);
      scenario::register_secrets_of(older.scenario);
    }
    scenario::ProgramConfig& programs = older.scenario.programs;
    programs.checkout = checkout;
    if (!scenario::has_containers(programs))
      for (std::string* command : scenario::commands_in(older.scenario))
        *command = checked_command(*command, programs.in_checkout(programs.directory));
  } catch (const InputError& error) {
    throw InputError(fmt::format("{} does not fit the program of {}:\n{}", printable(newer.file),
                                 printable(directory), error.what()));
  }
  return older;
}

/// The nodes may use files of the operating system, although those are outside the checkout. If the program
/// itself is such a file, both builds run the same executable, and only their descriptions differ.
void check_uses_own_build(const std::string& checkout, const BuildFiles& found) {
  const TwoCheckouts tops = tops_of_checkouts(checkout);
  bool uses_checkout = false;
  std::multimap<fs::path, fs::path> unmatched_files;  // The used files outside both checkouts, by file name.
  for (const auto& [name, hash] : found) {
    if (!name.starts_with('/') || name.ends_with('/') || hash == kHashOfAbsent) continue;
    const fs::path file = fs::weakly_canonical(name);
    uses_checkout |= host::is_within(name, tops.older);
    if (host::is_within(file, tops.older) || host::belongs_to_system(file)) continue;
    const fs::path own = tops.older / file.lexically_relative(tops.newer);
    if (!host::is_within(file, tops.newer))
      unmatched_files.emplace(file.filename(), file);
    else if (content_hash(own) != hash || fs::weakly_canonical(own) == file)
      throw CannotRun(
          printable(fmt::format("its nodes use {} of the newer checkout. Give {} such a file of its own, and "
                                "name it by a relative path, or by {{here}}",
                                file.string(), checkout)));
  }
  if (unmatched_files.empty()) return;
  for (const fs::path& file : unmatched_files | std::views::values)
    if (!uses_checkout || (found.contains(kServerPrefix + file.native()) && !is_interpreter(file)))
      throw CannotRun(
          printable(fmt::format("its nodes use {}, which is not in {}. So both sides would run the same "
                                "program. Put the program into each "
                                "checkout, and name it by a relative path, or by {{here}}",
                                file.string(), checkout)));
  refuse_installed_copies(tops, unmatched_files);
}

bool is_missing_build(const std::string& checkout, const BuildFiles& found) {
  const TwoCheckouts tops = tops_of_checkouts(checkout);
  return std::ranges::any_of(found | std::views::keys, [&tops](const std::string& name) {
    const fs::path file = name.substr(name.starts_with('?') ? 1 : 0);
    std::error_code error;
    return host::is_within(file, tops.older) && !fs::exists(file, error) &&
           fs::exists(tops.newer / file.lexically_relative(tops.older), error);
  });
}

std::vector<std::string> changed_test_keys(const scenario::Scenario& newer,
                                           const std::string& directory) try {
  if (newer.files.empty() || !is_file(counterpart_in(directory, newer.file))) return {};
  const auto keys_in = [](const fs::path& file) {
    return scenario::keys_of(scenario::load(file, known_with_servers()).tree);
  };
  std::map<std::string, std::string> differing;
  std::ranges::set_symmetric_difference(keys_in(counterpart_in(directory, newer.file)), keys_in(newer.file),
                                        std::inserter(differing, differing.end()));
  std::vector<std::string> changed;
  for (const std::string& key : differing | std::views::keys)
    if (!describes_program(key) || scenario::role_of(key) == scenario::KeyRole::scale) changed.push_back(key);
  return changed;
} catch (const InputError&) {
  return {"its syntax"};
}

std::vector<std::string> deleted_scenarios(const std::vector<std::string>& paths, bool is_recursive,
                                           const std::string& directory) {
  std::set<std::string> deleted;
  for (const std::string& path : paths) {
    const fs::path older = counterpart_in(directory, path);
    std::error_code error;
    for (fs::recursive_directory_iterator each(older, error); each != end(each); each.increment(error)) {
      const bool is_hidden = each->path().filename().native().starts_with('.');
      if (!is_recursive || is_hidden) each.disable_recursion_pending();
      const fs::path own = (path / each->path().lexically_relative(older)).lexically_normal();
      if (!is_hidden && own.extension() == ".toml" && !fs::exists(own, error)) deleted.insert(own);
    }
  }
  return {deleted.begin(), deleted.end()};
}

BaseCommit commit_of(const std::string& directory) {
  const fs::path checkout = fs::canonical(directory);
  const fs::path top = top_of_repository(checkout);
  if (top == top_of_repository(fs::current_path())) return {};
  // In a CI job, the checkout often belongs to another user.
  const images::ToolResult git =
      images::run_tool({"git", "-c", "safe.directory=*", "-C", top, "rev-parse", "HEAD"});
  if (!git.has_succeeded) return {};
  return {std::string(trimmed(git.output)), top == checkout ? "" : checkout.lexically_relative(top).string()};
}

}  // namespace hearsay::cli
