#include "scenario/server_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/container_reader.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/deployment_reader.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/request_reader.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

void read_operations(Fields& nodes, Server& server, std::vector<InputProblem>& problems) {
  const std::optional<RequestSpec> remove = read_request(kRemove, nodes, problems);
  server.actions = read_requests("action", "failover", nodes, "actions", problems);
  if (remove) server.actions.emplace(kRemove, *remove);
  const std::size_t before = problems.size();
  server.roles = read_requests("role", "primary", nodes, "roles", problems);
  const std::vector<std::string_view> roles = names_of(server.roles, &RequestSpecs::value_type::first);
  for (const auto& [name, action] : server.actions)
    if (!action.role.empty() && !server.roles.contains(action.role) && problems.size() == before)
      problems.push_back(
          {action.where,
           fmt::format("action {} needs the role {}, which [nodes.roles] does not have{}", quote(name),
                       quote(action.role), roles.empty() ? "" : suggestion(action.role, roles))});
  server.invariants = read_requests("invariant", "slots", nodes, "invariants", problems);
}

/// Reads `headers` of [nodes]. Rejects two header names that differ only in case. An extending file or a
/// [[nodes.group]] overrides a header only by its exact name, so it would be unclear which one wins.
void read_shared_headers(Fields& nodes, Server& server) {
  server.headers = read_headers(nodes, declared<NodesKeys>().headers);
  std::map<std::string, std::string> spellings;
  for (const auto& [name, value] : server.headers)
    if (const auto [other, is_new] = spellings.emplace(lower_case(name), name); !is_new)
      nodes.refuse(*nodes.find("headers"),
                   fmt::format("has both {} and {}; spell them alike", quote(other->second), quote(name)));
}

/// Removes the invariant `healthcheck = false`, which only serves to disable the image's own healthcheck.
void drop_disabled_healthcheck(Fields& nodes) {
  Member* const member = nodes.find("invariants");
  if (member != nullptr && member->node[kHealthcheck].is<bool>())
    std::get<Table>(member->node.value).erase(kHealthcheck);
}

void read_files(Fields& nodes, Server& server, std::vector<InputProblem>& problems) {
  const Member* files = nodes.take(declared<NodesKeys>().files);
  if (files == nullptr) return;
  const auto table = files->node.as<Table>();
  if (table == nullptr)
    return nodes.refuse(*files, R"(must be a table of texts, such as { "node.conf" = "port {port}" })");
  static const Pattern plain_name(R"(^\w[\w.-]{0,99}$)");
  static const Pattern plain_path(R"(^(?:/\.?\w[\w.-]{0,99})+$)");
  for (const Member& file : table->members) {
    const auto refuse = [&](std::string_view why) {
      problems.push_back({file.where, fmt::format("file {} in [nodes.files] {}", quote(file.key), why)});
    };
    if (!file.node.is<Text>())
      refuse("must be a string; write a name with a dot in quotes, such as \"node.conf\"");
    else if (file.key.starts_with('/') &&
             (!plain_path.is_in(file.key) || !is_private(server, file.key.substr(0, file.key.rfind('/')))))
      refuse(
          R"(must lie below one of the "private" paths, and have names of letters, digits, dots, - and _)");
    else if (!file.key.starts_with('/') && !plain_name.is_in(file.key))
      refuse("must have a name of 1 to 100 letters, digits, dots, - and _, such as \"node.conf\"");
    else
      server.files[file.key] = file.node.text();
  }
}

}  // namespace

void add_default_requests(Server& server, const Server& of_all, const Location& where) {
  if (has_other_checks(of_all) && !of_all.write && !of_all.read) return;
  if (!of_all.write && !server.refuses_writes)
    server.write = {
        .form = RequestSpec::Form::http, .text = "PUT /gossip", .body = "{version}", .where = where};
  if (!of_all.read && !server.refuses_reads)
    server.read = {.form = RequestSpec::Form::http,
                   .text = "GET /versions",
                   // Skips object values, such as the 3 in {"node": 3}.
                   .match = R"("[^"]*"\s*:\s*-?[\d.]+|(\d+))",
                   .every = 100 * kMillisecond,
                   .where = where,
                   .takes_any_number = true};
}

bool describes_server(const Table& file) {
  const Table& nodes = file["nodes"].table();
  return has_images(nodes) ||
         std::ranges::any_of(declared<NodesKeys>().all, [&nodes](const DeclaredKey& key) {
           return key.about.is_of_servers && nodes.find(key.name) != nullptr;
         });
}

bool has_keys_of_servers(Fields& nodes) {
  return std::ranges::count_if(declared<NodesKeys>().all, [&](const DeclaredKey& key) {
           return key.about.is_of_servers && nodes.take(key) != nullptr;
         }) > 0;
}

Server read_server(Fields& nodes, bool is_group, bool has_image, std::vector<InputProblem>& problems) {
  const auto& keys = declared<NodesKeys>();
  Server server;
  if (is_group) {
    nodes.read(keys.port, server.port);
  } else {
    has_image ? nodes.read(keys.port, server.port) : nodes.require(keys.port, server.port);
    nodes.read(keys.one_process, server.one_process);
    nodes.read(keys.one_host, server.one_host);
  }

  server.container = read_container(nodes, problems);
  if (server.container) drop_disabled_healthcheck(nodes);
  const auto is_off = [&](const DeclaredKey& key) {
    const Member* const member = nodes.take(key);
    return member != nullptr && member->node.is_false();
  };
  server.refuses_writes = is_off(keys.write);
  server.refuses_reads = is_off(keys.read);
  for (const auto& [key, ask] : kSingleRequests)
    if (!(key == "write" && server.refuses_writes) && !(key == "read" && server.refuses_reads))
      server.*ask = read_request(key, nodes, problems);
  read_shared_headers(nodes, server);
  read_operations(nodes, server, problems);
  read_deployment(nodes, server);
  read_files(nodes, server, problems);
  if (!server.is_member) {
    for (const auto request : {&Server::members, &Server::join, &Server::leave}) (server.*request).reset();
    server.actions.erase(std::string(kRemove));
  }
  if (!server.one_process) return server;
  if (server.one_host)
    nodes.refuse(*nodes.find("one_host"),
                 "cannot be combined with \"one_process\", whose nodes share a host already");
  if (server.read && server.read->form == RequestSpec::Form::input)
    nodes.refuse(*nodes.find("read"),
                 R"(cannot use "stdin" with "one_process": all nodes share one log; use "http" or "wire")");
  if (server.identity)
    nodes.refuse(*nodes.find("identity"), "cannot be combined with \"one_process\": no node starts alone");
  if (server.members)
    nodes.refuse(*nodes.find("members"), "cannot be combined with \"one_process\": no node can fail alone");
  if (server.read && server.read->form == RequestSpec::Form::log && nodes.find("read") != nullptr &&
      problems.empty() && !server.read->match.empty() &&
      (!server.read->list.empty() || !Pattern(server.read->match).group_named(kPortGroup)))
    nodes.refuse(
        *nodes.find("read"),
        R"(must find the node of each line, since all nodes share one log with "one_process". Find its port with a group, as in log = ':(?P<port>\d+) got (\d+)'; or use "http" or "wire")");
  return server;
}

bool has_key(const std::optional<RequestSpec>& request, const Values& values) {
  return request && !values.contains(kKey) &&
         std::ranges::contains(
             words_in_braces(request->text + ' ' + request->body, request->form == RequestSpec::Form::run),
             kKey);
}

void read_map(Server& server, bool is_map, const Values& values, std::vector<InputProblem>& problems) {
  if (!problems.empty()) return;
  if (server.erase && !(is_map && has_key(server.erase, values)))
    problems.push_back(
        {server.erase->where, "\"delete\" in [nodes] needs the placeholder {key}, and so does \"write\""});
  if (server.write && has_key(server.write, values) != is_map)
    problems.push_back({server.write->where, "either each \"write\" has the placeholder {key}, or none"});
  if (server.read && !is_map && has_key(server.read, values) &&
      server.read->form == RequestSpec::Form::http && server.read->body.empty())
    problems.push_back({server.read->where, R"("read" in [nodes] has {key}, so "write" needs it, too)"});
  if (!is_map || !server.read || !problems.empty()) return;
  RequestSpec& read = *server.read;
  // A `read` with {key} is sent once per key. The exception is a script whose pattern captures both key and
  // version, since it lists all keys itself. A {key} in such a script is its own syntax, as in a Python
  // f-string.
  read.reads_each_key = has_key(server.read, values) &&
                        (read.form != RequestSpec::Form::run || Pattern(read.match).groups() < 2);
  const bool is_plain = read.match == R"((\d+))" || (read.reads_each_key && read.takes_any_number);
  if (is_plain) read.match = R"(\d+"?\s*[:=]|(\d+))";  // Skips the 3 in "k3": 17, which is part of a key.
  const int groups = Pattern(read.match).groups();
  read.has_keys = groups == 2;
  if (read.every == 0)
    problems.push_back({read.where,
                        "\"read\" in [nodes] needs \"every\", such as \"1s\": {key} in \"write\" makes a "
                        "map, and only a whole answer shows what a node no longer serves"});
  else if ((read.takes_any_number && !is_plain) || groups < 1 || groups > 2)
    problems.push_back(
        {read.where,
         R"("read" in [nodes] needs a "match" with a group for the version, or with one for the key and one for the version, such as 'k(\d+)=(\d+)': {key} in "write" makes a map)"});
}

}  // namespace hearsay::scenario
