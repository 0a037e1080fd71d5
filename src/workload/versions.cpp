// The workload of servers: clients write versions, and every node must have all of them in the end.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind versions() {
  return {
      .name = scenario::kWorkloadOfServers, .usual_versions = 20, .first_value = 1, .checks = {"monotonic"}};
}

}  // namespace hearsay::workload
