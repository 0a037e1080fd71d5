#include "discovery/probes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <ranges>

#include "discovery/fault_free_run.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secret_references.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::discovery {
namespace {

using scenario::Table;

std::vector<Table> tables_at(const Table& shipped, std::string_view key) {
  return shipped[key].array() | std::views::transform(&scenario::Node::table) |
         std::ranges::to<std::vector>();
}

std::set<std::filesystem::path> configuration_files_in(const scenario::Mount& mount) {
  static const scenario::Pattern of_configuration(R"(\.(?:conf|cfg|acl|hcl|json|sh)$)");
  std::error_code error;
  std::set<std::filesystem::path> files(std::filesystem::directory_iterator(mount.from, error), {});
  files.insert(mount.from);
  std::erase_if(files,
                [](const std::filesystem::path& file) { return !of_configuration.is_in(file.native()); });
  return files;
}

/// Returns the text in which to search for a node's credentials: its command, its environment, and its
/// mounted configuration files except for secrets. Comments are removed, and variables are expanded.
std::string configuration_of(const scenario::Scenario& read, NodeId node) {
  const scenario::Container& container = container_of(read, node);
  const scenario::Group* const group = scenario::group_of(read.programs, node);
  std::string text = group != nullptr ? group->command : read.programs.command;
  for (const auto* words : {&container.entrypoint, &container.arguments})
    text += fmt::format(" {}", fmt::join(words->value_or(std::vector<std::string>()), " "));
  text += fmt::format("\n{}\n", fmt::join(container.environment, "\n"));
  for (const scenario::Mount& mount : container.mounts) {
    if (mount.is_secret) continue;
    text += mount.text.value_or("") + '\n';
    for (const std::filesystem::path& file : configuration_files_in(mount))
      text += scenario::text_of_secret_file(file) + '\n';
  }
  static const scenario::Pattern comment(R"((?m)^[ \t]*#.*)");
  text = comment.replaced(text, "");
  static const scenario::Pattern plain(R"(^(\w+)=)");
  for (const std::string& variable : container.environment)
    if (const std::string_view name = plain.first_in(variable); !name.empty())
      text = scenario::Pattern(fmt::format(R"(\$(?:{0}\b|\{{{0}\}}))", name))
                 .replaced(text, variable.substr(name.size() + 1));
  return text;
}

/// Returns the credentials to try, each as keys for [nodes]. The first guess is empty. If a [[credentials]]
/// entry has several patterns, such as a user and a password, each guess combines their n-th matches.
std::vector<Table> guesses_of_credentials(const Table& shipped, const std::string& configuration) {
  constexpr std::size_t kMaxGuesses = 6;
  std::vector<Table> all(1);
  std::set<std::string> seen;
  for (Table entry : tables_at(shipped, "credentials")) {
    std::map<std::string, std::vector<std::string_view>> found;
    std::size_t count = kMaxGuesses;
    for (const scenario::Member& value : entry.table_at("find").members) {
      found[value.key] = scenario::Pattern(value.node.text()).all_in(configuration);
      count = std::min(count, found[value.key].size());
    }
    entry.erase("find");
    for (std::size_t i = 0; i < count && all.size() < kMaxGuesses; ++i) {
      for (const auto& [name, texts] : found) entry.table_at("values").set_text(name, std::string(texts[i]));
      if (seen.insert(scenario::to_toml(entry)).second) all.push_back(entry);
    }
  }
  return all;
}

std::int64_t usual_port_of(const Table& probe) { return std::get<std::int64_t>(probe["port"].value); }

std::string name_of_probe(std::size_t number, std::uint16_t port) {
  return fmt::format("probe-{}-{}", number, port);
}

/// Adds each probe, a test request from the server's shipped description, to the [nodes] table `keys`. It
/// becomes an invariant, since a run records the responses to those. It is sent to its default port, or to
/// every TCP port of the node if the default port is closed.
void add_probes(std::vector<Table> probes, const metrics::ProgramResult::Service& service, Table& keys) {
  for (std::size_t i = 0; i < probes.size(); ++i)
    for (const std::uint16_t port : service.tcp)
      if (port == usual_port_of(probes[i]) ||
          !service.tcp.contains(static_cast<std::uint16_t>(usual_port_of(probes[i]))))
        keys.table_at("invariants")
            .set(name_of_probe(i, port), probes[i].table_at("request").set("port", std::int64_t{port}));
}

NodeAccess access_shown_by(const metrics::ProgramResult::Service& service, std::vector<Table> probes,
                           const Table& credentials) {
  NodeAccess access = {.keys = credentials, .needs_credentials = !credentials.members.empty()};
  for (std::size_t i = 0; i < probes.size(); ++i) {
    const auto port = std::ranges::find_if(
        service.tcp, [&](std::uint16_t each) { return service.answers.contains(name_of_probe(i, each)); });
    if (const scenario::Member* const keys = probes[i].find("for")) {
      for (const scenario::Node& key : keys->node.array())
        if (port == service.tcp.end()) access.refused.insert(key.text());
    } else if (port == service.tcp.end()) {
      continue;
    } else if (const auto caveat = probes[i].find_text("caveat")) {
      access.caveats.insert(caveat->text);
    } else if (const auto refusal = probes[i].find_text("refusal")) {
      access.refusal = refusal->text;
    } else {
      access.ports[usual_port_of(probes[i])] = *port;
      if (const auto set = probes[i].find_text("selects")) access.selected_by.insert(set->text);
      if (const auto value = probes[i].find_text("value")) {
        const scenario::Pattern pattern(probes[i].table_at("request")["match"].text());
        access.keys.table_at("values").set_text(
            value->text, std::string(pattern.first_in(service.answers.at(name_of_probe(i, *port)))));
      }
    }
  }
  return access;
}

}  // namespace

std::map<NodeId, NodeAccess> probe(runner::Runner& runner, const Table& tree, const scenario::Scenario& read,
                                   const Table& shipped, const std::vector<NodeId>& nodes,
                                   const Services& services) {
  const std::vector<Table> probes = tables_at(shipped, "probe");
  std::map<NodeId, NodeAccess> all;
  std::map<NodeId, std::vector<Table>> open;
  for (const NodeId node : nodes) {
    const scenario::Server& written = scenario::server_of(read.programs, node);
    open[node] = written.login || !written.headers.empty()
                     ? std::vector<Table>(1)
                     : guesses_of_credentials(shipped, configuration_of(read, node));
  }
  for (std::size_t guess = 0; !open.empty(); ++guess) {
    Table asking = tree;
    for (const auto& [node, guesses] : open) {
      Table keys = guesses[guess];
      add_probes(probes, services.at(node), keys);
      scenario::merge_nodes(table_of_node(asking, read, node), std::move(keys));
    }
    // Runs with credentials last longer, since a server may accept them only after it has elected a leader.
    const Services answered = services_after(runner, asking, read, guess == 0 ? "5s" : "1m");
    std::erase_if(open, [&](const auto& each) {
      const auto& [node, guesses] = each;
      NodeAccess access = access_shown_by(answered.at(node), probes, guesses[guess]);
      const bool is_in = access.ports.contains(usual_port_of(probes.front())) || !access.selected_by.empty();
      if (is_in || guess == 0) all[node] = std::move(access);
      return is_in || guess + 1 == guesses.size();
    });
  }
  return all;
}

void refer_to_mounted_passwords(Table& tree, const scenario::Scenario& read, const Table& shipped,
                                NodeId node) {
  Table& service = table_of_node(tree, read, node);
  if (service.find("values") == nullptr) return;
  std::set<std::filesystem::path> files;
  for (const scenario::Mount& mount : container_of(read, node).mounts)
    files.merge(configuration_files_in(mount));
  Table secrets;
  for (Table entry : tables_at(shipped, "credentials"))
    for (const scenario::Member& pattern : entry.table_at("find").members) {
      scenario::Member* const value = service.table_at("values").find(pattern.key);
      auto* const text = value == nullptr ? nullptr : std::get_if<scenario::Text>(&value->node.value);
      if (text == nullptr || !text->concealed.empty() ||
          scenario::secrets_in_variable(pattern.key, text->text).empty())
        continue;
      for (const std::filesystem::path& file : files)
        if (scenario::refer_to_file(secrets, fmt::format("{}/{}", pattern.key, name_of_service(read, node)),
                                    file, pattern.node.text(), *text))
          break;
    }
  for (scenario::Member& each : secrets.members)
    tree.table_at("nodes").table_at("secrets").put(std::move(each));
}

}  // namespace hearsay::discovery
