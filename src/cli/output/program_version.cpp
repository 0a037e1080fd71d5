#include "cli/output/program_version.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <xxhash.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <memory>
#include <system_error>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/started_program.hpp"
#include "discovery/drafting/first_look.hpp"
#include "harness/images/image.hpp"
#include "runner/interrupt.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::cli {
namespace {

/// A script is not asked, since it might take that word for something else.
std::string ask_for_version(const std::filesystem::path& file) {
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
  if (!known.contains(file)) known[file] = ask_for_version(file);
  return known[file];
}

/// A link keeps its name, since one file may hold several programs that differ by it.
std::string file_in_words(const NamedFile& file, const std::string& version = "") {
  if (file.path.empty()) return file.name;
  std::error_code error;
  const std::filesystem::path target = std::filesystem::canonical(file.path, error).filename();
  return fmt::format(
      "{} ({}{}{})", file.name, version.empty() ? "" : version + "; ",
      error || target == file.path.filename() ? "" : fmt::format("a link to {}, ", target.string()),
      size_and_hash(file.path));
}

/// Fills in the placeholders of a node. Its folder and its address name no file that outlasts the run.
StartedProgram started_on(const scenario::Scenario& scenario, NodeId node, const std::string& command,
                          bool has_placeholders = true) {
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
  return program_started_by(has_placeholders ? scenario::filled_command(command, with) : command,
                            scenario::filled(group != nullptr ? group->folder : programs.folder, with),
                            variables);
}

/// It is empty if the node runs in no image.
std::string image_in_words(const scenario::Scenario& scenario, NodeId node) {
  if (!scenario.programs.server || !scenario::server_of(scenario.programs, node).container) return "";
  const images::Image& image =
      images::image_named(scenario::server_of(scenario.programs, node).container.value().image);
  return printable(fmt::format("the image {} ({})", image.name, image.id));
}

/// Returns the commands that a node may run: its first one, those of groups with random nodes, and those of
/// upgrades.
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

/// Returns nothing for another kind of file.
std::vector<std::string> lines_of_shell_script(const std::filesystem::path& file) {
  static const scenario::Pattern shell(R"(^#!\S*(env )?\w*sh\b)");
  std::ifstream in(file);
  std::vector<std::string> lines;
  if (in.peek() != '#') return lines;
  for (std::string line; std::getline(in, line);) lines.push_back(line);
  return shell.is_in(lines.front()) ? lines : std::vector<std::string>();
}

}  // namespace

std::string size_and_hash(const std::filesystem::path& file) {
  std::ifstream in(file, std::ios::binary);
  const std::unique_ptr<XXH3_state_t, decltype(&XXH3_freeState)> state(XXH3_createState(), XXH3_freeState);
  if (!in || !state) return "it cannot be read";
  XXH3_64bits_reset(state.get());
  std::string block(std::size_t{1} << 16, '\0');
  std::streamsize size = 0;
  for (; in.read(block.data(), std::ssize(block)).gcount() > 0; size += in.gcount())
    XXH3_64bits_update(state.get(), block.data(), static_cast<std::size_t>(in.gcount()));
  return fmt::format("{} bytes, XXH3 {:016x}", size, XXH3_64bits_digest(state.get()));
}

std::set<std::filesystem::path> files_of_programs(const scenario::Scenario& scenario) {
  std::set<std::filesystem::path> files;
  if (scenario.programs.command.empty() || scenario::has_containers(scenario.programs)) return files;
  for (NodeId node = 0; node < scenario.cluster.nodes; ++node)
    for (const std::string& command : commands_of_node(scenario, node)) {
      const StartedProgram started = started_on(scenario, node, command);
      for (const std::filesystem::path& file : {started.program.path, started.script.path})
        if (files.insert(file).second)
          for (const std::string& line : lines_of_shell_script(file)) {
            const StartedProgram inner = started_on(scenario, node, line, false);
            files.insert({inner.program.path, inner.script.path});
          }
    }
  files.erase("");
  return files;
}

std::vector<std::string> files_needed_by(const scenario::Scenario& scenario) {
  std::vector<std::string> files = scenario.files;
  for (const std::filesystem::path& file : files_of_programs(scenario)) files.push_back(file);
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
