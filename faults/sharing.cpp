#include "faults/sharing.hpp"

#include <algorithm>
#include <set>
#include <string>

namespace hearsay::faults {
namespace {

using scenario::Selector;

/// All selectors of a rule that are about nodes.
std::vector<const Selector*> selectors(const scenario::Fault& rule) {
  std::vector<const Selector*> all = scenario::selectors_in(rule);
  std::erase_if(all, [](const Selector* selector) {
    return selector->kind == Selector::Kind::all || selector->kind == Selector::Kind::initiator;
  });
  return all;
}

}  // namespace

bool picks_nodes(const scenario::Fault& rule) {
  return std::ranges::any_of(selectors(rule), [](const Selector* selector) { return selector->random(); });
}

bool picks_matter(const std::vector<const scenario::Fault*>& faults, bool nodes_differ) {
  std::set<std::string> picks;  // a group counts once, however often it is named
  std::size_t number = 0;
  for (const scenario::Fault* rule : faults)
    for (const Selector* selector : selectors(*rule)) {
      nodes_differ = nodes_differ || !selector->ranges.empty();
      for (const scenario::RandomGroup& group : selector->groups) picks.insert("group " + group.name);
      if (!selector->drawn_anew()) continue;
      picks.insert(std::to_string(++number));
      if (rule->window.every != 0) return true;
    }
  return picks.size() + (nodes_differ ? 1 : 0) > 1;
}

}  // namespace hearsay::faults
