#include <array>
#include <nlohmann/json.hpp>

#include "report/check/check.hpp"
#include "report/metric_cells.hpp"
#include "report/result_object.hpp"
#include "verdict/caveats.hpp"

namespace hearsay::report {
namespace {

using Json = nlohmann::ordered_json;
using regression::Change;

bool is_fraction(const Change& change) {
  return change.has_values() &&
         (change.kind == regression::Kind::rate || change.kind == regression::Kind::bound);
}

/// Times are in milliseconds. It is null if a side has no value, or an infinite one.
Json value(const Change& change, double value) {
  if (std::isnan(value)) return nullptr;
  if (change.kind != regression::Kind::latency && change.kind != regression::Kind::time) return value;
  return value >= static_cast<double>(kNever) ? Json() : Json(value / kMillisecond);
}

/// The limits of a difference of shares. If no pair differs, the difference is at most the chance that one
/// does.
std::optional<verdict::Interval> limits_of(const Change& change) {
  if (!is_fraction(change)) return {};
  if (change.statistics.interval || change.statistics.pairs == 0) return change.statistics.interval;
  const double max = verdict::upper_limit(change.statistics.worse_pairs + change.statistics.better_pairs,
                                          change.statistics.pairs, kConfidence);
  return verdict::Interval{-max, max};
}

Json subject(const CheckResult& check, const Change& change) {
  const std::optional<verdict::Interval> limits = limits_of(change);
  const auto limit = [&](double verdict::Interval::*end) { return limits ? Json(*limits.*end) : Json(); };
  const auto of_pairs = [&](std::uint64_t count) {
    return change.statistics.pairs > 0 ? Json(count) : Json();
  };
  return {{"subject", change.name},
          {"unit", "run"},
          {"baseline", value(change, change.before)},
          {"now", value(change, change.now)},
          {"pairs", of_pairs(change.statistics.pairs)},
          {"worse", of_pairs(change.statistics.worse_pairs)},
          {"better", of_pairs(change.statistics.better_pairs)},
          {"p_value", nullptr},
          {"adjusted_p_value", nullptr},
          {"difference", is_fraction(change) ? Json(change.now - change.before) : Json()},
          {"low", limit(&verdict::Interval::low)},
          {"high", limit(&verdict::Interval::high)},
          {"confidence", kConfidence},
          {"fresh", nullptr},
          {"smallest", nullptr},
          {"power", nullptr},
          {"regression", change.is_worse()},
          {"seed", change.is_worse() ? Json(change.seeds.front()) : Json()},
          {"unsure", change.is_undecided()},
          {"seeds", change.is_worse() || change.is_undecided() ? Json(change.seeds) : Json::array()},
          {"show", change.is_worse() ? Json(command_for(change, check.show)) : Json()}};
}

Json object(const CheckResult& check) {
  Json subjects = Json::array();
  for (const Change& change : check.changes)
    if ((change.has_values() && change.runs_now > 0) || change.is_worse())
      subjects.push_back(subject(check, change));
  std::vector<std::string> notes = check.notes;
  for (const auto& more : {check.gaps, sentences_on(regression::Status::not_compared, check.changes),
                           verdict::caveats_of(check.result.scenario, check.result.outcome),
                           failing_expectations(check.result.judgement)})
    notes.insert(notes.end(), more.begin(), more.end());
  Json shown = result_object(check.result);
  shown["check"] = {{"against", check.against},
                    {"alpha", regression::kFalseAlarm},
                    {"verdict", verdict::to_string(check.verdict)},
                    {"told", notes},
                    {"reasons", check.reasons},
                    {"subjects", subjects},
                    {"metrics", metrics_array(check.changes)}};
  return shown;
}

}  // namespace

Json metrics_array(const std::vector<Change>& changes) {
  constexpr std::array kKinds = {"rate", "bound", "latency", "time", "count", "messages", "signature"};
  return array_of(changes, [&](const Change& change) -> Json {
    return {{"metric", change.name},
            {"kind", kKinds.at(static_cast<std::size_t>(change.kind))},
            {"baseline", value(change, change.before)},
            {"now", value(change, change.now)},
            {"status", to_string(change.status)},
            {"reason", to_string(change.reason)},
            {"explanation", explanation_of(change)}};
  });
}

Json notes_array(const Conclusion& conclusion, std::size_t part) {
  constexpr std::array kLevels = {"failure", "inconclusive", "warning", "not checked"};
  return array_of(conclusion.notes_on(part), [&](const Note& note) -> Json {
    return {{"level", kLevels.at(static_cast<std::size_t>(note.level))},
            {"text", note.sentence()},
            {"command", note.command.empty() ? Json() : Json(note.command)}};
  });
}

std::string to_json(const CheckResults& checks, const Conclusion& conclusion) {
  Json all = array_of(checks.all, object);
  for (std::size_t i = 0; i < all.size(); ++i) all[i]["notes"] = notes_array(conclusion, i);
  return json_text(with_errors(std::move(all), checks.missing));
}

}  // namespace hearsay::report
