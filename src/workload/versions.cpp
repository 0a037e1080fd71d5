// The default workload of servers: clients write numbered versions, and every node must eventually have all
// of them.

#include "workload/kinds.hpp"

namespace hearsay::workload {

Kind versions() {
  return {
      .name = scenario::kWorkloadOfServers, .usual_versions = 20, .first_value = 1, .checks = {"monotonic"}};
}

}  // namespace hearsay::workload
