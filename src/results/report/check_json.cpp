#include <nlohmann/json.hpp>

#include "results/report/check.hpp"
#include "results/report/figures.hpp"
#include "results/report/result_object.hpp"
#include "results/verdict/caveats.hpp"

namespace hearsay::report {
namespace {

using Json = nlohmann::ordered_json;
using verdict::Change;

/// Latencies are in milliseconds. Null if the latency falls on a lost version, and for an expectation.
Json value(const Change& change, double value) {
  if (change.of == Change::Of::expectation || change.of == Change::Of::unjudged) return nullptr;
  if (change.of != Change::Of::latency && change.of != Change::Of::wait) return value;
  return value >= static_cast<double>(kNever) ? Json() : Json(value / kMillisecond);
}

/// The limits of a difference of shares. If no pair differs, the difference is at most the chance that one
/// does.
std::optional<verdict::Interval> limits_of(const Change& change) {
  if (change.of != Change::Of::share) return {};
  if (change.interval || change.pairs == 0) return change.interval;
  const double most = verdict::upper_limit(change.fell + change.rose, change.pairs, kConfidence);
  return verdict::Interval{-most, most};
}

Json subject(const Check& check, const Change& change) {
  const std::optional<verdict::Interval> limits = limits_of(change);
  const auto limit = [&](double verdict::Interval::*end) { return limits ? Json(*limits.*end) : Json(); };
  const auto of_pairs = [&](std::uint64_t count) { return change.pairs > 0 ? Json(count) : Json(); };
  return {
      {"subject", change.subject},
      {"unit", "run"},
      {"baseline", value(change, change.before)},
      {"now", value(change, change.now)},
      {"pairs", of_pairs(change.pairs)},
      {"worse", of_pairs(change.fell)},
      {"better", of_pairs(change.rose)},
      {"p_value", nullptr},
      {"adjusted_p_value", nullptr},
      {"difference", change.of == Change::Of::share ? Json(change.now - change.before) : Json()},
      {"low", limit(&verdict::Interval::low)},
      {"high", limit(&verdict::Interval::high)},
      {"confidence", kConfidence},
      {"fresh", nullptr},
      {"smallest", nullptr},
      {"power", nullptr},
      {"regression", change.worse},
      {"seed", change.worse ? Json(change.seeds.front()) : Json()},
      {"unsure", change.unsure},
      {"seeds", change.worse || change.unsure ? Json(change.seeds) : Json::array()},
      {"show", change.worse ? Json(check.show + " --seed " + std::to_string(change.seeds.front())) : Json()}};
}

Json object(const Check& check) {
  const Json subjects = array_of(check.changes, [&](const Change& change) { return subject(check, change); });
  std::vector<std::string> told = check.told;
  for (const auto& more : {check.gaps, verdict::caveats_of(check.result.scenario, check.result.outcome),
                           failing_expectations(check.result.judgement)})
    told.insert(told.end(), more.begin(), more.end());
  Json shown = result_object(check.result);
  shown["check"] = {{"against", check.against},
                    {"alpha", verdict::kFalseAlarm},
                    {"verdict", verdict::to_string(check.verdict)},
                    {"told", told},
                    {"reasons", check.reasons},
                    {"subjects", subjects}};
  return shown;
}

}  // namespace

std::string to_json(const Checks& checks) {
  return json_text(with_errors(array_of(checks.all, object), checks.missing));
}

}  // namespace hearsay::report
