#include "discovery/shipped.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "scenario/included.hpp"
#include "scenario/toml.hpp"

namespace hearsay::discovery {

scenario::Table shipped_tree(std::string_view name) {
  scenario::Table tree = scenario::parse_toml(shipped_file(fmt::format("{}.toml", name)), std::string(name));
  scenario::include_files(
      tree, [](const std::string& path, const Location&) { return std::string(shipped_file(path)); });
  return tree;
}

std::string_view program_called(std::string_view word) {
  static const std::map<std::string_view, std::string_view> kCommonNames = {
      {"redis", "redis-server"},
      {"valkey", "valkey-server"},
      {"sentinel", "redis-sentinel"},
      {"nats", "nats-server"},
      {"alertmanager", "prometheus-alertmanager"}};
  return kCommonNames.contains(word) ? kCommonNames.at(word) : word;
}

std::vector<const KnownServer*> servers_for_process(std::string_view process) {
  constexpr std::size_t kOfProcess = 15;
  const std::string_view name = program_called(process);
  const auto* const known =
      std::ranges::find(kKnownServers, name.substr(0, kOfProcess),
                        [](const KnownServer& each) { return each.program.substr(0, kOfProcess); });
  std::vector<const KnownServer*> all;
  for (const KnownServer& each : kKnownServers)
    if (known != kKnownServers.end() && each.runs == known->runs) all.push_back(&each);
  return all;
}

scenario::Table description_in_image(const KnownServer& known) {
  scenario::Table tree = shipped_tree(known.like);
  scenario::merge(tree, shipped_tree(fmt::format("images/{}", known.like)));
  const scenario::Table premises = tree.table_at("premises");
  scenario::Table& nodes = tree.table_at("nodes");
  const scenario::Table knobs = nodes.table_at("knobs");
  for (const scenario::Member& knob : knobs.members)
    nodes.table_at("values").put({knob.key, knob.where, knob.node.array().front()});
  for (const scenario::Member& premise : premises.members) {
    scenario::Table& invariant = nodes.table_at("invariants").table_at(premise.key);
    invariant.erase("needs_all");
    scenario::merge(invariant, scenario::Table(premise.node.table()));
  }
  const auto is_taken_away = [](const scenario::Member& each) { return each.node.is<bool>(); };
  for (const char* const key : {"invariants", "actions"})
    std::erase_if(nodes.table_at(key).members, is_taken_away);
  std::erase_if(nodes.members, is_taken_away);
  return tree;
}

}  // namespace hearsay::discovery
