#include "scenario/scenario.hpp"

#include <algorithm>
#include <array>
#include <ranges>
#include <tuple>

#include "base/random.hpp"
#include "scenario/fault_times.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/stretch.hpp"

namespace hearsay::scenario {
namespace {

bool requests(const Scenario& scenario, MetricId metric) {
  return std::ranges::any_of(scenario.expectations,
                             [metric](const Expectation& each) { return each.condition.metric == metric; });
}

auto all_selectors(auto& fault) {
  std::vector all = {&fault.from, &fault.to, &fault.opened_by};
  for (auto& [name, value] : fault.parameters) {
    if (auto* selector = std::get_if<Selector>(&value)) all.push_back(selector);
    if (auto* pairs = std::get_if<std::vector<PartitionSides>>(&value))
      for (auto& sides : *pairs) all.insert(all.end(), {&sides.a, &sides.b});
  }
  return all;
}

}  // namespace

std::vector<Selector*> selectors_in(Fault& fault) { return all_selectors(fault); }
std::vector<const Selector*> selectors_in(const Fault& fault) { return all_selectors(fault); }

bool names_initiator(const Fault& fault) {
  return std::ranges::contains(selectors_in(fault), Selector::Kind::initiator, &Selector::kind);
}

std::set<std::string> roles_in(const Fault& fault) {
  std::set<std::string> roles = {fault.role};
  for (const Selector* selector : selectors_in(fault)) roles.insert(selector->role);
  roles.erase("");
  return roles;
}

Expectation expectation_that(std::string that, const Location& where, const std::vector<std::string>& faults,
                             std::span<const MetricSpec* const> metrics) {
  Condition condition = parse_condition(that, where, faults, metrics);
  return {.that = std::move(that), .where = where, .condition = std::move(condition)};
}

Expectation expectation_of_none(const MetricSpec& metric) {
  return expectation_that(metric.expectation(), {}, {}, std::array{&metric});
}

Expectation expectation_of_absence(const std::string& signature) {
  return {.that = "absent: " + signature,
          .where = {},
          .condition = {.metric = MetricId::signature,
                        .field = signature,
                        .fault = "",
                        .within = {},
                        .comparison = CompareOp::equal}};
}

const Expectation* expectation_on(std::string_view metric, const Scenario& scenario) {
  const auto found = std::ranges::find_if(scenario.expectations, [metric](const Expectation& each) {
    return each.condition.spec != nullptr && each.condition.spec->name == metric;
  });
  return found == scenario.expectations.end() ? nullptr : &*found;
}

bool is_regression_test(const Scenario& scenario) { return requests(scenario, MetricId::signature); }

bool expects_recovery(const Scenario& scenario) { return requests(scenario, MetricId::recovery); }
bool expects_convergence(const Scenario& scenario) {
  return requests(scenario, MetricId::converged) || requests(scenario, MetricId::staleness);
}

void set_seed(Scenario& scenario, std::uint64_t seed) {
  undo_stretch(scenario);
  scenario.seed = seed;
  for (Fault& fault : scenario.faults) {
    if (!fault.spread) continue;
    fault.window = fault.spread->earliest;
    if (seed == scenario.run.exact_seed) continue;
    const RandomBlock drawn = RandomKey(seed, "times").with(fault.name).block(0, 0, 0, 0);
    const auto within = [](Duration max, std::uint32_t draw) {
      return static_cast<Duration>(scaled(static_cast<std::uint64_t>(max / kMillisecond) + 1, draw)) *
             kMillisecond;
    };
    const Duration later = within(fault.spread->at, drawn[0]);
    fault.window.at += later;
    if (fault.window.length != kNever)
      fault.window.length += within(fault.spread->length, drawn[1]) - (fault.spread->keeps_end ? later : 0);
  }
  apply_stretch(scenario);
}

std::vector<std::string*> commands_in(Scenario& scenario) {
  if (scenario.programs.command.empty()) return {};
  std::vector<std::string*> all = {&scenario.programs.command};
  for (Group& group : scenario.programs.groups) all.push_back(&group.command);
  for (Fault& fault : scenario.faults)
    for (auto& [name, value] : fault.parameters)
      if (auto* const text = std::get_if<std::string>(&value);
          text != nullptr && text == fault.traits().command)
        all.push_back(text);
  return all;
}

std::string what_runs(const Scenario& scenario) {
  if (scenario.programs.command.empty()) return "world " + scenario.world;
  return scenario.programs.server ? "servers" : "Maelstrom programs";
}

bool has_members(const Scenario& scenario) {
  return scenario.programs.server && scenario.programs.server->members;
}

bool repeats_faults_on_servers(const Scenario& scenario) {
  return scenario.programs.server &&
         std::ranges::any_of(scenario.faults, [](const Fault& fault) { return fault.window.every != 0; });
}

Duration period_of_members(const Scenario& scenario) {
  Duration longest = 0;
  for (const Server* server : servers_in(scenario.programs))
    if (server->members) longest = std::max(longest, server->members->every);
  return longest;
}

bool has_one_process(const Scenario& scenario) {
  return scenario.programs.server && scenario.programs.server->one_process;
}

bool has_one_host(const Scenario& scenario) {
  return scenario.programs.server && scenario.programs.server->one_host;
}

bool has_partial_views(const Scenario& scenario) {
  return has_members(scenario) && scenario.programs.server->members->is_partial;
}

bool has_background_traffic(const Scenario& scenario) { return scenario.programs.server.has_value(); }

bool knows_only_listed_peers(const ProgramConfig& programs) {
  return programs.server && !programs.server->join &&
         (starts_with_placeholder(programs, "peer") || starts_with_placeholder(programs, "count"));
}

std::vector<const RequestSpecs::value_type*> requested_actions(const Scenario& scenario) {
  std::vector<const RequestSpecs::value_type*> all;
  for (const Server* server : servers_in(scenario.programs))
    for (const RequestSpecs::value_type& action : server->actions)
      if (std::ranges::any_of(scenario.faults, [&](const Fault& step) {
            return step.effect == Effect::requests && step.has("do") && action_of(step) == action.first;
          }))
        all.push_back(&action);
  return all;
}

Duration recovery_period_for_bounds(const Scenario& scenario, Duration usual) {
  constexpr Duration kResponseTime = 10 * kSecond;
  Duration longest = 0;
  for (const RequestSpecs::value_type* action : requested_actions(scenario))
    longest = std::max(longest, action->second.within);
  for (const Server* server : servers_in(scenario.programs))
    for (const auto& [name, ask] : server->invariants) longest = std::max(longest, ask.within);
  return std::clamp(longest + kResponseTime, usual, kLongest);
}

bool has_restart_policy(const ProgramConfig& programs) {
  return std::ranges::any_of(servers_in(programs),
                             [](const Server* each) { return each->restart != RestartPolicy::never; });
}

bool depends_on_first_node(const ProgramConfig& programs) {
  return starts_with_placeholder(programs, "first") ||
         (programs.server && programs.server->write && programs.server->write->on_first);
}

bool starts_with_placeholder(const ProgramConfig& programs, std::string_view word) {
  if (!programs.server) return false;
  std::vector<std::string_view> texts = {programs.command};
  texts.append_range(programs.environment);
  for (const Group& group : programs.groups) {
    texts.emplace_back(group.command);
    texts.append_range(group.environment);
  }
  for (const Server* server : servers_in(programs)) {
    for (const auto& [name, text] : server->files) texts.emplace_back(text);
    if (server->setup && !server->join) texts.insert(texts.end(), {server->setup->text, server->setup->body});
  }
  return std::ranges::any_of(texts, [word](std::string_view text) {
    return std::ranges::contains(words_in_braces(text, true), word);
  });
}

std::string_view form_of_read(const Scenario& scenario) {
  constexpr std::array<std::string_view, 6> kForms = {"run", "http", "send", "log", "wire", "stdin"};
  const std::optional<Server>& server = scenario.programs.server;
  return server && server->read ? kForms.at(static_cast<std::size_t>(server->read->form)) : "";
}

std::vector<std::string> names(const std::vector<Fault>& faults) {
  return faults | std::views::transform(&Fault::name) | std::ranges::to<std::vector>();
}

Tick PublishConfig::time_of(std::uint64_t number) const {
  const auto on_schedule = [&](std::uint64_t extras) {
    return static_cast<Tick>(number - extras) * interval;
  };
  // Finds how many of the first `number` versions use an extra time. As i grows, `extra[i]` rises and
  // `on_schedule(i)` falls, so a binary search works.
  const auto indices = std::views::iota(std::uint64_t{0}, std::min<std::uint64_t>(extra.size(), number));
  const auto taken = static_cast<std::uint64_t>(
      std::ranges::partition_point(indices, [&](std::uint64_t i) { return extra[i] < on_schedule(i); }) -
      indices.begin());
  return std::max(on_schedule(taken), taken == 0 ? 0 : extra[taken - 1]);
}

Tick last_deadline(const Scenario& scenario) {
  const PublishConfig& publish = scenario.publish;
  if (publish.versions == kEndless) return kNever;
  Tick last = publish.time_of(publish.versions);
  if (scenario.programs.server)
    for (const Fault& fault : scenario.faults)
      last = std::max(last, latest_end(fault, scenario.cluster.nodes, scenario.programs.start_within));
  return std::max(last + publish.deadline, scenario.run.length);
}

Tick settles_from(const Scenario& scenario) {
  const PublishConfig& publish = scenario.publish;
  return std::max(publish.time_of(publish.versions + 1), scenario.run.length) - scenario.run.settle;
}

bool same_rule(const Fault& a, const Fault& b) {
  const auto said = [](const Fault& fault) {
    return std::tie(fault.name, fault.kind, fault.from, fault.to, fault.window, fault.limit, fault.ramp,
                    fault.parameters, fault.protocol, fault.port, fault.opened_by);
  };
  return said(a) == said(b);
}

}  // namespace hearsay::scenario
