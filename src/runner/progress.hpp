#pragma once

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

/// "1 min 2 s": the two largest units that are not zero.
std::string in_words(double seconds);

/// Measures the time since its construction.
class Stopwatch {
 public:
  Duration passed() const {
    return (std::chrono::steady_clock::now() - begin_) / std::chrono::microseconds(1);
  }

 private:
  std::chrono::steady_clock::time_point begin_ = std::chrono::steady_clock::now();
};

/// Measures the processor time of this process, and of the programs that it has run to their end.
class ProcessorClock {
 public:
  Duration passed() const { return now() - begin_; }

 private:
  static Duration now();

  Duration begin_ = now();
};

/// How the true time relates to an estimate.
enum class EstimateKind : std::uint8_t {
  about,
  at_least,
  at_most,
  if_unchanged,  ///< A check ends sooner or later if something got worse.
  unknown,       ///< The work goes on until it has a decision.
};

/// How far a whole command has come.
struct Completion {
  double share = 0;
  std::optional<Duration> left = {};  ///< It is empty while nothing shows how long the rest takes.
  EstimateKind estimate = EstimateKind::about;
};

/// Hears how far the work has come. Calls never overlap.
class Listener {
 public:
  virtual ~Listener() = default;

  /// `line` replaces the line before it. An empty one says that this step of the work has ended.
  virtual void progress(const std::string& /*line*/) {}

  /// The next lines of progress belong to a command that has come so far. It is empty if that is unknown, or
  /// when the work is over.
  virtual void completed(const std::optional<Completion>& /*completion*/) {}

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

  /// Whether `say` would tell a text now.
  bool is_due() const;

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
class TimeLimit : public RunWatcher {
 public:
  /// `limit`: nothing means no limit.
  explicit TimeLimit(std::optional<Duration> limit) : limit_(limit) {}

  bool interrupted() override { return limit_ && stopwatch_.passed() >= *limit_; }

 private:
  std::optional<Duration> limit_;
  Stopwatch stopwatch_;
};

/// The runs that a command expects to make. They come in parts, such as scenarios, whose runs may differ in
/// cost. A part that has made no run is taken to cost what the others do.
class WorkPlan {
 public:
  /// Each part begins with a plan of one run.
  explicit WorkPlan(Listener& listener, std::size_t parts = 1, EstimateKind estimate = EstimateKind::about)
      : listener_(listener), parts_(parts), estimate_(estimate) {}
  ~WorkPlan() { listener_.completed({}); }
  WorkPlan(const WorkPlan&) = delete;
  WorkPlan& operator=(const WorkPlan&) = delete;

  /// The part will have so many runs in all.
  void expect(std::size_t part, std::uint64_t runs) { parts_.at(part).expected = runs; }

  /// The part makes no further run.
  void finish(std::size_t part) { expect(part, 0); }

  void set_estimate(EstimateKind estimate) { estimate_ = estimate; }

  Completion completion() const;

 private:
  friend class Progress;

  struct Part {
    std::uint64_t expected = 1;
    double done = 0;  // A part's only run also counts while it is under way.
    Duration spent = 0;
  };

  Listener& listener_;
  std::vector<Part> parts_;
  EstimateKind estimate_;
};

/// Watches some runs of one part of a plan: tells their progress, and ends them at a time limit.
class Progress final : public TimeLimit {
 public:
  /// The part gets `runs` further runs, even if the plan has fewer. `what` says what the runs try, if that is
  /// not clear. All of them together may take as long as `limit`.
  Progress(WorkPlan& plan, std::size_t part, std::uint64_t runs, std::string what = "",
           std::optional<Duration> limit = {});

  void progress(const engine::Progress& progress) override;
  void failed(const std::string& finding) override;
  void done(std::uint32_t runs) override { count(runs); }

  /// So many of these runs are done.
  void count(std::uint64_t runs);

  void set_what(std::string what) { what_ = std::move(what); }

  /// The first failure then gets a notice, unless the runs end within a second anyway.
  void announce_failure() { announces_ = true; }

 private:
  void report_failure();
  void notify(const std::string& state);

  WorkPlan& plan_;
  WorkPlan::Part& part_;
  WorkPlan::Part before_;
  std::uint64_t done_ = 0;
  bool is_overdue_ = false;  // The only run has passed its expected end.
  bool announces_ = false;
  std::string failure_;  // It waits for its notice.
  std::string what_;
  ProgressLine line_;
  Stopwatch stopwatch_;
};

/// Tells the progress of a batch that follows so many `earlier` runs.
class LaterBatch final : public ForwardingObserver<RunWatcher> {
 public:
  LaterBatch(Progress& all, std::uint64_t earlier) : ForwardingObserver(all), all_(all), earlier_(earlier) {}

  void done(std::uint32_t runs) override { all_.count(earlier_ + runs); }

 private:
  Progress& all_;
  std::uint64_t earlier_;
};

}  // namespace hearsay::runner
