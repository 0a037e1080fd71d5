#pragma once

// Carries the messages between programs. Applies faults to them, counts them in the ledger, and delivers each
// when it is due.

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <queue>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/batch.hpp"
#include "base/kept.hpp"
#include "measure/lag_meter.hpp"
#include "measure/ledger.hpp"
#include "programs/event_log.hpp"
#include "run/inbox.hpp"
#include "run/network.hpp"
#include "run/nodes.hpp"
#include "scenario/scenario.hpp"
#include "workload/workload.hpp"

namespace hearsay::programs {

using workload::Message;

class Links {
 public:
  /// All arguments must outlive this object.
  Links(const scenario::Scenario& scenario, const run::Nodes& nodes, run::Network& network,
        measure::Ledger& ledger, workload::Workload& workload, EventLog& events);

  void send(Message message, Tick now);

  /// Sends the messages that faults no longer hold.
  void release(Tick now);

  /// A fault began or ceased to pause or slow the node.
  void attention_changed(NodeId node, Tick now) { waiting_.attention_changed(node, now); }

  /// The node went down. The messages that waited there fail.
  void lose(NodeId node, Tick now) {
    waiting_.clear(node, [&](const Due& due) { take_in(due, now); });
  }

  /// When the next message is due; kNever: none is under way.
  Tick next() const { return std::min(due_.empty() ? kNever : due_.top().at, waiting_.next()); }

  /// Returns the next due message that reaches its receiver, or null. The pointer is valid until the next
  /// call.
  const Message* deliver(Tick now, const std::function<bool(NodeId)>& is_up);

  /// How late messages were delivered.
  measure::Lag lag() const { return lag_.lag(); }

 private:
  struct Due {
    Tick at;
    std::uint64_t number;
    Content message;
    Marks marks;
    bool waited = false;  // it already waited at a paused or slow node
    friend bool operator>(const Due& a, const Due& b) {
      return std::tie(a.at, a.number) > std::tie(b.at, b.number);
    }
  };

  void name(const Message& message, Content place, Tick now);
  void note_sent(const Batch& batch, Tick now);
  void leave(const Batch& batch, Tick now);
  void take_in(const Due& due, Tick at) { due_.push({at, ++numbers_, due.message, due.marks, true}); }
  bool arrives(const Due& due, const Message& message, Tick now, bool up);
  Fate taker(Marks marks) const;

  const scenario::Scenario& scenario_;
  const run::Nodes& nodes_;
  run::Network& network_;
  measure::Ledger& ledger_;
  workload::Workload& workload_;
  EventLog& events_;
  std::map<std::pair<std::uint64_t, Slot>, std::uint32_t>
      times_;  // messages sent so far, by link and version (if it tells just one)
  Kept<Message> messages_;
  std::priority_queue<Due, std::vector<Due>, std::greater<>> due_;
  run::Inbox<Due> waiting_;
  std::uint64_t numbers_ = 0;
  Message arrived_;
  Batch batch_;
  Batch held_back_;
  measure::LagMeter lag_;
};

}  // namespace hearsay::programs
