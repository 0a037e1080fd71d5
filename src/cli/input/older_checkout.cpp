#include "cli/input/older_checkout.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/secrets.hpp"
#include "host/node_folder.hpp"
#include "host/used_files.hpp"
#include "runner/load.hpp"
#include "scenario/groups.hpp"
#include "scenario/key_role.hpp"
#include "scenario/reader.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

/// Gives `tree` the keys of the program that `older` has, and no others.
void take_program(const scenario::Table& older, scenario::Table& tree, const std::string& section = "") {
  const auto is_of_program = [&](const scenario::Member& each) {
    return scenario::is_of_program(section + each.key);
  };
  std::erase_if(tree.members, is_of_program);
  for (const scenario::Member& each : older.members)
    if (is_of_program(each)) tree.put(each);
  for (const std::string name : {"nodes", "publish"})
    if (section.empty() && (older.find(name) != nullptr || tree.find(name) != nullptr))
      take_program(older[name].table(), tree.table_at(name), name + '.');
}

}  // namespace

OlderScenario in_older_checkout(const scenario::Scenario& newer, const std::string& folder,
                                const std::vector<std::string>& settings) {
  const fs::path checkout = fs::canonical(folder);
  if (checkout == fs::current_path())
    throw InputError(
        fmt::format("--against {}: is the current folder; give another checkout", printable(folder)));
  const fs::path file = fs::path(folder) / fs::proximate(newer.file);
  OlderScenario older = {newer, is_file(file) && !fs::equivalent(file, newer.file)};
  if (older.has_description) {
    scenario::Table tree = *newer.written;
    take_program(*scenario::read(file, known_with_servers(), settings).written, tree);
    older.scenario = scenario::read_tree(std::move(tree), file, known_with_servers());
    older.scenario.name = newer.name;
    runner::validate(older.scenario);
    if (!older.scenario.missing_secrets.empty()) throw InputError(older.scenario.missing_secrets);
    note_secrets(older.scenario);
  }
  scenario::ProgramConfig& programs = older.scenario.programs;
  programs.checkout = checkout;
  if (!scenario::has_containers(programs))
    for (std::string* command : scenario::commands_in(older.scenario))
      *command = checked_command(*command, programs.in_checkout(programs.folder));
  return older;
}

/// A program that only the system has is the same on both sides, and then only the descriptions differ.
void need_own_build(const std::string& checkout, const BuildFiles& found) {
  const fs::path here = fs::current_path();
  bool uses_checkout = false;
  std::string stranger;
  for (const auto& [name, hash] : found) {
    if (name.ends_with('/') || hash == kHashOfAbsent || host::belongs_to_system(name)) continue;
    const fs::path file = fs::weakly_canonical(name);
    if (host::is_within(name, checkout) || host::is_within(file, checkout)) {
      uses_checkout = true;
      continue;
    }
    if (stranger.empty()) stranger = name;
    if (const fs::path own = checkout / file.lexically_relative(here);
        host::is_within(file, here) && is_file(own) && content_hash(own) != hash)
      throw CannotRun(
          printable(fmt::format("its nodes use {} of the newer checkout, and not {}. Name that file by a "
                                "relative path, or by {{here}}",
                                name, own.string())));
  }
  if (!uses_checkout && !stranger.empty())
    throw CannotRun(
        printable(fmt::format("its nodes use {}, and no file of {}. So both sides would run the same "
                              "program. Put the program into each "
                              "checkout, and name it by a relative path, or by {{here}}",
                              stranger, checkout)));
}

}  // namespace hearsay::cli
