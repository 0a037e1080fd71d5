#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>

namespace hearsay::runner {

/// How many threads this machine can run at the same time, at least 1.
std::uint32_t processors();

/// Calls `work` on `threads` threads, at least 1, and waits for all of them. The calling thread is one of
/// them. If the system cannot start so many threads, fewer do the work. `work` must not throw.
void on_threads(std::uint64_t threads, const std::function<void()>& work);

/// Calls `each` with 0 … count - 1, in any order, on all processors. A thread is started only for every
/// `worth_a_thread` calls. If calls throw, throws the exception of the call with the lowest number.
void parallel_for(std::size_t count, std::size_t worth_a_thread,
                  const std::function<void(std::size_t)>& each);

}  // namespace hearsay::runner
