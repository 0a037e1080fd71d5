#pragma once

// The trace that `run --trace` writes: the events of a run, as JSON lines.

#include <fmt/format.h>

#include <cstdint>
#include <cstdio>
#include <optional>
#include <string>
#include <vector>

#include "metrics/event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::report {

/// Writes every event of one run, one JSON object per line, sorted by time, kind and identity. So the same
/// events give the same text, even if simultaneous events are reported in another order. Times are in
/// microseconds. `from` is -1 for the initiator and for external clients. The keys depend on the kind, and
/// have this order:
///
///     {"t_us":0,"event":"open","fault":"bad wifi"}                           close likewise
///     {"t_us":0,"event":"up","node":5,"life":0}                              down likewise
///     {"t_us":1000000,"event":"send","version":1,"from":-1,"life":0,"round":0,"index":2,"to":5, …
///                                    … "fault":"bad wifi"}                   the fault that dropped it, or
///                                    … "duration_us":1500}                   its time in flight
///     {"t_us":1000000,"event":"publish","version":1}                         commit likewise
///     {"t_us":1001500,"event":"deliver","version":1,"from":-1,"to":5}        fail likewise
///     {"t_us":1001500,"event":"learn","version":1,"node":5,"life":0,"from":-1,"sent_us":1000000}
///
/// A message that carries no version, or several, has "versions":[1,2] instead of "version".
///
/// If a file has several runs, each line begins with the number of its run: {"run":0,"t_us": …
///
/// Sorting needs all events of an instant, so the writer buffers an event at least until `reached` reports a
/// later time. It writes in batches of some tens of thousands of events.
class TraceWriter final : public metrics::EventSink {
 public:
  /// `scenario` supplies the names of faults. `file` must outlive the writer, and `name` is its name in error
  /// messages. `run` is the number of the run, if there are several.
  TraceWriter(std::FILE* file, std::string name, const scenario::Scenario& scenario,
              std::optional<std::uint32_t> run = {});

  void happened(const metrics::Event& event) override;
  void reached(Tick now) override;

  /// Writes all buffered events, even though more events with the same time may still arrive.
  void flush();

  /// Writes the remaining events. Throws `CannotRun` if any write has failed.
  void finish();

  /// Whether a write has failed. Nothing more is written after that, so the caller may stop the run.
  bool failed() const { return error_ != 0; }

 private:
  void write_before(Tick now);
  void append(const metrics::Event& event);
  void append_versions(const metrics::Event& event);
  void append_fate(const metrics::Event& event);
  void append_marks(MessageMarks marks);
  void write_text();

  std::FILE* file_;
  std::string name_;
  std::string opening_;              // The prefix of each line.
  std::vector<std::string> faults_;  // The names of the faults, as JSON strings.
  std::vector<metrics::Event> events_;
  std::size_t batch_events_;  // The number of buffered events at which `reached` writes them.
  Tick reached_ = 0;
  fmt::memory_buffer text_;
  int error_ = 0;  // The `errno` of the first failed write, or 0.
};

}  // namespace hearsay::report
