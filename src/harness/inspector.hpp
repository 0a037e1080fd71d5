#pragma once

// Lets the user look into a run, if the scenario asks for that: keeps its run log, and stops it for a
// debugger.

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

  /// `programs` returns the program of each node; null: the node is down.
  Inspector(const scenario::Scenario& scenario, std::function<std::vector<host::Node*>()> programs);

  /// If not, nothing is kept, and callers need not prepare arguments.
  bool is_on() const { return run_log_ != nullptr; }

  /// Time 0 is now. So far, times counted from the start.
  void begin(Tick now);

  /// Returns the number of the message; 0 if it is not kept. Call `ended` later, unless it has its end.
  std::uint64_t add(Message message);
  void ended(std::uint64_t number, Tick now, Message::End end, FaultId fault = kNoFault);

  void add(metrics::RunLog::Line line);
  void add(metrics::RunLog::Request request);
  void add(metrics::RunLog::Change change);
  void add(metrics::RunLog::Step step);
  void add(metrics::RunLog::Start start);
  void add(const metrics::ResourceUsage& usage);

  /// Notes the record if it begins or ends a life of a node, or belongs to the schedule.
  void follow(const history::HistoryEvent& record);

  /// The inspector must be on.
  void add_stacks(NodeId node, std::vector<std::string> lines) { run_log_->stacks[node] = std::move(lines); }
  void add_files(NodeId node, std::string list) { run_log_->files[node] = std::move(list); }

  /// The run log is then one of packets.
  void add_to_pcap(const std::string& bytes);

  /// Call this before nodes work. If the stop has come, says how to attach a debugger, and waits for the
  /// user. Throws host::Abandoned if the user interrupts.
  void stop_if_due(Tick now);

  /// The time of the stop; kNever: it has none, or is over.
  Tick next() const { return has_begun_ && stop_ && stop_->message == 0 ? stop_->at : kNever; }

  /// Null unless the scenario asks for it. `history` may be null.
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
