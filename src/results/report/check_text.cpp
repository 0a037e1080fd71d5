#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/rounded.hpp"
#include "base/shown.hpp"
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
      if (change.of == Change::Of::signature) continue;  // A note has the whole signature.
      const std::string worse = change.of == Change::Of::expectation ? "new, and fails"
                                : change.of == Change::Of::unjudged  ? "no longer judged"
                                                                     : "worse";
      table.add({std::exchange(verdict, ""), std::exchange(scenario, ""), printable(name(change)),
                 shown_value(change, change.before), shown_value(change, change.now),
                 change.worse    ? coloured(verdict::Verdict::fail, worse, style)
                 : change.unsure ? coloured(verdict::Verdict::inconclusive, "maybe worse", style)
                                 : ""});
    }
  }
  return table;
}

constexpr std::string_view kLegend =
    "A change counts as worse if it is sure (one false alarm in 10,000 commands)\n"
    "and large enough: 0.1 points of commit rate or nodes reached, 10 % of\n"
    "latency, or 1 % more messages for no gain. A gain excuses three times the\n"
    "traffic. A mean or a tail that is three times worse is never a pass.\n";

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
    for (const Change& change : check.changes)
      if (change.of == Change::Of::signature)
        all.push_back(scenario + "worse: " + printable(change_text(change)));
    for (const std::string& line : check.reasons)
      all.push_back(scenario + "inconclusive: " + printable(line));
    for (const std::string& bug : check.result.judgement.bugs) all.push_back(scenario + bug_report(bug));
  }
  for (const Missing& missing : checks.missing)
    all.push_back(printable(missing.scenario.name) +
                  (missing.why.empty() ? ": not run" : ": no result: " + printable(missing.why)));
  return all;
}

/// Returns the seeds and the command of the runs that say most, for each scenario that is no pass.
std::vector<std::pair<std::string, std::string>> to_see(const Checks& checks) {
  std::vector<std::pair<std::string, std::string>> all;
  for (const Check& check : checks.all)
    if (const Change* const change = most_telling(check.changes))
      all.emplace_back(printable(worst_runs(*change)),
                       fmt::format("{} --seed {}", check.show, change->seeds.front()));
  return all;
}

}  // namespace

std::string shown_value(const Change& change, double value) {
  switch (change.of) {
    case Change::Of::share:
    case Change::Of::finding:
      return rounded_share(value);
    case Change::Of::latency:
      return value >= static_cast<double>(kNever) ? "lost" : rounded_duration(static_cast<Duration>(value));
    case Change::Of::wait:
      return value >= static_cast<double>(kNever) ? "never" : rounded_duration(static_cast<Duration>(value));
    case Change::Of::expectation:
    case Change::Of::unjudged:
      return "-";
    case Change::Of::count:
    case Change::Of::signature:
    case Change::Of::messages:
      break;
  }
  return rounded_number(value);
}

const Change* most_telling(const std::vector<Change>& changes) {
  // A run that crashes, or breaks an expectation, says more than a slow one.
  const auto weight = [](const Change& each) {
    return std::tuple(
        each.worse, each.unsure, each.of == Change::Of::signature,
        each.of == Change::Of::share || each.of == Change::Of::finding || each.of == Change::Of::expectation,
        each.is_outsized);
  };
  const auto most = std::ranges::max_element(changes, {}, weight);
  return most != changes.end() && (most->worse || most->unsure) ? &*most : nullptr;
}

std::string worst_runs(const Change& change) {
  const std::string_view size = change.is_outsized ? " is several times worse in some runs" : "";
  return fmt::format("{}{}: the worst {} {}", name(change), change.worse ? "" : size,
                     change.seeds.size() == 1 ? "run has the seed" : "runs have the seeds",
                     fmt::join(change.seeds, ", "));
}

std::string name(const Change& change) {
  if (change.of == Change::Of::finding) return "runs with " + change.subject;
  if (change.subject == "commit_rate") return "commit rate";
  if (change.subject == "coverage") return "nodes reached";
  if (change.of == Change::Of::messages) return "messages a run";
  if (const checks::Figure* figure = checks::figure_named(change.subject); figure != nullptr)
    return std::string(figure->label.empty() ? figure->name : figure->label) +
           (change.of == Change::Of::count ? " a run" : "");
  if (change.of == Change::Of::latency)
    return change.subject.substr(change.subject.find('.') + 1) + " latency";
  return change.subject;
}

std::string change_text(const Change& change) {
  if (change.of == Change::Of::expectation) return change.subject + " is new and does not hold";
  if (change.of == Change::Of::unjudged) return change.subject + " is no longer judged";
  if (change.of == Change::Of::signature)
    return fmt::format("a new failure in {}: {}", shown_count(static_cast<std::uint64_t>(change.now), "run"),
                       change.subject);
  return fmt::format("{}: {} before, {} now", name(change), shown_value(change, change.before),
                     shown_value(change, change.now));
}

std::string to_text(const Checks& checks, const TextStyle& style) {
  std::string text;
  for (const std::string& note : notes(checks)) text += wrapped(note, 2, style.width) + '\n';
  if (checks.all.empty()) return text;
  if (!text.empty()) text += '\n';
  text += table_of(checks.all, style).text("", style.width) + "\n" + legend_of(checks);
  for (const auto& [seeds, command] : to_see(checks))
    text += wrapped(seeds, 2, style.width) + "\nto see it: " + command + '\n';
  return text;
}

std::string to_markdown(const Checks& checks) {
  std::string text;
  if (!checks.all.empty()) text = table_of(checks.all, {}).markdown() + '\n' + legend_of(checks);
  const std::vector<std::string> told = notes(checks);
  if (!text.empty() && !told.empty()) text += '\n';
  for (const std::string& note : told) text += "- " + markdown_text(note) + '\n';
  for (const auto& [seeds, command] : to_see(checks))
    text += '\n' + markdown_text(seeds) + "\n\nTo see it:\n" + markdown_code(command);
  return text;
}

}  // namespace hearsay::report
