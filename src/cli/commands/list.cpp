// `hearsay list`: prints reference tables of faults, metrics, checks, tests, protocols, keys and formats.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/parameter.hpp"
#include "checks/kinds.hpp"
#include "cli/commands/commands.hpp"
#include "cli/help/keys.hpp"
#include "cli/output/output.hpp"
#include "cli/output/recorded.hpp"
#include "cli/print.hpp"
#include "faults/kinds.hpp"
#include "gossip/protocol/protocols.hpp"
#include "report/check/check.hpp"
#include "report/compare/comparison.hpp"
#include "report/compare/limit.hpp"
#include "report/report.hpp"
#include "report/search/result.hpp"
#include "report/table.hpp"
#include "runner/load.hpp"
#include "scenario/condition.hpp"
#include "search/list.hpp"

namespace hearsay::cli {
namespace {

std::string whole_number(Range range) {
  if (range.max == kAllNodes) return fmt::format("whole number from {} to the number of nodes", range.min);
  if (range.max == kNoBound) return fmt::format("whole number from {}", range.min);
  return fmt::format("whole number from {} to {}", range.min, range.max);
}

std::string how_written(const Parameter& parameter) {
  switch (parameter.type) {
    case ParameterType::share:
      return "percentage from 0% to 100%: \"30%\" or 0.3";
    case ParameterType::duration:
      return fmt::format("duration{}: \"100ms\" (us, ms, s, m, h)",
                         parameter.limits().min > 0 ? " above 0" : "");
    case ParameterType::duration_range:
      return "duration: \"100ms\", range: \"10ms..50ms\", or "
             "{ distribution = \"normal|lognormal|exponential|pareto\", mean, jitter, min, max }";
    case ParameterType::step:
      return "duration with a sign: \"90s\" or \"-90s\"";
    case ParameterType::name:
      return "name: \"failover\"";
    case ParameterType::domains:
      return "names: \"db\" or [\"db\", \"n1\"]";
    case ParameterType::count:
      return whole_number(parameter.limits());
    case ParameterType::count_range:
      return whole_number(parameter.limits()) + ", or range: \"1..100\"";
    case ParameterType::glob:
      return "end of a path, with wildcards: \"*.wal\"";
    case ParameterType::number:
      return "number from 1: 2.5";
    case ParameterType::rate:
      return "rate above 0: \"2/s\", \"30/m\", \"5/h\" or 2, a number per second";
    case ParameterType::factor:
      return "factor from 0.01 to 100: 1.5";
    case ParameterType::sides:
      return "sides: [A, B], or pairs [[A, B], [C, D]]; a side is \"initiator\" or nodes; the second side "
             "may be \"*\", all others";
    case ParameterType::nodes:
      return "nodes: \"*\", 3, \"0..9\", [1, 4], { count = 2 }, { share = \"10%\" }, or a group's name";
    case ParameterType::pattern:
      return "regular expression: 'got v(\\d+)'";
    case ParameterType::command:
      return "command for a shell: \"./my-node\"";
    case ParameterType::choice:
      break;
  }
  return fmt::format("\"{}\"", fmt::join(parameter.choices, "\" or \""));
}

using report::Align;

/// Returns a table of the parameters of a fault or a protocol, with their meanings, allowed values and
/// defaults.
report::Table parameters_of(const Declaration& declaration) {
  report::Table table({{"", Align::left}, {"", Align::left}});
  for (const Parameter& parameter : declaration.parameters) {
    table.add({std::string(parameter.name), std::string(parameter.meaning)});
    table.add({"", fmt::format("{}; {}", how_written(parameter),
                               parameter.fallback.empty() ? "required"
                                                          : fmt::format("default {}", parameter.fallback))});
  }
  return table;
}

void show(const Declaration& declaration, const std::vector<std::string>& sentences,
          const report::Table& parameters) {
  const Outputs out;
  out.say_line(fmt::format("{}: {} (worlds: {})", declaration.name, declaration.summary, declaration.worlds));
  for (const std::string& sentence : sentences) out.say_line("  " + sentence);
  out.say(parameters.text("  ", out.style().width));
}

void add_window(const scenario::FaultKind& kind, report::Table& table) {
  if (kind.lasting) {
    table.add(
        {"at, every", "when it starts (default: after the warmup), and after what time it starts again"});
    table.add({"for, until", "how long it lasts, or when it ends; default: until the run settles"});
  } else {
    table.add({"at, every",
               "when it acts (before the first publish it hits nothing), and after what time it acts again"});
  }
  table.add({"limit", fmt::format("hits at most this many {}: whole number from 1",
                                  kind.on_messages ? "messages" : "nodes")});
  if (!kind.ramps.empty())
    table.add({"ramp",
               fmt::format(
                   "{{ from, to, over }} in place of {}: it changes steadily, and \"over\" says in what time",
                   fmt::join(kind.ramps, " or "))});
}

void list_faults() {
  for (const faults::Kind& kind : faults::kinds()) {
    if (&kind != &faults::kinds().front()) print("\n");
    report::Table parameters = parameters_of(kind.known.declaration);
    if (kind.known.on_messages && kind.known.on_links)
      parameters.add(
          {"from, to", "senders and receivers: nodes; from also takes \"initiator\"; default \"*\""});
    add_window(kind.known, parameters);
    show(kind.known.declaration, {}, parameters);
  }
}

void list_presets() {
  report::Table table({{"", Align::left}, {"", Align::left}});
  for (const Preset& preset : protocol::presets()) {
    std::string sets = fmt::format("protocol {}", preset.protocol);
    for (const auto& [name, value] : preset.parameters) sets += fmt::format(", {} {}", name, value);
    table.add({std::string(preset.name), sets});
    table.add({"", fmt::format("Source: {}", preset.source)});
  }
  const Outputs out;
  out.say_line(
      "like: use the protocol and parameters of a known program; parameters that you write replace its own");
  out.say(table.text("  ", out.style().width));
}

void list_protocols() {
  for (const protocol::Kind& kind : protocol::protocols()) {
    if (&kind != &protocol::protocols().front()) print("\n");
    show(kind.declaration,
         {kind.delivers ? "It promises delivery: once all faults have ended, every version that a node "
                          "holds reaches all nodes."
                        : "It does not promise delivery: a version may miss some nodes.",
          fmt::format("Source: {}", kind.source)},
         parameters_of(kind.declaration));
  }
  print("\n");
  list_presets();
}

void list_checks() {
  constexpr std::array kUnits = {"count", "time", "fraction"};
  report::Table table({{"metric", report::Align::left},
                       {"unit", report::Align::left},
                       {"expected", report::Align::left},
                       {"meaning", report::Align::left}});
  for (const checks::MetricSpec* metric : checks::metric_specs()) {
    table.add({std::string(metric->name), kUnits.at(static_cast<std::size_t>(metric->unit)),
               metric->zero == checks::MetricSpec::Zero::always ? "== 0"
               : metric->counts_findings()                      ? "warns"
                                                                : "",
               std::string(metric->plain)});
    table.add({"", "", "", fmt::format("value: {}", metric->meaning)});
  }
  const Outputs out;
  out.say(table.text("", out.style().width));
}

void list_metrics() {
  report::Table table({{"metric", Align::left}, {"nodes", Align::left}, {"meaning", Align::left}});
  for (const auto& [name, meaning] : scenario::listed_metrics()) table.add({name, "all", meaning});
  for (const checks::MetricSpec* metric : checks::metric_specs())
    table.add({std::string(metric->name), "programs", std::string(metric->meaning)});
  const Outputs out;
  out.say(table.text("", out.style().width));
}

void list_tests() {
  report::Table table({{"test", Align::left},
                       {"programs", Align::left},
                       {"used by", Align::left},
                       {"what happens", Align::left}});
  for (const search::ListedTest& test : search::listed_tests()) {
    const std::string_view plain = report::plain_name_of_test(test.name);
    std::string name = test.name;
    const search::TestEntry& entry = search::entry_of(test.name);
    const auto add = [&](const char* programs, search::UsedBy use, const std::string& about) {
      constexpr std::array kUses = {"", "try", "standard", "try, standard", "on request"};
      if (!about.empty())
        table.add({std::exchange(name, ""), programs, kUses.at(static_cast<std::size_t>(use)),
                   plain.empty() ? about : fmt::format("({}) {}", plain, about)});
    };
    if (test.for_servers == test.for_maelstrom && entry.servers == entry.maelstrom) {
      add("all", entry.servers, test.for_servers);
    } else {
      add("servers", entry.servers, test.for_servers);
      add("Maelstrom", entry.maelstrom, test.for_maelstrom);
    }
  }
  const Outputs out;
  out.say(table.text("", out.style().width) + '\n' +
          report::wrapped("`try --only NAME` runs any test, and `init --with NAME` writes it. "
                          "`init --with standard` writes the standard suite. `try` runs only the tests that "
                          "fit a program. Some need four nodes, \"members\", "
                          "roles or actions in "
                          "[nodes]. The tests of two releases need --from, and the crashes of Maelstrom "
                          "programs need --crash.",
                          0, out.style().width) +
          '\n');
}

/// Lists the output formats of each command.
void list_formats() {
  report::Table table({{"", Align::left}, {"", Align::left}});
  const auto add = [&](std::string_view command, std::string_view format, std::string_view summary) {
    table.add({fmt::format("{} --{} FILE", command, format), std::string(summary)});
  };
  const auto add_all = [&](std::string_view command, const auto& formats) {
    for (const auto& format : formats) add(command, format.name, format.summary);
  };
  add_all("run", report::formats());
  add("run", "html", kPageSummary);
  add("run", "trace", kTraceSummary);
  add_all("compare", report::comparison_formats());
  add_all("check", report::check_formats());
  add_all("sweep", report::comparison_formats());
  add_all("report", report::comparison_formats());
  add_all("limit", report::limit_formats());
  for (const report::SearchFormat& format : report::search_formats()) {
    add("try", format.name, format.summary);
    if (format.name != "html") add("test", format.name, format.summary);
  }
  add_all("merge", report::comparison_formats());
  const Outputs out;
  out.say(table.text("", out.style().width));
}

void list_keys() {
  const Outputs out;
  for (const scenario::ListedTable& table : scenario::listed_tables(runner::known())) {
    report::Table keys({{"", Align::left}, {"", Align::left}});
    for (const scenario::ListedKey& key : table.keys) {
      if (key.meanings.empty()) continue;
      std::string name(key.key.name);
      for (const std::string& line : described(key)) keys.add({std::exchange(name, ""), line});
    }
    if (!table.path.empty()) out.say_line('\n' + heading(table));
    out.say(keys.text("  ", out.style().width));
  }
}

}  // namespace

void add_list(CLI::App& app, int&) {
  CLI::App& command =
      *app.add_subcommand("list", "List faults, metrics, checks, tests, protocols, keys and formats");
  command.require_subcommand(1);
  command.add_subcommand("faults", "Kinds of faults, with parameters, units, defaults, worlds")
      ->callback(list_faults);
  command.add_subcommand("metrics", "All metrics that expectations may name")->callback(list_metrics);
  command.add_subcommand("checks", "The checks of programs, and whether each fails or warns")
      ->callback(list_checks);
  command.add_subcommand("tests", "The tests of `try` and of the standard suite")->callback(list_tests);
  command
      .add_subcommand("protocols", "Gossip protocols, with parameters, what they promise, and their sources")
      ->callback(list_protocols);
  command.add_subcommand("keys", "Keys of scenarios, with meanings, defaults and values")
      ->callback(list_keys);
  command.add_subcommand("schema", "Keys of scenarios as a JSON Schema, for completion in editors")
      ->callback([] { print(schema_of_scenarios()); });
  command.add_subcommand("formats", "Formats that results can be written in")->callback(list_formats);
}

}  // namespace hearsay::cli
