#include "discovery/completion.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "discovery/drafting/initial_probe.hpp"
#include "discovery/fault_free_run.hpp"
#include "discovery/recognition.hpp"
#include "runner/load.hpp"
#include "scenario/compose/networks.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/groups.hpp"
#include "scenario/load.hpp"
#include "scenario/mount_date.hpp"
#include "scenario/old_formats.hpp"
#include "scenario/written.hpp"

namespace hearsay::discovery {
namespace {

using Notices = std::vector<std::string>;

bool has_requests(const scenario::Server& server) {
  return server.members || server.write || server.agree ||
         server.invariants.size() > server.invariants.count(std::string(scenario::kHealthcheck));
}

void set_date_and_addresses(CompletedDescription& done, const scenario::Scenario& read) {
  scenario::Table& nodes = done.tree.table_at("nodes");
  const auto is_composed = [&](const char* key) {
    return nodes.find(key) != nullptr && scenario::is_yaml(nodes.find(key)->where.file);
  };
  if (!read.programs.server.value().one_host)
    nodes.set_missing("subnet", scenario::node_of(scenario::compose::kUsualSubnet).value);
  if (scenario::is_kept_by_release_07(done.tree, read)) {
    if (is_composed("subnet"))
      nodes.set_text("subnet", scenario::has_fixed_addresses(read.programs)
                                   ? nodes.table_at("subnet")["network"].text()
                                   : scenario::compose::kUsualSubnet);
  } else if (is_composed("group") && nodes.find("date") == nullptr) {
    nodes.set_text("date", scenario::kDateOfMounts);
    if (const std::optional<scenario::Date> date = scenario::date_after_mounts(nodes))
      done.notices.push_back(
          fmt::format("The clocks start at {} UTC, after the newest mounted file", date->text));
  }
}

/// Checks that each service which another one waits for (`service_healthy`) has a healthcheck, and throws
/// `CannotRun` if not. A healthcheck that the description turns off only causes a notice, since Docker would
/// still run it.
void check_awaited_healthchecks(Notices& notices, scenario::Table& tree, const scenario::Scenario& read) {
  for (const NodeId node : nodes_with_images(read))
    for (const auto& [name, dependency] : container_of(read, node).dependencies)
      for (const NodeId other : nodes_with_images(read)) {
        if (dependency != scenario::Dependency::healthy ||
            !scenario::selects(read.programs.names.at(name), other))
          continue;
        scenario::Table service = table_of_node(tree, read, other);
        const scenario::Member* const check = service.table_at("invariants").find(scenario::kHealthcheck);
        const bool is_written = scenario::server_of(read.programs, other)
                                    .invariants.contains(std::string(scenario::kHealthcheck));
        if (is_written) continue;
        if (check == nullptr)
          throw CannotRun(printable(fmt::format(
              R"({} has no healthcheck, so Docker would not start a service that waits until it is healthy. Give it a "healthcheck", or wait for service_started)",
              name)));
        if (check->node.is<bool>())
          notices.push_back(printable(
              fmt::format("{}: the healthcheck of {} is turned off, so Hearsay only waits until it is ready",
                          read.file, name)));
      }
}

/// Returns a port of the service that is not ephemeral, preferring TCP. Returns 0 if there is none.
std::uint16_t stable_port_of(const metrics::ProgramResult::Service& service, NodeId node) {
  for (const std::set<std::uint16_t>* ports : {&service.tcp, &service.udp})
    if (const auto port = std::ranges::find_if_not(
            *ports, [node](std::uint16_t each) { return drafting::is_ephemeral_port(each, node); });
        port != ports->end())
      return *port;
  return 0;
}

/// Adds a notice that says which compose service each node is, and what the first fault-free run of the
/// containers showed about it. `services` is empty if that run failed.
void report_services(Notices& notices, const scenario::Scenario& read, const Services& services) {
  std::vector<std::string> all;
  for (const NodeId node : nodes_with_images(read))
    all.push_back(fmt::format("node {} is {}{}", node, name_of_service(read, node),
                              services.empty()                 ? ""
                              : services[node].has_finished    ? " (a job, since it exits with 0)"
                              : services[node].senders.empty() ? " (no other node talks to it by itself)"
                                                               : ""));
  if (read.programs.groups_differ)
    notices.push_back(printable(fmt::format("{}: {}", read.file, fmt::join(all, ", "))));
}

/// Whether no container crashed, and no long-running container received a packet from another node.
bool is_silent(const Services& services) {
  return std::ranges::none_of(services, [](const auto& each) {
    return each.has_crashed || (!each.senders.empty() && !each.has_finished);
  });
}

[[noreturn]] void refuse_silence(const scenario::Scenario& read) {
  std::set<std::string> names;
  for (const NodeId node : nodes_with_images(read))
    names.insert(container_of(read, node).image.substr(0, container_of(read, node).image.rfind('#')));
  throw CannotRun(
      printable(fmt::format("the containers of {} sent each other no packet in a run without faults, so they "
                            "form no cluster. Do their "
                            "commands or variables name their peers?",
                            fmt::join(names, ", "))));
}

/// Marks a service as a one-off job: it is not a cluster member, and gets no requests.
void mark_as_job(scenario::Table& service) {
  service.set("member", false);
  for (const char* const key :
       {"write", "read", "agree", "invariants", "roles", "actions", "setup", "ready", "identity"})
    service.set(key, false);
}

/// Removes all requests from a service except its healthcheck, for the first fault-free run. Before that run,
/// it is unknown whether the service is a server, or a job that exits and so cannot respond.
void remove_requests(scenario::Table& service) {
  for (const char* const key : {"write", "delete", "read", "members", "agree", "roles", "actions", "remove",
                                "join", "leave", "setup", "owned"})
    service.erase(key);
  std::erase_if(service.table_at("invariants").members,
                [](const scenario::Member& each) { return each.key != scenario::kHealthcheck; });
}

/// Replaces a misleading validation error with its real cause. If the nodes do not form a cluster,
/// `recognize` adds none of the known server's writes or operations, and `tree` is then invalid if it relies
/// on them. So if `tree` is invalid and the cluster does not form, this throws `CannotRun` with the reason
/// why it does not form.
void refuse_if_invalid_and_unformed(runner::Runner& runner, const scenario::Table& tree) {
  const std::string within = "nodes.start_within=2m";
  try {
    runner::load_text(scenario::to_toml(tree), "the scenario", {within});
  } catch (const InputError&) {
    if (const TrialResult trouble = try_description(runner, without_faults(tree), {"run.length=10s", within});
        !trouble.has_run() && !trouble.writes_fail)
      throw CannotRun(trouble.why);
  }
}

/// Runs the containers for the first time, without faults or requests. Records each service's port, and
/// whether it is a job that exits. Then tries to recognize a known server.
void add_first_run_results(runner::Runner& runner, CompletedDescription& done, const scenario::Scenario& read,
                           const HasProgram& has_program) {
  scenario::Table& tree = done.tree;
  Notices& notices = done.notices;
  scenario::Table bare = tree;
  for (NodeId node = 0; node < read.cluster.nodes; ++node)
    for (scenario::Table* const table : {&bare.table_at("nodes"), &table_of_node(bare, read, node)})
      if (scenario::server_of(read.programs, node).container) remove_requests(*table);
  const auto look = [&](const std::string& length) {
    try {
      return services_after(runner, bare, read, length);
    } catch (const CannotRun&) {
      report_services(notices, read, {});
      throw;
    }
  };
  const auto may_still_end = [](const metrics::ProgramResult::Service& each) {
    return !each.has_finished && !each.has_crashed && each.tcp.empty() && each.udp.empty();
  };
  Services services = look("1m");
  if (std::ranges::any_of(services, may_still_end)) services = look("5m");
  report_services(notices, read, services);
  for (const NodeId node : nodes_with_images(read)) {
    scenario::Table& service = table_of_node(tree, read, node);
    const bool is_job = container_of(read, node).is_job.value_or(services.at(node).has_finished);
    service.table_at("container").set_missing("job", is_job);
    service.table_at("container").set("first_run", false);
    if (is_job) mark_as_job(service);
    if (const std::uint16_t port = stable_port_of(services[node], node);
        port != 0 && tree.table_at("nodes").find("port") == nullptr)
      service.set_missing("port", std::int64_t{port});
  }
  if (has_requests(read.programs.server.value())) return;
  const RecognitionLevel known = recognize(runner, done, read, {services, is_silent(services), has_program});
  if (known == RecognitionLevel::with_checks) refuse_if_invalid_and_unformed(runner, tree);
  if (known == RecognitionLevel::without_checks)
    notices.emplace_back(
        R"(The containers run a known server, but fewer than two of them answer its requests for a cluster. If they need a password, give it in "login" or "headers" of a description)");
  if (known != RecognitionLevel::with_checks && is_silent(services)) refuse_silence(read);
}

}  // namespace

CompletedDescription complete(runner::Runner& runner, CompletedDescription done,
                              const scenario::Scenario& read, const HasProgram& has_program) {
  if (std::ranges::none_of(nodes_with_images(read),
                           [&](NodeId node) { return container_of(read, node).needs_first_run; }))
    return done;
  set_date_and_addresses(done, read);
  try {
    check_awaited_healthchecks(done.notices, done.tree, read);
    add_first_run_results(runner, done, read, has_program);
  } catch (const CannotRun& error) {
    done.refusal = error.what();
  }
  return done;
}

}  // namespace hearsay::discovery
