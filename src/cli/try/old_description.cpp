#include "cli/try/old_description.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/errors.hpp"
#include "base/shell.hpp"
#include "base/text.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/input/started_program.hpp"
#include "scenario/key_role.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

using scenario::KeyRole;

KeyRole role_in_nodes(std::string_view key) { return scenario::role_of(fmt::format("nodes.{}", key)); }

/// The sections of a description that a search uses besides [nodes].
constexpr std::array<std::string_view, 3> kVerdictSections = {"expect", "known", "search"};

const scenario::Table& written_description(const search::ProgramUnderTest& program) {
  static const scenario::Table none;
  return program.file.written ? *program.file.written : none;
}

const scenario::Table& written_nodes(const search::ProgramUnderTest& program) {
  return written_description(program)["nodes"].table();
}

/// Returns a key and its value as TOML, with the placeholders that the description defines in `nodes.values`
/// filled in, for comparing two descriptions.
std::string meaning_of_key(const scenario::Table& table, std::string_view key,
                           const search::ProgramUnderTest& program) {
  const scenario::Member* const member = table.find(key);
  return member == nullptr
             ? ""
             : scenario::filled(scenario::toml_lines({{*member}}), {program.file.programs.values});
}

std::set<std::string_view> differing_keys_of_nodes(const search::ProgramUnderTest& old,
                                                   const search::ProgramUnderTest& program) {
  std::set<std::string_view> keys;
  for (const search::ProgramUnderTest* each : {&old, &program})
    for (const scenario::Member& member : written_nodes(*each).members)
      if (meaning_of_key(written_nodes(old), member.key, old) !=
          meaning_of_key(written_nodes(program), member.key, program))
        keys.insert(member.key);
  return keys;
}

/// Returns the old command, prefixed with shell words that change the new description's environment into the
/// old one's. `own` has the placeholders (`nodes.values`) whose old value differs from the new one.
std::string with_old_variables(const search::ProgramUnderTest& old, const search::ProgramUnderTest& program,
                               const scenario::Values& own) {
  const std::vector<std::string>& before = old.file.programs.environment;
  const std::vector<std::string>& now = program.file.programs.environment;
  const auto name_of = [](const std::string& variable) { return variable.substr(0, variable.find('=')); };
  // `env` affects only the first part of a compound command, and not the shell's own expansions. Such
  // commands get `export` and `unset` instead.
  const bool is_simple =
      !has_shell_operator(old.command) && !old.command.contains('$') && !old.command.starts_with("exec ");
  std::string words;
  for (const std::string& variable : now)
    if (!std::ranges::contains(before, name_of(variable), name_of))
      words += fmt::format(fmt::runtime(is_simple ? "-u {} " : "unset {}; "), shell_word(name_of(variable)));
  for (const std::string& variable : before)
    if (!std::ranges::contains(now, variable) || scenario::filled(variable, {own}) != variable)
      words += fmt::format(fmt::runtime(is_simple ? "{} " : "export {}; "), shell_word(variable));
  return (is_simple && !words.empty() ? "env " : "") + words + old.command;
}

}  // namespace

std::string command_of_old_description(const search::ProgramUnderTest& old,
                                       const search::ProgramUnderTest& program) {
  for (const std::string_view key : differing_keys_of_nodes(old, program))
    if (role_in_nodes(key) == KeyRole::start)
      throw InputError(fmt::format(
          "--from: the two descriptions differ in {} of [nodes], or in a value that it uses. That changes "
          "how "
          "a node starts, and old nodes can have only their own \"command\" and \"env\". Make that key the "
          "same in both, and put the difference into one of these",
          quote(key)));
  scenario::Values own = old.file.programs.values;
  std::erase_if(own, [&](const auto& each) {
    const auto same = program.file.programs.values.find(each.first);
    return same != program.file.programs.values.end() && same->second == each.second;
  });
  return scenario::filled_command(with_old_variables(old, program, own), {own});
}

std::string command_of_old_server(const search::ProgramUnderTest& old,
                                  const search::ProgramUnderTest& program) {
  scenario::Values own = old.file.programs.values;
  std::erase_if(own, [&](const auto& each) { return program.file.programs.values.contains(each.first); });
  return scenario::filled_command(old.command, {own});
}

std::string command_of_old_program(const std::string& old, const search::ProgramUnderTest& program) {
  const scenario::ProgramConfig& programs = program.file.programs;
  const auto started_by = [&](const std::string& command) {
    return program_started_by(command, programs.directory, programs.environment);
  };
  const StartedProgram own = started_by(program.command);
  const ProgramInCommand now = program_in(program.command);
  // If the first word is the program, replace it directly. The path can then stay relative, so the command is
  // the same on all machines.
  if (std::string command = now.before + old + now.after;
      !now.program.empty() &&
      started_by(program.command.substr(0, program.command.size() - now.after.size())) == own &&
      started_by(command) != own)
    return command;
  const ProgramInCommand given = program_in(old);
  const std::string command = with_other_program(program.command, own, given.program, programs.directory);
  if (command.empty())
    throw InputError(
        fmt::format("--from {}: Hearsay cannot find this file, or the word of the command that it replaces; "
                    "give the whole old command, with its placeholders",
                    old));
  return given.before + command;
}

std::vector<std::string_view> ignored_differing_keys(const search::ProgramUnderTest& old,
                                                     const search::ProgramUnderTest& program) {
  std::vector<std::string_view> keys;
  for (const std::string_view key : differing_keys_of_nodes(old, program))
    if (role_in_nodes(key) != KeyRole::setting && role_in_nodes(key) != KeyRole::start) keys.push_back(key);
  for (const std::string_view key : kVerdictSections)
    if (meaning_of_key(written_description(old), key, old) !=
        meaning_of_key(written_description(program), key, program))
      keys.push_back(key);
  return keys;
}

}  // namespace hearsay::cli
