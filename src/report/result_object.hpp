#pragma once

#include <nlohmann/json.hpp>

#include "metrics/loss.hpp"
#include "regression/change.hpp"
#include "report/report.hpp"

namespace hearsay::report {

/// The JSON object of one result, as documented for users.
nlohmann::ordered_json result_object(const Result& result);

nlohmann::ordered_json maelstrom_object(const metrics::MaelstromMetrics& metrics);

/// An array of what `make` returns for each of `all`.
template <typename All, typename Make>
nlohmann::ordered_json array_of(const All& all, Make make) {
  nlohmann::ordered_json array = nlohmann::ordered_json::array();
  for (const auto& each : all) array.push_back(make(each));
  return array;
}

/// The JSON as indented text. File names may have invalid UTF-8, which is replaced: that is better than no
/// result.
std::string json_text(const nlohmann::ordered_json& json);

/// The key "programs" of a result.
nlohmann::ordered_json programs_object(const metrics::ProgramResult& programs,
                                       const scenario::Scenario& scenario);

/// Has a key for each unit of loss. It is null if the nodes have no such traffic.
nlohmann::ordered_json losses_object(const metrics::Losses& losses);

/// Has the status and the reason of each metric.
nlohmann::ordered_json metrics_array(const std::vector<regression::Change>& changes);

/// Has the notes that concern one scenario or row.
nlohmann::ordered_json notes_array(const Conclusion& conclusion, std::size_t part);

/// Appends an object to the array for each scenario that could not run.
nlohmann::ordered_json with_errors(nlohmann::ordered_json array, const std::vector<MissingResult>& missing);

}  // namespace hearsay::report
