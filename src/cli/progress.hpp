#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "base/time.hpp"
#include "runner/repeat.hpp"

namespace hearsay::cli {

/// "1 min 2 s": the two largest units that are not zero.
std::string in_words(double seconds);

/// Estimates how long work will take, from the time since its construction.
class Stopwatch {
 public:
  /// The time for `left` units of work, in words, if `done` units are done. `done` must not be 0.
  std::string time_for(auto left, auto done) const {
    const std::chrono::duration<double> spent = std::chrono::steady_clock::now() - begin_;
    return in_words(spent.count() * static_cast<double>(left) / static_cast<double>(done));
  }

 private:
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
};

/// A line on a terminal that shows the progress of a command. The destructor erases it.
class ProgressLine {
 public:
  /// `show`: whether to show the line if stderr is a terminal.
  explicit ProgressLine(bool show);
  ~ProgressLine();
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  /// Shows `text`, unless the line changed a moment ago. `done` is the share of the work that is done since
  /// construction. If it is not 0, the line also says how long the rest will take.
  void say(const std::string& text, double done = 0);

 private:
  using Clock = std::chrono::steady_clock;

  bool show_;
  Stopwatch stopwatch_;
  std::optional<Clock::time_point> shown_ = {};  // when the line last changed
};

/// Watches the runs of a scenario for the command line: a progress line, ^C and a time limit.
class Progress final : public runner::Watch {
 public:
  /// `limit`: how long all runs together may take. `runs`: how many there are. `what`: what the runs try, if
  /// that is not clear.
  Progress(bool show, std::optional<Duration> limit, std::uint32_t runs, const std::string& what = "");

  void progress(const run::Progress& progress) override;
  bool interrupted() override;
  void done(std::uint32_t runs) override;

 private:
  ProgressLine line_;
  std::string what_;
  std::uint32_t runs_;
  std::optional<std::chrono::steady_clock::time_point> until_;
};

}  // namespace hearsay::cli
