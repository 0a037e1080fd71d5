#include "cli/input/older_program.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/program_file.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::cli {

scenario::Scenario with_older_program(scenario::Scenario scenario, const std::string& against) {
  if (scenario::has_containers(scenario.programs) && !scenario.programs.groups.empty())
    throw InputError(
        fmt::format("--against cannot replace the images of {}; measure a baseline with the older images, "
                    "and give --baseline",
                    scenario.file));
  const std::string folder = scenario.programs.folder;
  const std::string older = checked_command(against, folder);
  const ProgramInCommand given = program_in(older);
  const auto has_placeholders = [](const std::string& command) {
    return !scenario::words_in_braces(command, true).empty();
  };
  if (!scenario.programs.server || !has_placeholders(scenario.programs.command) || has_placeholders(older) ||
      !trimmed(given.before + given.after).empty()) {
    scenario.programs.command = older;
    return scenario;
  }
  if (std::error_code error;
      installed_file(given.program).empty() &&
      !std::filesystem::is_regular_file(std::filesystem::path(folder) / given.program, error))
    throw InputError(fmt::format("--against {}: there is no such program or script{}", against,
                                 folder.empty() ? "" : " in " + folder));
  const StartedProgram own = program_started_by(scenario.programs.command, folder, {});
  for (std::string* command : scenario::commands_in(scenario)) {
    if (std::string changed = with_other_program(*command, own, given.program, folder); !changed.empty())
      *command = std::move(changed);
    else if (!command->empty() && program_started_by(*command, folder, {}) == own)
      throw InputError(
          fmt::format("--against {}: Hearsay cannot tell which word of the command in {} it replaces; give "
                      "the whole older command, with its placeholders",
                      against, scenario.file));
  }
  return scenario;
}

}  // namespace hearsay::cli
