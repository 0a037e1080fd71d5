#pragma once

// Detects whether nodes lose writes when they go down. Only such evidence justifies the suggestion to set
// `durable = false`.

#include <cstdint>

#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

enum class Forgetting : std::uint8_t {
  none,
  possible,  ///< A node went down after it had shown or acknowledged a write.
  seen,      ///< Such a node is up again, and is missing that write.
};

Forgetting forgetting_in(const scenario::Scenario& scenario, const history::History& history);

}  // namespace hearsay::checks
