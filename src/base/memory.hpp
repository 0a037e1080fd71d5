#pragma once

#include <malloc.h>

namespace hearsay {

/// Makes `malloc` retain freed memory for the next run. Requesting it from the kernel again would take as
/// long as the whole run of a small cluster.
inline void retain_freed_memory() {
  constexpr int kMebibyte = 1 << 20;
  mallopt(M_TRIM_THRESHOLD, 256 * kMebibyte);
  mallopt(M_MMAP_THRESHOLD, 32 * kMebibyte);
}

}  // namespace hearsay
