#pragma once

// Raises the limit on open files, because the sockets of a cluster exceed the usual default.

#include <sys/resource.h>

#include <algorithm>

namespace hearsay {

struct FileLimits {
  rlimit original = {};  ///< The limit with which Hearsay was started.
  rlim_t raised = 0;
};

/// Raises the limit on open files to the hard limit, or to `needed` if that is more and the system allows it.
inline FileLimits raise_file_limit(rlim_t needed = 0) {
  rlimit limit = {};
  getrlimit(RLIMIT_NOFILE, &limit);
  static const rlimit original = limit;
  const rlim_t wanted = std::max(needed, limit.rlim_max);
  const rlimit raised = {wanted, wanted};
  return {original, setrlimit(RLIMIT_NOFILE, &raised) == 0 ? wanted : limit.rlim_max};
}

}  // namespace hearsay
