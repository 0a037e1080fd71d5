#include "cli/input/known_servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/images.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/input/started_program.hpp"
#include "discovery/shipped.hpp"
#include "runner/load.hpp"
#include "scenario/groups.hpp"
#include "scenario/words.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

using discovery::kKnownServers;
using discovery::KnownServer;
using discovery::shipped_tree;

std::string& command_in(scenario::Table& tree) {
  return std::get<scenario::Text>(tree.table_at("nodes").find("command")->node.value).text;
}

/// Replaces `program` with `path` at the start of every `run` and `command` value within `node`.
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

/// Returns the known server that a name or a path refers to, or null.
const KnownServer* server_called(const std::string& word) {
  const std::string name = std::filesystem::path(discovery::program_called(word)).filename();
  for (const auto field : {&KnownServer::program, &KnownServer::upstream})
    if (const auto* const known = std::ranges::find(kKnownServers, name, field); known != kKnownServers.end())
      return known;
  return nullptr;
}

/// Returns the executable to start for a known server that the user called `word`. It prefers Debian's name,
/// such as prometheus-alertmanager, to the upstream one.
std::filesystem::path program_to_start(const KnownServer& known, std::filesystem::path word) {
  if (word.has_parent_path())
    return word.filename() == known.upstream ? word : word.replace_filename(known.runs);
  const auto is_on_path = [](std::string_view name) { return !installed_file(std::string(name)).empty(); };
  return !is_on_path(known.runs) && is_on_path(known.upstream) ? known.upstream : known.runs;
}

std::string notice_on_namesake(const std::string& word, const KnownServer& known,
                               const std::filesystem::path& started) {
  return printable(fmt::format(
      "{0} means the known server {1}, so Hearsay takes its own description of that{2}. If {3} is another "
      "program, rename it, or give it its address: \"{3} {{port}} {{peers}}\"",
      word, known.program, started.empty() ? "" : ", and starts " + shell_word(started),
      shell_word(installed_file(word))));
}

}  // namespace

std::vector<std::string_view> known_servers() {
  return scenario::names_of(kKnownServers, &KnownServer::program);
}

bool has_common_name(const std::string& word) {
  const std::string name = std::filesystem::path(word).filename();
  return discovery::program_called(name) != name && !installed_file(word).empty();
}

/// The path that the user gave for the server replaces the program's name throughout the shipped description:
/// in the nodes' command, and in requests that run the same executable as a client.
std::optional<std::string> known_description(const std::string& command, bool needs_program) {
  const ProgramInCommand written = program_in(command);
  const KnownServer* const known = server_called(written.program);
  if (known == nullptr) return {};
  const std::filesystem::path program = program_to_start(*known, written.program);
  if (needs_program && has_common_name(written.program))
    print_once(notice_on_namesake(written.program, *known, installed_file(program)));
  if (needs_program && installed_file(program).empty())
    throw CannotRun(
        program == known->runs
            ? fmt::format("{} is not installed, or not on PATH; {}; or give its path, such as ./{}",
                          known->runs, known->install, known->program)
            : fmt::format("{}: there is no such program", printable(program.string())));

  scenario::Table tree = shipped_tree(known->like);
  const std::string usual = command_in(tree).substr(0, command_in(tree).find(' '));
  replace_program(tree.find("nodes")->node, false, usual, shell_word(program));
  std::string_view arguments = trimmed(written.after);
  if (arguments.substr(0, arguments.find(' ')) == known->verb)
    arguments = trimmed(arguments.substr(known->verb.size()));
  command_in(tree) =
      fmt::format("{}{}{}{}", written.before, command_in(tree), arguments.empty() ? "" : " ", arguments);
  return fmt::format("name = \"{}\"\n{}", known->program, scenario::to_toml(tree));
}

bool is_known_server(const scenario::ProgramConfig& programs) {
  if (std::ranges::any_of(scenario::servers_in(programs),
                          [](const scenario::Server* each) { return scenario::is_recognized(*each); }))
    return true;
  const scenario::Server own = programs.server.value_or(scenario::Server());
  const std::string program = std::filesystem::path(program_in(programs.command).program).filename();
  return own.write && own.read && std::ranges::any_of(kKnownServers, [&](const KnownServer& known) {
           if (program == known.runs) return true;
           const scenario::Server shipped =
               runner::load_text(scenario::to_toml(shipped_tree(known.like)), std::string(known.like), {})
                   .programs.server.value();
           return shipped.write && shipped.read && shipped.write->text == own.write->text &&
                  shipped.read->match == own.read->match;
         });
}

const scenario::Registry& known_with_servers() {
  static const scenario::Registry all = [] {
    scenario::Registry known = runner::known();
    known.servers = known_servers();
    known.describe_server = [](const std::string& program, bool needs_program) {
      return known_description(shell_word(program), needs_program);
    };
    known.complete_images = complete_images;
    known.notify = print_once;
    return known;
  }();
  return all;
}

std::string plain_description(const std::string& command) {
  scenario::Table tree = shipped_tree("http");
  command_in(tree) = command;
  tree.table_at("nodes").erase("durable");
  return scenario::to_toml(tree);
}

}  // namespace hearsay::cli
