// Maelstrom's "pn-counter" workload: clients add to a counter, and subtract from it.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind pn_counter() {
  return {.name = "pn-counter",
          .words = {.write = "add", .value = "delta", .result = "value"},
          .usual_versions = 30,  // With 30 distinct powers of two as deltas, the sum fits into 32 bits.
          .deltas = Deltas{-5, 4},
          .checks = {"answers", "sum", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
