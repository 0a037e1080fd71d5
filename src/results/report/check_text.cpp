#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/rounded.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/report/check.hpp"
#include "results/report/comparison_cells.hpp"
#include "results/report/markdown.hpp"
#include "results/report/table.hpp"

namespace hearsay::report {
namespace {

using verdict::Change;

Table table_of(const std::vector<Check>& checks, const TextStyle& style) {
  Table table({{"verdict", Align::left},
               {"scenario", Align::left, 1},
               {"", Align::left},
               {"before", Align::right},
               {"now", Align::right},
               {"", Align::left}});
  for (const Check& check : checks) {
    std::string verdict = coloured(check.verdict, verdict::to_string(check.verdict), style);
    std::string scenario = printable(check.result.scenario.name);
    if (check.changes.empty()) table.add({verdict, scenario, "", "", "", ""});
    for (const Change& change : check.changes) {
      const std::string worse = change.of == Change::Of::expectation ? "new, and fails"
                                : change.of == Change::Of::unjudged  ? "no longer judged"
                                                                     : "worse";
      table.add({std::exchange(verdict, ""), std::exchange(scenario, ""), printable(name(change)),
                 shown_value(change, change.before), shown_value(change, change.now),
                 change.worse ? coloured(verdict::Verdict::fail, worse, style) : ""});
    }
  }
  return table;
}

constexpr std::string_view kLegend =
    "A change counts as worse if it is sure (one false alarm in 10,000 commands)\n"
    "and large enough: 0.1 points of commit rate or nodes reached, 10 % of\n"
    "latency, or 1 % more messages for no gain.\n";

std::string legend_of(const Checks& checks) {
  const bool has_servers = std::ranges::any_of(
      checks.all, [](const Check& check) { return scenario::never_rests(check.result.scenario); });
  return std::string(kLegend) + (has_servers ? legend_of_servers() : "");
}

std::vector<std::string> notes(const Checks& checks) {
  std::vector<std::string> all;
  for (const Check& check : checks.all) {
    const std::string scenario = printable(check.result.scenario.name) + ": ";
    for (const std::string& line : check.told) all.push_back(scenario + printable(line));
    const measure::Summary summary = measure::summarize(check.result.outcome);
    if (summary.never_entered > 0)
      all.push_back(fmt::format("{}{} of {} versions never entered the cluster", scenario,
                                summary.never_entered, summary.published));
    for (const std::string& line : check.reasons)
      all.push_back(scenario + "inconclusive: " + printable(line));
    for (const std::string& bug : check.result.judgement.bugs) all.push_back(scenario + bug_report(bug));
  }
  for (const Missing& missing : checks.missing)
    all.push_back(printable(missing.scenario.name) +
                  (missing.why.empty() ? ": not run" : ": no result: " + printable(missing.why)));
  return all;
}

/// For each scenario that got worse, the run that shows it most.
std::vector<std::string> to_see(const Checks& checks) {
  std::vector<std::string> all;
  for (const Check& check : checks.all) {
    // A run that breaks an expectation says more than a slow one.
    auto change = std::ranges::find_if(check.changes, [](const Change& each) {
      return each.worse && (each.of == Change::Of::share || each.of == Change::Of::expectation);
    });
    if (change == check.changes.end()) change = std::ranges::find_if(check.changes, &Change::worse);
    if (change != check.changes.end()) all.push_back(fmt::format("{} --seed {}", check.show, change->seed));
  }
  return all;
}

}  // namespace

std::string shown_value(const Change& change, double value) {
  switch (change.of) {
    case Change::Of::share:
      return rounded_share(value);
    case Change::Of::latency:
      return value >= static_cast<double>(kNever) ? "lost" : rounded_duration(static_cast<Duration>(value));
    case Change::Of::wait:
      return value >= static_cast<double>(kNever) ? "never" : rounded_duration(static_cast<Duration>(value));
    case Change::Of::expectation:
    case Change::Of::unjudged:
      return "-";
    case Change::Of::count:
    case Change::Of::messages:
      break;
  }
  return rounded_number(value);
}

std::string name(const Change& change) {
  if (change.subject == "commit_rate") return "commit rate";
  if (change.subject == "coverage") return "nodes reached";
  if (change.of == Change::Of::messages) return "messages a run";
  if (const checks::Figure* figure = checks::figure_named(change.subject);
      figure != nullptr && figure->is_compared())
    return std::string(figure->label) + (change.of == Change::Of::count ? " a run" : "");
  if (change.of == Change::Of::latency)
    return change.subject.substr(change.subject.find('.') + 1) + " latency";
  return change.subject;
}

std::string change_text(const Change& change) {
  if (change.of == Change::Of::expectation) return change.subject + " is new and does not hold";
  if (change.of == Change::Of::unjudged) return change.subject + " is no longer judged";
  return fmt::format("{}: {} before, {} now", name(change), shown_value(change, change.before),
                     shown_value(change, change.now));
}

std::string to_text(const Checks& checks, const TextStyle& style) {
  std::string text;
  for (const std::string& note : notes(checks)) text += wrapped(note, 2, style.width) + '\n';
  if (checks.all.empty()) return text;
  if (!text.empty()) text += '\n';
  text += table_of(checks.all, style).text("", style.width) + "\n" + legend_of(checks);
  for (const std::string& line : to_see(checks)) text += "to see it: " + line + '\n';
  return text;
}

std::string to_markdown(const Checks& checks) {
  std::string text;
  if (!checks.all.empty()) text = table_of(checks.all, {}).markdown() + '\n' + legend_of(checks);
  const std::vector<std::string> told = notes(checks);
  if (!text.empty() && !told.empty()) text += '\n';
  for (const std::string& note : told) text += "- " + markdown_text(note) + '\n';
  for (const std::string& line : to_see(checks)) text += "\nTo see it:\n" + markdown_code(line);
  return text;
}

}  // namespace hearsay::report
