#pragma once

// Lets the user look into a run, if the scenario asks for that: keeps its journal, and stops it for a
// debugger.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/batch.hpp"
#include "base/time.hpp"
#include "history/json_lines.hpp"
#include "history/record.hpp"
#include "host/node.hpp"
#include "metrics/journal.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::harness {

class Inspector {
 public:
  using Message = metrics::Journal::Message;

  /// `programs` returns the program of each node; null: the node is down.
  Inspector(const scenario::Scenario& scenario, std::function<std::vector<host::Node*>()> programs);

  /// If not, no other function does anything, and callers need not prepare arguments.
  bool is_on() const { return journal_ != nullptr; }

  /// Time 0 is now. So far, times counted from the start.
  void begin(Tick now);

  /// Returns the number of the message; 0 if it is not kept. Call `ended` later, unless it has its end.
  std::uint64_t add(Message message);
  void ended(std::uint64_t number, Tick now, Message::End end, Fate fault = kGoesOn);

  void add(metrics::Journal::Line line);
  void add(metrics::Journal::Request request);
  void add(metrics::Journal::Change change);
  void add(metrics::Journal::Step step);
  void add(metrics::Journal::Start start);
  void add(const metrics::Usage& usage);

  /// Notes the record if it begins or ends a life of a node, or belongs to the schedule.
  void follow(const history::Record& record);

  void add_stacks(NodeId node, std::vector<std::string> lines) { journal_->stacks[node] = std::move(lines); }

  /// The journal is then one of packets.
  void add_to_pcap(const std::string& bytes);

  /// Call this before nodes work. If the stop has come, says how to attach a debugger, and waits for the
  /// user. Throws host::Abandoned if the user interrupts.
  void stop_if_due(Tick now);

  /// The time of the stop; kNever: it has none, or is over.
  Tick next() const { return has_begun_ && stop_ && stop_->message == 0 ? stop_->at : kNever; }

  /// Null unless the scenario asks for it. `history` may be null.
  std::shared_ptr<const metrics::Journal> finish(const history::JsonLines* history);

 private:
  bool has_room(std::size_t& used, std::size_t more);
  void follow_life(const history::NodeChange& change);

  std::function<std::vector<host::Node*>()> programs_;
  std::optional<scenario::Stop> stop_;
  bool has_begun_ = false;
  std::shared_ptr<metrics::Journal> journal_;
  std::size_t bytes_of_messages_ = 0;
  std::size_t bytes_of_lines_ = 0;
  std::size_t bytes_of_requests_ = 0;
};

}  // namespace hearsay::harness
