#include "cli/input/notices.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/print.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

/// Whether the user probably misread a partition's `between`. `[[0, 1], [2, 3]]` means two pairs, and cuts
/// only 0 from 1 and 2 from 3, but it looks like two sides of two nodes each. True if there are several
/// pairs, all name their nodes explicitly, and no node occurs twice.
bool looks_like_sides(std::span<const scenario::PartitionSides> pairs) {
  std::vector<scenario::NodeRange> all;
  for (const scenario::PartitionSides& pair : pairs)
    for (const scenario::Selector* side : {&pair.a, &pair.b}) {
      if (side->ranges.empty()) return false;
      all.append_range(side->ranges);
    }
  std::ranges::sort(all, {}, &scenario::NodeRange::first);
  const auto overlap = [](const auto& one, const auto& next) { return next.first <= one.last; };
  return pairs.size() > 1 && std::ranges::adjacent_find(all, overlap) == all.end();
}

std::string notice_on_pairs(const scenario::Fault& fault) {
  if (!looks_like_sides(fault.traits().sides)) return "";
  const auto& pairs = fault.written["between"].array();
  std::vector<std::string> cuts;
  for (const scenario::Node& pair : pairs) {
    const auto is_list = [](const scenario::Node& side) { return side.is<scenario::Array>(); };
    if (std::ranges::any_of(pair.array(), is_list)) return "";
    for (const scenario::Node* earlier = pairs.data(); earlier != &pair; ++earlier)
      cuts.push_back(fmt::format("[{}, {}]", scenario::toml_value(*earlier), scenario::toml_value(pair)));
  }
  constexpr std::size_t kMaxCuts = 6;
  return fmt::format(
      "\"between\" in fault {} is a list of {} pairs, so it cuts only the links within each pair{}",
      quote(fault.name), pairs.size(),
      cuts.size() > kMaxCuts ? ""
                             : fmt::format(". To cut all links between these sides, write between = [{}]",
                                           fmt::join(cuts, ", ")));
}

std::string notice_on_world(const scenario::Scenario& scenario) {
  if ((*scenario.written)["world"].text() != "live" || scenario.programs.command.empty() ||
      scenario.programs.time == "real")
    return "";
  return fmt::format(
      "the world \"live\" is only for the built-in nodes. {}",
      scenario.programs.server
          ? "Servers always run in virtual time, on a simulated network"
          : "To run a program in real time and not in virtual time, add --set nodes.time=real");
}

std::string notice_on_list(std::string_view text, bool is_command) {
  const std::optional<scenario::PortAfterList> trap = scenario::port_after_list(text, is_command);
  return trap ? fmt::format(
                    "{} gives only the last node of the list a port. To give each one a port, write {}",
                    trap->written, trap->meant)
              : "";
}

/// Calls `notice_on_list` for each string within the TOML value `node`, recursively.
void add_notices_on_lists(const scenario::Node& node, std::string_view key, std::vector<std::string>& all) {
  if (const auto text = node.as<scenario::Text>())
    all.push_back(notice_on_list(text->text, key == "command" || key == "run"));
  for (const scenario::Node& each : node.array()) add_notices_on_lists(each, key, all);
  for (const scenario::Member& each : node.table().members) add_notices_on_lists(each.node, each.key, all);
}

std::vector<std::string> notices_on_lists(const scenario::Scenario& scenario) {
  std::vector<std::string> all;
  if (scenario.programs.server) add_notices_on_lists((*scenario.written)["nodes"], "nodes", all);
  return all;
}

}  // namespace

void print_notices_on_command(const std::string& command) {
  if (const std::string notice = notice_on_list(command, true); !notice.empty())
    print_error(fmt::format("notice: {}\n", printable(notice)));
}

void print_notices(const scenario::Scenario& scenario) {
  static std::set<std::string> notes;
  const auto notify = [&](const std::string& notice) {
    const std::string line = fmt::format("{}: notice: {}\n", printable(scenario.file), printable(notice));
    if (!notice.empty() && notes.insert(line).second) print_error(line);
  };
  notify(notice_on_world(scenario));
  std::ranges::for_each(notices_on_lists(scenario), notify);
  for (const scenario::Fault& fault : scenario.faults) notify(notice_on_pairs(fault));
}

}  // namespace hearsay::cli
