#include "cli/heartbeat.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <chrono>
#include <cmath>
#include <future>
#include <utility>

#include "cli/print.hpp"

namespace hearsay::cli {

/// A thread that is still starting must not hold a lock when another one starts a program.
Heartbeat::Heartbeat() {
  std::promise<void> runs;
  std::future<void> has_started = runs.get_future();
  thread_ = std::thread([this, runs = std::move(runs)]() mutable {
    runs.set_value();
    beat();
  });
  has_started.wait();
}

Heartbeat::~Heartbeat() {
  between([this] { is_over_ = true; });
  ends_.notify_one();
  thread_.join();
}

void Heartbeat::set(const std::string& line) {
  const std::lock_guard lock(mutex_);
  line_ = line;
  since_line_ = {};
  progress_line().progress(line);
}

void Heartbeat::between(const std::function<void()>& print) {
  const std::lock_guard lock(mutex_);
  progress_line().progress("");
  print();
  since_output_ = {};
}

void Heartbeat::beat() {
  constexpr Duration kInLog = 30 * kSecond;
  const auto in_words = [](const runner::Stopwatch& since) {
    return runner::in_words(std::floor(static_cast<double>(since.passed()) / kSecond));
  };
  std::unique_lock lock(mutex_);
  while (!ends_.wait_for(lock, std::chrono::seconds(1), [this] { return is_over_; })) {
    if (line_.empty()) continue;
    if (since_line_.passed() >= 2 * kSecond)
      progress_line().progress(fmt::format("{}, for {} now", line_, in_words(since_line_)));
    if (isatty(STDERR_FILENO) == 1 || since_output_.passed() < kInLog) continue;
    tell(fmt::format("after {}: {}\n", in_words(since_start_), line_));
    since_output_ = {};
  }
}

}  // namespace hearsay::cli
