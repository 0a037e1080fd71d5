// Maelstrom's "g-counter": clients add to a sum that only grows.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind g_counter() {
  return {.name = "g-counter",
          .words = {.write = "add", .value = "delta", .result = "value"},
          .usual_versions = 30,  // distinct deltas then fit into a sum of 32 bits
          .deltas = Deltas{0, 4},
          .checks = {"answers", "sum", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
