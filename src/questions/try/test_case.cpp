#include "questions/try/test_case.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/units.hpp"
#include "checks/flaws.hpp"
#include "checks/kinds.hpp"
#include "faults/kinds.hpp"
#include "questions/try/profile.hpp"
#include "runner/load.hpp"
#include "scenario/written.hpp"

namespace hearsay::questions {
namespace {

constexpr const char* kTried = R"(# {}
name = "{}"
seed = {}                       # another seed drops other messages

[cluster]
nodes = {}
commit = "alive"
{}
[nodes]
command = {}
{}
[publish]                      # clients send each version once, to one node
{}deadline = "{}"
{}
[network]
latency = "{}"
)";

Duration writes_end(const TestCase& test) { return test.interval * static_cast<Duration>(test.versions); }

/// When the last fault with a length heals.
Duration faults_end(const TestCase& test) {
  Duration end = 0;
  for (const PlannedFault& fault : test.faults)
    end = std::max(end, fault.at.value_or(0) + fault.length.value_or(0));
  return end;
}

std::string command_in_toml(const std::string& command) {
  constexpr std::string_view kQuotes = "'''";
  const bool is_plain = command.find(kQuotes) == std::string::npos && !command.ends_with('\'');
  return is_plain ? fmt::format("{0}{1}{0}", kQuotes, command) : scenario::toml_string(command);
}

std::string clients_in_toml(const scenario::Clients& clients, const Subject& subject) {
  std::string toml;
  if (clients.count) toml += fmt::format("count = {}\n", *clients.count);
  if (clients.reads) toml += fmt::format("reads = {}\n", *clients.reads);
  if (clients.quiet) toml += fmt::format("quiet = \"{}\"\n", format_duration(*clients.quiet));
  if (!clients.timed && subject.profile->has_clients) toml += "timed = false\n";
  if (!clients.deltas.empty()) toml += fmt::format("deltas = \"{}\"\n", clients.deltas);
  if (clients.budget) toml += fmt::format("budget = {}\n", *clients.budget);
  return toml.empty() ? "" : "\n[clients]\n" + toml;
}

std::string fault_in_toml(const PlannedFault& fault, NodeId nodes, const Subject& subject) {
  std::string toml = fmt::format("\n[[fault]]\nname = \"{}\"\nkind = \"{}\"\n{}\n", fault.name, fault.kind,
                                 fault.keys(nodes, fault.length.value_or(0)));
  if (fault.at) toml += fmt::format("at = \"{}\"\n", format_duration(*fault.at));
  if (fault.installs != PlannedFault::Installs::nothing)
    toml +=
        fmt::format("command = {}\n",
                    command_in_toml(fault.installs == PlannedFault::Installs::old_release ? subject.from
                                                                                          : subject.command));
  if (const std::string_view key = faults::kind_named(fault.kind).length_key; fault.length && !key.empty())
    toml += fmt::format("{} = \"{}\"\n", key, format_duration(*fault.length));
  return toml;
}

NodeId old_nodes_of(const TestCase& test) {
  const std::array<NodeId, 5> counts = {0, 1, std::max<NodeId>(test.nodes / 2, 1), test.nodes - 1,
                                        test.nodes};
  return counts.at(static_cast<std::size_t>(test.old));
}

/// The keys of [nodes] after its command. Those of the user's file win.
std::string nodes_in_toml(const TestCase& test, const Subject& subject) {
  std::string toml;
  if (const std::string_view speaks = subject.profile->speaks; !speaks.empty())
    toml = fmt::format("speaks = \"{}\"\nworkload = \"{}\"\n", speaks, subject.workload);
  if (!test.topology.empty() && subject.keys.find("topology") == nullptr)
    toml += fmt::format("topology = \"{}\"\n", test.topology);
  if (test.needs_virtual_time && subject.keys.find("time") == nullptr) toml += "time = \"virtual\"\n";
  if (!test.is_durable) toml += "durable = false\n";
  toml += scenario::toml_lines(subject.keys);
  if (const NodeId old = old_nodes_of(test); old > 0)
    toml += fmt::format(
        "\n[[nodes.group]]                # these begin with the old release\nnodes = \"0..{}\"\ncommand = "
        "{}\n",
        old - 1, command_in_toml(subject.from));
  return toml;
}

std::string versions_in_toml(const TestCase& test, const Subject& subject) {
  if (!subject.has_versions) return "versions = 0\n";
  const std::uint32_t keys = subject.keys_of_map.value_or(test.keys);
  return fmt::format("versions = {}\ninterval = \"{}\"\n{}", test.versions, format_duration(test.interval),
                     keys == 0 ? "" : fmt::format("keys = {}\n", keys));
}

std::string expectations_in_toml(const TestCase& test, const Subject& subject) {
  const bool has_faults = std::ranges::any_of(
      test.faults, [&](const PlannedFault& each) { return test.nodes >= each.least_nodes; });
  std::vector<scenario::Expectation> all = expectations_of(subject, has_faults, test.versions > 0);
  if (test.only_crashes_fail) {
    all.clear();
    for (const std::string_view name : subject.zero_figures)
      if (name != checks::kCrashes &&
          (test.versions > 0 || checks::figure_named(name)->story != checks::Figure::Story::version))
        all.push_back(
            {.that = fmt::format("{} == 0", name), .where = {}, .severity = scenario::Severity::warn});
  }
  std::string toml;
  for (const scenario::Expectation& each : all)
    toml += fmt::format("\n[[expect]]\nthat = {}\n{}", scenario::toml_string(each.that),
                        each.severity == scenario::Severity::warn ? "severity = \"warn\"\n" : "");
  return toml;
}

}  // namespace

PlannedFault planned(std::string_view name, const faults::Draw& draw, Duration at, Duration length) {
  const auto [kind, drawing] = faults::drawing_named(name);
  const faults::Drawing& each = *drawing;
  const auto keys = [&each, own = draw.of(name)](NodeId nodes, Duration its_length) {
    return each.keys(own, nodes, its_length);
  };
  return {.name = std::string(name),
          .kind = std::string(kind->known.declaration.name),
          .noun = std::string(each.noun),
          .keys = keys,
          .at = at,
          .length = each.has_length ? std::optional(length) : std::nullopt,
          .least_nodes = each.least_nodes,
          .maelstrom_has_it = each.maelstrom_has_it};
}

PlannedFault written(std::string name, std::string kind, std::string noun, std::string keys, Duration at,
                     std::optional<Duration> length) {
  return {std::move(name),
          std::move(kind),
          std::move(noun),
          [keys = std::move(keys)](NodeId, Duration) { return keys; },
          at,
          length};
}

bool TestCase::rolls() const {
  return std::ranges::any_of(
      faults, [](const PlannedFault& each) { return each.installs != PlannedFault::Installs::nothing; });
}

bool TestCase::has_late_nodes() const {
  return std::ranges::any_of(faults, [](const PlannedFault& each) {
    return faults::kind_named(each.kind).known.effect == faults::Effect::joins;
  });
}

Duration busy_until(const TestCase& test) {
  const bool is_endless = std::ranges::any_of(test.faults, [](const auto& fault) { return !fault.length; });
  return std::max({faults_end(test), test.length, writes_end(test) + (is_endless ? test.deadline : 0)});
}

Duration length_of_run(const TestCase& test) { return std::max(test.length, faults_end(test)); }

std::uint64_t size_of(const TestCase& test) {
  constexpr Duration kToSettle = 30 * kSecond;
  return static_cast<std::uint64_t>((busy_until(test) + kToSettle) / kSecond) * test.nodes + test.versions;
}

TestCase quarter_of(TestCase test) {
  const auto shorten = [](Duration& time) {
    time = (time / 4 + kMillisecond - 1) / kMillisecond * kMillisecond;
  };
  test.versions = (test.versions + 3) / 4;
  shorten(test.length);
  for (PlannedFault& fault : test.faults)
    for (std::optional<Duration>* time : {&fault.at, &fault.length})
      if (*time) shorten(**time);
  return test;
}

void aim_at_timeout(TestCase& test, Duration timeout) {
  const Duration before = faults_end(test);
  for (PlannedFault& fault : test.faults)
    if (fault.of_timeout > 0)
      fault.length =
          std::max<Duration>(
              static_cast<Duration>(static_cast<double>(timeout) * fault.of_timeout) / kMillisecond, 1) *
          kMillisecond;
  const Duration later = std::max<Duration>(faults_end(test) - before, 0);
  test.length += later;
  if (test.versions == 0 || test.interval == 0) return;
  // Dense writes must not go on through a long timeout: the run would no longer be short.
  constexpr Duration kMostWrites = 200;
  const Duration writing = static_cast<Duration>(test.versions) * test.interval + later;
  if (later > 0) test.interval = std::max(test.interval, writing / kMostWrites / kMillisecond * kMillisecond);
  test.versions = static_cast<std::uint64_t>(writing / test.interval);
}

std::string toml_of(const TestCase& test, const Subject& subject) {
  const Duration to_heal =
      test.length > 0 ? 0 : ((faults_end(test) - writes_end(test)) / kSecond + 2) * kSecond;
  const std::string groups =
      subject.groups.members.empty() ? "" : "\n[cluster.groups]\n" + scenario::toml_lines(subject.groups);
  std::string toml =
      fmt::format(kTried, test.about, test.name, test.seed, test.nodes, groups,
                  command_in_toml(subject.command), nodes_in_toml(test, subject),
                  versions_in_toml(test, subject), format_duration(std::max(test.deadline, to_heal)),
                  clients_in_toml(test.clients, subject), test.latency);
  if (test.length > 0)
    toml += fmt::format("\n[run]\nlength = \"{}\"\n", format_duration(length_of_run(test)));
  for (const PlannedFault& fault : test.faults)
    if (test.nodes >= fault.least_nodes) toml += fault_in_toml(fault, test.nodes, subject);
  return toml + expectations_in_toml(test, subject);
}

scenario::Scenario scenario_of(const TestCase& test, const Subject& subject) {
  return runner::load_text(toml_of(test, subject), test.name, {});
}

TestResult::TestResult(const TestCase& test, const Subject& subject, measure::Outcome of_run)
    : outcome(std::move(of_run)), is_durable(test.is_durable) {
  const scenario::Scenario scenario = scenario_of(test, subject);
  judgement = verdict::judge(scenario, outcome);
  failures = verdict::failures_in(judgement, scenario, outcome);
}

bool TestResult::is_judged() const {
  return (!outcome.versions.empty() && (is_durable || has_judged_versions())) ||
         found().tally_of(checks::kDisagreements) ||
         std::ranges::any_of(checks::figures(), [this](const checks::Figure* figure) {
           return figure->story == checks::Figure::Story::members && found().tally_of(figure->name);
         });
}

bool TestResult::has_judged_versions() const {
  return found().tally_of(checks::kMissing) || found().tally_of(checks::kDiverged);
}

bool TestResult::loses_versions() const { return checks::losses_in(found()) > 0; }

std::uint64_t TestResult::lacking() const {
  std::uint64_t versions = 0;
  std::uint64_t others = 0;
  for (const verdict::Failure& failure : failures) {
    if (failure.warns()) continue;
    if (failure.figure == nullptr || !failure.figure->may_mend) return 0;
    if (failure.is_loss)
      versions = found().lacking;
    else
      others += found().count_of(failure.figure->name);
  }
  return versions + others;
}

}  // namespace hearsay::questions
