#include "runner/parallel_for.hpp"

#include <algorithm>
#include <atomic>
#include <exception>
#include <system_error>
#include <thread>
#include <vector>

namespace hearsay::runner {

std::uint32_t processors() { return std::max(1U, std::thread::hardware_concurrency()); }

void on_threads(std::uint64_t threads, const std::function<void()>& work) {
  std::vector<std::jthread> others;
  try {
    while (others.size() + 1 < threads) others.emplace_back(work);
  } catch (const std::system_error&) {
    return work();
  }
  work();
}

void parallel_for(std::size_t count, std::size_t min_calls_per_thread,
                  const std::function<void(std::size_t)>& each) {
  std::vector<std::exception_ptr> thrown(count);
  std::atomic<std::size_t> next = 0;
  const std::size_t threads = (count + min_calls_per_thread - 1) / min_calls_per_thread;
  on_threads(std::min<std::size_t>(processors(), threads), [&] {
    for (std::size_t number = next++; number < count; number = next++) {
      try {
        each(number);
      } catch (...) {
        thrown[number] = std::current_exception();
      }
    }
  });
  for (const std::exception_ptr& first : thrown)
    if (first) std::rethrow_exception(first);
}

}  // namespace hearsay::runner
