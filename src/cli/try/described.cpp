#include "cli/try/described.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/examples.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/input/load.hpp"
#include "cli/input/notices.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/input/started_program.hpp"
#include "runner/load.hpp"
#include "scenario/load.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::cli {
namespace {

bool names_a_description(const std::string& word) {
  return lower_case(word).ends_with(".toml") || scenario::is_yaml(word);
}

/// Returns the shipped description if `command` starts a known server, and otherwise nothing. It also returns
/// nothing if an installed program merely has a name such as "redis", and the command has placeholders for an
/// address or for peers. Such a command is complete as it is, and starts the user's own program.
std::optional<std::string> text_of_known_server(const std::string& command) {
  static const scenario::Pattern placing(R"(\{(?:address|port|peer|first|nodes))");
  const std::string program = program_in(command).program;
  return has_common_name(program) && placing.is_in(command) ? std::nullopt : known_description(command);
}

search::ProgramUnderTest program_of_description(const scenario::Scenario& scenario) {
  search::ProgramUnderTest program = search::program_of(scenario);
  program.is_known_server = is_known_server(scenario.programs);
  return program;
}

search::ProgramUnderTest program_of_file(const std::string& path, const std::vector<std::string>& settings) {
  const scenario::Scenario scenario = load({resolve_example_path(path)}, settings).front();
  if (scenario.programs.command.empty())
    throw InputError(fmt::format(
        "{0} has no [nodes], so there is no program to try; to run its built-in protocol: {1} run {0}",
        shell_word(path), program_name()));
  return program_of_description(scenario);
}

}  // namespace

std::string description_named_by(const std::string& command) {
  const std::string program = program_in(command).program;
  return names_a_description(program)    ? resolve_example_path(program)
         : text_of_known_server(command) ? program
                                         : "";
}

bool names_a_program(const std::string& command) {
  const std::string program = program_in(shell_command(command)).program;
  return !installed_file(program).empty() || names_a_description(program);
}

bool is_plain_node(const std::string& command) {
  return command.contains("{port}") && command.contains("{peer");
}

std::optional<search::ProgramUnderTest> described_program(const std::string& command,
                                                          const std::vector<std::string>& settings) {
  const ProgramInCommand written = program_in(command);
  if (names_a_description(written.program)) {
    search::ProgramUnderTest program = program_of_file(written.program, settings);
    print_notices(program.file);
    const std::string_view arguments = trimmed(written.after);
    program.command =
        fmt::format("{}{}{}{}", written.before, program.command, arguments.empty() ? "" : " ", arguments);
    return program;
  }
  print_notices_on_command(command);
  std::optional<std::string> text = text_of_known_server(command);
  if (!text && is_plain_node(command)) text = plain_description(command);
  if (!text) return {};
  return program_of_description(runner::load_text(*text, written.program, settings));
}

std::string why_undescribed(const std::string& command, const drafting::InitialProbe& seen) {
  return fmt::format(
      "{0} listens on {1}: it is a server. Hearsay knows {2}. Any other one needs a short description of how "
      "to "
      "start and ask it. This writes one to edit:\n  {3} init --node {4} server.toml",
      command, seen.ports_in_words(), listed(known_servers(), "and"), program_name(), shell_word(command));
}

}  // namespace hearsay::cli
