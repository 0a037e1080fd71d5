#include "scenario/fault_defaults.hpp"

#include "scenario/scenario.hpp"
#include "scenario/server_reader.hpp"

namespace hearsay::scenario {

void spell_out_faults(Table& tree, const char* state, const char* protocol) {
  for (Table* fault : tree.entries_of("fault")) {
    const std::string kind = (*fault)["kind"].text();
    const std::string what = (*fault)["what"].text();
    if (kind == "kill" || kind == "churn") fault->set_missing("state", Text{state, {}});
    if ((kind == "drop" || kind == "burst") && describes_server(tree))
      fault->set_missing("protocol", Text{what.empty() || what == "request" ? protocol : "http", {}});
  }
}

void spell_out_http_delays(Table& tree, const char* unit) {
  for (Table* fault : tree.entries_of("fault"))
    if (const std::string protocol = (*fault)["protocol"].text();
        (*fault)["kind"].text() == "delay" && (protocol == "http" || protocol == "any"))
      fault->set_missing("per", Text{unit, {}});
}

Table as_saved(Table tree) {
  spell_out_http_delays(tree);
  spell_out_faults(tree, tree.find("nodes") == nullptr ? "wipe" : "keep", "ip");
  tree.set("format", kFormatOfScenarios);
  return tree;
}

}  // namespace hearsay::scenario
