#include "cli/heartbeat.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <csignal>
#include <future>
#include <system_error>
#include <utility>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/print.hpp"
#include "programs/host/guard.hpp"

namespace hearsay::cli {

/// A thread that is still starting must not hold a lock when another one starts a program. It takes no
/// signals, so that they interrupt the work.
void Heartbeat::start() {
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  is_over_ = false;
  try {
    std::promise<void> runs;
    const std::future<void> has_started = runs.get_future();
    thread_ = std::thread([this, runs = std::move(runs)]() mutable {
      runs.set_value();
      beat();
    });
    has_started.wait();
  } catch (const std::system_error&) {
    is_over_ = true;  // The command also works in silence.
  }
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void Heartbeat::stop() {
  std::unique_lock lock(mutex_);
  is_over_ = true;
  lock.unlock();
  ends_.notify_one();
  if (thread_.joinable()) thread_.join();
}

void Heartbeat::mute() {
  const std::lock_guard lock(mutex_);
  is_muted_ = true;
}

void Heartbeat::progress(const std::string& line) {
  const std::lock_guard lock(mutex_);
  line_ = line;
  draw(line_with_bar());
}

void Heartbeat::notice(const std::string& line) {
  between([&] { complain(line + '\n'); });
}

void Heartbeat::show_bar() {
  const std::lock_guard lock(mutex_);
  since_bar_ = runner::Stopwatch();
  share_ = 0;
}

/// Replaces the progress line on stderr, cut to the width of the terminal.
void Heartbeat::draw(const std::string& line) const {
  if (is_muted_ || !takes_escape_codes(STDERR_FILENO)) return;
  const std::string shown = printable(line);
  std::size_t end = std::min(shown.size(), columns_of(STDERR_FILENO) - 1);
  while (!starts_character(shown[end])) --end;
  tell(Verbatim{"\r\x1b[K" + shown.substr(0, end)});
}

void Heartbeat::advance(double share) {
  constexpr double kLeastToTell = 0.03;
  const std::lock_guard lock(mutex_);
  share_ = std::clamp(share, share_, 1.0);
  if (since_bar_ && share_ >= kLeastToTell)
    expected_ = static_cast<Duration>(static_cast<double>(since_bar_->passed()) / share_);
}

void Heartbeat::advance_aside(std::optional<double> share) {
  const std::lock_guard lock(mutex_);
  aside_ = share ? std::optional(std::clamp(*share, aside_.value_or(0), 1.0)) : std::nullopt;
}

/// "[#####---------------]  25%  about 30 s left  trying loss"
std::string Heartbeat::line_with_bar() const {
  constexpr int kWidth = 20;
  if (line_.empty() || !since_bar_) return line_;
  const double share = aside_.value_or(share_);
  const auto full = static_cast<std::size_t>(share * kWidth);
  const double left = aside_ ? 0 : static_cast<double>(expected_ - since_bar_->passed()) / kSecond;
  return fmt::format("  [{:-<{}}] {:3.0f}%  {}{}", std::string(full, '#'), kWidth, std::floor(100 * share),
                     left > 0 ? fmt::format("about {} left  ", runner::in_words(left)) : "", line_);
}

void Heartbeat::between(const std::function<void()>& print) {
  const std::lock_guard lock(mutex_);
  draw("");
  print();
}

void Heartbeat::beat() {
  std::unique_lock lock(mutex_);
  const std::chrono::microseconds pause(std::min(kSecond, longest_silence_));
  while (!ends_.wait_for(lock, pause, [this] { return is_over_; })) {
    if (since_bar_ && !line_.empty()) draw(line_with_bar());
    if (is_muted_ || time_since_output() < longest_silence_) continue;
    draw("");
    tell(fmt::format("after {}{}: {}\n",
                     runner::in_words(std::floor(static_cast<double>(since_start_.passed()) / kSecond)),
                     since_bar_ ? fmt::format(", at {:.0f}%", std::floor(100 * aside_.value_or(share_))) : "",
                     line_.empty() ? "still running" : line_));
  }
}

Heartbeat& heartbeat() {
  static Heartbeat one;
  return one;
}

runner::Listener& progress_line(bool quiet) {
  if (quiet) heartbeat().mute();
  return heartbeat();
}

void be_guarded() {
  static bool is_guarded = false;
  if (std::exchange(is_guarded, true)) return;
  heartbeat().stop();
  host::be_guarded();
  heartbeat().start();
}

}  // namespace hearsay::cli
