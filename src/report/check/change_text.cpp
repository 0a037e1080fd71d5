#include "report/check/change_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::report {
namespace {

using regression::Change;
using regression::Reason;
using regression::Status;
using MetricKind = regression::Kind;

/// The names of a metric that belongs to no check, and so has no `MetricSpec`: in expectations (`key`), in
/// JUnit (`name`), and for display (`plain`).
struct MetricName {
  std::string_view key;
  std::string_view name;
  std::string_view plain = name;
};

const MetricName* metric_name_of(const std::string& subject) {
  static constexpr std::array kNames = {
      MetricName{"commit_rate", "commit rate"},
      MetricName{"coverage", "nodes reached"},
      MetricName{"acknowledged", "acknowledged", "acknowledged and checked writes"},
      MetricName{"messages.sent", "messages a run", "messages per run"},
      MetricName{"commit_latency.p50", "p50 latency"},
      MetricName{"commit_latency.p90", "p90 latency"},
      MetricName{"commit_latency.p99", "p99 latency"},
      MetricName{"commit_latency.max", "max latency", "slowest commit"}};
  const auto* const found = std::ranges::find(kNames, subject, &MetricName::key);
  return found == kNames.end() ? nullptr : found;
}

std::string plain_subject(const std::string& subject) {
  if (const MetricName* const names = metric_name_of(subject)) return std::string(names->plain);
  const checks::MetricSpec* const metric = checks::metric_named(subject);
  if (metric == nullptr) return subject;
  return metric->counts_findings() ? subject + " per run" : std::string(metric->plain);
}

/// Returns the name of a reason in JSON, and its explanation for users.
std::pair<std::string_view, std::string_view> words_of_reason(Reason reason) {
  switch (reason) {
    case Reason::bound_holds:
      return {"bound_holds", "the bound holds"};
    case Reason::significant:
      return {"significant", "the change is statistically significant"};
    case Reason::new_in_suite:
      return {"new_in_suite", "no scenario of the baseline has it, and several now do"};
    case Reason::no_baseline_value:
      return {"no_baseline_value", "the baseline has no such value"};
    case Reason::no_value_now:
      return {"no_value_now", "the new runs have no such value"};
    case Reason::other_method:
      return {"other_method", "another release of Hearsay measured by other rules"};
    case Reason::lost_before:
      return {"lost_before", "too many writes of the baseline were late or lost"};
    case Reason::crashes:
      return {"crashes", "all runs of one side crash, which changes times and traffic"};
    case Reason::other_load:
      return {"other_load", "the load or the faults on nodes have changed"};
    case Reason::counted_as_packets:
      return {"counted_as_packets", "the traffic of servers is compared as packets and bytes"};
    case Reason::needs_runs:
      return {"needs_runs", "the change is not statistically significant yet"};
    case Reason::inexact:
      return {"inexact", "inexact times may explain the change"};
    case Reason::cut_short:
      return {"cut_short", "the scenario got no further runs"};
    case Reason::new_failure:
      return {"new_failure", "no run of the baseline has this failure"};
    case Reason::no_longer_holds:
      return {"no_longer_holds", "it held before the change"};
    case Reason::new_bug:
      return {"new_bug", "one run proves this failure, and the baseline does not have it"};
    case Reason::new_expectation:
      return {"new_expectation", "it is new and does not hold"};
    case Reason::no_longer_measured:
      return {"no_longer_measured", "the baseline measured it, and no new run does"};
    case Reason::timer_phase:
      return {"timer_phase", "a slow timer may only have another phase"};
    case Reason::short_pause:
      return {"short_pause", "the failure detector sits out short pauses"};
    case Reason::slower_start:
      return {"slower_start", "nodes take longer to start"};
    case Reason::same_program:
      return {"same_program", "the failing node runs the same program on both sides"};
    case Reason::ended_by_storm:
      return {"ended_by_storm", "a traffic storm has ended the runs"};
    case Reason::waived:
      return {"waived", "an invariant is violated, which is tolerated under these faults"};
    case Reason::storm:
      return {"storm", "a run has sent 30 times as much as the baseline's busiest run"};
    case Reason::no_evidence:
      break;
  }
  return {"no_evidence", "the runs show no change beyond the margin"};
}

/// Returns an expectation that the baseline met and the worst new run violates. Returns "" if there is none,
/// or if the scenario already has it.
std::string expectation_of_baseline(const Change& change) {
  const checks::MetricSpec* const metric = change.spec;
  if (change.reason == Reason::storm || change.kind == MetricKind::bound) return "";
  if (change.kind == MetricKind::signature)
    return metric != nullptr && metric->counts_findings() &&
                   (metric->zero == checks::MetricSpec::Zero::advisory || metric->is_loss)
               ? metric->expectation()
               : "";
  if (!(change.bound < static_cast<double>(kNever))) return "";
  if (change.kind == MetricKind::time || change.kind == MetricKind::latency) {
    const auto time = static_cast<Duration>(change.bound);
    const Duration unit = time < 10 * kMillisecond ? kMicrosecond : kMillisecond;
    return fmt::format("{} <= {}", change.name, format_duration((time + unit - 1) / unit * unit));
  }
  const double percent = std::floor(1000 * change.bound + 1e-6) / 10;
  if (change.name == "acknowledged") return fmt::format("{} <= {:.1f}%", checks::kRefused, 100 - percent);
  if (change.kind == MetricKind::rate)
    return fmt::format("{} >= {:.1f}%", change.name, std::min(percent, 99.9));
  if (metric != nullptr && metric->unit == checks::MetricSpec::Unit::share) return "";
  return fmt::format("{} <= {}", change.name, static_cast<std::uint64_t>(change.bound));
}

}  // namespace

std::string name(const Change& change) {
  if (change.kind == MetricKind::signature) return "runs with " + change.name;
  if (const MetricName* const names = metric_name_of(change.name)) return std::string(names->name);
  if (const checks::MetricSpec* metric = checks::metric_named(change.name); metric != nullptr)
    return std::string(metric->label.empty() ? metric->name : metric->label) +
           (change.kind == MetricKind::count ? " a run" : "");
  return change.name;
}

std::string plain_name(const Change& change, bool has_key) {
  if (change.kind == MetricKind::signature || change.kind == MetricKind::bound) return name(change);
  constexpr std::array kStatistics = {"", ", p90 of the runs", ", worst run"};
  const checks::MetricSpec* const metric = checks::metric_named(change.name);
  return plain_subject(change.name) +
         (!has_key || metric == nullptr || metric->counts_findings() ? "" : " (" + change.name + ')') +
         (shows_tail(change) ? "" : kStatistics.at(static_cast<std::size_t>(change.statistic)));
}

std::string format_value(const Change& change, double value) {
  if (std::isnan(value)) return "-";
  if (change.kind == MetricKind::count || change.kind == MetricKind::messages) return rounded_number(value);
  if (change.kind != MetricKind::latency && change.kind != MetricKind::time) return rounded_share(value);
  if (value < static_cast<double>(kNever)) return rounded_duration(static_cast<Duration>(value));
  if (change.kind != MetricKind::latency) return "never";
  return change.is_of_program ? "late or lost" : "lost";
}

std::string format_new_value(const Change& change) {
  return (change.is_lower_bound && change.now < static_cast<double>(kNever) ? ">" : "") +
         format_value(change, change.now);
}

bool has_same_formatted_values(const Change& change) {
  return change.status != Status::same && change.has_values() &&
         format_value(change, change.before) == format_new_value(change);
}

bool shows_tail(const Change& change) { return change.tail && has_same_formatted_values(change); }

std::string range_of_tail(const Change& change) {
  const double from = change.tail.value().from;
  return format_value(change, from) + (from < static_cast<double>(kNever) ? " or more" : "");
}

std::string command_for(const Change& change, const std::string& show) {
  std::string command = show;
  const std::string that = expectation_of_baseline(change);
  if (!that.empty()) command += " --set " + shell_word("expect.that=" + that);
  const bool is_rate = change.kind == MetricKind::latency || change.name.starts_with("commit_");
  if (is_rate && !that.empty()) command += " --set run.bounds=measured";
  return fmt::format("{} --seed {}", command, change.seeds.front());
}

std::string size_of(const Change& change) {
  if (shows_tail(change)) return fmt::format("{:+.2f} pt", 100 * (change.tail->now - change.tail->before));
  if (!change.has_values() || change.is_lower_bound) return "";
  if (change.kind == MetricKind::rate || change.kind == MetricKind::bound ||
      change.kind == MetricKind::signature)
    return fmt::format("{:+.2f} pt", 100 * (change.now - change.before));
  constexpr double kTooManyTimes = 1000;
  constexpr double kManyTimes = 11;
  if (change.before <= change.now / kTooManyTimes ||
      std::max(change.before, change.now) >= static_cast<double>(kNever))
    return "";
  const double factor = change.now / change.before;
  return factor >= kManyTimes ? fmt::format("{}×", std::llround(factor))
                              : fmt::format("{:+}%", std::llround(100 * (factor - 1)));
}

std::string change_text(const Change& change) {
  if (change.reason == Reason::new_expectation) return change.name + " is new and does not hold";
  if (change.reason == Reason::no_longer_measured)
    return (change.spec != nullptr && change.name == change.spec->name
                ? fmt::format("{} ({})", quote(change.spec->plain), change.name)
                : change.name) +
           " is no longer checked";
  if (change.reason == Reason::new_bug)
    return fmt::format("a new failure in {}: {}",
                       format_count(static_cast<std::uint64_t>(
                                        std::llround(change.now * static_cast<double>(change.runs_now))),
                                    "run"),
                       change.name);
  if (shows_tail(change))
    return fmt::format("{} was {} in {} of the runs before, and now in {}", plain_name(change),
                       range_of_tail(change), rounded_share(change.tail->before),
                       rounded_share(change.tail->now));
  const std::string before = format_value(change, change.before);
  const std::string now = format_new_value(change);
  if (has_same_formatted_values(change)) return fmt::format("{}: {}, as before", plain_name(change), now);
  if (!change.has_values() || before == now)
    return fmt::format("{}: {} before, {} now", plain_name(change), before, now);
  if (change.kind == MetricKind::signature)
    return fmt::format("{} showed in {} of the runs before, and now shows in {}", '"' + change.name + '"',
                       before, now);
  if (change.kind == MetricKind::bound)
    return fmt::format("{} held for {} before, and now holds for {}", change.name, before, now);
  return fmt::format("{}{} {} from {} to {}", plain_name(change),
                     change.statistic == Change::Statistic::usual ? "" : ",",
                     change.now < change.before ? "fell" : "grew", before, now);
}

std::string_view to_string(Status status) {
  constexpr std::array kNames = {"same", "better", "excused", "not compared", "undecided", "worse"};
  return kNames.at(static_cast<std::size_t>(status));
}

std::string_view to_string(Reason reason) { return words_of_reason(reason).first; }

std::string explanation_of(const Change& change) {
  return std::string(words_of_reason(change.reason).second);
}

std::string worst_runs(const Change& change) {
  return fmt::format("The worst {} {}", change.seeds.size() == 1 ? "run has the seed" : "runs have the seeds",
                     fmt::join(change.seeds, ", "));
}

bool is_restated(const Change& change, const std::vector<Change>& all) {
  const checks::MetricSpec* const metric = change.spec;
  if (metric == nullptr || change.kind == MetricKind::signature ||
      (change.kind == MetricKind::bound && change.name != metric->expectation()))
    return false;
  return std::ranges::any_of(all, [&](const Change& other) {
    // If a bug is gone, the new runs have no finding with its signature, so the metric that counted it
    // (`spec`) is unknown. Let such a signature match any metric that counts findings.
    const bool is_fix =
        change.status == Status::better && other.kind == MetricKind::signature && metric->counts_findings();
    const bool says_more = other.kind == MetricKind::signature ||
                           (change.kind == MetricKind::bound && other.kind != MetricKind::bound);
    return (other.spec == metric || is_fix) && says_more &&
           (other.status == change.status || (change.is_undecided() && other.is_worse()));
  });
}

std::vector<std::string> sentences_on(Status status, const std::vector<Change>& changes) {
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const Change& each : changes)
    if (each.status == status && each.reason != Reason::counted_as_packets && !is_restated(each, changes))
      by_reason[explanation_of(each)].push_back(status == Status::tolerated ? change_text(each)
                                                : each.kind == MetricKind::signature
                                                    ? name(each)
                                                    : plain_subject(each.name));
  if (const auto of_storm = by_reason.find(std::string(words_of_reason(Reason::ended_by_storm).second));
      of_storm != by_reason.end())
    of_storm->second = {"all other metrics"};
  std::vector<std::string> all;
  all.reserve(by_reason.size());
  for (const auto& [why, metrics] : by_reason)
    all.push_back(fmt::format("{}, since {}: {}",
                              status == Status::tolerated ? "tolerated" : to_string(status), why,
                              fmt::join(metrics, status == Status::tolerated ? "; " : ", ")));
  return all;
}

}  // namespace hearsay::report
