#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

namespace hearsay::runner {

/// Returns the number of hardware threads of this machine, at least 1.
std::uint32_t processors();

/// Calls `work` on `threads` threads (at least 1), and waits for all of them. The calling thread is one of
/// them. If the system cannot start that many threads, fewer do the work. `work` must not throw.
void on_threads(std::uint64_t threads, const std::function<void()>& work);

/// Calls `each` with 0 … `count` - 1, in any order, on all processors. It uses at most one thread per
/// `min_calls_per_thread` calls. If calls throw, it rethrows the exception of the call with the lowest
/// number.
void parallel_for(std::size_t count, std::size_t min_calls_per_thread,
                  const std::function<void(std::size_t)>& each);

}  // namespace hearsay::runner
