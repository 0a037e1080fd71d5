#include "cli/input/known_servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/images.hpp"
#include "cli/input/services.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/program_file.hpp"
#include "runner/load.hpp"
#include "scenario/included.hpp"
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

const std::map<std::string_view, std::string_view> kCommonNames = {
    {"redis", "redis-server"},
    {"valkey", "valkey-server"},
    {"sentinel", "redis-sentinel"},
    {"nats", "nats-server"},
    {"alertmanager", "prometheus-alertmanager"}};

scenario::Table shipped_tree(std::string_view name) {
  scenario::Table tree = scenario::parse_toml(shipped_file(fmt::format("{}.toml", name)), std::string(name));
  scenario::include_files(
      tree, [](const std::string& path, const Location&) { return std::string(shipped_file(path)); });
  return tree;
}

std::string& command_in(scenario::Table& tree) {
  return std::get<scenario::Text>(
             std::get<scenario::Table>(tree.find("nodes")->node.value).find("command")->node.value)
      .text;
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

}  // namespace

std::vector<std::string_view> known_servers() {
  std::vector<std::string_view> names;
  names.reserve(kKnownServers.size());
  for (const KnownServer& known : kKnownServers) names.push_back(known.program);
  return names;
}

bool is_common_name(std::string_view word) { return kCommonNames.contains(word); }

/// The user's path takes the place of the program's name, also where the program is its own client.
std::optional<std::string> known_description(const std::string& command, bool needs_program) {
  const ProgramInCommand written = program_in(command);
  std::filesystem::path program =
      is_common_name(written.program) ? kCommonNames.at(written.program) : written.program;
  const auto* const known =
      std::ranges::find(kKnownServers, program.filename().string(), &KnownServer::program);
  if (known == kKnownServers.end()) return {};
  program.replace_filename(known->runs);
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

std::optional<scenario::Table> asking_of(std::string_view process) {
  constexpr std::size_t kOfProcess = 15;
  const std::string_view name = is_common_name(process) ? kCommonNames.at(process) : process;
  const auto* const known =
      std::ranges::find(kKnownServers, name.substr(0, kOfProcess),
                        [](const KnownServer& each) { return each.program.substr(0, kOfProcess); });
  if (known == kKnownServers.end() || shipped_file(fmt::format("images/{}.toml", known->like)).empty())
    return {};
  scenario::Table tree = shipped_tree(known->like);
  scenario::merge(tree, shipped_tree(fmt::format("images/{}", known->like)));
  scenario::Table& nodes = tree.table_at("nodes");
  const scenario::Table knobs = nodes.table_at("knobs");
  for (const scenario::Member& knob : knobs.members)
    nodes.table_at("values").put({knob.key, knob.where, knob.node.as<scenario::Array>()->front()});
  const auto is_taken_away = [](const scenario::Member& each) { return each.node.as<bool>() != nullptr; };
  for (const char* const key : {"invariants", "actions"})
    std::erase_if(nodes.table_at(key).members, is_taken_away);
  std::erase_if(nodes.members, is_taken_away);
  return tree;
}

bool is_known_server(const scenario::Programs& programs) {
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

const scenario::Known& known_with_servers() {
  static const scenario::Known all = [] {
    scenario::Known known = runner::known();
    known.servers = known_servers();
    known.describe_server = [](const std::string& program, bool needs_program) {
      return known_description(shell_word(program), needs_program);
    };
    known.complete_images = complete_images;
    known.tell = tell_once;
    return known;
  }();
  return all;
}

std::string plain_description(const std::string& command) {
  scenario::Table tree = shipped_tree("http");
  command_in(tree) = command;
  return scenario::to_toml(tree);
}

}  // namespace hearsay::cli
