#pragma once

#include <nlohmann/json.hpp>

#include "metrics/loss.hpp"
#include "regression/change.hpp"
#include "report/report.hpp"

namespace hearsay::report {

using Json = nlohmann::ordered_json;

/// The JSON object of one result, as documented for users.
Json result_object(const Result& result);

Json maelstrom_object(const metrics::MaelstromMetrics& metrics);

/// An array of what `make` returns for each of `all`.
template <typename All, typename Make>
Json array_of(const All& all, Make make) {
  Json array = Json::array();
  for (const auto& each : all) array.push_back(make(each));
  return array;
}

/// The JSON as indented text. File names may have invalid UTF-8, which is replaced: that is better than no
/// result.
std::string json_text(const Json& json);

/// The key "programs" of a result.
Json programs_object(const metrics::ProgramResult& programs, const scenario::Scenario& scenario);

/// Has a key for each unit of loss. It is null if the nodes have no such traffic.
Json losses_object(const metrics::Losses& losses);

/// Has the status and the reason of each metric.
Json metrics_array(const std::vector<regression::Change>& changes);

/// Has the notes that concern one scenario or row.
Json notes_array(const Conclusion& conclusion, std::size_t part);

/// Appends an object to the array for each scenario that could not run.
Json with_errors(Json array, const std::vector<MissingResult>& missing);

}  // namespace hearsay::report
