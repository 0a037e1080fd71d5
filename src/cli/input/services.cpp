#include "cli/input/services.hpp"

#include <unistd.h>

#include <set>
#include <utility>

#include "cli/print.hpp"
#include "results/report/table.hpp"
#include "scenario/groups.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {

scenario::Table& table_at(scenario::Table& table, const std::string& key) {
  if (table.find(key) == nullptr || table.find(key)->node.as<scenario::Table>() == nullptr)
    table.put({key, {}, {{}, scenario::Table()}});
  return std::get<scenario::Table>(table.find(key)->node.value);
}

void add_missing(scenario::Table& table, const std::string& key, decltype(scenario::Node::value) value) {
  if (table.find(key) == nullptr) table.put({key, {}, {{}, std::move(value)}});
}

scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node) {
  scenario::Table& nodes = table_at(tree, "nodes");
  const scenario::Group* const group = scenario::group_of(read.programs, node);
  if (group == nullptr) return nodes;
  auto& groups = std::get<scenario::Array>(nodes.find("group")->node.value);
  return std::get<scenario::Table>(
      groups.at(static_cast<std::size_t>(group - read.programs.groups.data())).value);
}

std::string without_faults(const scenario::Table& tree) {
  scenario::Table calm;
  for (const char* const key : {"cluster", "nodes"})
    if (const scenario::Member* const member = tree.find(key)) calm.put(*member);
  for (const char* const key : {"logs", "coverage"}) table_at(calm, "nodes").erase(key);
  return scenario::to_toml(calm);
}

void tell_once(const std::string& sentence) {
  static std::set<std::string> told;
  if (told.insert(sentence).second) tell(report::wrapped(sentence, 2, columns_of(STDERR_FILENO)) + '\n');
}

}  // namespace hearsay::cli
