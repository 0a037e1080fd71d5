#pragma once

// Shows that long work goes on. A terminal gets a bar with a line of progress. A pipe or a log gets the same
// facts as a plain line, whenever the command has been silent for nearly 30 s.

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

  /// Between these two calls, a thread breaks each long silence.
  void start();
  void stop();

  /// From now on, only notices are shown.
  void silence();

  void progress(const std::string& line) override;
  void notice(const std::string& line) override;
  void completed(const std::optional<runner::Completion>& completion) override;

  /// The bar shows this share of a piece of work beside the plan. Without a share, it shows all work again.
  void advance_aside(std::optional<double> share);

  /// Lets `print` write, while no line of progress is in its way.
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
  std::recursive_mutex mutex_;  // of all that follows
  std::condition_variable_any ends_;
  bool is_over_ = false;
  bool is_muted_ = false;
  std::string line_;
  std::optional<runner::Completion> completion_;
  runner::Stopwatch since_completion_;
  std::optional<double> aside_;
  runner::Stopwatch since_start_;
};

/// Returns the one of this process.
Heartbeat& heartbeat();

/// Calls host::be_guarded, whose forks no thread survives.
void be_guarded();

}  // namespace hearsay::cli
