#include "cli/input/older_program.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"
#include "base/secret_mask.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/input/started_program.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::cli {
namespace {

/// Replaces the scenario's command with `older`. A [[nodes.group]] table or an upgrade fault may have a
/// different command of its own. Such a command keeps its arguments, and only its program or script is
/// replaced.
void replace_whole_command(const std::string& older, scenario::Scenario& scenario) {
  const std::string& directory = scenario.programs.directory;
  const std::string newer = scenario.programs.command;
  const StartedProgram own = program_started_by(newer, directory, {});
  const StartedProgram other = program_started_by(older, directory, {});
  const NamedFile& file =
      other.script.name.empty() || other.script == own.script ? other.program : other.script;
  for (std::string* command : scenario::commands_in(scenario)) {
    if (*command == newer)
      *command = older;
    else if (other != own && !file.path.empty())
      if (std::string changed = with_other_program(*command, own, file.name, directory); !changed.empty())
        *command = std::move(changed);
  }
}

}  // namespace

std::set<NodeId> unchanged_nodes(const scenario::Scenario& newer, const scenario::Scenario& older) {
  std::set<NodeId> nodes;
  for (std::size_t i = 0; i < newer.programs.groups.size(); ++i) {
    const scenario::Group& group = newer.programs.groups[i];
    if (group.command.empty() || group.command != older.programs.groups[i].command) continue;
    for (NodeId node = 0; node < newer.cluster.nodes; ++node)
      if (group.nodes.random() || scenario::selects(group.nodes, node)) nodes.insert(node);
  }
  return nodes;
}

bool runs_the_same(const scenario::Scenario& older, const scenario::Scenario& newer,
                   const std::string& against) {
  if (older.programs.command == newer.programs.command) return true;
  const ProgramInCommand given = program_in(checked_command(against, newer.programs.directory));
  const StartedProgram own = program_started_by(newer.programs.command, newer.programs.directory, {});
  const std::filesystem::path file = std::filesystem::path(newer.programs.directory) / given.program;
  const auto is_it = [&](const NamedFile& each) {
    return !each.path.empty() && std::filesystem::absolute(each.path).lexically_normal() ==
                                     std::filesystem::absolute(file).lexically_normal();
  };
  return trimmed(given.before + given.after).empty() && (is_it(own.program) || is_it(own.script));
}

std::string lines_on_commands(const scenario::Scenario& older, const scenario::Scenario& newer) {
  const auto line = [](const std::string& text) { return printable(secret_mask().text(text)) + '\n'; };
  const std::string& checkout = older.programs.checkout;
  return line("old: " + older.programs.command +
              (checkout.empty() ? "" : "   (in " + std::filesystem::proximate(checkout).string() + ')')) +
         line("new: " + newer.programs.command);
}

scenario::Scenario with_older_program(scenario::Scenario scenario, const std::string& against) {
  register_secrets(scenario::secrets_in(against));
  if (scenario::has_containers(scenario.programs) && !scenario.programs.groups.empty())
    throw InputError(fmt::format(
        "--against cannot replace the images of {}; give `check --against` a folder with the older checkout",
        scenario.file));
  const std::string directory = scenario.programs.directory;
  const std::string older = checked_command(against, directory);
  const ProgramInCommand given = program_in(older);
  if (!scenario::words_in_braces(older, true).empty() || !trimmed(given.before + given.after).empty()) {
    replace_whole_command(older, scenario);
    return scenario;
  }
  if (installed_file(given.program).empty() && !is_file(std::filesystem::path(directory) / given.program))
    throw InputError(fmt::format("--against {}: there is no such program or script{}", against,
                                 directory.empty() ? "" : " in " + directory));
  const StartedProgram own = program_started_by(scenario.programs.command, directory, {});
  for (std::string* command : scenario::commands_in(scenario)) {
    if (std::string changed = with_other_program(*command, own, given.program, directory); !changed.empty())
      *command = std::move(changed);
    else if (!command->empty() && program_started_by(*command, directory, {}) == own)
      throw InputError(
          fmt::format("--against {}: Hearsay cannot tell which word of the command in {} it replaces; give "
                      "the whole older command, with its placeholders",
                      against, scenario.file));
  }
  return scenario;
}

}  // namespace hearsay::cli
