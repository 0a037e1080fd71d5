#pragma once

// Shows that a long command is still running. On a terminal, it draws a progress bar with a status line.
// Whenever the command has printed nothing for nearly 30 s, it also prints the same facts as a plain line,
// for pipes and CI logs.

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "runner/progress.hpp"

namespace hearsay::cli {

class Heartbeat final : public runner::Listener {
 public:
  explicit Heartbeat(Duration longest_silence = 28 * kSecond) : longest_silence_(longest_silence) {}
  ~Heartbeat() override { stop(); }
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  /// Start and stop the background thread, which redraws the bar and prints a line after each long silence.
  void start();
  void stop();

  /// Turns off the bar and the periodic lines. Notices are still shown.
  void silence();

  void progress(const std::string& line) override;
  void notice(const std::string& line) override;
  void completed(const std::optional<runner::Completion>& completion) override;

  /// Makes the bar show `share`, the finished fraction of a task that the command's progress estimate does
  /// not include, such as shrinking a failure. An empty `share` switches back to the progress of the whole
  /// command.
  void show_side_progress(std::optional<double> share);

  /// Clears the status line, and calls `print`. The line is not redrawn during that call.
  void between(const std::function<void()>& print);

 private:
  void beat();
  double share() const;
  std::string time_left() const;
  std::string line_with_bar() const;
  std::string line_for_log() const;
  void draw(const std::string& line) const;

  Duration longest_silence_;
  std::thread thread_;
  std::recursive_mutex mutex_;  // Guards all members below.
  std::condition_variable_any ends_;
  bool is_over_ = false;
  bool is_muted_ = false;
  std::string line_;
  std::optional<runner::Completion> completion_;
  runner::Stopwatch since_completion_;
  std::optional<double> side_share_;
  runner::Stopwatch since_start_;
};

/// Returns the process-wide heartbeat.
Heartbeat& heartbeat();

/// Calls `host::be_guarded`, which forks the processes that clean up after Hearsay. Threads do not survive a
/// fork, so this stops the heartbeat's thread and restarts it afterwards.
void be_guarded();

}  // namespace hearsay::cli
