#include "cli/output/program_version.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <system_error>

#include "base/build_files.hpp"
#include "base/file_status.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/started_program.hpp"
#include "discovery/drafting/initial_probe.hpp"
#include "harness/images/image.hpp"
#include "runner/interrupt.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::cli {
namespace {

/// Runs a binary with --version, and returns the first line with a version number. Scripts are not run, since
/// they might misinterpret that argument.
std::string query_version(const std::filesystem::path& file) {
  constexpr std::size_t kMaxBytes = 120;
  static const scenario::Pattern number(R"(\d\.\d)");
  std::string magic(4, '\0');
  if (!std::ifstream(file, std::ios::binary).read(magic.data(), 4) || magic != "\177ELF") return "";
  for (const std::string& line :
       drafting::output_of(shell_word(file.string()) + " --version", runner::interrupted))
    if (number.is_in(line)) return printable(trimmed(line).substr(0, kMaxBytes));
  return "";
}

std::string version_in(const std::filesystem::path& file) {
  static std::map<std::filesystem::path, std::string> known;
  if (!known.contains(file)) known[file] = query_version(file);
  return known[file];
}

/// Describes a file by its size and hash. The hash distinguishes files that report the same version, or none.
std::string size_and_hash(const std::filesystem::path& file) {
  const std::string hash = content_hash(file);
  return hash.empty() ? "it cannot be read"
                      : fmt::format("{} bytes, XXH3 {}", status_of_file(file).st_size, hash);
}

/// Describes a program or a script. A symbolic link keeps its name beside its target's, since one binary may
/// act as several programs, depending on that name.
std::string file_in_words(const NamedFile& file, const std::string& version = "") {
  if (file.path.empty()) return file.name;
  std::error_code error;
  const std::filesystem::path target = std::filesystem::canonical(file.path, error).filename();
  return fmt::format(
      "{} ({}{}{})", file.name, version.empty() ? "" : version + "; ",
      error || target == file.path.filename() ? "" : fmt::format("a link to {}, ", target.string()),
      size_and_hash(file.path));
}

/// Returns what `command` starts on `node`, after filling in its placeholders. The node's directory and
/// address get dummy values, since they name no file that outlasts the run.
StartedProgram started_on(const scenario::Scenario& scenario, NodeId node, const std::string& command) {
  const scenario::ProgramConfig& programs = scenario.programs;
  const scenario::Group* const group = scenario::group_of(programs, node);
  const scenario::PlaceholderValues with = {
      .values = scenario::values_of(programs, node),
      .server = programs.server ? &scenario::server_of(programs, node) : nullptr,
      .nodes = scenario.cluster.nodes,
      .node = node,
      .dir = scenario::name_of_node,
      .address = scenario::name_of_node,
      .programs = &programs};
  std::vector<std::string> variables = group != nullptr ? group->environment : programs.environment;
  for (std::string& variable : variables) variable = scenario::filled_variable(variable, with);
  return program_started_by(scenario::filled_command(command, with),
                            scenario::filled(group != nullptr ? group->directory : programs.directory, with),
                            variables);
}

/// Returns the name and id of the node's image, or an empty string if it runs in none.
std::string image_in_words(const scenario::Scenario& scenario, NodeId node) {
  if (!scenario.programs.server || !scenario::server_of(scenario.programs, node).container) return "";
  const images::Image& image =
      images::image_named(scenario::server_of(scenario.programs, node).container.value().image);
  return printable(fmt::format("the image {} ({})", image.name, image.id));
}

/// Returns the commands that a node may run: its initial one, that of each [[nodes.group]] table which picks
/// its nodes at random and so may pick this one, and that of each fault which upgrades nodes.
std::vector<std::string> commands_of_node(const scenario::Scenario& scenario, NodeId node) {
  const std::vector<scenario::Group>& groups = scenario.programs.groups;
  const auto own = std::ranges::find_if(
      groups, [node](const scenario::Group& each) { return scenario::selects(each.nodes, node); });
  std::vector all = {own == groups.end() ? scenario.programs.command : own->command};
  for (auto group = groups.begin(); group != own; ++group)
    if (group->nodes.ranges.empty()) all.push_back(group->command);
  for (const scenario::Fault& fault : scenario.faults)
    if (const std::string* const command = fault.traits().command) all.push_back(*command);
  return all;
}

}  // namespace

std::vector<std::string> files_needed_by(const scenario::Scenario& scenario) {
  std::vector<std::string> files = scenario.files;
  if (scenario.programs.command.empty() || scenario::has_containers(scenario.programs)) return files;
  std::set<std::string> named;
  for (NodeId node = 0; node < scenario.cluster.nodes; ++node)
    for (const std::string& command : commands_of_node(scenario, node)) {
      const StartedProgram started = started_on(scenario, node, command);
      named.insert({started.program.path.string(), started.script.path.string()});
    }
  named.erase("");
  files.append_range(named);
  return files;
}

std::string name_and_version(const scenario::Scenario& scenario, const std::string& command) {
  if (const std::string image = image_in_words(
          scenario,
          scenario::targets_among(scenario.programs, std::max<NodeId>(scenario.cluster.nodes, 1)).front());
      !image.empty())
    return image;
  const NamedFile program = started_on(scenario, 0, command).program;
  const std::string version = version_in(program.path);
  return version.empty() ? "" : fmt::format("{} ({})", program.name, version);
}

std::string short_name_of_programs(const scenario::Scenario& scenario) {
  if (scenario.programs.command.empty()) return "";
  std::set<std::string> names;
  for (NodeId node = 0; node < scenario.cluster.nodes; ++node) {
    if (scenario.programs.server && scenario::server_of(scenario.programs, node).container) {
      const std::string& image = scenario::server_of(scenario.programs, node).container.value().image;
      names.insert(image.substr(0, image.rfind('#')));
      continue;
    }
    for (const std::string& command : commands_of_node(scenario, node)) {
      const auto [program, script] = started_on(scenario, node, command);
      const std::string& name = script.name.empty() ? program.name : script.name;
      if (!name.empty()) names.insert(name.substr(name.rfind('/') + 1));
    }
  }
  return shortened(fmt::format("{}", fmt::join(names, ", ")));
}

std::string programs_in_words(const scenario::Scenario& scenario, NodeId first) {
  const NodeId nodes = scenario.cluster.nodes;
  std::vector<StartedProgram> seen;
  std::vector<std::string> texts;
  for (NodeId i = 0; i < nodes; ++i) {
    const NodeId node = ((first < nodes ? first : 0) + i) % nodes;
    if (const std::string image = image_in_words(scenario, node); !image.empty()) {
      if (!std::ranges::contains(texts, image)) texts.push_back(image);
      continue;
    }
    for (const std::string& command : commands_of_node(scenario, node)) {
      const StartedProgram started = started_on(scenario, node, command);
      if (std::ranges::contains(seen, started)) continue;
      seen.push_back(started);
      texts.push_back(file_in_words(started.program, version_in(started.program.path)));
      if (!started.script.name.empty()) texts.back() += " with " + file_in_words(started.script);
    }
  }
  return fmt::format("{}", fmt::join(texts, ", and "));
}

}  // namespace hearsay::cli
