#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "metrics/event.hpp"

namespace hearsay::engine {

/// How far a run has come.
struct Progress {
  /// What a run of programs is doing. A run of built-in nodes has no stages.
  enum class Stage : std::uint8_t { none, start, load, recovery, last_checks, control_run };

  Tick now = 0;
  /// When the run ends. For built-in nodes, this is an upper bound. For programs, it is an estimate that
  /// assumes immediate recovery.
  Tick end = 0;
  std::uint64_t published = 0;
  std::uint64_t committed = 0;  ///< The commits of programs are counted only after their run.
  std::uint64_t sent = 0;
  std::uint64_t in_flight = 0;
  Duration lag = 0;     ///< Live runs: the longest time by which an event was late so far.
  Duration waited = 0;  ///< Live runs: how long the scenario clock has stopped to wait for the machine.
  bool is_overloaded = false;  ///< Live runs: the scenario clock was stopped for most of the last seconds.
  Stage stage = Stage::none;
};

/// Watches a run, and may end it. All calls come on the thread of the run.
class Observer {
 public:
  virtual ~Observer() = default;

  /// Called when all nodes are ready. In a world with sockets, node i listens on `ports[i]`.
  virtual void ready(const std::vector<std::uint16_t>& /*ports*/) {}

  virtual void published(Version) {}

  /// Called when a node has learned the version at `at`, so that `holders` nodes now hold it. `commits` says
  /// whether this delivery has committed the version.
  virtual void learned(Version, Tick /*at*/, NodeId /*holders*/, bool /*commits*/) {}

  /// Called when the version can no longer commit in time. `holding` of the `required` nodes have it.
  virtual void lost(Version, NodeId /*holding*/, NodeId /*required*/) {}

  /// Called as soon as a run of programs is certain to fail with `finding`. The run may continue, and
  /// follow-up runs may look for the cause.
  virtual void failed(const std::string& /*finding*/) {}

  /// Called several times a second.
  virtual void progress(const Progress&) {}

  /// Returns the sink for all events of the run, or null. Called once, before anything happens.
  virtual metrics::EventSink* events() { return nullptr; }

  /// Called several times a second. Returning true ends the run now, as interrupted.
  virtual bool interrupted() { return false; }
};

/// Reports progress to an observer several times a second, without reading the system clock too often.
class ProgressTicker {
 public:
  explicit ProgressTicker(Observer& observer) : observer_(observer) {}

  /// Returns whether the observer interrupts the run. `work` is roughly the number of messages handled since
  /// the last call. `progress` is only called when a report is due.
  template <typename Progress>
  bool interrupted(std::uint64_t work, Progress progress) {
    constexpr std::uint64_t kWork = 100'000;  // The work between two reads of the clock: a few milliseconds.
    constexpr std::chrono::milliseconds kEvery(100);
    // The fixed work of each call, since an instant without messages may still have many faults.
    constexpr std::uint64_t kOfCall = 100;
    work_ += work + kOfCall;
    if (work_ < kWork) return false;
    work_ = 0;
    const auto now = std::chrono::steady_clock::now();
    if (now < next_) return false;
    next_ = now + kEvery;
    observer_.progress(progress());
    return observer_.interrupted();
  }

 private:
  Observer& observer_;
  std::uint64_t work_ = 0;
  std::chrono::steady_clock::time_point next_ = std::chrono::steady_clock::now();
};

}  // namespace hearsay::engine
