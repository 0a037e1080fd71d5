#pragma once

// The JSON building blocks that the formats of all commands share.

#include <nlohmann/json.hpp>

#include "metrics/loss.hpp"
#include "regression/change.hpp"
#include "report/report.hpp"

namespace hearsay::report {

using Json = nlohmann::ordered_json;

/// Returns the JSON object of one result, as docs/rules/formats.md describes it.
Json result_object(const Result& result);

Json maelstrom_object(const metrics::MaelstromMetrics& metrics);

/// Returns a JSON array of `make(each)` for each element of `all`.
template <typename All, typename Make>
Json array_of(const All& all, Make make) {
  Json array = Json::array();
  for (const auto& each : all) array.push_back(make(each));
  return array;
}

/// Returns `json` as indented text. Invalid UTF-8, which file names may contain, is replaced, since an
/// exception would lose the whole result.
std::string json_text(const Json& json);

/// Returns the value of the key "programs" in a result object.
Json programs_object(const metrics::ProgramResult& programs, const scenario::Scenario& scenario);

/// Returns an object with a key for each unit of loss. A value is null if the nodes have no traffic of that
/// unit.
Json losses_object(const metrics::Losses& losses);

/// Returns the compared metrics, each with its values, status and reason.
Json metrics_array(const std::vector<regression::Change>& changes);

/// Returns the notes that concern the scenario or row with index `part`.
Json notes_array(const Conclusion& conclusion, std::size_t part);

/// Appends an error object to `array` for each scenario that could not run.
Json with_errors(Json array, const std::vector<MissingResult>& missing);

}  // namespace hearsay::report
