// Maelstrom's "g-set": clients add elements to a set that only grows.

#include "workload/kinds.hpp"
#include "workload/set.hpp"

namespace hearsay::workload {

Kind g_set() {
  return {
      .name = "g-set", .words = {.write = "add", .value = "element", .result = "value"}, .make = make_set};
}

}  // namespace hearsay::workload
