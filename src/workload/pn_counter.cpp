// Maelstrom's "pn-counter": clients add to a sum, and subtract from it.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind pn_counter() {
  return {.name = "pn-counter",
          .words = {.write = "add", .value = "delta", .result = "value"},
          .usual_versions = 30,  // distinct deltas then fit into a sum of 32 bits
          .deltas = Deltas{-5, 4},
          .checks = {"answers", "sum", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
