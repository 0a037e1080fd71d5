#pragma once

#include <nlohmann/json.hpp>

namespace hearsay::cli {

/// The findings of a result in JSON that this metric counts. The metric of a plain warning is null.
inline nlohmann::json findings_of(const nlohmann::json& result, const nlohmann::json& figure) {
  nlohmann::json all = nlohmann::json::array();
  for (const nlohmann::json& finding : result.at("programs").at("findings"))
    if (finding.at("figure") == figure) all.push_back(finding);
  return all;
}

}  // namespace hearsay::cli
