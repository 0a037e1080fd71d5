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
#include "host/guard.hpp"

namespace hearsay::cli {

/// Starts the background thread, and waits until it is running: a thread that is still starting may hold a
/// lock, which would stay locked in a child that is forked meanwhile. The thread blocks all signals, so that
/// they are delivered to the threads that do the work.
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
    is_over_ = true;  // No thread is available. The command still works, without a heartbeat.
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

void Heartbeat::silence() {
  const std::lock_guard lock(mutex_);
  is_muted_ = true;
}

void Heartbeat::progress(const std::string& line) {
  const std::lock_guard lock(mutex_);
  line_ = line;
  draw(line_with_bar());
}

void Heartbeat::notice(const std::string& line) {
  between([&] { print_error(line + '\n'); });
}

void Heartbeat::completed(const std::optional<runner::Completion>& completion) {
  const std::lock_guard lock(mutex_);
  completion_ = completion;
  since_completion_ = {};
}

/// Replaces the status line on stderr, truncated to the width of the terminal.
void Heartbeat::draw(const std::string& line) const {
  if (is_muted_ || !takes_escape_codes(STDERR_FILENO)) return;
  const std::string shown = printable(line);
  std::size_t end = std::min(shown.size(), columns_of(STDERR_FILENO) - 1);
  while (!starts_character(shown[end])) --end;
  print_notice(VerbatimText{"\r\x1b[K" + shown.substr(0, end)});
}

void Heartbeat::show_side_progress(std::optional<double> share) {
  const std::lock_guard lock(mutex_);
  side_share_ = share ? std::optional(std::clamp(*share, side_share_.value_or(0), 1.0)) : std::nullopt;
}

double Heartbeat::share() const { return side_share_.value_or(completion_.value().share); }

/// Returns a text such as "about 30 s left", or an empty one if the remaining time is unknown or has run out.
std::string Heartbeat::time_left() const {
  using enum runner::EstimateKind;
  const runner::Completion& completion = completion_.value();
  const Duration left = completion.left.value_or(0) - since_completion_.passed();
  if (side_share_ || left < kSecond / 2) return "";
  return fmt::format("{} {} left{}",
                     completion.estimate == at_least  ? "at least"
                     : completion.estimate == at_most ? "at most"
                                                      : "about",
                     runner::in_words(static_cast<double>(left) / kSecond),
                     completion.estimate == if_unchanged ? " if green" : "");
}

/// Returns the line for a terminal, such as "[#####---------------]  25%  about 30 s left  trying loss".
std::string Heartbeat::line_with_bar() const {
  constexpr int kWidth = 20;
  if (line_.empty() || !completion_) return line_;
  const auto full = static_cast<std::size_t>(share() * kWidth);
  const std::string left = time_left();
  return fmt::format("  [{:-<{}}] {:3.0f}%  {}{}", std::string(full, '#'), kWidth, std::floor(100 * share()),
                     left.empty() ? "" : left + "  ", line_);
}

/// Returns the line for a log, such as "after 28 s, at 25%, about 1 min 24 s left: trying loss".
std::string Heartbeat::line_for_log() const {
  std::string text =
      "after " + runner::in_words(std::floor(static_cast<double>(since_start_.passed()) / kSecond));
  if (completion_) text += fmt::format(", at {:.0f}%", std::floor(100 * share()));
  if (const std::string left = completion_ ? time_left() : ""; !left.empty()) text += ", " + left;
  return fmt::format("{}: {}\n", text, line_.empty() ? "still running" : line_);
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
    if (completion_ && !line_.empty()) draw(line_with_bar());
    if (is_muted_ || time_since_output() < longest_silence_) continue;
    draw("");
    print_notice(line_for_log());
  }
}

Heartbeat& heartbeat() {
  static Heartbeat one;
  return one;
}

runner::Listener& progress_line(bool quiet) {
  if (quiet) heartbeat().silence();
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
