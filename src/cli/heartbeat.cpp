#include "cli/heartbeat.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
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
  progress_line().progress(line_with_bar());
}

void Heartbeat::advance(double share) {
  constexpr double kLeastToTell = 0.03;
  const std::lock_guard lock(mutex_);
  share_ = std::clamp(share, share_, 1.0);
  if (share_ >= kLeastToTell)
    expected_ = static_cast<Duration>(static_cast<double>(since_start_.passed()) / share_);
}

void Heartbeat::advance_aside(std::optional<double> share) {
  const std::lock_guard lock(mutex_);
  aside_ = share ? std::optional(std::clamp(*share, aside_.value_or(0), 1.0)) : std::nullopt;
}

/// "[#####---------------]  25%  about 30 s left  trying loss"
std::string Heartbeat::line_with_bar() const {
  constexpr int kWidth = 20;
  if (line_.empty()) return "";
  const double share = aside_.value_or(share_);
  const auto full = static_cast<std::size_t>(share * kWidth);
  const double left = aside_ ? 0 : static_cast<double>(expected_ - since_start_.passed()) / kSecond;
  return fmt::format("  [{:-<{}}] {:3.0f}%  {}{}", std::string(full, '#'), kWidth, std::floor(100 * share),
                     left > 0 ? fmt::format("about {} left  ", runner::in_words(left)) : "", line_);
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
    progress_line().progress(line_with_bar());
    if (takes_escape_codes(STDERR_FILENO) || since_output_.passed() < kInLog) continue;
    tell(fmt::format("after {}, at {:.0f}%: {}\n", in_words(since_start_),
                     std::floor(100 * aside_.value_or(share_)), line_));
    since_output_ = {};
  }
}

}  // namespace hearsay::cli
