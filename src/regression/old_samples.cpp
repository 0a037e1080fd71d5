#include "regression/old_samples.hpp"

#include <algorithm>
#include <array>
#include <initializer_list>
#include <set>
#include <string_view>

#include "checks/finding_kinds.hpp"
#include "checks/judging/signature.hpp"
#include "checks/kinds.hpp"
#include "regression/amounts.hpp"

namespace hearsay::regression {
namespace {

/// Whether the text of an expectation begins with one of these metrics.
bool is_about(std::string_view that, std::initializer_list<std::string_view> metrics) {
  that.remove_prefix(std::min(that.size(), that.find_first_not_of(" \t")));
  return std::ranges::any_of(metrics, [&](std::string_view metric) { return that.starts_with(metric); });
}

}  // namespace

void keep_comparable(Samples& samples, const MeasurementContext& measuring) {
  const bool is_third = measuring.method == metrics::MeasurementMethod::third;
  if (measuring.of_programs) samples.rules = measuring.method;
  // Paused nodes resumed in another order, so that the others sent fewer messages.
  if (measuring.pauses_live && !measuring.of_programs &&
      measuring.method <= metrics::MeasurementMethod::fifth) {
    samples.sent.clear();
    std::erase_if(samples.held_bounds, [](const auto& fact) { return is_about(fact.first, {"messages"}); });
    samples.has_earlier_method = true;
  }
  if (measuring.method >= metrics::MeasurementMethod::fourth || (is_third && !measuring.of_programs)) return;
  if (measuring.of_programs) {
    samples = {.seed = samples.seed,
               .nodes = samples.nodes,
               .versions = samples.versions,
               .committed = samples.committed,
               .acknowledged = is_third ? samples.acknowledged : Samples::PerRun(),
               .held_bounds = samples.held_bounds,
               .named = is_third ? samples.named : decltype(samples.named)(),
               .paired = false,
               .has_commits = !is_third || !measuring.kills,
               .rules = measuring.method};
    std::erase_if(samples.held_bounds, [&](const auto& fact) {
      return is_third ? is_about(fact.first, {"commit", "coverage", "recovery", "messages"}) ||
                            (measuring.kills && is_about(fact.first, {"lost"}))
                      : !is_about(fact.first, {"gone", "missing", "crashes", "lost", "converged"});
    });
  } else if (measuring.kills || measuring.loses) {
    samples.reached.clear();
    std::erase_if(samples.held_bounds, [](const auto& fact) { return is_about(fact.first, {"coverage"}); });
  }
  samples.has_earlier_method = true;
}

void leave_out_redefined(const Samples& before, const metrics::ProgramResult& now,
                         std::vector<ComparedMetric>& metrics) {
  std::set<std::string, std::less<>> subjects;
  for (const auto& [metric_name, method] : now.redefined)
    if (before.rules <= method) subjects.insert(metric_name);
  std::set<std::string, std::less<>> by_old_rules;
  for (const metrics::Finding& finding : now.findings) {
    const std::string former = finding.former_signature.value_or("");
    // If the baseline could have shown the finding and did not, the program has changed.
    if (!finding.is_new_to(before.rules) ||
        (!former.empty() && before.findings && !before.findings->contains(former)))
      by_old_rules.insert({checks::signature_of(finding), finding.metric});
    else
      subjects.insert({checks::signature_of(finding), former, finding.metric});
  }
  const std::array of_data = {checks::kMissing,     checks::kGone,   checks::kDiverged, checks::kOrphans,
                              checks::kUndelivered, checks::kBehind, checks::kUnsynced};
  // Up to this method, the rules for data also decided which writes count in the rates.
  const bool has_other_data =
      before.rules <= metrics::MeasurementMethod::fifth &&
      std::ranges::any_of(of_data, [&](std::string_view name) { return subjects.contains(name); });
  if (has_other_data) {
    for (const std::string_view metric_name : of_data) subjects.emplace(metric_name);
    subjects.emplace(checks::kDataRecovery);
  }
  // A longer wait for the data moves the end of the run.
  if (now.redefined.contains({std::string(checks::kDataRecovery), metrics::MeasurementMethod::sixth}))
    for (const checks::MetricSpec* spec : checks::metric_specs())
      if (spec->grows_with_run || spec->harmless == checks::MetricSpec::Cause::timer_phase ||
          spec->name == checks::kNotRefilled)
        subjects.emplace(spec->name);
  for (ComparedMetric& metric : metrics) {
    const bool is_of_commits = metric.of_check == nullptr && metric.kind != Kind::signature &&
                               !metric.is_traffic() && metric.name != "acknowledged";
    const std::string_view subject =
        metric.kind == Kind::bound && metric.of_check != nullptr ? metric.of_check->name : metric.name;
    const bool is_worse_by_old_rules =
        !has_other_data && by_old_rules.contains(subject) && sum_of_runs(measured(metric.old_runs)) == 0;
    const bool is_redefined = subjects.contains(subject) || (has_other_data && is_of_commits);
    if (!is_redefined || is_worse_by_old_rules || metric.alarm == Reason::storm) continue;
    metric.gap = Reason::other_method;
    metric.alarm.reset();
  }
  // Nothing can have got worse in a count of 0, so its lack in the baseline is not worth a word.
  std::erase_if(metrics, [&before](const ComparedMetric& each) {
    const bool is_newer = each.name == checks::kNotRefilled
                              ? before.rules <= metrics::MeasurementMethod::fifth
                              : (each.name == checks::kUnrelayed || each.name == checks::kRestless) &&
                                    !before.named.contains(each.name);
    return is_newer && each.now == 0;
  });
}

}  // namespace hearsay::regression
