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
  Tick end = 0;  ///< Built-in nodes end then at the latest. Programs end about then, if they recover at once.
  std::uint64_t published = 0;
  std::uint64_t committed = 0;  ///< The commits of programs are counted only after their run.
  std::uint64_t sent = 0;
  std::uint64_t in_flight = 0;
  Duration lag = 0;            ///< the longest time by which the machine was late so far
  Duration waited = 0;         ///< how long the clock has waited for the machine
  bool is_overloaded = false;  ///< the clock has stood still for most of the last seconds
  Stage stage = Stage::none;
};

/// Watches a run, and may end it. All calls come on the thread of the run.
class Observer {
 public:
  virtual ~Observer() = default;

  /// All nodes are ready. In worlds with ports, node i listens on ports[i].
  virtual void ready(const std::vector<std::uint16_t>& /*ports*/) {}

  virtual void published(Version) {}

  /// A node learned the version at `at`; now `holders` nodes hold it. `commits`: this learning committed it.
  virtual void learned(Version, Tick /*at*/, NodeId /*holders*/, bool /*commits*/) {}

  /// The version can no longer commit in time. `holding` of the `required` nodes have it.
  virtual void lost(Version, NodeId /*holding*/, NodeId /*required*/) {}

  /// The run of programs has failed for certain, with this finding. It may go on, and further runs may look
  /// for the cause.
  virtual void failed(const std::string& /*finding*/) {}

  /// Called several times a second.
  virtual void progress(const Progress&) {}

  /// Returns the sink for all events of the run, or null. Called once, before anything happens.
  virtual metrics::EventSink* events() { return nullptr; }

  /// Called several times a second. Returning true ends the run now, as interrupted.
  virtual bool interrupted() { return false; }
};

/// Tells an observer several times a second how far a run has come, without asking the clock too often.
class ProgressTicker {
 public:
  explicit ProgressTicker(Observer& observer) : observer_(observer) {}

  /// Whether the run is to end now. `work`: about how many messages were handled since the last call.
  /// `progress` is called when it is time to tell the observer.
  template <typename Progress>
  bool interrupted(std::uint64_t work, Progress progress) {
    constexpr std::uint64_t kWork = 100'000;  // some milliseconds
    constexpr std::chrono::milliseconds kEvery(100);
    constexpr std::uint64_t kOfCall = 100;  // An instant without messages may have many faults.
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
