#pragma once

// Debugging support for a run, if the scenario asks for it. `Inspector` records the run log
// (`metrics::RunLog`: messages, log lines, requests and so on), and stops the run for a debugger.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/message_batch.hpp"
#include "base/time.hpp"
#include "history/history_event.hpp"
#include "history/json_lines.hpp"
#include "host/node.hpp"
#include "metrics/run_log.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class Inspector {
 public:
  using Message = metrics::RunLog::Message;

  /// `programs` returns the program of each node, or null for a node that is down.
  Inspector(const scenario::Scenario& scenario, std::function<std::vector<host::Node*>()> programs);

  /// Whether a run log is kept. If not, the `add` functions do nothing, and callers can skip building their
  /// arguments.
  bool is_on() const { return run_log_ != nullptr; }

  /// Makes cluster time `now` the run's time 0, and shifts the times that were recorded so far.
  void begin(Tick now);

  /// Records a message, and returns its number, or 0 if it is not kept. Unless `message` already says how it
  /// ended, pass that number to `ended` later.
  std::uint64_t add(Message message);
  void ended(std::uint64_t number, Tick now, Message::End end, FaultId fault = kNoFault);

  void add(metrics::RunLog::Line line);
  void add(metrics::RunLog::Request request);
  void add(metrics::RunLog::Change change);
  void add(metrics::RunLog::Step step);
  void add(metrics::RunLog::Start start);
  void add(const metrics::ResourceUsage& usage);

  /// Adds a history event to the run log if it starts or ends an incarnation, makes a node ready, begins a
  /// round, or begins a write of the load. A later run can follow the recorded times of the rounds and
  /// writes.
  void follow(const history::HistoryEvent& record);

  /// `add_stacks` and `add_files` require `is_on()`.
  void add_stacks(NodeId node, std::vector<std::string> lines) { run_log_->stacks[node] = std::move(lines); }
  void add_files(NodeId node, std::string list) { run_log_->files[node] = std::move(list); }

  /// Appends `bytes` to the pcap capture. Also notes that the messages in the run log are network packets,
  /// and not JSON.
  void add_to_pcap(const std::string& bytes);

  /// If the run has reached the time or message at which the user asked it to stop (`--stop-at`), prints how
  /// to attach a debugger, and waits for the user to press Enter. Call this before the programs run. Throws
  /// `host::Abandoned` if the user interrupts.
  void stop_if_due(Tick now);

  /// The run time of the debugger stop; kNever if there is none, it has passed, or it waits for a message.
  Tick next() const { return has_begun_ && stop_ && stop_->message == 0 ? stop_->at : kNever; }

  /// Returns the run log with secrets masked, or null if none is kept. `history` may be null.
  std::shared_ptr<const metrics::RunLog> finish(const history::JsonLines* history);

 private:
  bool has_space(std::size_t& used, std::size_t more);
  void follow_incarnation(const history::NodeChange& change);

  std::function<std::vector<host::Node*>()> programs_;
  std::optional<scenario::DebugStop> stop_;
  bool has_begun_ = false;
  std::shared_ptr<metrics::RunLog> run_log_;
  std::size_t bytes_of_messages_ = 0;
  std::size_t bytes_of_lines_ = 0;
  std::size_t bytes_of_requests_ = 0;
};

}  // namespace hearsay::harness
