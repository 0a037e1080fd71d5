#include "scenario/container_reader.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <functional>
#include <map>
#include <set>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "scenario/declared/containers.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/groups.hpp"
#include "scenario/values_reader.hpp"

namespace hearsay::scenario {
namespace {

/// Reads the table at `key`, whose values must all have `type`, and calls `take` for each entry.
void read_entries(Fields& fields, const DeclaredKey& key, const ValueType<std::string>& type,
                  const std::function<void(const std::string& name, const std::string& value)>& take) {
  const Member* const member = fields.take(key);
  if (member == nullptr) return;
  const auto table = member->node.as<Table>();
  const auto is_valid = [&](const Member& each) { return type.read(each.node).has_value(); };
  if (table == nullptr || !std::ranges::all_of(table->members, is_valid))
    return fields.refuse(*member, "must be " + key.allowed({}).text);
  for (const Member& each : table->members) take(each.key, type.read(each.node).value());
}

Mount read_mount(Node& node, std::vector<InputProblem>& problems) {
  const auto& keys = declared<MountKeys>();
  Fields fields(std::get<Table>(node.value), node.where, " in a mount", problems);
  Mount mount;
  fields.require(keys.at, mount.path);
  fields.read(keys.from, mount.from);
  fields.read(keys.text, mount.text);
  fields.read(keys.shared, mount.shared);
  fields.read(keys.empty, mount.is_empty);
  fields.read(keys.temporary, mount.is_temporary);
  fields.read(keys.read_only, mount.is_read_only);
  fields.read(keys.secret, mount.is_secret);
  fields.finish();
  return mount;
}

ImageBuild build_in(Node& table, bool is_base, std::vector<InputProblem>& problems) {
  const auto& keys = declared<BuildKeys>();
  Fields fields(std::get<Table>(table.value), table.where, " in \"build\"", problems);
  ImageBuild build;
  fields.require(keys.context, build.context);
  fields.read(keys.dockerfile, build.dockerfile);
  fields.read(keys.text, build.text);
  fields.read(keys.args, build.options);
  if (is_base) fields.require(keys.name, build.name);
  if (Member* const bases = is_base ? nullptr : fields.take(keys.bases)) {
    if (!bases->node.is_array_of<Table>())
      fields.refuse(*bases, "must be " + keys.bases.allowed({}).text);
    else
      for (Node& each : std::get<Array>(bases->node.value))
        build.bases.push_back(build_in(each, true, problems));
  }
  fields.finish();
  return build;
}

std::optional<ImageBuild> read_build(Fields& container, std::vector<InputProblem>& problems) {
  Member* const member = container.take(declared<ContainerKeys>().build);
  if (member == nullptr) return {};
  if (member->node.is<Table>()) return build_in(member->node, false, problems);
  container.refuse(*member, R"(must be a table, such as { context = "." })");
  return {};
}

/// Whether the dependencies of the group `name` contain a cycle. `chain` is the path of the depth-first
/// search, and ends with the cycle if there is one. `sound` holds the groups that are known to lead to no
/// cycle.
bool has_dependency_cycle(const ProgramConfig& programs, const std::string& name,
                          std::vector<std::string>& chain, std::set<std::string>& sound) {
  const auto group = std::ranges::find(programs.groups, name, &Group::name);
  if (group == programs.groups.end() || !group->server || !group->server->container || sound.contains(name))
    return false;
  chain.push_back(name);
  if (std::ranges::count(chain, name) > 1) return true;
  for (const auto& [other, dependency] : group->server->container->dependencies)
    if (has_dependency_cycle(programs, other, chain, sound)) return true;
  chain.pop_back();
  sound.insert(name);
  return false;
}

}  // namespace

int signal_named(std::string_view name) {
  if (const std::optional<int> number = parse_number<int>(name))
    return *number > 0 && *number < NSIG ? *number : 0;
  static const std::map<std::string, int> numbers = [] {
    std::map<std::string, int> all = {
        {"cld", SIGCHLD}, {"io", SIGIO}, {"iot", SIGABRT}, {"rtmin", SIGRTMIN}, {"rtmax", SIGRTMAX}};
    for (int number = 1; number < SIGRTMIN; ++number)
      if (const char* const own = sigabbrev_np(number)) all[lower_case(own)] = number;
    for (int step = 0; step <= SIGRTMAX - SIGRTMIN; ++step) {
      all[fmt::format("rtmin+{}", step)] = SIGRTMIN + step;
      all[fmt::format("rtmax-{}", step)] = SIGRTMAX - step;
    }
    return all;
  }();
  const std::string lower = lower_case(name);
  const auto found = numbers.find(lower.substr(lower.starts_with("sig") ? 3 : 0));
  return found == numbers.end() ? 0 : found->second;
}

ValueType<std::string> literal_text() {
  return text_that("a string", [](std::string_view text) { return !text.contains('\0'); });
}

ValueType<std::vector<std::string>> literal_words(std::string_view example) {
  const std::string allowed = fmt::format("a list of strings, such as {}", example);
  return {allowed, [allowed](const Node& node) -> ParsedValue<std::vector<std::string>> {
            auto words = read_each(literal_text(), node.array());
            if (!node.is<Array>() || !words) return bad_value(mismatch(allowed, node));
            return words;
          }};
}

ValueType<std::string> path_in_image() {
  return text_that(R"(an absolute path outside of /proc and /sys, such as "/data")",
                   [](std::string_view text) {
                     const std::string path = std::filesystem::path(text).lexically_normal();
                     return path.starts_with('/') && path != "/" && !is_at_or_below(path, "/proc") &&
                            !is_at_or_below(path, "/sys");
                   });
}

ValueType<std::uint32_t> fixed_address() {
  const std::string allowed = R"(an address of IPv4 in "subnet", such as "10.0.0.5")";
  return {allowed, [allowed](const Node& node) -> ParsedValue<std::uint32_t> {
            in_addr address = {};
            if (!node.is<Text>() || inet_pton(AF_INET, node.text().c_str(), &address) != 1)
              return bad_value(mismatch(allowed, node));
            return ntohl(address.s_addr);
          }};
}

bool has_images(const Table& nodes) {
  const auto has_image = [](const Node& group) { return group.table().find("image") != nullptr; };
  return nodes.find("image") != nullptr ||
         (nodes["group"].is_array_of<Table>() && std::ranges::any_of(nodes["group"].array(), has_image));
}

std::optional<Container> read_container(Fields& nodes, std::vector<InputProblem>& problems) {
  const auto& keys = declared<ContainerKeys>();
  Container container;
  const bool has_image = nodes.read(declared<NodesKeys>().image, container.image);
  Member* const member = nodes.take(declared<NodesKeys>().container);
  if (member == nullptr) return has_image ? std::optional(container) : std::nullopt;
  Table* const table = std::get_if<Table>(&member->node.value);
  if (table == nullptr || nodes.find("image") == nullptr) {
    nodes.refuse(*member, table == nullptr ? "must be a table" : "needs \"image\"");
    return {};
  }
  Fields fields(*table, member->node.where, " in \"container\"", problems);
  fields.read(keys.entrypoint, container.entrypoint);
  fields.read(keys.args, container.arguments);
  fields.read(keys.unset, container.unset);
  fields.read(keys.user, container.user);
  fields.read(keys.working_dir, container.directory);
  fields.read(keys.stop_signal, container.stop_signal);
  fields.read(keys.stop_grace, container.stop_grace);
  fields.read(keys.init, container.has_init);
  fields.read(keys.read_only, container.is_read_only);
  fields.read(keys.job, container.is_job);
  fields.read(keys.first_run, container.needs_first_run);
  fields.read(keys.address, container.address);
  fields.read(keys.recognized, container.recognized);
  fields.read(keys.cluster, container.cluster);
  container.build = read_build(fields, problems);
  read_entries(fields, keys.env, {"a string, a number, true or false", text_of_value},
               [&](const std::string& name, const std::string& value) {
                 container.environment.push_back(name + '=' + value);
               });
  read_entries(fields, keys.depends_on, choice({"started", "healthy", "completed"}),
               [&](const std::string& name, const std::string& value) {
                 container.dependencies[name] = value == "started"   ? Dependency::started
                                                : value == "healthy" ? Dependency::healthy
                                                                     : Dependency::completed;
               });
  for (Node& node : fields.tables(keys.mounts)) container.mounts.push_back(read_mount(node, problems));
  fields.finish();
  return container;
}

void check_containers(const ProgramConfig& programs, NodeId nodes, const Location& where,
                      std::vector<InputProblem>& problems) {
  const auto refuse = [&](NodeId node, const std::string& why) {
    const Group* const group = group_of(programs, node);
    if (problems.empty())
      problems.push_back(
          {where, fmt::format("node {}{} {}", node,
                              group == nullptr || group->name.empty() ? "" : " (" + group->name + ')', why)});
  };
  std::set<std::uint32_t> addresses;
  std::set<std::string> sound;
  for (NodeId node = 0; node < std::min(nodes, kMaxProcesses); ++node) {
    const Group* const group = group_of(programs, node);
    const Server& server = server_of(programs, node);
    if (!server.container && (group != nullptr ? group->command : programs.command) == kOwnArguments)
      refuse(node, R"(has neither "image" nor "command"; a compose file decides the number of nodes itself)");
    if (!server.container) continue;
    if (server.one_process) refuse(node, R"(has an image, which cannot be combined with "one_process")");
    if (const std::optional<std::uint32_t> address = server.container->address) {
      if (!programs.subnet || *address <= programs.subnet->first || *address >= programs.subnet->broadcast())
        refuse(node, "has a fixed address that does not lie in \"subnet\"");
      if (!addresses.insert(*address).second) refuse(node, "has the fixed address of another node");
    }
    for (const auto& [name, dependency] : server.container->dependencies)
      if (!std::ranges::contains(programs.groups, name, &Group::name))
        refuse(node, fmt::format("depends on {}, but no group has that name", quote(name)));
    if (std::vector<std::string> chain;
        group != nullptr && has_dependency_cycle(programs, group->name, chain, sound))
      refuse(node, fmt::format("waits for ever: {}", fmt::join(chain, " depends on ")));
  }
}

}  // namespace hearsay::scenario
