// The measured metrics of a result, as lines for the terminal.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/units.hpp"
#include "checks/kinds.hpp"
#include "report/layout.hpp"
#include "report/loss_words.hpp"
#include "report/metric_cells.hpp"
#include "report/run/result_tables.hpp"
#include "verdict/rates.hpp"
#include "verdict/uncertainty.hpp"

namespace hearsay::report {
namespace {

using metrics::Outcome;
using metrics::Summary;

std::string versions(const Outcome& outcome, const Summary& summary, Duration deadline) {
  if (summary.published == 0 && outcome.programs && outcome.programs->cut_short) return "not checked";
  const std::uint64_t unchecked = unchecked_writes(outcome);
  std::string text =
      outcome.programs
          ? fmt::format("{} acknowledged: {} reached all nodes in time, {} did not",
                        summary.published + unchecked, summary.committed, summary.lost)
          : fmt::format("{} published: {} committed, {} {}", summary.published, summary.committed,
                        summary.lost, summary.late.empty() ? "lost" : "did not");
  std::vector<std::string> notes;
  std::uint64_t late = 0;
  std::uint64_t read_late = 0;
  for (const metrics::VersionRecord& version : outcome.versions)
    if (metrics::is_late(version)) ++(outcome.programs && version.earliest != kNever ? read_late : late);
  if (late > 0)
    notes.push_back(fmt::format("{} arrived after the deadline of {}", late, format_duration(deadline)));
  if (read_late > 0)
    notes.push_back(fmt::format("{} on all nodes, but read only after the deadline of {}", read_late,
                                format_duration(deadline)));
  if (summary.never_entered > 0) notes.push_back(fmt::format("{} reached no node", summary.never_entered));
  if (!notes.empty()) text += fmt::format(" ({})", fmt::join(notes, ", "));
  if (outcome.programs) {
    if (unchecked > 0) text += fmt::format(", {} not checked", unchecked);
    if (outcome.programs->unanswered > 0)
      text += fmt::format("; not checked: {} that no node acknowledged", outcome.programs->unanswered);
    return text;
  }
  if (summary.overtaken > 0)
    text += fmt::format("; {} overtaken by newer ones on the way", summary.overtaken);
  if (summary.open > 0) text += fmt::format(", {} open", summary.open);
  if (!outcome.foreign.empty())
    text += fmt::format("; not checked: {} {}", outcome.foreign.size(),
                        outcome.messages.foreign > 0 ? "of other clients" : "that nobody published");
  return text;
}

constexpr std::string_view kNothingSettled = "nothing was committed or lost yet";

std::string commit_rate(const Result& result) {
  const Outcome& outcome = result.outcome;
  const std::optional<double> rate = verdict::CommitRate(outcome).value();
  if (!rate) return std::string(kNothingSettled);
  if (result.scenario.run.uses_measured_rate) return rounded_share(*rate) + ", as measured";
  if (outcome.unit == metrics::SamplingUnit::run && outcome.runs == 1)
    return rounded_share(*rate) + " in this run; only more runs (--repeat) show the true rate";
  const auto [limits, confidence, is_one_sided] =
      verdict::interval_of_commit_rate(result.scenario, outcome, result.evaluation);
  return fmt::format("{} ({}{} confidence interval: {}..{})", rounded_share(*rate),
                     is_one_sided ? "one-sided " : "", rounded_share(confidence), rounded_share(limits.low),
                     rounded_share(limits.high));
}

std::string latencies(const Summary& summary, Duration deadline) {
  if (summary.latencies.empty()) return std::string(kNothingSettled);
  std::string text;
  for (const auto& [name, share] : kLatencyQuantiles)
    text += fmt::format("{}{} {}", text.empty() ? "" : ", ", name, latency_cell(summary, share, deadline));
  return text;
}

/// Draws the spread of a typical version as a sparkline over time, such as "▁▂▄▆███ half of the nodes after
/// 82ms, typically".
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

std::string balance(const metrics::MessageCounts& messages) {
  return fmt::format("{} sent = {} delivered + {} dropped + {} failed + {} in flight", messages.sent,
                     messages.delivered, messages.dropped, messages.failed, messages.in_flight);
}

std::string further_messages(const Result& result, const Summary& summary, bool has_details) {
  const Outcome& outcome = result.outcome;
  const metrics::MessageCounts& messages = outcome.messages;
  if (result.scenario.publish.versions == 0 && outcome.duration > 0) {
    const double seconds = static_cast<double>(outcome.duration) / kSecond;
    return rounded_number(static_cast<double>(messages.sent) / seconds / outcome.nodes) +
           " per node per second";
  }
  std::vector<std::string> parts;
  if (summary.published > 0)
    parts.push_back(
        fmt::format("{} per {}", rounded_number(summary.per_version), noun_for_versions(result.scenario)));
  // Redundancy is unknown for programs, since Hearsay cannot be sure which versions their messages carry.
  if (!outcome.programs && has_details)
    parts.push_back(fmt::format("redundancy {} (redundant copies for each useful one)",
                                rounded_number(summary.redundancy)));
  const auto add = [&](std::uint64_t count, std::string_view what) {
    if (count > 0) parts.push_back(fmt::format("{} {}", count, what));
  };
  add(messages.duplicated, "duplicated");
  add(messages.delayed, "delayed");
  add(messages.rejected, "rejected");
  if (outcome.programs) add(outcome.programs->service_messages, "more to and from services");
  add(messages.foreign, "external requests");
  return fmt::format("{}", fmt::join(parts, ", "));
}

/// Formats the quantiles of the lag (how far the real machine fell behind schedule) or of the staleness (how
/// long nodes served outdated values). Only staleness can be `kNever`.
std::string lag(const metrics::DurationQuantiles& lag) {
  const auto shown = [](Duration span) {
    return span == kNever ? std::string("unbounded") : rounded_duration(span);
  };
  return fmt::format("p50 {}, p99 {}, max {}", shown(lag.p50), shown(lag.p99), shown(lag.max));
}

std::string staleness(const metrics::ServedValues& served) {
  std::string text = lag(served.staleness);
  if (served.beaten > 0)
    text += fmt::format("; {} lost against older ones, since clocks differ",
                        format_count(served.beaten, "write"));
  return text;
}

std::string as_maelstrom(const metrics::ProgramResult& programs, std::uint32_t runs) {
  const metrics::MaelstromMetrics& metrics = programs.maelstrom;
  const double each = static_cast<double>(metrics.messages) / static_cast<double>(metrics.operations);
  std::string text = fmt::format("msgs-per-op {} in {}",
                                 each < 1000 ? fmt::format("{:.4g}", each) : fmt::format("{:.0f}", each),
                                 format_count(metrics.operations, "operation"));
  if (metrics.stable + metrics.lost > 0) text += fmt::format("; lost-count {}", metrics.lost);
  if (metrics.stable > 0)
    text +=
        fmt::format("; stable-latencies{}: median {} ms, maximum {} ms", runs > 1 ? " of the worst run" : "",
                    metrics.median / kMillisecond, metrics.max / kMillisecond);
  return text;
}

std::string error_of_polling(Duration max) {
  return fmt::format("these may be up to {} too long, since Hearsay polls the nodes", format_duration(max));
}

std::string precision(const Outcome& outcome) {
  if (!outcome.programs || outcome.programs->precision == 0) return "";
  const Duration rounded_up = (outcome.programs->precision + kMillisecond - 1) / kMillisecond * kMillisecond;
  return "; " + error_of_polling(rounded_up);
}

/// Formats a time metric of a check, such as "5.1s..7.5s (measured after 20 deaths)".
std::string times(const checks::MetricSpec& metric, const metrics::MetricStats& all,
                  const scenario::Scenario& scenario) {
  const auto shown = [](Duration time) {
    return time == kNever ? std::string("never") : rounded_duration(time);
  };
  std::vector<std::string> parts;
  if (all.count > 0)
    parts.push_back(fmt::format("{}{} (measured after {})", shown(all.min),
                                all.min == all.max ? "" : ".." + shown(all.max),
                                format_count(all.count, metric.each)));
  if (const Duration late = metric.precision == nullptr ? 0 : metric.precision(scenario);
      all.count > 0 && all.min != kNever && late > 0)
    parts.push_back(error_of_polling(late));
  if (all.censored > 0)
    parts.push_back(fmt::format("not measured for {}, since {} (after {}{})",
                                format_count(all.censored, metric.each), metric.censored,
                                all.censored > 1 ? "up to " : "", shown(all.max_censored)));
  return fmt::format("{}", fmt::join(parts, "; "));
}

std::string_view over_runs(checks::MetricSpec::Total total) {
  using Total = checks::MetricSpec::Total;
  return total == Total::sum    ? " (sum of all runs)"
         : total == Total::mean ? " (mean of all runs)"
                                : " (worst run)";
}

/// Adds a row for each metric of the checks. Traffic metrics and counts of 0 appear only with `has_details`.
/// If such a metric has an expectation, the expectation's line shows the value.
void add_checks(const metrics::ProgramResult& programs, const scenario::Scenario& scenario, bool has_details,
                Table& table) {
  if (scenario::form_of_read(scenario) == "wire")
    table.add({"Reads",
               "by \"wire\": a node counts as having each write that the network delivered to it; nobody "
               "asked the node"});
  for (const checks::MetricSpec* metric : checks::metric_specs()) {
    const std::optional<metrics::MetricStats> stats = programs.stats_of(metric->name);
    if (metric->label.empty() || !stats) continue;
    const bool is_rare = metric->unit != checks::MetricSpec::Unit::time &&
                         (metric->zero == checks::MetricSpec::Zero::never || stats->sum == 0);
    if (is_rare && !has_details) continue;
    std::string text = metric->unit == checks::MetricSpec::Unit::time
                           ? times(*metric, *stats, scenario)
                           : fmt::to_string(checks::value_of(*metric, *stats));
    if (const std::optional<metrics::MetricStats> per = programs.stats_of(metric->per);
        per && metric->is_traffic)
      text +=
          " in " + rounded_duration(metric->total == checks::MetricSpec::Total::mean ? per->max : per->sum);
    if (metric->unit == checks::MetricSpec::Unit::count && programs.stats.size() > 1)
      text += over_runs(metric->total);
    if (!text.empty()) table.add({capitalized(std::string(metric->plain)), text});
  }
}

}  // namespace

Table metrics_of(const Result& result, bool has_details) {
  const Outcome& outcome = result.outcome;
  const Summary summary = metrics::summarize(outcome);
  Table table({{"", Align::left}, {"", Align::left}});
  if (result.scenario.publish.versions > 0) {
    table.add({outcome.programs ? "Writes" : "Versions",
               versions(outcome, summary, result.scenario.publish.deadline)});
    if (has_details || !outcome.programs || summary.lost > 0 || verdict::count_rates(result.scenario) > 0)
      table.add({"Commit rate", commit_rate(result)});
    table.add({"Commit latency", latencies(summary, result.scenario.publish.deadline) + precision(outcome)});
    if (!result.spread.empty()) table.add({"Spread", curve(result.spread)});
    if (has_details || ((summary.lost > 0 || !outcome.programs) && summary.coverage < 1))
      table.add({"Nodes reached", coverage(summary)});
  }
  if (outcome.programs) add_checks(*outcome.programs, result.scenario, has_details, table);
  const std::string further = further_messages(result, summary, has_details);
  if (has_details) {
    table.add({"Messages", balance(outcome.messages)});
    if (!further.empty()) table.add({"", further});
  } else {
    table.add({"Messages",
               fmt::format("{} sent{}{}", outcome.messages.sent, further.empty() ? "" : ", ", further)});
  }
  const metrics::Losses losses = losses_of(result);
  if (const std::string loss = loss_in_words(losses, loss_legend({}, {}, losses).units); !loss.empty())
    table.add({"Total loss", loss + (outcome.programs ? ", outside of recovery periods" : "")});
  if (outcome.programs || has_details)
    table.add({"Duration", fmt::format("{} ({}{})", rounded_duration(outcome.duration), outcome.world,
                                       outcome.runs > 1 ? "; sum of all runs" : "")});
  if (outcome.served) table.add({"Staleness", staleness(*outcome.served)});
  if (outcome.programs && outcome.programs->maelstrom.operations > 0)
    table.add({"Maelstrom", as_maelstrom(*outcome.programs, outcome.runs)});
  if (outcome.lag && (has_details || verdict::has_lagged(outcome)))
    table.add({"Machine lag", lag(*outcome.lag)});
  return table;
}

}  // namespace hearsay::report
