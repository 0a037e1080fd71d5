#include "cli/input/services.hpp"

#include <unistd.h>

#include <set>
#include <utility>

#include "cli/print.hpp"
#include "results/report/table.hpp"
#include "scenario/groups.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {

scenario::Table& table_of_node(scenario::Table& tree, const scenario::Scenario& read, NodeId node) {
  scenario::Table& nodes = tree.table_at("nodes");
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
  for (const char* const key : {"logs", "coverage"}) calm.table_at("nodes").erase(key);
  return scenario::to_toml(calm);
}

void tell_once(const std::string& sentence) {
  static std::set<std::string> told;
  if (told.insert(sentence).second) tell(report::wrapped(sentence, 2, columns_of(STDERR_FILENO)) + '\n');
}

}  // namespace hearsay::cli
