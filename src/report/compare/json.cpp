#include "report/compare/cells.hpp"
#include "report/compare/choice.hpp"
#include "report/compare/comparison.hpp"
#include "report/metric_cells.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

Json settings(const VariantResult& row) {
  Json all = Json::object();
  for (const Setting& setting : row.settings) all[setting.key] = setting.value;
  return all;
}

Json commit_difference(const ComparisonResult& comparison, const VariantResult& row) {
  const regression::Change* commits = commits_of(row);
  if (commits == nullptr) return nullptr;
  const verdict::Interval limits = difference_limits(comparison, row);
  return {{"difference", commits->now - commits->before},
          {"low", limits.low},
          {"high", limits.high},
          {"confidence", kConfidence}};
}

Json versus_reference(const ComparisonResult& comparison, const VariantResult& row) {
  const std::optional<RelativeResult>& relative = row.relative;
  if (!relative) return nullptr;
  return {{"commit_rate", commit_difference(comparison, row)},
          {"standing", to_string(relative->is)},
          {"metrics", metrics_array(relative->changes)}};
}

Json object(const ComparisonResult& comparison, const VariantResult& row) {
  Json shown = result_object(row.result);
  shown["settings"] = settings(row);
  shown["reference"] = row.reference;
  shown["versus_reference"] = versus_reference(comparison, row);
  shown["theory"] = row.theory ? Json({{"commit_rate", *row.theory}}) : Json();
  shown["winner"] = row.winner;
  shown["at_equal_loss"] = row.at_equal_loss ? Json(to_string(row.at_equal_loss->is)) : Json();
  return shown;
}

}  // namespace

std::string to_json(const ComparisonResult& comparison, const Conclusion& conclusion) {
  Json all = array_of(comparison.rows, [&](const VariantResult& row) { return object(comparison, row); });
  const Choice choice = choice_of(comparison);
  for (std::size_t i = 0; i < all.size(); ++i) {
    all[i]["bounds"] = choice.rows.empty() ? Json() : Json(to_string(choice.rows[i].fit));
    all[i]["cheapest"] = !choice.rows.empty() && choice.rows[i].is_cheapest;
    all[i]["notes"] = notes_array(conclusion, i);
  }
  return json_text(with_errors(std::move(all), comparison.missing));
}

}  // namespace hearsay::report
