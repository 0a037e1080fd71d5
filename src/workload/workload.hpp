#pragma once

// A workload says what clients do, and what must hold. It knows no process and no transport: it asks a
// `Cluster`, and hears answers. So a test can play the cluster.

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/batch.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/outcome.hpp"
#include "scenario/scenario.hpp"
#include "workload/kinds.hpp"
#include "workload/services.hpp"

namespace hearsay::workload {

using Json = nlohmann::json;

/// What a client asks of a node. A transport, such as `Clients`, decides how the request gets there.
struct Request {
  enum class What { write, read } what;
  NodeId node;
  std::uint32_t client = 0;  ///< who asks. The clients below the number of nodes also introduce the nodes
  std::uint64_t number = 0;  ///< counts the requests of a run
  std::int64_t value = 0;    ///< what a write writes
};

struct Answer {
  Request request;
  bool is_error = false;     ///< the node said that it cannot do this now
  std::string refusal = {};  ///< of a write: what the node said, if that was no acknowledgement
  Json result = {};          ///< of a read; null: the answer has none, or null
  Json whole = {};           ///< the answer as it came, to quote it
};

/// What a node sent to another node.
struct Message {
  NodeId from = 0;
  NodeId to = 0;
  std::string line = {};
  std::vector<Slot> told = {};  ///< the versions that it seems to tell
  std::string type = {};
};

/// The nodes, as clients see them.
class Cluster {
 public:
  virtual ~Cluster() = default;

  virtual Tick now() const = 0;

  /// Whether the node has started, and takes requests.
  virtual bool is_up(NodeId node) const = 0;

  /// Sends a request to a node that is up. The answer comes later, or never.
  virtual void ask(const Request& request) = 0;

  /// A new version exists from now on. Its slot is one less than its number.
  virtual void publish(Version version) = 0;

  /// Notes a mistake of a node. `what` follows the words "node 3".
  virtual void blame(NodeId node, const std::string& what, const measure::Flaw& flaw) = 0;

  /// Each returns the end of a sentence, or "". `logged` quotes the last line that the node logged from
  /// `from` to `to`. `stray` describes an answer of the node that fits no request.
  virtual std::string logged(NodeId node, Tick from, Tick to) const = 0;
  virtual std::string stray(NodeId node) const = 0;
};

/// What a workload is made from. All of it outlives the workload.
struct Context {
  const Kind& kind;
  const scenario::Scenario& scenario;
  Cluster& cluster;
  const Services& services;
  bool is_virtual = true;  ///< computing takes no time
};

/// A node came to serve a version.
struct Learning {
  Tick at;  ///< when a read showed that
  Slot slot;
  NodeId node;
  NodeId from;        ///< kInitiator: a client told it. `node`: nobody saw who did. It is a hint
  Tick earliest = 0;  ///< the node did not serve the version before this

  friend auto operator<=>(const Learning&, const Learning&) = default;
};

/// What a workload saw of versions. It is empty if the workload has none.
struct Spread {
  std::vector<Learning> learnings = {};  ///< in order of time
  std::vector<bool> acknowledged = {};   ///< by slot; nobody judges the other versions
  std::vector<NodeId> entries = {};      ///< by slot: the node that a client asked
  bool share_fate = false;               ///< versions travel together, so they are not independent
};

class Workload {
 public:
  virtual ~Workload() = default;

  /// A node has started, or started again.
  virtual void came_up(NodeId node) = 0;

  /// A node ended. Its open requests get no answer.
  enum class Down { crashed, killed, wiped };
  virtual void went_down(NodeId node, Down how) = 0;

  /// Something other than a client reached the node, or it woke by itself. So its state may have changed.
  virtual void stirred(NodeId node) = 0;

  /// When clients next act by themselves; kNever: only after an answer, or not at all.
  virtual Tick next() const = 0;

  /// Clients do what is due.
  virtual void act() = 0;

  virtual void hear(const Answer& answer) = 0;

  /// Whether clients have sent all their requests, and wait for no answer.
  virtual bool is_done() const = 0;

  /// Clients send none of the requests that are left.
  virtual void stop() = 0;

  /// Whether clients are done, and all that must hold does. Only a timed run can know that before its end.
  virtual bool has_settled() const = 0;

  /// Asks each node for its final state, unless it has already given that.
  virtual void ask_last() = 0;

  /// Whether the node is up, and has not answered the latest of those requests.
  virtual bool awaits(NodeId node) const = 0;

  /// Whether the node is up, and has not given its final state.
  virtual bool owes_state(NodeId node) const = 0;

  /// Adds what the program did wrong. Call this once, at the end.
  virtual void conclude(measure::Programs& found) const = 0;

  /// Maelstrom's figures, except for the messages.
  virtual measure::MaelstromFigures figures() const = 0;

  virtual Spread spread() const { return {}; }

  // ---- Hints. Messages between nodes may explain a failure. They never decide whether there is one.

  /// The versions that the body of a message seems to tell.
  virtual std::vector<Slot> sent(NodeId /*from*/, const Json& /*body*/) { return {}; }

  /// What became of a message: it arrived, a fault dropped it, or its receiver was down.
  virtual void delivered(const Message&) {}
  virtual void dropped(const Message&, Fate /*by*/) {}
  virtual void refused(const Message&) {}

  /// What may have made a node crash just now: ", after node 4 sent it …". Empty: nothing.
  virtual std::string before_crash(NodeId) const { return ""; }
};

}  // namespace hearsay::workload
