// Maelstrom's "broadcast": clients send values to nodes, and every node must have all of them in the end.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind broadcast() {
  return {.name = "broadcast",
          .words = {.write = "broadcast", .value = "message", .result = "messages", .topology = true},
          .checks = {"answers", "monotonic", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
