// Maelstrom's "broadcast" workload: clients send values to nodes, and every node must eventually have all of
// them.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind broadcast() {
  return {.name = "broadcast",
          .words = {.write = "broadcast", .value = "message", .result = "messages", .topology = true},
          .checks = {"answers", "monotonic", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
