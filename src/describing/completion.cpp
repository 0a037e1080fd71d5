#include "describing/completion.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "describing/calm_run.hpp"
#include "describing/recognition.hpp"
#include "describing/services.hpp"
#include "programs/drafting/first_look.hpp"
#include "programs/images/image.hpp"
#include "runner/load.hpp"
#include "scenario/compose/service.hpp"
#include "scenario/fault_writer.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/written.hpp"

namespace hearsay::describing {
namespace {

using Services = std::vector<measure::Programs::Service>;

std::vector<NodeId> nodes_with_images(const scenario::Scenario& read) {
  std::vector<NodeId> all;
  for (NodeId node = 0; node < read.cluster.nodes; ++node)
    if (scenario::server_of(read.programs, node).container) all.push_back(node);
  return all;
}

const scenario::Container& container_of(const scenario::Scenario& read, NodeId node) {
  return scenario::server_of(read.programs, node).container.value();
}

bool has_requests(const scenario::Server& server) {
  return server.members || server.write || server.agree ||
         server.invariants.size() > server.invariants.count(std::string(scenario::kHealthcheck));
}

void add_healthcheck_of(const images::Image& image, scenario::Table& service) {
  const scenario::Node invariant = scenario::compose::invariant_of_health(image.healthcheck, {image.name});
  if (invariant.as<bool>() == nullptr)
    service.table_at("invariants").set_missing(std::string(scenario::kHealthcheck), invariant.value);
}

void tell_of_missing_healthchecks(Notices& notices, scenario::Table& tree, const scenario::Scenario& read) {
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
        if (!is_written && (check == nullptr || check->node.as<bool>() != nullptr))
          notices.push_back(printable(
              fmt::format("{}: {} has no healthcheck, so Docker would not start a service that waits "
                          "until it is healthy. Hearsay waits until it is ready",
                          read.file, name)));
      }
}

/// Returns 0 if it has none.
std::uint16_t lasting_port_of(const measure::Programs::Service& service, NodeId node) {
  for (const std::set<std::uint16_t>* ports : {&service.tcp, &service.udp})
    if (const auto port = std::ranges::find_if_not(
            *ports, [node](std::uint16_t each) { return drafting::is_chosen_by_chance(each, node); });
        port != ports->end())
      return *port;
  return 0;
}

std::string name_of_service(const scenario::Scenario& read, NodeId node) {
  const scenario::Group* const group = scenario::group_of(read.programs, node);
  return group != nullptr && !group->name.empty() ? group->name : scenario::name_of_node(node);
}

/// Says which node is which service, and what the first run has shown of it. `services` is empty if that run
/// failed.
void tell_of_services(Notices& notices, const scenario::Scenario& read, const Services& services) {
  std::vector<std::string> all;
  for (const NodeId node : nodes_with_images(read))
    all.push_back(fmt::format("node {} is {}{}", node, name_of_service(read, node),
                              services.empty()               ? ""
                              : services[node].has_finished  ? " (a job, since it exits with 0)"
                              : !services[node].is_addressed ? " (no other node talks to it by itself)"
                                                             : ""));
  if (read.programs.groups_differ)
    notices.push_back(printable(fmt::format("{}: {}", read.file, fmt::join(all, ", "))));
}

bool is_silent(const Services& services) {
  return std::ranges::none_of(services, [](const auto& each) {
    return each.has_crashed || (each.is_addressed && !each.has_finished);
  });
}

[[noreturn]] void refuse_silence(const scenario::Scenario& read) {
  std::set<std::string> names;
  for (const NodeId node : nodes_with_images(read))
    names.insert(images::image_named(container_of(read, node).image).name);
  throw CannotRun(
      printable(fmt::format("the containers of {} sent each other no packet in a run without faults, so they "
                            "form no cluster. Do their "
                            "commands or variables name their peers?",
                            fmt::join(names, ", "))));
}

void note_job(scenario::Table& service) {
  service.set("member", false);
  for (const char* const key :
       {"write", "read", "agree", "invariants", "roles", "actions", "setup", "ready", "identity"})
    service.set(key, false);
}

/// A job cannot answer requests, so the first look makes none but the healthcheck.
void keep_only_the_start(scenario::Table& service) {
  for (const char* const key : {"write", "delete", "read", "members", "agree", "roles", "actions", "remove",
                                "join", "leave", "setup", "owned"})
    service.erase(key);
  std::erase_if(service.table_at("invariants").members,
                [](const scenario::Member& each) { return each.key != scenario::kHealthcheck; });
}

void add_what_a_run_shows(runner::Runner& runner, Notices& notices, scenario::Table& tree,
                          const scenario::Scenario& read) {
  scenario::Table bare = tree;
  for (NodeId node = 0; node < read.cluster.nodes; ++node)
    for (scenario::Table* const table : {&bare.table_at("nodes"), &table_of_node(bare, read, node)})
      if (scenario::server_of(read.programs, node).container) keep_only_the_start(*table);
  const auto look = [&](const std::string& length) {
    // Values that only the requests use are no mistake once a setting has changed [nodes].
    const std::vector<std::string> settings = {
        "clients.quiet=1s", "run.length=" + length,
        "nodes.hangs_after=" + format_duration(read.programs.hangs_after)};
    try {
      return outcome_of_one_run(runner, runner::load_text(without_faults(bare), read.file, settings))
          .programs.value()
          .traffic.services;
    } catch (const CannotRun&) {
      tell_of_services(notices, read, {});
      throw;
    }
  };
  const auto may_still_end = [](const measure::Programs::Service& each) {
    return !each.has_finished && !each.has_crashed && each.tcp.empty() && each.udp.empty();
  };
  Services services = look("1m");
  if (std::ranges::any_of(services, may_still_end)) services = look("5m");
  tell_of_services(notices, read, services);
  for (const NodeId node : nodes_with_images(read)) {
    scenario::Table& service = table_of_node(tree, read, node);
    const bool is_job = container_of(read, node).is_job.value_or(services.at(node).has_finished);
    service.table_at("container").set_missing("job", is_job);
    service.table_at("container").set("first_run", false);
    if (is_job) note_job(service);
    if (const std::uint16_t port = lasting_port_of(services[node], node);
        port != 0 && tree.table_at("nodes").find("port") == nullptr)
      service.set_missing("port", std::int64_t{port});
  }
  if (has_requests(read.programs.server.value())) return;
  if (add_requests_of_known_server(runner, notices, tree, read, services, is_silent(services))) return;
  if (is_silent(services)) refuse_silence(read);
  notices.push_back(
      "Hearsay judges only crashes, hangs, restart loops, healthchecks, storms and islands. It does not see "
      "whether nodes agree on their members, or whether writes arrive. A description that has \"members\", "
      "or \"write\" and \"read\", adds that; `hearsay init` drafts one from a compose file");
}

}  // namespace

Completion complete(runner::Runner& runner, scenario::Table tree, const scenario::Scenario& read) {
  const std::vector<NodeId> nodes = nodes_with_images(read);
  const bool is_complete =
      std::ranges::none_of(nodes, [&](NodeId node) { return container_of(read, node).needs_first_run; });
  for (const NodeId node : nodes) {
    const images::Image& image = images::image_named(container_of(read, node).image);
    scenario::Table& service = table_of_node(tree, read, node);
    (service.find("image") != nullptr ? service : tree.table_at("nodes")).find("image")->node.value =
        scenario::node_of(image.pinned()).value;
    if (!is_complete) add_healthcheck_of(image, service);
  }
  if (is_complete) return {tree};
  Notices notices;
  tell_of_missing_healthchecks(notices, tree, read);
  if (const scenario::Server& all = read.programs.server.value(); !all.one_host)
    tree.table_at("nodes").set_missing("subnet", scenario::node_of("172.18.0.0/16").value);
  try {
    add_what_a_run_shows(runner, notices, tree, read);
  } catch (const CannotRun& error) {
    return {tree, notices, error.what()};
  }
  return {tree, notices};
}

}  // namespace hearsay::describing
