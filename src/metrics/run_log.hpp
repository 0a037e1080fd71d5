#pragma once

// All that the programs of one run said and logged. Times are those of the run; before time 0, nodes start.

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

/// What the program of a node uses at some time, with all its processes.
struct ResourceUsage {
  Tick at;
  NodeId node;
  std::uint64_t sockets = 0;
  std::uint64_t files = 0;  ///< other open descriptors
  std::uint64_t threads = 0;
  std::uint64_t memory = 0;   ///< bytes that no file backs. Only this differs between two runs of a seed
  std::uint64_t packets = 0;  ///< that it sent since the last such record
  std::uint64_t largest = 0;  ///< the bytes of the largest of these
};

struct RunLog {
  /// A message of Maelstrom's protocol, a datagram, an HTTP request or response, or another packet of TCP
  /// that has bytes, or that opens, closes or resets a connection.
  struct Message {
    std::string from;  ///< "n0", the client "c5", or a service such as "lin-kv"
    std::string to;
    Tick sent = 0;
    Tick ended = kNever;
    enum class End { under_way, delivered, dropped, failed } end = End::under_way;
    FaultId fault = kNoFault;            ///< that dropped, cut or corrupted it
    bool is_copy = false;                ///< a fault made it
    std::string type = {};               ///< "gossip", "UDP 7946", "PUT /gossip"
    std::string body = {};               ///< JSON, or for servers any bytes
    std::vector<Version> versions = {};  ///< that it seems to tell; only a hint
    Connection connection = {};

    const char* end_in_words() const;

    friend bool operator==(const Message&, const Message&) = default;
  };

  struct Line {
    Tick at;
    NodeId node;
    std::string text;
  };

  /// A request of Hearsay to a server that has ended. Writes are left out.
  struct Request {
    Tick at;
    NodeId node;
    std::string key;  ///< "members", "join", or the name of an action
    std::string
        operation;        ///< the request itself, if Hearsay made it as an operator; empty: it is a question
    std::string answer;   ///< its first kMaxResponse bytes
    std::string failure;  ///< empty: it succeeded
  };
  static constexpr std::size_t kMaxResponse = 4'096;

  /// What a fault or an operator did to a node.
  struct Change {
    Tick at;
    NodeId node;
    std::string words;  ///< "is asked to leave"
    FaultId by;
    bool is_leave;  ///< from now on, others may believe the node gone
  };

  /// The program of a node runs from `starts` until `ends`.
  struct ProcessRun {
    NodeId node;
    Tick starts;
    Tick ready = kNever;
    Tick ends = kNever;
  };

  /// A fault has opened, or a round has planned it.
  struct Step {
    FaultId fault;
    Tick at;
    std::map<std::size_t, std::vector<NodeId>> chosen =
        {};  ///< by roles; the keys are places among its selectors
  };

  /// How a server was started. Its folder has its name.
  struct Start {
    NodeId node;
    std::string command = {};
    std::map<std::string, std::string> files = {};

    friend bool operator==(const Start&, const Start&) = default;
  };

  /// Messages, lines, requests and packets each stop when they need more memory than this.
  static constexpr std::size_t kMaxBytes = std::size_t{128} << 20;

  std::vector<Message> messages = {};  ///< in the order in which they left; their numbers count from 1
  std::vector<Line> lines = {};        ///< in order of time
  std::vector<Request> requests = {};  ///< in the order in which they ended
  std::vector<Change> changes = {};
  std::vector<ProcessRun> processes = {};  ///< These are in the order of their starts.
  std::vector<Step> steps = {};
  Schedule schedule = {};
  std::vector<Start> starts = {};  ///< each different one once
  std::vector<ResourceUsage> usage = {};
  std::map<NodeId, std::vector<std::string>> stacks =
      {};                                    ///< of nodes that run, but no longer answer in the end
  std::map<NodeId, std::string> files = {};  ///< a line for each that the node has on its disk in the end
  std::string history = {};                  ///< as lines of JSON
  std::string pcap = {};                     ///< of servers: all packets between machines, as a file
  bool is_complete = true;
  /// The bodies of messages are any bytes, not JSON, and those of clients are left out.
  bool has_packets = false;

  /// The messages that open, close or reset a connection, except those of short exchanges.
  std::vector<const Message*> connection_events() const;
};

}  // namespace hearsay::metrics
