#include "scenario/time_limit.hpp"

#include <pthread.h>

#include <chrono>
#include <condition_variable>
#include <csignal>
#include <mutex>
#include <set>
#include <thread>
#include <utility>

namespace hearsay::scenario {

class TimeLimit::Watchman {
 public:
  static Watchman& the_one() {
    static Watchman one;
    return one;
  }

  void add(TimeLimit* limit) {
    const std::lock_guard lock(mutex_);
    limits_.insert(limit);
  }

  void remove(TimeLimit* limit) {
    const std::lock_guard lock(mutex_);
    limits_.erase(limit);
  }

 private:
  void watch(const std::stop_token& stop) {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, nullptr);
    std::unique_lock lock(mutex_);
    while (
        !woken_.wait_for(lock, stop, std::chrono::milliseconds(100), [&] { return stop.stop_requested(); }))
      for (TimeLimit* limit : limits_) look_at(*limit);
  }

  static void look_at(TimeLimit& limit) {
    timespec time = {};
    clock_gettime(limit.clock_, &time);
    const Duration used = time.tv_sec * kSecond + time.tv_nsec / 1'000;
    if (!limit.first_seen_) limit.first_seen_ = used;
    if (used - *limit.first_seen_ > limit.most_ && !std::exchange(limit.has_stopped_, true)) limit.stop_();
  }

  std::mutex mutex_;
  std::condition_variable_any woken_;
  std::set<TimeLimit*> limits_;
  std::jthread thread_{[this](const std::stop_token& stop) { watch(stop); }};
};

TimeLimit::TimeLimit(Duration most, std::function<void()> stop) : most_(most), stop_(std::move(stop)) {
  pthread_getcpuclockid(pthread_self(), &clock_);
  Watchman::the_one().add(this);
}

bool TimeLimit::end() {
  Watchman::the_one().remove(this);
  return has_stopped_;
}

}  // namespace hearsay::scenario
