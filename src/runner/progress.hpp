#pragma once

// Progress reporting. A command describes its expected runs in a `WorkPlan`, and watches each group of runs
// with a `Progress`. That sends status lines and an estimate of the remaining time to a `Listener`.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "runner/listening.hpp"
#include "runner/repeat.hpp"

namespace hearsay::runner {

/// Formats a duration with at most two units, such as "5 s", "1 min 2 s" or "3 h 4 min".
std::string in_words(double seconds);

/// Measures the wall time since its construction.
class Stopwatch {
 public:
  Duration passed() const {
    return (std::chrono::steady_clock::now() - begin_) / std::chrono::microseconds(1);
  }

 private:
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
};

/// Measures the processor time since its construction, of this process and of its child processes that have
/// exited.
class ProcessorClock {
 public:
  Duration passed() const { return now() - begin_; }

 private:
  static Duration now();

  Duration begin_ = now();
};

/// How the actual remaining time relates to an estimate.
enum class EstimateKind : std::uint8_t {
  about,
  at_least,
  at_most,
  if_unchanged,  ///< The estimate holds only if `check` finds no regression.
  /// There is no estimate, since a comparison keeps adding runs until it can tell whether a metric changed.
  unknown,
};

/// The progress of a whole command.
struct Completion {
  /// The fraction of the work that is done.
  double share = 0;
  /// The estimated remaining wall time; empty if there is no estimate yet.
  std::optional<Duration> left = {};
  EstimateKind estimate = EstimateKind::about;
};

/// Receives progress messages. Calls never overlap.
class Listener {
 public:
  virtual ~Listener() = default;

  /// Replaces the current status line with `line`. An empty line means that the activity which it described
  /// has ended.
  virtual void progress(const std::string& /*line*/) {}

  /// Reports the progress of the whole command, to be shown with the following status lines. `completion` is
  /// empty if the progress is unknown, or when the work is over.
  virtual void completed(const std::optional<Completion>& /*completion*/) {}

  /// Reports a message that should be shown immediately and, unlike a status line, stay visible.
  virtual void notice(const std::string& /*line*/) {}
};

/// Returns a listener that ignores everything.
Listener& nobody();

/// The rate-limited status line of one activity, such as measuring memory. The destructor notifies the
/// listener that the activity has ended.
class ProgressLine {
 public:
  explicit ProgressLine(Listener& listener) : listener_(listener) {}
  ~ProgressLine();
  ProgressLine(const ProgressLine&) = delete;
  ProgressLine& operator=(const ProgressLine&) = delete;

  /// Sends `text` to the listener, unless the line changed within the last 50 ms. `done` is the fraction of
  /// the work finished since construction. If it is not 0, an estimate of the remaining time is appended.
  void say(const std::string& text, double done = 0);

  /// Whether the rate limit would let `say` send a text now.
  bool is_due() const;

  /// Sends `text` regardless of the rate limit. Use it if the next update may be a long time away.
  void say_now(const std::string& text) {
    shown_.reset();
    say(text);
  }

 private:
  Listener& listener_;
  Stopwatch stopwatch_;
  // When the line last changed, by `stopwatch_`; empty before the first text.
  std::optional<Duration> shown_ = {};
};

/// A watcher that interrupts runs once a given wall time has passed since its construction.
class TimeLimit : public RunWatcher {
 public:
  /// An empty `limit` means no limit.
  explicit TimeLimit(std::optional<Duration> limit) : limit_(limit) {}

  bool interrupted() override { return limit_ && stopwatch_.passed() >= *limit_; }

 private:
  std::optional<Duration> limit_;
  Stopwatch stopwatch_;
};

/// Tracks the runs that a command expects to make, in order to estimate its remaining time. The runs are
/// grouped into parts, such as scenarios, and each part has its own time per run. A part that has not been
/// timed yet is assumed to cost the average of the others.
class WorkPlan {
 public:
  /// Each part initially expects one run.
  explicit WorkPlan(Listener& listener, std::size_t parts = 1, EstimateKind estimate = EstimateKind::about)
      : listener_(listener), parts_(parts), estimate_(estimate) {}
  ~WorkPlan() { listener_.completed({}); }
  WorkPlan(const WorkPlan&) = delete;
  WorkPlan& operator=(const WorkPlan&) = delete;

  /// Sets the total number of runs that `part` is expected to make.
  void expect(std::size_t part, std::uint64_t runs) { parts_.at(part).expected = runs; }

  /// Records that `part` makes no further runs.
  void finish(std::size_t part) { expect(part, 0); }

  void set_estimate(EstimateKind estimate) { estimate_ = estimate; }

  Completion completion() const;

 private:
  friend class Progress;

  struct Part {
    std::uint64_t expected = 1;
    // The number of finished runs. If the part has a single run, the finished fraction of that run.
    double done = 0;
    Duration spent = 0;
  };

  Listener& listener_;
  std::vector<Part> parts_;
  EstimateKind estimate_;
};

/// Watches a group of runs in one part of a `WorkPlan`. It reports their progress to the plan's listener, and
/// interrupts them at a time limit.
class Progress final : public TimeLimit {
 public:
  /// Watches `runs` further runs of `part`, and raises the part's expected count if that is too low. `what`
  /// labels the status line, and may be empty. `limit` bounds the total wall time of these runs.
  Progress(WorkPlan& plan, std::size_t part, std::uint64_t runs, std::string what = "",
           std::optional<Duration> limit = {});

  void progress(const engine::Progress& progress) override;
  void failed(const std::string& finding) override;
  void done(std::uint32_t runs) override { count(runs); }

  /// Reports that `runs` of the watched runs are finished in total.
  void count(std::uint64_t runs);

  void set_what(std::string what) { what_ = std::move(what); }

  /// Requests a notice for the first failure. The notice is skipped if the runs end within a second, since
  /// the result then follows anyway.
  void announce_failure() { announces_ = true; }

 private:
  void report_failure();
  void notify(const std::string& state);

  WorkPlan& plan_;
  WorkPlan::Part& part_;
  /// The state of `part_` when this object was constructed.
  WorkPlan::Part before_;
  std::uint64_t done_ = 0;
  bool is_overdue_ = false;  // Whether the part's single run has passed its expected end.
  bool announces_ = false;
  std::string failure_;  // The failure to announce once a second has passed; empty if there is none.
  std::string what_;
  ProgressLine line_;
  Stopwatch stopwatch_;
};

/// Watches one batch of runs, and reports to the `Progress` of all batches. `earlier` is the number of runs
/// in the previous batches.
class LaterBatch final : public ForwardingObserver<RunWatcher> {
 public:
  LaterBatch(Progress& all, std::uint64_t earlier) : ForwardingObserver(all), all_(all), earlier_(earlier) {}

  void done(std::uint32_t runs) override { all_.count(earlier_ + runs); }

 private:
  Progress& all_;
  std::uint64_t earlier_;
};

}  // namespace hearsay::runner
