#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "runner/repeat.hpp"

namespace hearsay::runner {

/// "1 min 2 s": the two largest units that are not zero.
std::string in_words(double seconds);

/// Estimates how long work will take, from the time since its construction.
class Stopwatch {
 public:
  Duration passed() const {
    return (std::chrono::steady_clock::now() - begin_) / std::chrono::microseconds(1);
  }

  /// The time for `left` units of work, in words, if `done` units are done. `done` must not be 0.
  std::string time_for(auto left, auto done) const {
    const std::chrono::duration<double> spent = std::chrono::steady_clock::now() - begin_;
    return in_words(spent.count() * static_cast<double>(left) / static_cast<double>(done));
  }

 private:
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
};

/// Hears how far the work has come. Calls never overlap.
class Listener {
 public:
  virtual ~Listener() = default;

  /// `line` replaces the line before it. An empty one says that this step of the work has ended.
  virtual void progress(const std::string& /*line*/) {}

  /// A line that stays, and that must not wait for the result.
  virtual void notice(const std::string& /*line*/) {}
};

/// A listener that ignores everything.
Listener& nobody();

/// The progress of one step of the work. The destructor tells the listener that the step has ended.
class ProgressLine {
 public:
  explicit ProgressLine(Listener& listener) : listener_(listener) {}
  ~ProgressLine();
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  /// Tells `text`, unless the line changed a moment ago. `done` is the share of the work that is done since
  /// construction. If it is not 0, the line also says how long the rest will take.
  void say(const std::string& text, double done = 0);

  /// For a text that may stand for long.
  void say_now(const std::string& text) {
    shown_.reset();
    say(text);
  }

 private:
  Listener& listener_;
  Stopwatch stopwatch_;
  std::optional<Duration> shown_ = {};  // when the line last changed
};

/// Ends runs when some time has passed since its construction.
class TimeLimit : public Watch {
 public:
  /// `limit`: nothing means no limit.
  explicit TimeLimit(std::optional<Duration> limit) : limit_(limit) {}

  bool interrupted() override { return limit_ && stopwatch_.passed() >= *limit_; }

 private:
  std::optional<Duration> limit_;
  Stopwatch stopwatch_;
};

/// Watches the runs of a scenario: tells their progress, and ends them at a time limit.
class Progress final : public TimeLimit {
 public:
  /// `limit`: how long all runs together may take. `runs`: how many there are. `what`: what the runs try, if
  /// that is not clear.
  Progress(Listener& listener, std::optional<Duration> limit, std::uint32_t runs,
           const std::string& what = "");

  void progress(const engine::Progress& progress) override;
  void done(std::uint32_t runs) override;

 private:
  ProgressLine line_;
  std::string what_;
  std::uint32_t runs_;
};

}  // namespace hearsay::runner
