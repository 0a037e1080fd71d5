#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "base/check.hpp"
#include "base/rounded.hpp"
#include "base/shown.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "programs/checks/flaws.hpp"
#include "programs/checks/judge.hpp"
#include "programs/checks/kinds.hpp"
#include "programs/history/json_log.hpp"
#include "results/report/figures.hpp"
#include "results/report/loss_words.hpp"
#include "results/report/report.hpp"
#include "results/report/result_tables.hpp"
#include "results/verdict/caveats.hpp"
#include "results/verdict/rates.hpp"
#include "results/verdict/unchecked.hpp"

namespace hearsay::report {
namespace {

using measure::Outcome;
using measure::Summary;

std::string seeds(const Outcome& outcome) {
  if (outcome.runs == 1) return fmt::format("seed {}", outcome.seed);
  return fmt::format("{} runs, seeds {}..{}", outcome.runs, outcome.seed, outcome.seed + outcome.runs - 1);
}

std::string heading(const Result& result, const TextStyle& style) {
  const Outcome& outcome = result.outcome;
  const std::string line =
      fmt::format("{}  ({}, {}, {}, {})", printable(result.scenario.name), outcome.world,
                  shown_count(outcome.nodes, "node"), seeds(outcome), rounded_duration(outcome.duration));
  return wrapped(line, 2, style.width) + '\n' +
         (result.program.empty() ? ""
                                 : wrapped("program: " + printable(result.program), 2, style.width) + '\n');
}

/// Whether every node got the version, but after its deadline.
bool is_late(const measure::VersionRecord& version) {
  return version.end == measure::End::lost && version.required > 0 && version.holding == version.required;
}

std::string versions(const Outcome& outcome, const Summary& summary) {
  std::string text =
      fmt::format("{} published: {} committed, {} lost", summary.published, summary.committed, summary.lost);
  std::vector<std::string> notes;
  const auto read_late = std::ranges::count_if(outcome.versions, [&](const measure::VersionRecord& version) {
    return outcome.programs && is_late(version) && version.earliest != kNever;
  });
  if (const auto late = std::ranges::count_if(outcome.versions, is_late) - read_late; late > 0)
    notes.push_back(fmt::format("{} too late", late));
  if (read_late > 0)
    notes.push_back(fmt::format("{} on all nodes, but read only after the deadline", read_late));
  if (summary.never_entered > 0) notes.push_back(fmt::format("{} never entered", summary.never_entered));
  if (!notes.empty()) text += fmt::format(" ({})", fmt::join(notes, ", "));
  if (outcome.programs) {
    if (outcome.programs->unanswered > 0)
      text += fmt::format("; not judged: {} that no node acknowledged", outcome.programs->unanswered);
    return text;
  }
  if (summary.overtaken > 0)
    text += fmt::format("; {} overtaken by newer ones on the way", summary.overtaken);
  if (summary.open > 0) text += fmt::format(", {} open", summary.open);
  if (!outcome.foreign.empty())
    text += fmt::format("; not judged: {} of other clients", outcome.foreign.size());
  return text;
}

constexpr std::string_view kNothingSettled = "no version has settled";

std::string commit_rate(const Outcome& outcome) {
  const verdict::CommitRate rate(outcome);
  if (!rate.value()) return std::string(kNothingSettled);
  if (outcome.unit == measure::Unit::run && outcome.runs == 1)
    return rounded_share(*rate.value()) +
           " in this run; its versions depend on each other, so only more runs (--repeat) show the true rate";
  const verdict::Interval interval = rate.interval();
  return fmt::format("{} (95 % confidence: {}..{})", rounded_share(*rate.value()),
                     rounded_share(interval.low), rounded_share(interval.high));
}

std::string latencies(const Summary& summary) {
  if (summary.latencies.empty()) return std::string(kNothingSettled);
  std::string text;
  for (const auto& [name, share] : kLatencyFigures) {
    const std::optional<Duration> found = latency(summary, share);
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, found ? rounded_duration(*found) : "lost");
  }
  return text;
}

/// "▁▂▄▆███ half of the nodes after 82ms, typically": a column for each part of the time.
std::string curve(const std::vector<Duration>& spread) {
  constexpr std::array<std::string_view, 8> kLevels = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
  constexpr Duration kColumns = 16;
  std::vector<Duration> reached = spread;
  std::erase(reached, kNever);
  std::string text;
  for (Duration column = 1; column <= kColumns; ++column) {
    const Duration until = reached.back() * column / kColumns;
    const auto held = std::ranges::count_if(reached, [until](Duration at) { return at <= until; });
    text += kLevels[static_cast<std::size_t>(std::max<std::ptrdiff_t>(held, 1) - 1)];
  }
  return text + fmt::format(" half of the nodes after {}, typically",
                            rounded_duration(spread[spread.size() / 2 - 1]));
}

std::string coverage(const Summary& summary) {
  return summary.latencies.empty() ? std::string(kNothingSettled) : rounded_share(summary.coverage);
}

std::string balance(const measure::Messages& messages) {
  return fmt::format("{} sent = {} delivered + {} dropped + {} failed + {} in flight", messages.sent,
                     messages.delivered, messages.dropped, messages.failed, messages.in_flight);
}

std::string further_messages(const Result& result, const Summary& summary) {
  const Outcome& outcome = result.outcome;
  const measure::Messages& messages = outcome.messages;
  if (result.scenario.publish.versions == 0 && outcome.duration > 0) {
    const double seconds = static_cast<double>(outcome.duration) / kSecond;
    return rounded_number(static_cast<double>(messages.sent) / seconds / outcome.nodes) +
           " a second for each node";
  }
  std::string text = rounded_number(summary.per_version) + " per version";
  // Nobody knows for sure which versions the message of a program tells.
  if (!outcome.programs)
    text += fmt::format(", {} needless per useful one", rounded_number(summary.redundancy));
  const auto add = [&](std::uint64_t count, std::string_view what) {
    if (count > 0) text += fmt::format(", {} {}", count, what);
  };
  add(messages.duplicated, "duplicated");
  add(messages.delayed, "delayed");
  add(messages.rejected, "rejected");
  if (outcome.programs) add(outcome.programs->service_messages, "more to and from services");
  add(messages.foreign, "foreign requests");
  return text;
}

/// Only staleness can last to the end.
std::string lag(const measure::Lag& lag) {
  const auto shown = [](Duration span) {
    return span == kNever ? std::string("to the end") : rounded_duration(span);
  };
  return fmt::format("p50 {}, p99 {}, max {}", shown(lag.p50), shown(lag.p99), shown(lag.max));
}

std::string staleness(const measure::Served& served) {
  std::string text = lag(served.staleness);
  if (served.beaten > 0)
    text +=
        fmt::format("; {} lost against older ones, since clocks differ", shown_count(served.beaten, "write"));
  return text;
}

std::string as_maelstrom(const measure::Programs& programs, std::uint32_t runs) {
  const measure::MaelstromFigures& figures = programs.maelstrom;
  std::string text =
      fmt::format("msgs-per-op {:.4g} in {}",
                  static_cast<double>(figures.messages) / static_cast<double>(figures.operations),
                  shown_count(figures.operations, "operation"));
  if (figures.stable + figures.lost > 0) text += fmt::format("; lost-count {}", figures.lost);
  if (figures.stable > 0)
    text +=
        fmt::format("; stable-latencies{}: median {} ms, maximum {} ms", runs > 1 ? " of the worst run" : "",
                    figures.median / kMillisecond, figures.max / kMillisecond);
  return text;
}

std::string precision(const Outcome& outcome) {
  if (!outcome.programs || outcome.programs->precision == 0) return "";
  const Duration rounded_up = (outcome.programs->precision + kMillisecond - 1) / kMillisecond * kMillisecond;
  return fmt::format("; each may be up to {} too long", format_duration(rounded_up));
}

/// "5.1s..7.5s after 20 kills".
std::string times(const checks::Figure& figure, const measure::Tally& all,
                  const scenario::Scenario& scenario) {
  const auto shown = [](Duration time) {
    return time == kNever ? std::string("never") : rounded_duration(time);
  };
  std::vector<std::string> parts;
  if (all.count > 0)
    parts.push_back(fmt::format("{}{} after {}", shown(all.least),
                                all.least == all.greatest ? "" : ".." + shown(all.greatest),
                                shown_count(all.count, figure.each)));
  if (const Duration late = figure.precision == nullptr ? 0 : figure.precision(scenario);
      all.least != kNever && late > 0)
    parts.push_back(fmt::format("may be up to {} too long", format_duration(late)));
  if (all.censored > 0)
    parts.push_back(fmt::format("{} broken off, the longest after {}", shown_count(all.censored, "wait"),
                                shown(all.greatest_censored)));
  return fmt::format("{}", fmt::join(parts, "; "));
}

void add_checks(const measure::Programs& programs, const scenario::Scenario& scenario, Table& table) {
  if (scenario::form_of_read(scenario) == "wire")
    table.add({"read",
               "by \"wire\": a node counts as having each version that the network delivered to it; nobody "
               "asked the node"});
  for (const checks::Figure* figure : checks::figures()) {
    const std::optional<measure::Tally> tally = programs.tally_of(figure->name);
    if (figure->label.empty() || !tally) continue;
    std::string text = figure->unit == checks::Figure::Unit::time
                           ? times(*figure, *tally, scenario)
                           : fmt::to_string(checks::value_of(*figure, *tally));
    if (const std::optional<measure::Tally> per = programs.tally_of(figure->per))
      text +=
          " in " + rounded_duration(figure->total == checks::Figure::Total::mean ? per->greatest : per->sum);
    if (!text.empty()) table.add({std::string(figure->label), text});
  }
}

std::string figures(const Result& result, const TextStyle& style) {
  const Outcome& outcome = result.outcome;
  const Summary summary = measure::summarize(outcome);
  Table table({{"", Align::left}, {"", Align::left}});
  if (result.scenario.publish.versions > 0) {
    table.add({"versions", versions(outcome, summary)});
    table.add({"commit rate", commit_rate(outcome)});
    table.add({"latency", latencies(summary) + precision(outcome)});
    if (!result.spread.empty()) table.add({"spread", curve(result.spread)});
    table.add({"coverage", coverage(summary)});
  }
  if (outcome.programs) add_checks(*outcome.programs, result.scenario, table);
  table.add({"messages", balance(outcome.messages)});
  table.add({"", further_messages(result, summary)});
  const measure::Losses losses = losses_of(result);
  if (const std::string loss = loss_in_words(losses, loss_legend({}, {}, losses).units); !loss.empty())
    table.add({"total loss", loss + (outcome.programs ? ", outside of recovery periods" : "")});
  if (outcome.served) table.add({"staleness", staleness(*outcome.served)});
  if (outcome.programs && outcome.programs->maelstrom.operations > 0)
    table.add({"Maelstrom", as_maelstrom(*outcome.programs, outcome.runs)});
  if (outcome.lag) table.add({"machine lag", lag(*outcome.lag)});
  return table.text("  ", style.width);
}

/// The initiator is a client. A partition that does not name it lets new versions reach both sides.
bool spares_initiator(const scenario::Fault& fault) {
  if (fault.effect != scenario::Effect::separates) return false;
  const auto has_it = [](const scenario::Selector& side) {
    return side.kind == scenario::Selector::Kind::all || side.kind == scenario::Selector::Kind::initiator;
  };
  return std::ranges::none_of(fault.get<std::vector<scenario::Sides>>("between"),
                              [&](const scenario::Sides& pair) { return has_it(pair.a) || has_it(pair.b); });
}

std::string faults(const Result& result, const TextStyle& style) {
  if (result.outcome.faults.empty()) return "";
  std::string text =
      result.scenario.faults.empty() ? "" : '\n' + descriptions_of(result).text("  ", style.width);
  text += '\n' + faults_of(result.outcome).text("  ", style.width);
  const bool has_initiator = result.scenario.programs.command.empty() && result.scenario.publish.entries == 0;
  const auto spared = std::ranges::find_if(result.scenario.faults, spares_initiator);
  if (has_initiator && spared != result.scenario.faults.end())
    text += fmt::format(
        "  {}\n", wrapped(fmt::format("{} cuts between = [A, B], but not the initiator: it publishes to "
                                      "both sides. To put it on side A: between = [[A, B], "
                                      "[\"initiator\", B]]",
                                      quote(spared->name)),
                          4, style.width));
  return text;
}

/// Lists lost versions. For programs, the expectations already tell those that a running node lacks.
std::string lost(const Outcome& outcome, const TextStyle& style) {
  std::string text;
  for (const std::string& sentence : outcome.programs ? lost_to_down_nodes(outcome) : lost_versions(outcome))
    text += fmt::format("{}  {}\n", text.empty() ? "\n" : "", wrapped(sentence, 4, style.width));
  return text;
}

std::string repeats(const Outcome& outcome, const TextStyle& style) {
  if (!outcome.programs || outcome.programs->repeats.empty()) return "";
  return fmt::format("\n  {}\n", wrapped(printable(outcome.programs->repeats), 2, style.width));
}

std::string first_crash(const Outcome& outcome) {
  if (!outcome.programs) return "";
  const std::vector<measure::Finding> failures = checks::mistakes_in(*outcome.programs);
  return failures.empty() ? "" : end_of_log(failures.front());
}

/// Returns the first warning of each kind, and then each bound that no run has judged.
std::string warnings(const Outcome& outcome, const TextStyle& style) {
  if (!outcome.programs) return "";
  std::string text;
  std::set<std::string> kinds;
  for (const measure::Finding& warning : outcome.programs->findings_of(checks::kWarning)) {
    if (!kinds.insert(warning.flaw.kind).second) continue;
    const std::string seed =
        outcome.runs > 1 ? fmt::format("with seed {}: ", outcome.seed + warning.run) : "";
    text += fmt::format("  !  {}\n", wrapped(seed + printable(warning.text), 5, style.width));
  }
  for (const auto& [bound, why] : outcome.programs->bounds)
    if (!why.empty())
      text += fmt::format("  –  {}\n",
                          wrapped(printable(fmt::format("not judged: {}: {}", bound, why)), 5, style.width));
  return text.empty() ? "" : '\n' + text;
}

std::string outside_of_checks(const scenario::Scenario& scenario, const TextStyle& style) {
  const std::string text = verdict::unchecked(scenario).text();
  return text.empty() ? "" : fmt::format("\n  !  {}\n", wrapped(text, 5, style.width));
}

std::string caveats(const scenario::Scenario& scenario, const TextStyle& style) {
  std::string text;
  for (const std::string& caveat : verdict::caveats_of(scenario))
    text += fmt::format("  !  {}\n", wrapped(caveat, 5, style.width));
  return text;
}

std::string expectations(const verdict::Judgement& judgement, const TextStyle& style) {
  return judgement.expectations.empty() ? ""
                                        : '\n' + expectations_of(judgement, style).text("  ", style.width);
}

std::string reasons(const verdict::Judgement& judgement, const TextStyle& style) {
  std::string text;
  for (const std::string& reason : judgement.reasons)
    text += fmt::format("  {}  {}\n", coloured(verdict::Verdict::inconclusive, "?", style),
                        wrapped(reason, 5, style.width));
  for (const std::string& bug : judgement.bugs)
    text += fmt::format("  {}  {}\n", coloured(verdict::Verdict::fail, "✗", style),
                        wrapped(bug_report(bug), 5, style.width));
  return text.empty() ? "" : '\n' + text;
}

}  // namespace

std::string end_of_log(const measure::Finding& crash) {
  std::string text = crash.log.empty() ? ""
                                       : fmt::format("\nthe log of node {} {}:\n", crash.node,
                                                     crash.figure == checks::kReports ? "has" : "ends");
  for (const std::string& line : crash.log)
    text += "  | " + printable(history::readable_line(line), "\t") + '\n';
  return text;
}

std::string to_text(const Result& result, const TextStyle& style) {
  const verdict::Verdict verdict = result.judgement.verdict;
  const bool expects_nothing = verdict == verdict::Verdict::pass && result.judgement.expectations.empty();
  return heading(result, style) +
         fmt::format("  verdict: {}{}\n", coloured(verdict, verdict::to_string(verdict), style),
                     expects_nothing ? "; the scenario has no expectations" : "") +
         caveats(result.scenario, style) + expectations(result.judgement, style) +
         reasons(result.judgement, style) + first_crash(result.outcome) + warnings(result.outcome, style) +
         outside_of_checks(result.scenario, style) + '\n' + figures(result, style) + faults(result, style) +
         lost(result.outcome, style) + repeats(result.outcome, style);
}

}  // namespace hearsay::report
