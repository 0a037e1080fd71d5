#include "cli/try/described.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/examples.hpp"
#include "cli/input/load.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/program_version.hpp"
#include "runner/load.hpp"
#include "scenario/included.hpp"
#include "scenario/load.hpp"
#include "scenario/toml.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

struct KnownServer {
  std::string_view program;
  std::string_view verb;  // its first argument, which users may leave out
  std::string_view install;
  std::string_view like = program;  // whose description it has
  std::string_view runs = program;  // the program of its nodes
};

constexpr std::array kKnownServers = {
    KnownServer{"serf", "agent", "on Debian and Ubuntu: apt install serf"},
    KnownServer{"consul", "agent", "HashiCorp and conda-forge have builds"},
    KnownServer{"nomad", "agent", "HashiCorp and conda-forge have builds"},
    KnownServer{"redis-server", "", "on Debian and Ubuntu: apt install redis-server"},
    KnownServer{"valkey-server", "", "Valkey's makers and conda-forge have builds", "redis-server"},
    KnownServer{"redis-sentinel", "", "on Debian and Ubuntu: apt install redis-server", "redis-sentinel",
                "redis-server"},
    KnownServer{"valkey-sentinel", "", "Valkey's makers and conda-forge have builds", "redis-sentinel",
                "valkey-server"},
    KnownServer{"nats-server", "", "on Debian and Ubuntu: apt install nats-server"},
    KnownServer{"prometheus-alertmanager", "", "on Debian and Ubuntu: apt install prometheus-alertmanager"}};

bool is_installed(const std::string& program) { return !installed_file(program).empty(); }

questions::Subject subject_of_file(const std::string& path) {
  const scenario::Scenario scenario = load({own_or_example(path)}, std::vector<std::string>()).front();
  if (scenario.programs.command.empty())
    throw InputError(
        fmt::format("{0} has no [nodes], so there is no program to try; to run its model: {1} run {0}",
                    shell_word(path), program_name()));
  return questions::subject_of(scenario);
}

questions::Subject shipped_subject(std::string_view name) {
  scenario::Table tree = scenario::parse_toml(shipped_file(fmt::format("{}.toml", name)), std::string(name));
  scenario::include_files(
      tree, [](const std::string& path, const Location&) { return std::string(shipped_file(path)); });
  return questions::subject_of(runner::load_text(scenario::to_toml(tree), std::string(name), {}));
}

/// Changes the program of each request and of each group.
void replace_program(scenario::Node& node, bool is_command, std::string_view program,
                     const std::string& path) {
  if (auto* const table = std::get_if<scenario::Table>(&node.value))
    for (scenario::Member& key : table->members)
      replace_program(key.node, key.key == "run" || key.key == "command", program, path);
  if (auto* const array = std::get_if<scenario::Array>(&node.value))
    for (scenario::Node& each : *array) replace_program(each, false, program, path);
  if (auto* const line = std::get_if<scenario::Text>(&node.value);
      is_command && line != nullptr && line->text.starts_with(fmt::format("{} ", program)))
    line->text.replace(0, program.size(), path);
}

/// The user's path takes the place of the program's name, also where the program is its own client.
questions::Subject subject_of_known(const KnownServer& known, ProgramInCommand written) {
  written.program = std::filesystem::path(written.program).replace_filename(known.runs);
  if (!is_installed(written.program))
    throw CannotRun(
        written.program == known.runs
            ? fmt::format("{0} is not installed, or not on PATH; {1}; or give its path: {2} try ./{3}",
                          known.runs, known.install, program_name(), known.program)
            : fmt::format("{}: there is no such program", printable(written.program)));
  questions::Subject subject = shipped_subject(known.like);
  const std::string word = shell_word(written.program);
  const std::string usual = subject.command.substr(0, subject.command.find(' '));
  subject.command.replace(0, usual.size(), written.before + word);
  for (scenario::Member& key : subject.keys.members) replace_program(key.node, false, usual, word);
  return subject;
}

}  // namespace

bool names_a_program(const std::string& command) {
  const std::string program = program_in(shell_command(command)).program;
  return is_installed(program) || lower_case(program).ends_with(".toml");
}

bool is_plain_node(const std::string& command) {
  return command.find("{port}") != std::string::npos && command.find("{peer") != std::string::npos;
}

std::optional<questions::Subject> described_subject(const std::string& command) {
  const ProgramInCommand written = program_in(command);
  const std::string name = std::filesystem::path(written.program).filename();
  const auto* const known = std::ranges::find(kKnownServers, name, &KnownServer::program);
  std::string_view arguments = trimmed(written.after);
  questions::Subject subject;
  scenario::refuse_yaml(written.program);
  if (lower_case(name).ends_with(".toml")) {
    subject = subject_of_file(written.program);
    subject.command.insert(0, written.before);
  } else if (known != kKnownServers.end()) {
    subject = subject_of_known(*known, written);
    if (arguments.substr(0, arguments.find(' ')) == known->verb)
      arguments = trimmed(arguments.substr(known->verb.size()));
  } else if (is_plain_node(command)) {
    subject = shipped_subject("http");
    subject.command = command;
    return subject;
  } else {
    return {};
  }
  if (!arguments.empty()) subject.command += fmt::format(" {}", arguments);
  return subject;
}

std::string why_undescribed(const std::string& command, const programs::Listening& seen) {
  std::vector<std::string_view> names;
  names.reserve(kKnownServers.size());
  for (const KnownServer& known : kKnownServers) names.push_back(known.program);
  return fmt::format(
      "{0} listens on {1}: it is a server. Hearsay knows {2}. Any other one needs a short description of how "
      "to "
      "start and ask it. This writes one to edit:\n  {3} init --node {4} server.toml",
      command, seen.ports_in_words(), listed(names, "and"), program_name(), shell_word(command));
}

}  // namespace hearsay::cli
