#include <array>

#include "report/check/check.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

using regression::Change;

/// Converts a value of the change's metric to JSON. Times are in milliseconds, and a missing or infinite
/// value is null.
Json value(const Change& change, double value) {
  if (std::isnan(value)) return nullptr;
  if (change.kind != regression::Kind::latency && change.kind != regression::Kind::time) return value;
  return value >= static_cast<double>(kNever) ? Json() : Json(value / kMillisecond);
}

Json object(const CheckResult& check) {
  Json shown = result_object(check.result);
  shown["check"] = {{"against", check.against},
                    {"commit", check.base_commit.empty() ? Json() : Json(check.base_commit)},
                    {"verdict", verdict::to_string(check.verdict)},
                    {"told", check.notes},
                    {"reasons", check.reasons},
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
            {"explanation", explanation_of(change)},
            {"seeds", change.seeds}};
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
