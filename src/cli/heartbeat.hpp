#pragma once

// Shows that long work goes on. A terminal gets a bar and the time that is left, and a pipe or a log a line
// now and then.

#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <string>
#include <thread>

#include "runner/progress.hpp"

namespace hearsay::cli {

class Heartbeat {
 public:
  Heartbeat();
  ~Heartbeat();
  Heartbeat(const Heartbeat&) = delete;
  Heartbeat& operator=(const Heartbeat&) = delete;

  /// What goes on now; empty: nothing does.
  void set(const std::string& line);

  /// This share of all work is done.
  void advance(double share);

  /// The bar shows this share of a piece of work beside the plan. Without a share, it shows all work again.
  void advance_aside(std::optional<double> share);

  /// Lets `print` write, while no line of progress is in its way.
  void between(const std::function<void()>& print);

 private:
  void beat();
  std::string line_with_bar() const;

  std::mutex mutex_;  // of all that follows
  std::condition_variable ends_;
  bool is_over_ = false;
  std::string line_;
  double share_ = 0;
  std::optional<double> aside_;
  Duration expected_ = 0;  // for all work, when that share was done
  runner::Stopwatch since_output_;
  runner::Stopwatch since_start_;
  std::thread thread_;
};

}  // namespace hearsay::cli
