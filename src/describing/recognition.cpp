#include "describing/recognition.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/text.hpp"
#include "describing/calm_run.hpp"
#include "describing/services.hpp"
#include "describing/shipped.hpp"
#include "programs/container.hpp"
#include "scenario/groups.hpp"

namespace hearsay::describing {
namespace {

using scenario::Member;
using scenario::Table;
using Keys = std::vector<std::string>;

/// Each check of a known server is tried with the keys that it needs.
const std::vector<Keys>& checks_to_try() {
  static const std::vector<Keys> all = {
      {"members", "identity"}, {"write", "read"}, {"agree"}, {"invariants"}};
  return all;
}

class Recognition {
 public:
  Recognition(runner::Runner& runner, Notices& notices, Table& tree, const scenario::Scenario& read,
              std::string program, std::vector<NodeId> nodes)
      : runner_(runner),
        notices_(notices),
        tree_(tree),
        read_(read),
        program_(std::move(program)),
        nodes_(std::move(nodes)),
        shipped_(asking_of(program_).value()) {}

  bool add(const std::vector<measure::Programs::Service>& services, bool is_silent) {
    const auto usual = static_cast<std::uint16_t>(*asks().find("port")->node.as<std::int64_t>());
    Table plain = tree_;
    for (NodeId node = 0; node < read_.cluster.nodes; ++node) {
      Table& service = table_of_node(tree_, read_, node);
      if (std::ranges::count(nodes_, node) == 0)
        service.set("member", false);
      else if (services[node].tcp.contains(usual) && scenario::server_of(read_.programs, node).port == 0)
        service.put(*asks().find("port"));
    }
    tree_ = with(tree_, {"values", "files", "absent"});
    if (is_silent || std::ranges::any_of(services, &measure::Programs::Service::has_finished))
      tree_ = with(tree_, {"setup"});
    const Keys taken = working_checks();
    if (taken.empty()) {
      tree_ = std::move(plain);
      return false;
    }
    if (std::ranges::count(taken, "write") > 0) add_expectations();
    notices_.push_back(fmt::format("The containers run {}, so Hearsay asks them as it asks that server: {}",
                                   program_, fmt::join(taken, ", ")));
    if (std::ranges::count(taken, "invariants") > 0 && std::ranges::count(taken, "members") > 0)
      add_operations();
    return true;
  }

 private:
  Table& asks() { return shipped_.table_at("nodes"); }

  /// Returns the tree with these keys of the known server on its nodes.
  Table with(Table tree, const Keys& keys) {
    for (const NodeId node : nodes_)
      for (const std::string& key : keys) {
        const Member* const member = asks().find(key);
        if (member == nullptr) continue;
        Table added = {{*member}};
        Table& service = key == "absent" ? tree.table_at("nodes") : table_of_node(tree, read_, node);
        scenario::merge_nodes(added, std::move(service));
        service = std::move(added);
      }
    return tree;
  }

  std::string why_not(const Table& tree) {
    return trouble_of(runner_, without_faults(tree), {"run.length=10s", "nodes.start_within=2m"}).why;
  }

  /// Usually all work together, so that one run is enough.
  Keys working_checks() {
    Keys all;
    for (const Keys& keys : checks_to_try())
      std::ranges::copy_if(keys, std::back_inserter(all),
                           [&](const std::string& key) { return asks().find(key) != nullptr; });
    if (Table whole = with(tree_, all); why_not(whole).empty()) {
      tree_ = std::move(whole);
      return all;
    }
    all.clear();
    for (const Keys& keys : checks_to_try()) {
      if (asks().find(keys.front()) == nullptr) continue;
      Table more = with(tree_, keys);
      if (const std::string why = why_not(more); !why.empty()) {
        notices_.push_back(
            fmt::format("The containers run {}, but its usual {} does not work here, and is left out: {}",
                        program_, quote(keys.front()), why));
        continue;
      }
      tree_ = std::move(more);
      std::ranges::copy_if(keys, std::back_inserter(all),
                           [&](const std::string& key) { return asks().find(key) != nullptr; });
    }
    return all;
  }

  void add_expectations() {
    const Member* const theirs = shipped_.find("expect");
    if (theirs == nullptr) return;
    tree_.set_missing("expect", scenario::Array());
    auto& ours = std::get<scenario::Array>(tree_.find("expect")->node.value);
    for (const scenario::Node& each : *theirs->node.as<scenario::Array>()) {
      const std::string& that = each.as<Table>()->find_text("that")->text;
      const auto is_on_it = [&](const scenario::Expectation& own) {
        return own.source == scenario::Expectation::Source::written && own.condition.figure != nullptr &&
               own.condition.figure->name == that.substr(0, that.find(' '));
      };
      if (std::ranges::none_of(read_.expectations, is_on_it)) ours.push_back(each);
    }
  }

  /// These would change the cluster, so they are not tried. One whose program an image lacks is left out.
  void add_operations() {
    std::set<std::string> programs;
    Keys left_out;
    const auto cannot_run = [&](const Member& request) {
      const Table* const table = request.node.as<Table>();
      const scenario::Text* const run = table == nullptr ? nullptr : table->find_text("run");
      const std::string program = run == nullptr ? "" : run->text.substr(0, run->text.find(' '));
      if (run == nullptr || std::ranges::all_of(nodes_, [&](NodeId node) {
            return programs::Container(scenario::server_of(read_.programs, node), "").has_program(program);
          }))
        return false;
      programs.insert(program);
      left_out.push_back(request.key);
      return true;
    };
    asks().erase("setup");
    std::erase_if(asks().members, cannot_run);
    std::erase_if(asks().table_at("actions").members, cannot_run);
    tree_ = with(tree_, {"join", "leave", "remove", "roles", "actions"});
    if (!left_out.empty())
      notices_.push_back(fmt::format("The image lacks {}, so these operations are left out: {}",
                                     fmt::join(programs, " and "), fmt::join(left_out, ", ")));
  }

  runner::Runner& runner_;
  Notices& notices_;
  Table& tree_;
  const scenario::Scenario& read_;
  std::string program_;
  std::vector<NodeId> nodes_;
  Table shipped_;
};

}  // namespace

/// Of several known servers, the one with most nodes counts.
bool add_requests_of_known_server(runner::Runner& runner, Notices& notices, Table& tree,
                                  const scenario::Scenario& read,
                                  const std::vector<measure::Programs::Service>& services, bool is_silent) {
  std::map<std::string, std::vector<NodeId>> known;
  for (NodeId node = 0; node < services.size(); ++node)
    if (scenario::server_of(read.programs, node).container && !services[node].tcp.empty() &&
        asking_of(services[node].program))
      known[services[node].program].push_back(node);
  const auto most = std::ranges::max_element(known, {}, [](const auto& each) { return each.second.size(); });
  return most != known.end() && most->second.size() > 1 &&
         Recognition(runner, notices, tree, read, most->first, most->second).add(services, is_silent);
}

}  // namespace hearsay::describing
