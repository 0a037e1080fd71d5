#pragma once

// A run whose events are withheld from the observer, because a follow-up run may still replace it as the run
// that is reported to the user.

#include <utility>
#include <vector>

#include "checks/evaluation/evaluate.hpp"
#include "harness/execution_result.hpp"

namespace hearsay::harness {

/// One finished run of a scenario: the constructor executes the whole run, and the object then holds its
/// result. The run's writes, deliveries and trace events are buffered until `release`. Only progress, and the
/// announcement of a failure that no follow-up run can retract, reach the observer immediately.
class BufferedExecution final : public ExecutionResult, private engine::Observer, private metrics::EventSink {
 public:
  /// Runs the scenario to its end. `sink` is the observer's event sink, or null. `observer` and `sink` must
  /// outlive this object.
  BufferedExecution(scenario::Scenario to_run, engine::Observer& observer, metrics::EventSink* sink,
                    bool is_virtual)
      : scenario(std::move(to_run)), observer_(&observer), sink_(sink) {
    static_cast<ExecutionResult&>(*this) = run_once(scenario, *this, is_virtual);
  }

  /// Returns the status of each finding of the finished run.
  checks::EvaluatedFindings evaluate() const { return checks::evaluate(scenario, outcome); }

  /// Replays the buffered writes, deliveries and events to the observer. Call this only for the reported run.
  void release() const {
    observer_->ready({});
    for (const Version version : published_) observer_->published(version);
    for (const Learned& each : learned_)
      observer_->learned(each.version, each.at, each.holders, each.commits);
    for (const metrics::Event& event : events_) {
      sink_->reached(event.at);
      sink_->happened(event);
    }
  }

  scenario::Scenario scenario;

 private:
  struct Learned {
    Version version;
    Tick at;
    NodeId holders;
    bool commits;
  };

  void published(Version version) override { published_.push_back(version); }
  void learned(Version version, Tick at, NodeId holders, bool commits) override {
    learned_.push_back({version, at, holders, commits});
  }
  void failed(const std::string& finding) override { observer_->failed(finding); }
  void progress(const engine::Progress& progress) override { observer_->progress(progress); }
  bool interrupted() override { return observer_->interrupted(); }
  metrics::EventSink* events() override { return sink_ == nullptr ? nullptr : this; }
  void happened(const metrics::Event& event) override { events_.push_back(event); }

  engine::Observer* observer_;
  metrics::EventSink* sink_;
  std::vector<Version> published_;
  std::vector<Learned> learned_;
  std::vector<metrics::Event> events_;
};

}  // namespace hearsay::harness
