#include "http_nodes/descriptor_limit.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>

#include "base/errors.hpp"

namespace hearsay::http_nodes {

void raise_descriptor_limit(NodeId nodes) {
  constexpr rlim_t kPerNode = 3;   // a listener, and both ends of one connection
  constexpr rlim_t kOthers = 160;  // standard streams, the event loop, output files and external clients
  const rlim_t needed = kPerNode * nodes + kOthers;
  rlimit limit = {};
  getrlimit(RLIMIT_NOFILE, &limit);
  const rlim_t wanted = std::max(needed, limit.rlim_max);
  const rlimit raised = {wanted, wanted};
  if (limit.rlim_cur == wanted || setrlimit(RLIMIT_NOFILE, &raised) == 0) return;
  throw CannotRun(
      fmt::format("{} {} {} open files, but the system allows this process {}; `ulimit -Hn {}` as root, or a "
                  "`nofile` line in /etc/security/limits.conf, raises the limit",
                  nodes, nodes == 1 ? "node needs" : "nodes need", needed, limit.rlim_max, needed));
}

}  // namespace hearsay::http_nodes
