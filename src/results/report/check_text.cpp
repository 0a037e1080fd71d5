#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <tuple>
#include <utility>

#include "base/rounded.hpp"
#include "base/shown.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "results/report/check.hpp"
#include "results/report/comparison_cells.hpp"
#include "results/report/layout.hpp"
#include "results/report/markdown.hpp"
#include "results/report/notes_text.hpp"
#include "results/report/table.hpp"
#include "results/verdict/comparing.hpp"

namespace hearsay::report {
namespace {

using verdict::Change;
using verdict::Verdict;

constexpr std::string_view kLegend =
    "A change is a regression if it is statistically significant (one false alarm in 10,000 commands), and "
    "larger than allowed. A gain in commits or latency justifies up to three times the traffic.";

/// The names of a metric that no check measures.
struct MetricName {
  std::string_view subject;
  std::string_view name;  ///< CI systems know the cases of JUnit by it, so it never changes.
  std::string_view plain;
};

constexpr std::array kMetricNames = {MetricName{"commit_rate", "commit rate", "commit rate"},
                                     MetricName{"coverage", "nodes reached", "nodes reached"},
                                     MetricName{"messages.sent", "messages a run", "messages per run"},
                                     MetricName{"commit_latency.max", "max latency", "slowest commit"}};

const MetricName* metric_name_of(const Change& change) {
  const auto* const found = std::ranges::find(kMetricNames, change.subject, &MetricName::subject);
  return found == kMetricNames.end() ? nullptr : found;
}

std::string plain_name(const Change& change) {
  const char* const of_runs = change.is_of_slow_runs   ? ", p90 of the runs"
                              : change.is_of_worst_run ? ", worst run"
                                                       : "";
  if (const MetricName* const names = metric_name_of(change)) return std::string(names->plain) + of_runs;
  const checks::Figure* const figure = checks::figure_named(change.subject);
  if (figure == nullptr || change.of == Change::Of::finding) return name(change);
  if (figure->counts_findings())
    return change.of == Change::Of::count ? change.subject + " per run" : name(change);
  return fmt::format("{} ({}){}", figure->plain, figure->name, of_runs);
}

/// "-0.77 pt" or "+66%". It is empty if the two values have no such difference.
std::string size_of(const Change& change) {
  const auto never = static_cast<double>(kNever);
  switch (change.of) {
    case Change::Of::share:
    case Change::Of::finding:
      return fmt::format("{:+.2f} pt", 100 * (change.now - change.before));
    case Change::Of::latency:
    case Change::Of::wait:
    case Change::Of::count:
    case Change::Of::messages:
      return change.before <= 0 || change.before >= never || change.now >= never
                 ? ""
                 : fmt::format("{:+}%", std::llround(100 * (change.now / change.before - 1)));
    default:
      return "";
  }
}

/// How much worse it may get. Only a row that is worse, or may be, shows that.
std::string allowance_of(const Change& change) {
  if (!change.worse && !change.unsure) return "";
  switch (change.of) {
    case Change::Of::share:
      return fmt::format("-{:g} pt", 100 * verdict::kShareThatMatters);
    case Change::Of::latency:
    case Change::Of::wait:
    case Change::Of::count:
      return fmt::format("{:+.0f}%", 100 * (verdict::kLatencyThatMatters - 1));
    case Change::Of::messages:
      return fmt::format("{:+.0f}%", 100 * (verdict::kMessagesThatMatter - 1));
    default:
      return "";
  }
}

std::string remark_on(const Change& change, const TextStyle& style) {
  const std::string_view worse = change.of == Change::Of::expectation ? "new, and fails"
                                 : change.of == Change::Of::unjudged  ? "no longer checked"
                                                                      : "worse";
  return change.worse    ? coloured(Verdict::fail, worse, style)
         : change.unsure ? coloured(Verdict::inconclusive, "maybe worse", style)
                         : "";
}

/// Without details, only the metrics that have changed get a row. Two values of different runs differ by
/// chance, so they need another sign of a change. A note has a whole signature.
std::vector<Change> shown_changes(const Check& check, const TextStyle& style) {
  std::vector<Change> all = check.changes;
  std::erase_if(all, [&](const Change& each) {
    const bool is_same = !each.worse && !each.unsure &&
                         (each.is_of_more_runs || check.result.outcome.programs ||
                          shown_value(each, each.before) == shown_value(each, each.now));
    return each.of == Change::Of::signature || (is_same && !style.has_details);
  });
  return all;
}

Table table_of(const std::vector<Change>& changes, const TextStyle& style) {
  Table table({{"", Align::left},
               {"baseline", Align::right},
               {"now", Align::right},
               {"change", Align::right, 1},
               {"allowed", Align::right, 2},
               {"", Align::left}});
  for (const Change& change : changes)
    table.add({printable(plain_name(change)), shown_value(change, change.before),
               shown_value(change, change.now), size_of(change), allowance_of(change),
               remark_on(change, style)});
  return table;
}

/// The tables of many scenarios would not fit on a screen. The notes have each worse metric, with both
/// values.
bool is_brief(const Checks& checks, const TextStyle& style) {
  constexpr std::size_t kMostTables = 4;
  return checks.all.size() > kMostTables && !style.has_details;
}

/// The rules have decided something if a metric looks worse, but not significantly.
std::string legend_of(const Checks& checks, const TextStyle& style) {
  const auto is_in_doubt = [](const Check& check) {
    return check.verdict == Verdict::inconclusive && std::ranges::any_of(check.changes, &Change::unsure);
  };
  if (is_brief(checks, style) || (!style.has_details && std::ranges::none_of(checks.all, is_in_doubt)))
    return "";
  const bool has_servers = std::ranges::any_of(
      checks.all, [](const Check& check) { return scenario::never_rests(check.result.scenario); });
  return '\n' + wrapped(kLegend, 0, style.width) + '\n' + (has_servers ? legend_of_servers() : "");
}

std::vector<std::string> remarks_on_table(const Check& check, const TextStyle& style) {
  std::vector<std::string> all;
  all.reserve(check.told.size());
  for (const std::string& line : check.told) all.push_back(printable(line));
  for (const measure::Evidence& fault : check.result.outcome.faults)
    if (const std::string note = note_on_requests(fault, check.result.scenario); !note.empty())
      all.push_back(printable(note));
  const measure::Summary summary = measure::summarize(check.result.outcome);
  if (summary.never_entered > 0)
    all.push_back(fmt::format("{} of {} versions reached no node", summary.never_entered, summary.published));
  if (!check.result.outcome.programs &&
      std::ranges::any_of(shown_changes(check, style), &Change::is_of_more_runs))
    all.emplace_back(
        "the baseline's latency percentiles come from all of its runs; the verdict compares the same seeds");

  return all;
}

/// Returns the remarks that each of many scenarios has. They are shown once.
std::vector<std::string> common_remarks(const Checks& checks, const TextStyle& style) {
  if (!is_brief(checks, style)) return {};
  std::vector<std::string> all = remarks_on_table(checks.all.front(), style);
  for (const Check& check : checks.all)
    std::erase_if(all, [own = remarks_on_table(check, style)](const std::string& each) {
      return std::ranges::count(own, each) == 0;
    });
  return all;
}

std::string headline_of(const Check& check) {
  return fmt::format("{}: {} in {}", printable(check.result.scenario.name),
                     verdict::word_for(check.verdict, "no regression", "a regression", "inconclusive"),
                     shown_count(check.result.outcome.runs, "run"));
}

std::string_view mark_of(const Check& check) { return verdict::word_for(check.verdict, "✓", "✗", "?"); }

std::string list_of_scenarios(const Checks& checks) {
  const std::vector<std::string> common = common_remarks(checks, {});
  std::string text = "\n### Scenarios\n\n";
  for (const std::string& note : common) text += markdown_text(note) + "\n\n";
  for (const Check& check : checks.all) {
    text += fmt::format("- {} {}\n", mark_of(check), markdown_text(headline_of(check)));
    for (const std::string& note : remarks_on_table(check, {}))
      if (std::ranges::count(common, note) == 0) text += "  - " + markdown_text(note) + '\n';
  }
  return text;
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
  return fmt::format("The worst {} {}", change.seeds.size() == 1 ? "run has the seed" : "runs have the seeds",
                     fmt::join(change.seeds, ", "));
}

std::vector<std::string> failing_expectations(const verdict::Judgement& judgement) {
  std::vector<std::string> all;
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict == Verdict::fail)
      all.push_back(judged.that + " does not hold in every run: " + judged.why);
  return all;
}

std::string name(const Change& change) {
  if (change.of == Change::Of::finding) return "runs with " + change.subject;
  if (const MetricName* const names = metric_name_of(change)) return std::string(names->name);
  if (const checks::Figure* figure = checks::figure_named(change.subject); figure != nullptr)
    return std::string(figure->label.empty() ? figure->name : figure->label) +
           (change.of == Change::Of::count ? " a run" : "");
  if (change.of == Change::Of::latency)
    return change.subject.substr(change.subject.find('.') + 1) + " latency";
  return change.subject;
}

std::string change_text(const Change& change) {
  if (change.of == Change::Of::expectation) return change.subject + " is new and does not hold";
  if (change.of == Change::Of::unjudged) return change.subject + " is no longer checked";
  if (change.of == Change::Of::signature)
    return fmt::format("a new failure in {}: {}", shown_count(static_cast<std::uint64_t>(change.now), "run"),
                       change.subject);
  return fmt::format("{}: {} before, {} now", plain_name(change), shown_value(change, change.before),
                     shown_value(change, change.now));
}

std::string counts_in_words(const Checks& checks) {
  std::string text =
      fmt::format("{} of {} regressed", std::ranges::count(checks.all, Verdict::fail, &Check::verdict),
                  shown_count(checks.all.size() + checks.missing.size(), "scenario"));
  if (const auto undecided = std::ranges::count(checks.all, Verdict::inconclusive, &Check::verdict);
      undecided > 0)
    text += fmt::format("; {} inconclusive", undecided);
  if (!checks.missing.empty()) text += fmt::format("; {} without a result", checks.missing.size());
  return text;
}

std::string to_text(const Checks& checks, const WriteContext& context) {
  const TextStyle& style = context.style;
  const std::vector<std::string> common = common_remarks(checks, style);
  std::string text;
  for (const std::string& note : common) text += wrapped(note, 2, style.width) + '\n';
  text += '\n';
  for (const Check& check : checks.all) {
    text += marked_line(check.verdict, mark_of(check), headline_of(check), style);
    for (const std::string& note : remarks_on_table(check, style))
      if (std::ranges::count(common, note) == 0) text += "     " + wrapped(note, 7, style.width) + '\n';
    if (is_brief(checks, style)) continue;
    if (const std::vector<Change> changes = shown_changes(check, style); !changes.empty())
      text += table_of(changes, style).text("     ", style.width);
  }
  const Notes& notes = context.conclusion.notes;
  return text + (notes.empty() ? "" : "\n") + text_of_notes(notes, style) + legend_of(checks, style) + '\n' +
         steps_for_notes(notes, style);
}

std::string to_markdown(const Checks& checks, const WriteContext& context) {
  const TextStyle style = {.has_details = context.style.has_details};
  std::string text = markdown_of(context.conclusion);
  if (is_brief(checks, style)) return text + list_of_scenarios(checks);
  for (const Check& check : checks.all) {
    text += fmt::format("\n### {} {}\n", mark_of(check), markdown_text(headline_of(check)));
    if (const std::vector<Change> changes = shown_changes(check, style); !changes.empty())
      text += '\n' + table_of(changes, {}).markdown();
    const std::vector<std::string> notes = remarks_on_table(check, style);
    if (!notes.empty()) text += '\n';
    for (const std::string& note : notes) text += "- " + markdown_text(note) + '\n';
  }
  return text + legend_of(checks, style);
}

}  // namespace hearsay::report
