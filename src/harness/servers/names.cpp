#include "harness/servers/names.hpp"
#include "base/units.hpp"
#include "scenario/pattern.hpp"

#include <cstdint>
#include <set>

namespace hearsay::harness {

std::optional<NodeId> node_named(std::string_view text, const std::string& names, const Cluster& cluster) {
  if (const std::optional<NodeId> owner = cluster.identities().owner_of(text)) return owner;
  for (NodeId node = 0; !names.empty() && node < cluster.nodes(); ++node)
    if (text == scenario::filled(names, cluster.placeholders_of(node, {}))) return node;
  if (!names.empty()) return {};
  // A bare number is a node id, unless that node generates its own name (the request `identity`). The number
  // could then be such a name, whose owner is not known yet.
  if (const auto id = parse_number<std::uint16_t>(text);
      id && *id < cluster.address_book().size() && !cluster.server(*id).identity)
    return *id;
  if (const auto machine = cluster.address_book().machine_in(text)) return static_cast<NodeId>(*machine);
  constexpr std::string_view kOfPort = "0123456789";
  text = text.substr(0, text.find_last_of(kOfPort) + 1);
  const auto port = parse_number<std::uint16_t>(text.substr(text.find_last_not_of(kOfPort) + 1));
  return port ? cluster.node_at(*port) : std::nullopt;
}

std::vector<std::string_view> words_for_nodes(std::string_view text) {
  static const scenario::Pattern whole(R"(\w(?:[\w.:-]*\w)?)");
  static const scenario::Pattern later(R"([:-]([\w.]))");
  std::vector<std::string_view> words;
  for (const std::string_view word : whole.all_in(text)) {
    words.push_back(word);
    for (const std::string_view begin : later.all_in(word))
      words.push_back(word.substr(static_cast<std::size_t>(begin.data() - word.data())));
  }
  return words;
}

/// A bare number of fewer than four digits is ignored, since it is more likely a setting than a node id. A
/// host name that resolves to several machines names all of them.
std::vector<NodeId> seeds_of(const Cluster& cluster, NodeId node) {
  std::set<NodeId> seeds;
  const metrics::RunLog::Start start = cluster.start_of(node);
  std::string text = start.command;
  for (const auto& [name, file] : start.files) text += '\n' + file;
  for (const std::string_view word : words_for_nodes(text)) {
    if (word.size() < 4 && word.find_first_not_of("0123456789") == std::string_view::npos) continue;
    if (const std::optional<NodeId> named = node_named(word, "", cluster); named && named != node)
      seeds.insert(*named);
    if (const auto* const entry = cluster.address_book().find(word.substr(0, word.find(':'))))
      for (const std::size_t machine : entry->machines)
        if (machine != node) seeds.insert(static_cast<NodeId>(machine));
  }
  return {seeds.begin(), seeds.end()};
}

std::vector<NodeId> seeds_of(const Cluster& cluster) {
  std::set<NodeId> seeds;
  for (NodeId node = 0; node < cluster.address_book().size(); ++node)
    std::ranges::copy(seeds_of(cluster, node), std::inserter(seeds, seeds.end()));
  return {seeds.begin(), seeds.end()};
}

}  // namespace hearsay::harness
