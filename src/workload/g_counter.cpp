// Maelstrom's "g-counter": clients add to a sum that only grows.

#include "workload/counter.hpp"
#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind g_counter() {
  return {.name = "g-counter",
          .words = {.write = "add", .value = "delta", .result = "value"},
          .most_versions = 52,   // numbers are exact up to 2^53 in every language
          .usual_versions = 30,  // the sum of a program may have only 32 bits
          .delta = [](Version version) { return std::int64_t{1} << (version - 1); },
          .make = make_counter};
}

}  // namespace hearsay::workload
