// Maelstrom's "g-counter" workload: clients add to a counter that only grows.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind g_counter() {
  return {.name = "g-counter",
          .words = {.write = "add", .value = "delta", .result = "value"},
          .usual_versions = 30,  // With 30 distinct powers of two as deltas, the sum fits into 32 bits.
          .deltas = Deltas{0, 4},
          .checks = {"answers", "sum", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
