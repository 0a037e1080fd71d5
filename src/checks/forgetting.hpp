#pragma once

// What a run shows of nodes that forget. Only that justifies the advice `durable = false`.

#include <cstdint>

#include "history/history.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

enum class Forgetting : std::uint8_t {
  none,
  possible,  ///< A node went down after it had shown or acknowledged a write.
  seen,      ///< It is up again, and lacks that write.
};

Forgetting forgetting_in(const scenario::Scenario& scenario, const history::History& history);

}  // namespace hearsay::checks
