#pragma once

// The detailed log of one run of programs: all messages, log lines, requests and faults. Times are in run
// time, so they are negative while the nodes first start.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/message_batch.hpp"
#include "base/schedule.hpp"
#include "base/time.hpp"
#include "metrics/connection.hpp"

namespace hearsay::metrics {

/// A sample of the resources that the program of a node uses, summed over all its processes.
struct ResourceUsage {
  Tick at;
  NodeId node;
  std::uint64_t sockets = 0;
  std::uint64_t files = 0;  ///< The open descriptors that are not sockets.
  std::uint64_t threads = 0;
  /// The bytes of anonymous memory. This is the only field that can differ between two runs of a seed.
  std::uint64_t memory = 0;
  std::uint64_t packets = 0;  ///< The packets that the node has sent since the previous sample.
  std::uint64_t largest = 0;  ///< The size of the largest of those packets, in bytes.
};

struct RunLog {
  /// A message of Maelstrom's protocol, a datagram, an HTTP request or response, or another TCP packet that
  /// has a payload or that opens, closes or resets a connection.
  struct Message {
    std::string from;  ///< A node such as "n0", a client such as "c5", or a service such as "lin-kv".
    std::string to;
    Tick sent = 0;
    Tick ended = kNever;
    enum class End { under_way, delivered, dropped, failed } end = End::under_way;
    FaultId fault = kNoFault;  ///< The fault that dropped, cut or corrupted the message.
    bool is_copy = false;      ///< Whether a fault made this message as a copy.
    std::string type = {};     ///< For example, "gossip", "UDP 7946" or "PUT /gossip".
    std::string body = {};     ///< JSON, or arbitrary bytes for servers.
    /// The versions that the message seems to carry. This is only a hint.
    std::vector<Version> versions = {};
    Connection connection = {};

    const char* end_in_words() const;

    friend bool operator==(const Message&, const Message&) = default;
  };

  struct Line {
    Tick at;
    NodeId node;
    std::string text;
  };

  /// A finished request from Hearsay to a server. Writes are not logged here.
  struct Request {
    Tick at;
    NodeId node;
    std::string key;  ///< "members", "join", or the name of an action.
    /// The text of the request, if Hearsay made it as an operator. Empty for a query.
    std::string operation;
    std::string answer;   ///< The first `kMaxResponse` bytes of the response.
    std::string failure;  ///< Why the request failed. Empty if it succeeded.
  };
  static constexpr std::size_t kMaxResponse = 4'096;

  /// What a fault or an operator did to a node.
  struct Change {
    Tick at;
    NodeId node;
    std::string words;  ///< For example, "is asked to leave".
    FaultId by;
    bool is_leave;  ///< Whether the node leaves, so that others may see it as gone from now on.
  };

  /// One incarnation of a node: its program runs from `starts` until `ends`.
  struct ProcessRun {
    NodeId node;
    Tick starts;
    Tick ready = kNever;
    Tick ends = kNever;
  };

  /// One opening of a fault, with the time at which it actually began in this run. That may differ from the
  /// time in the scenario.
  struct Step {
    FaultId fault;
    Tick at;
    /// The nodes that were picked during the run for those of the fault's node selectors that name a role,
    /// such as the leader. A key is the selector's index in `scenario::selectors_in(fault)`.
    std::map<std::size_t, std::vector<NodeId>> chosen = {};
  };

  /// The command and the files with which a server was started. Node names such as "n0" replace the temporary
  /// paths of the data directories.
  struct Start {
    NodeId node;
    std::string command = {};
    std::map<std::string, std::string> files = {};

    friend bool operator==(const Start&, const Start&) = default;
  };

  /// The memory limit for each of messages, lines, requests and packets. Beyond it, they are no longer
  /// recorded, and `is_complete` is false.
  static constexpr std::size_t kMaxBytes = std::size_t{128} << 20;

  std::vector<Message> messages = {};  ///< In the order of sending. Their numbers count from 1.
  std::vector<Line> lines = {};        ///< In order of time.
  std::vector<Request> requests = {};  ///< In the order in which they ended.
  std::vector<Change> changes = {};
  std::vector<ProcessRun> processes = {};  ///< In the order of their starts.
  std::vector<Step> steps = {};
  Schedule schedule = {};
  std::vector<Start> starts = {};  ///< Without duplicates.
  std::vector<ResourceUsage> usage = {};
  /// The stack traces of the nodes that are still running at the end, but no longer respond.
  std::map<NodeId, std::vector<std::string>> stacks = {};
  /// By node: a listing of the files on its disk at the end, one line each.
  std::map<NodeId, std::string> files = {};
  std::string history = {};  ///< The history of the run, as lines of JSON.
  std::string pcap = {};     ///< For servers: all packets between machines, in the pcap file format.
  bool is_complete = true;
  /// Whether `messages` are packets of servers. Their bodies are then arbitrary bytes, not JSON, and the
  /// messages of clients are left out.
  bool has_packets = false;

  /// Returns the messages that open, close or reset a connection, except for connections that served only one
  /// short exchange.
  std::vector<const Message*> connection_events() const;
};

}  // namespace hearsay::metrics
