#include "scenario/deployment_reader.hpp"

#include <arpa/inet.h>
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "scenario/declared/nodes.hpp"
#include "scenario/groups.hpp"
#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::scenario {
namespace {

std::optional<std::uint32_t> limit_in_policy(std::string_view policy) {
  constexpr std::string_view kLimited = "on-failure:";
  return policy.starts_with(kLimited) ? parse_number<std::uint32_t>(policy.substr(kLimited.size()))
                                      : std::nullopt;
}

constexpr std::string_view kADomainName =
    R"(a name that DNS allows, such as "db-1.local": letters, digits, - and _, at most 63 between two dots)";

/// Whether `name` is usable in DNS. Numeric names and "localhost" are not, because resolvers handle them
/// without a query.
bool is_domain_name(std::string_view name) {
  constexpr std::size_t kMaxBytes = 253;
  static const Pattern labels(R"(^(?:\w(?:[\w-]{0,61}\w)?\.)*\w(?:[\w-]{0,61}\w)?$)");
  return name.size() <= kMaxBytes && labels.is_in(name) && lower_case(name) != "localhost" &&
         name.find_first_not_of("0123456789.") != std::string_view::npos;
}

void read_subnet(Fields& fields, NodeId nodes, ProgramConfig& programs) {
  Subnet subnet = {};
  if (!fields.read(declared<NodesKeys>().subnet, subnet)) return;
  const Server& server = programs.server.value();
  if (server.one_host || server.one_process)
    fields.refuse(*fields.find("subnet"),
                  fmt::format("cannot be combined with \"{}\": all nodes have the address 127.0.0.1",
                              server.one_host ? "one_host" : "one_process"));
  else if (subnet.capacity() < nodes)
    fields.refuse(*fields.find("subnet"),
                  fmt::format("is too small: it has {} addresses for {} nodes", subnet.capacity(), nodes));
  programs.subnet = subnet;
}

void read_names(Fields& fields, const ClusterNames& members, ProgramConfig& programs,
                std::vector<InputProblem>& problems) {
  constexpr std::size_t kMaxNames = 1'000;
  Member* const names = fields.find("names");
  if (names == nullptr) return;
  Table* const table = std::get_if<Table>(&names->node.value);
  if (table == nullptr || table->members.size() > kMaxNames)
    return fields.refuse(*names,
                         R"(must be a table of at most 1000 names, such as { "gossip.local" = "*" })");
  for (Member& each : table->members) {
    const auto refuse = [&](const std::string& why) {
      problems.push_back({each.where, fmt::format("name {} in [nodes.names] {}", quote(each.key), why)});
    };
    const ParsedValue<std::string> name = domain_name().read({{}, Text{each.key, {}}});
    const auto inner = each.node.as<Table>();
    const ParsedValue<Selector> nodes =
        read_with_respelling(selector(SelectorContext::nodes, members), each.node);
    if (!name)
      refuse(fmt::format("must be {}", kADomainName));
    else if (inner != nullptr || (nodes && nodes->random()))
      refuse(
          R"(must stand for fixed nodes, such as "*", 3, "0..2" or a group; write a name with dots in quotes)");
    else if (!nodes)
      refuse(nodes.error().why);
    else if (!programs.names.emplace(*name, *nodes).second)
      refuse("is there twice, or is the name of a group");
  }
}

/// Reports host names that are invalid or ambiguous. The name of a [[nodes.group]] and each key of
/// [nodes.names] are DNS names, too. Such a name may equal a node's host name only if it resolves to that
/// node alone.
void check_hostnames(Fields& fields, NodeId nodes, const ProgramConfig& programs,
                     std::vector<InputProblem>& problems) {
  constexpr std::size_t kMaxBytes = 64;  // The limit of Linux.
  std::map<std::string, NodeId> hosts;
  for (NodeId node = 0; node < nodes && !has_containers(programs); ++node) hosts[name_of_node(node)] = node;
  for (NodeId node = 0; node < nodes; ++node) {
    const std::string name = hostname_of(programs, node);
    const auto refuse = [&](const std::string& why) {
      problems.push_back({server_of(programs, node).where_hostname,
                          fmt::format("\"hostname\" gives node {} the name {}, {}", node, quote(name), why)});
    };
    if (!is_domain_name(name) || name.size() > kMaxBytes)
      return refuse(fmt::format("but it must be {}, and 64 in all", kADomainName));
    if (const NodeId other = hosts.try_emplace(lower_case(name), node).first->second; other != node)
      return refuse(
          !has_containers(programs) && lower_case(name) == name_of_node(other)
              ? fmt::format("which always stands for node {}; begin the names with another word", other)
              : fmt::format("which node {} has, too; a placeholder such as {{id}} makes them differ", other));
  }
  for (const auto& [name, selected] : programs.names)
    if (const auto host = hosts.find(name);
        host != hosts.end() && selected.ranges != std::vector<NodeRange>{{host->second, host->second}})
      problems.push_back(
          {fields.where(), fmt::format("{} is the name of node {}, so it cannot stand for others",
                                       quote(name), host->second)});
}

}  // namespace

ValueType<std::string> private_path() {
  const std::string allowed = R"(an absolute path without "." and "..", such as "/data")";
  return {
      allowed, [allowed](const Node& node) -> ParsedValue<std::string> {
        constexpr std::size_t kMaxBytes = 1'000;
        static const Pattern form(R"(^(?:/[^/\x00-\x1f]{1,255})*/?$)");
        static const Pattern dots(R"(/\.\.?(?:/|$))");
        static const Pattern volume(R"(^[^:]+:(/[^:]*)(?::[a-zA-Z,]+)?$)");
        const std::string& text = node.text();
        if (const auto targets = volume.all_in(text); !targets.empty())
          return bad_value(fmt::format(
              "cannot have the volume {}. Write only the path that the program uses: {}. It begins empty",
              quote(text), quote(targets.front())));
        if (!text.starts_with('/') || text.size() > kMaxBytes || !form.is_in(text) || dots.is_in(text))
          return bad_value(mismatch(allowed, node));
        std::string path = text.substr(0, text.find_last_not_of('/') + 1);
        constexpr std::array<std::string_view, 9> kOfPrograms = {
            "", "/bin", "/etc", "/lib", "/lib64", "/sbin", "/usr", "/usr/bin", "/usr/lib"};
        if (std::ranges::contains(kOfPrograms, path))
          return bad_value(
              fmt::format("cannot have {}: a private path begins empty, and programs need that one. "
                          "Name a folder below it",
                          quote(text)));
        for (const std::string_view kernels : {"/dev", "/proc", "/sys"})
          if (is_at_or_below(path, kernels) && !is_at_or_below(path, "/dev/shm"))
            return bad_value(fmt::format("cannot have {}: {} belongs to the kernel", quote(text), kernels));
        return path;
      }};
}

std::optional<Subnet> subnet_in(std::string_view text) {
  static const Pattern form(R"(^([\d.]+)/([89]|[12]\d|30)$)");
  if (!form.is_in(text)) return {};
  const std::vector<std::string_view> parts = form.groups_in(text).front();
  in_addr address = {};
  if (inet_pton(AF_INET, std::string(parts[0]).c_str(), &address) != 1) return {};
  const std::uint32_t number = ntohl(address.s_addr);
  const int prefix = std::stoi(std::string(parts[1]));
  if (const std::uint32_t top = number >> 24; top == 0 || top == 127 || top >= 224) return {};
  return Subnet{number & ~(~0U >> prefix), prefix};
}

ValueType<std::string> restart_policy() {
  const std::string allowed =
      R"("no", "on-failure", "always", "unless-stopped", or a limit such as "on-failure:3")";
  return {allowed, [allowed](const Node& node) -> ParsedValue<std::string> {
            if (const auto text = node.as<Text>(); text != nullptr && limit_in_policy(text->text))
              return text->text;
            const ParsedValue<std::string> plain =
                choice({"no", "on-failure", "always", "unless-stopped"}).read(node);
            return plain ? plain : bad_value(mismatch(allowed, node));
          }};
}

/// A subnet that is written as a string must be private. One that is written as { network, skip } may also be
/// public, because Compose files use such networks. This is safe, since no packet leaves the virtual network.
ValueType<Subnet> private_subnet() {
  const std::string allowed =
      R"(a private network of IPv4 with a prefix of at most 30 bits, such as "10.0.0.0/24"; or any network without its first addresses, such as { network = "10.0.0.0/24", skip = 1 })";
  return {allowed, [allowed](const Node& node) -> ParsedValue<Subnet> {
            const auto table = node.as<Table>();
            const auto text = table == nullptr ? node.as<Text>() : table->find_text("network");
            const std::optional<Subnet> written = text == nullptr ? std::nullopt : subnet_in(text->text);
            if (!written) return bad_value(mismatch(allowed, node));
            Subnet subnet = *written;
            if (table != nullptr) {
              const Member* const skip = table->find("skip");
              const auto count = skip == nullptr ? nullptr : skip->node.as<std::int64_t>();
              if (table->members.size() != 2 || count == nullptr || *count < 0 || *count >= subnet.capacity())
                return bad_value(mismatch(allowed, node));
              subnet.skipped = static_cast<std::uint32_t>(*count);
              return subnet;
            }
            for (const Subnet range :
                 {Subnet{0x0A000000, 8}, {0xAC100000, 12}, {0xC0A80000, 16}, {0x64400000, 10}})
              if (subnet.first >= range.first && subnet.broadcast() <= range.broadcast()) return subnet;
            return bad_value(
                fmt::format("must lie in 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 or 100.64.0.0/10, not {}",
                            describe(node)));
          }};
}

ValueType<std::string> domain_name() {
  return {std::string(kADomainName), [](const Node& node) -> ParsedValue<std::string> {
            std::string_view name = node.text();
            if (name.ends_with('.')) name.remove_suffix(1);
            if (!is_domain_name(name)) return bad_value(mismatch(kADomainName, node));
            return lower_case(name);
          }};
}

ValueType<std::vector<std::string>> one_or_more(const ValueType<std::string>& type, std::size_t min) {
  const std::string allowed = type.allowed + "; or a list of at most 100";
  return {allowed, [type, allowed, min](const Node& node) -> ParsedValue<std::vector<std::string>> {
            constexpr std::size_t kMax = 100;
            const Array all = node.is<Array>() ? node.array() : Array{node};
            if (all.size() < min || all.size() > kMax) return bad_value(mismatch(allowed, node));
            return read_each(type, all);
          }};
}

void read_deployment(Fields& fields, Server& server) {
  const auto& keys = declared<NodesKeys>();
  if (fields.read(keys.hostname, server.hostname))
    server.where_hostname = fields.find("hostname")->node.where;
  fields.read(keys.member, server.is_member);
  fields.read(keys.after, server.after);
  std::string restart = "no";
  fields.read(keys.restart, restart);
  server.restart = restart == "no"                     ? RestartPolicy::never
                   : restart.starts_with("on-failure") ? RestartPolicy::on_failure
                                                       : RestartPolicy::always;
  server.max_restarts = limit_in_policy(restart).value_or(0);
  std::vector<std::string> paths;
  fields.read(keys.private_paths, paths);
  std::ranges::sort(paths);
  for (const std::string& path : paths)
    if (!is_private(server, path)) server.private_paths.push_back(path);
  for (const std::string_view key : {"hostname", "member", "after", "restart", "names"})
    if (const Member* const member = server.one_process ? fields.find(key) : nullptr)
      fields.refuse(*member, "cannot be combined with \"one_process\": all nodes share one machine");
}

void read_addresses(Fields& nodes, const ClusterNames& members, ProgramConfig& programs,
                    std::vector<InputProblem>& problems) {
  constexpr NodeId kMaxChecked = 1'000;  // A larger cluster is rejected elsewhere.
  const NodeId count = std::min(members.nodes.value_or(0), kMaxChecked);
  read_subnet(nodes, count, programs);
  read_names(nodes, members, programs, problems);
  if (problems.empty()) check_hostnames(nodes, count, programs, problems);
}

}  // namespace hearsay::scenario
