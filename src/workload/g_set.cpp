// Maelstrom's "g-set" workload: clients add elements to a set that only grows.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind g_set() {
  return {.name = "g-set",
          .words = {.write = "add", .value = "element", .result = "value"},
          .checks = {"answers", "monotonic", "retries", "maelstrom"}};
}

}  // namespace hearsay::workload
