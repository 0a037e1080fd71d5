#include "discovery/recognition.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "discovery/candidate.hpp"
#include "discovery/fault_free_run.hpp"
#include "discovery/probes.hpp"
#include "discovery/shipped.hpp"
#include "scenario/groups.hpp"
#include "scenario/secret_references.hpp"

namespace hearsay::discovery {
namespace {

using scenario::Member;
using scenario::Table;
using Keys = std::vector<std::string>;

/// Adds the requests of one `ServerCandidate` to a description, and tests them in fault-free runs. It works
/// on a copy of the tree, which `finish` writes back.
class Recognition {
 public:
  Recognition(runner::Runner& runner, CompletedDescription& done, const scenario::Scenario& read,
              const FirstRun& first, ServerCandidate server)
      : runner_(runner), done_(done), read_(read), first_(first), server_(std::move(server)) {}

  /// Adds the requests for the main cluster, the one whose membership and writes the scenario checks. Returns
  /// false, and leaves the tree unchanged, if neither can be checked.
  bool add() {
    for (NodeId node = 0; node < read_.cluster.nodes; ++node)
      if (!server_.request_tables.contains(node)) table_of_node(tree_, read_, node).set("member", false);
    add_access();
    if (first_.is_silent) form_cluster();
    if (const Keys all = {"members", "identity", "write", "read", "agree", "invariants"};
        trouble_with(all).why.empty())
      take(all);
    else
      take_one_by_one();
    if (!has("members") && !has("write")) return false;
    if (server_.shipped["nodes"]["durable"].is_false()) tree_.table_at("nodes").set_missing("durable", false);
    if (has_job() && has_formed_) tree_ = with(tree_, {"setup"});
    name_unanswered_checks();
    if (has("write") && !loses_without_faults_) add_expectations();
    done_.notices.push_back(
        fmt::format("The containers run {}, so Hearsay uses the requests for that server: {}",
                    server_.program, fmt::join(taken_, ", ")));
    if (!server_.has_refused_checks && is_everywhere("invariants") && is_everywhere("members") &&
        has("members"))
      add_operations();
    finish();
    return true;
  }

  /// Adds only the invariants, for a second cluster in the same description. A scenario has a single
  /// membership and a single kind of write, and those belong to the main cluster.
  void add_invariants() {
    add_access();
    take_if_evaluable({"invariants"});
    if (!has("invariants")) return;
    done_.notices.push_back(
        fmt::format("Other containers run {}, so Hearsay checks its invariants there", server_.program));
    finish();
  }

 private:
  void add_access() {
    for (const auto& [node, request_tables] : server_.request_tables)
      if (const Member* const port = request_tables.find("port");
          port != nullptr && scenario::server_of(read_.programs, node).port == 0)
        table_of_node(tree_, read_, node).put(*port);
    tree_ = with(tree_, {"values", "files", "absent", "outside", "login", "headers"});
  }

  void finish() {
    if (server_.recovery_period)
      tree_.table_at("clients").set_missing("quiet",
                                            scenario::Text{format_duration(*server_.recovery_period), {}});
    scenario::conceal_secrets(tree_);
    for (const auto& [node, request_tables] : server_.request_tables)
      refer_to_mounted_passwords(tree_, read_, server_.shipped, node);
    done_.tree = std::move(tree_);
    done_.caveats.append_range(server_.caveats);
  }

  bool has(const char* key) const { return std::ranges::contains(taken_, key); }
  std::ptrdiff_t nodes_with(std::string_view key) const {
    return std::ranges::count_if(server_.request_tables,
                                 [key](const auto& each) { return each.second.find(key) != nullptr; });
  }
  bool is_everywhere(std::string_view key) const {
    return nodes_with(key) == std::ssize(server_.request_tables);
  }

  bool has_job() const {
    return std::ranges::any_of(first_.services, &metrics::ProgramResult::Service::has_finished);
  }

  void name_unanswered_checks() {
    for (const char* const key : {"members", "write", "agree"})
      if (server_.shipped.table_at("nodes").find(key) != nullptr && !is_everywhere(key))
        done_.notices.push_back(fmt::format(
            "The usual {} of {} is left out on {} of {} nodes: its port is closed, it needs a password, or "
            "their configuration does not allow it. A password from \"secrets\" needs \"login\" or "
            "\"headers\" in a description",
            quote(key), server_.program, std::ssize(server_.request_tables) - nodes_with(key),
            server_.request_tables.size()));
  }

  /// Returns `tree` with the known server's `keys` added to each of its nodes. What the tree already has
  /// takes precedence.
  Table with(Table tree, const Keys& keys) const {
    for (const auto& [node, request_tables] : server_.request_tables)
      for (const std::string& key : keys) {
        const Member* const member = request_tables.find(key);
        if (member == nullptr) continue;
        Table added = {{*member}};
        Table& service =
            key == "absent" || key == "outside" ? tree.table_at("nodes") : table_of_node(tree, read_, node);
        scenario::merge_nodes(added, std::move(service));
        service = std::move(added);
      }
    return tree;
  }

  TrialResult trouble_with(const Keys& keys) {
    return try_description(runner_, without_faults(with(tree_, keys)),
                           {"run.length=10s", "nodes.start_within=2m"});
  }

  void take(const Keys& keys) {
    tree_ = with(tree_, keys);
    std::ranges::copy_if(keys, std::back_inserter(taken_),
                         [this](const std::string& key) { return nodes_with(key) > 0; });
  }

  /// Adds the known server's `setup`, which joins the nodes. Returns false if it has none, or if it was added
  /// before.
  bool form_cluster() {
    if (nodes_with("setup") == 0 || std::exchange(has_setup_, true)) return false;
    tree_ = with(tree_, {"setup"});
    done_.caveats.emplace_back("The containers form no cluster by themselves, so Hearsay has joined them");
    return true;
  }

  /// Tries `keys` in a run, and adds them even if a check fails. They are left out, with a notice, only if
  /// the run could not evaluate them, for example because the expected log lines are missing.
  TrialResult take_if_evaluable(const Keys& keys) {
    if (nodes_with(keys.front()) == 0) return {};
    TrialResult trouble = trouble_with(keys);
    if (trouble.has_run() || trouble.writes_fail)
      take(keys);
    else
      done_.notices.push_back(
          fmt::format("The containers run {}, but its usual {} does not work here, and is left out: {}",
                      server_.program, quote(keys.front()), trouble.why));
    return trouble;
  }

  /// Adds the requests one at a time, after a run with all of them has failed. If the cluster does not form,
  /// `members` is kept, so that the user's actual run reports which node is missing. Hearsay may join the
  /// nodes itself, but not if some container exits when finished (a job), since joining them may be that
  /// container's purpose.
  void take_one_by_one() {
    if (nodes_with("members") > 0 && take_if_evaluable({"identity"}).has_run()) {
      take({"members"});
      has_formed_ =
          trouble_with({}).has_run() || (!has_job() && form_cluster() && trouble_with({}).has_run());
      if (!has_formed_) {
        if (has_job() && !has_setup_ && nodes_with("setup") > 0)
          done_.notices.emplace_back(
              "Hearsay does not join the servers, since the file has a job that may be meant to do that");
        done_.caveats.emplace_back(
            "The cluster did not form within 2m, so Hearsay asks only for its members. If a service belongs "
            "to another cluster, give it member = false in a description");
        return;
      }
    }
    take_if_evaluable({"agree"});
    const TrialResult trouble = take_if_evaluable({"invariants"});
    if (const auto name = server_.shipped.find_text("formed_by");
        name != nullptr && trouble.requests.contains(name->text))
      throw CannotRun("the nodes know each other, but form no cluster that serves. Without any fault, " +
                      trouble.why);
    loses_without_faults_ = take_if_evaluable({"write", "read"}).bug.has_value() && !trouble.bug;
  }

  void add_expectations() {
    const Member* const theirs = server_.shipped.find("expect");
    if (theirs == nullptr) return;
    tree_.set_missing("expect", scenario::Array());
    auto& ours = std::get<scenario::Array>(tree_.find("expect")->node.value);
    for (const scenario::Node& each : theirs->node.array()) {
      const std::string& that = each["that"].text();
      const auto is_on_it = [&](const scenario::Expectation& own) {
        return own.source == scenario::Expectation::Source::written && own.condition.spec != nullptr &&
               own.condition.spec->name == that.substr(0, that.find(' '));
      };
      if (std::ranges::none_of(read_.expectations, is_on_it)) ours.push_back(each);
    }
  }

  /// Adds the operations (`join`, `leave`, `remove`, roles and actions) without trying them, since they would
  /// change the cluster. An operation that runs a command is left out unless the image has that program, and
  /// the nodes use the default port without credentials.
  void add_operations() {
    std::set<std::string> programs;
    std::set<std::string> left_out;
    const auto cannot_run = [&](const Member& request) {
      const auto run = request.node.table().find_text("run");
      const std::string program = run == nullptr ? "" : run->text.substr(0, run->text.find(' '));
      if (run == nullptr ||
          (server_.is_as_shipped && std::ranges::all_of(server_.request_tables, [&](const auto& each) {
             return first_.has_program(each.first, program);
           })))
        return false;
      programs.insert(program);
      left_out.insert(request.key);
      return true;
    };
    for (auto& [node, request_tables] : server_.request_tables) {
      std::erase_if(request_tables.members, cannot_run);
      std::erase_if(request_tables.table_at("actions").members, cannot_run);
    }
    tree_ = with(tree_, {"join", "leave", "remove", "roles", "actions"});
    if (!left_out.empty())
      done_.notices.push_back(
          fmt::format("{}, so these operations are left out: {}",
                      server_.is_as_shipped ? fmt::format("The image lacks {}", fmt::join(programs, " and "))
                                            : "The servers have their own ports or a password",
                      fmt::join(left_out, ", ")));
  }

  runner::Runner& runner_;
  CompletedDescription& done_;
  const scenario::Scenario& read_;
  const FirstRun& first_;
  ServerCandidate server_;
  Table tree_ = done_.tree;
  Keys taken_;
  bool has_setup_ = false;
  bool has_formed_ = true;
  // Whether a run without faults failed the checks of `write` and `read`. The expectations of the known
  // server's description are then not added, since they may turn a lost write into a mere warning.
  bool loses_without_faults_ = false;
};

/// Groups the cluster members by the known program that they run. Returns the groups that have at least two
/// nodes, largest first.
std::vector<std::vector<NodeId>> nodes_of_known_programs(const scenario::Scenario& read,
                                                         const Services& services) {
  std::map<std::string_view, std::vector<NodeId>> known;
  for (const NodeId node : nodes_with_images(read))
    if (const auto servers = servers_for_process(services.at(node).program);
        !servers.empty() && !services[node].tcp.empty() && scenario::server_of(read.programs, node).is_member)
      known[servers.front()->runs].push_back(node);
  std::vector<std::vector<NodeId>> all;
  for (const auto& [program, nodes] : known)
    if (nodes.size() > 1) all.push_back(nodes);
  std::ranges::stable_sort(all, std::greater(), &std::vector<NodeId>::size);
  return all;
}

/// Adds a warning for each container that was taken for a job because it exited with 0, but that has the
/// servers' `image` and received no packets. It may really be a server that exited because of a bad option.
void flag_idle_jobs(const std::string& image, const scenario::Scenario& read, const Services& services,
                    CompletedDescription& done) {
  for (const NodeId node : nodes_with_images(read))
    if (const scenario::Container& own = container_of(read, node);
        services[node].has_finished && services[node].senders.empty() && !own.is_job && own.image == image)
      done.caveats.push_back(
          fmt::format("The service {} has the image of the servers, but exits without talking to them. "
                      "Hearsay treats it as a job",
                      name_of_service(read, node)));
}

void mark_recognized(const std::vector<NodeId>& nodes, const scenario::Scenario& read,
                     const Services& services, CompletedDescription& done) {
  const std::string program(servers_for_process(services[nodes.front()].program).front()->runs);
  for (const NodeId node : nodes)
    table_of_node(done.tree, read, node).table_at("container").set_text("recognized", program);
  flag_idle_jobs(container_of(read, nodes.front()).image, read, services, done);
}

void name_unchecked_services(const ServerCandidate& server, const scenario::Scenario& read,
                             const Services& services, CompletedDescription& done) {
  std::set<std::string> names;
  for (const NodeId node : nodes_with_images(read))
    if (!server.request_tables.contains(node) && !services[node].has_finished &&
        scenario::server_of(read.programs, node).is_member)
      names.insert(name_of_service(read, node));
  if (!names.empty())
    done.caveats.push_back(fmt::format(
        "Hearsay did not check the members or the data of {}: they do not answer the requests for {}",
        fmt::join(names, ", "), server.program));
}

void check_other_clusters(const std::vector<NodeId>& members, runner::Runner& runner,
                          CompletedDescription& done, const scenario::Scenario& read, const FirstRun& first) {
  for (const std::vector<NodeId>& nodes : nodes_of_known_programs(read, first.services))
    if (nodes != members && talk_to_each_other(nodes, first.services))
      for (const KnownServer* known : servers_for_process(first.services[nodes.front()].program))
        if (ServerCandidate server = probed(runner, done.tree, read, *known, nodes, first.services);
            server.request_tables.size() > 1)
          Recognition(runner, done, read, first, std::move(server)).add_invariants();
}

}  // namespace

RecognitionLevel recognize(runner::Runner& runner, CompletedDescription& done, const scenario::Scenario& read,
                           const FirstRun& first) {
  const std::set<NodeId> gossiping = gossiping_nodes(read, first.services);
  std::optional<CompletedDescription> unchecked;
  for (const std::vector<NodeId>& nodes : nodes_of_known_programs(read, first.services)) {
    // If these servers never talk to each other while other services do, they count as a cluster only if the
    // known server has a `setup` to join them.
    const bool are_idle = !gossiping.empty() && !talk_to_each_other(nodes, first.services);
    CompletedDescription marked = done;
    mark_recognized(nodes, read, first.services, marked);
    for (const KnownServer* known : servers_for_process(first.services[nodes.front()].program)) {
      if (are_idle && description_in_image(*known).table_at("nodes").find("setup") == nullptr) continue;
      const ServerCandidate server = probed(runner, marked.tree, read, *known, nodes, first.services);
      if (server.request_tables.size() < 2 || !Recognition(runner, marked, read, first, server).add())
        continue;
      done = std::move(marked);
      for (const NodeId node : gossiping)
        if (!std::ranges::contains(nodes, node))
          table_of_node(done.tree, read, node)
              .table_at("container")
              .set_missing("cluster", scenario::Text{first.services[node].program, {}});
      check_other_clusters(nodes, runner, done, read, first);
      name_unchecked_services(server, read, first.services, done);
      return RecognitionLevel::with_checks;
    }
    if (!talk_to_each_other(nodes, first.services))
      marked.caveats.push_back(
          fmt::format("The containers that run {} never talk to each other, so they form no cluster",
                      first.services[nodes.front()].program));
    if (are_idle)
      for (const NodeId node : nodes) table_of_node(done.tree, read, node).set("member", false);
    else if (!unchecked)
      unchecked = std::move(marked);
  }
  if (!unchecked) return RecognitionLevel::nothing;
  done = *std::move(unchecked);
  return RecognitionLevel::without_checks;
}

}  // namespace hearsay::discovery
