#pragma once

// What [nodes] says about a server: a program that uses sockets. Plain data.

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/time.hpp"
#include "scenario/container.hpp"
#include "scenario/selector.hpp"

namespace hearsay::scenario {

/// A way to tell a server something, or to learn something from it. It acts inside the server's machine.
struct RequestSpec {
  enum class Form {
    run,    ///< `text` is a shell command
    http,   ///< `text` is a method and a path: "PUT /gossip"
    send,   ///< `text` goes to a TCP port
    log,    ///< what the server writes to standard output and error
    wire,   ///< what the network delivers to the server
    input,  ///< `text` goes to its standard input, and the log answers
  };

  Form form = Form::log;
  std::string text = {};   ///< with placeholders
  std::string body = {};   ///< of http, with placeholders
  std::string match = {};  ///< a pattern for each line of the answer, the log or the wire; may be empty
  std::string gone = {};   ///< of `members`: a pattern for lines which say that a node is dead
  Duration every = 0;      ///< ask again and again: each answer is the whole state; 0: follow one answer
  Location where = {};
  std::uint16_t port = 0;  ///< of http and send; 0: that of the server
  bool on_first = false;   ///< of `setup` and `write`: only node 0 is asked
  bool has_keys = false;   ///< of the `read` of a map: its pattern finds a key before each version
  bool has_default_match = false;
  bool takes_any_number = false;  ///< of `read`: its pattern may also find numbers that are no versions
  std::map<std::string, std::string> headers = {};  ///< of http, with placeholders
  std::optional<std::string> json = {};             ///< a pointer to the part of the answer that counts
  std::string jq = {};             ///< The patterns see only the results of this filter, unless it is empty.
  bool needs_truth = false;        ///< It has no pattern, so its filter must give something else than false.
  bool needs_only_truths = false;  ///< No result of that filter may be false or null.
  std::string list =
      {};  ///< of log: a pattern for the part of a line that lists all; `match` finds each in it
  std::string names = {};   ///< of `members`: what the program calls each node, with placeholders
  bool shows_own = true;    ///< of `read`: a node also shows the versions that clients wrote at it
  bool is_partial = false;  ///< of `members`: a node knows only some others
  bool is_always =
      false;  ///< of an invariant: it must hold at any time, not only when the cluster has settled
  bool repeats =
      false;  ///< of `join`: after the faults, the operator repeats it for a node that is still outside
  std::string until = {};  ///< a pattern for the last line of an answer that has no other end
  std::string role = {};   ///< of an action: its node must have this role

  bool reads_each_key = false;  ///< The `read` of a map has {key}, so it is one request for each key.

  // These belong to actions and invariants.
  /// An action and its effect must succeed in this time. An invariant must hold so long after the faults.
  /// With 0, there is no bound.
  Duration within = 0;
  std::shared_ptr<const RequestSpec> effect = {};
  bool only_warns = false;
  std::string text_of_within = {};               ///< It may have placeholders.
  std::optional<Duration> fault_free_time = {};  ///< It takes the place of kFaultFreeTimeBeforeAction.
  std::vector<std::string> except =
      {};  ///< These kinds of fault, and these actions, may break the invariant.

  // An invariant must hold only while these nodes allow that: see history/premises.hpp.
  std::optional<Selector> needs_all = {};
  std::optional<Selector> needs_any = {};
  std::optional<Selector> needs_quorum = {};
};

using RequestSpecs = std::map<std::string, RequestSpec, std::less<>>;  ///< by name

/// The bound of an action is judged only if no fault has acted for so long before it.
inline constexpr Duration kFaultFreeTimeBeforeAction = 30 * kSecond;

/// The action that tells a node of another one which is gone. It has a key of its own in [nodes].
inline constexpr std::string_view kRemove = "remove";

/// A group of this name in the patterns of `members` finds which life of a node a line is about.
inline constexpr std::string_view kIncarnation = "life";

/// With `one_process`, a group of this name in the log pattern of `read` finds the port of a line's node.
inline constexpr std::string_view kPortGroup = "port";

/// Advice that names a key ends with this.
inline constexpr std::string_view kOtherKindsOfProgram = "see docs/your-server.md#other-kinds-of-program";

/// When a supervisor starts a server again that has exited.
enum class RestartPolicy : std::uint8_t { never, on_failure, always };

struct Server {
  std::uint16_t port = 0;                 ///< 0: it has none, and is ready at once
  bool one_process = false;               ///< one program holds all nodes; node i has port + i
  bool one_host = false;                  ///< all nodes share one localhost; node i has port + i
  std::optional<RequestSpec> ready = {};  ///< nothing: a node is ready when it listens on its port
  std::optional<RequestSpec> setup = {};  ///< once, when all nodes are ready
  std::optional<RequestSpec> write =
      {};  ///< there are `write` and `read`, or neither: then there are no versions
  std::optional<RequestSpec> read = {};   ///< its `match` finds versions
  std::optional<RequestSpec> erase = {};  ///< "delete": takes a key of a map away
  std::optional<RequestSpec> agree = {};  ///< its `match` finds what all nodes must give alike in the end
  std::optional<RequestSpec> members =
      {};  ///< its `match` finds the names or addresses of nodes that seem alive
  std::optional<RequestSpec> join = {};   ///< brings a new node in; nothing: its `setup` does
  std::optional<RequestSpec> leave = {};  ///< asks a node to go; nothing: SIGTERM does
  std::optional<RequestSpec> identity =
      {};                                 ///< Its `match` finds the name that a node has made up for itself.
  std::optional<RequestSpec> login = {};  ///< Each request with "send" begins with this one.
  std::map<std::string, std::string> headers = {};  ///< Each request of HTTP has these, besides its own.
  RequestSpecs actions = {};                        ///< of an operator; also kRemove
  RequestSpecs roles =
      {};  ///< a node has a role if its answer fits; a group in `match` names the node whose role it is
  RequestSpecs invariants = {};  ///< each must succeed on each node that is up
  /// Texts to fill, by their names in the folder of each node, or by their paths below a private path.
  std::map<std::string, std::string> files = {};

  bool refuses_reads = false;  ///< a group says so. Then it gets no default request
  bool refuses_writes = false;

  // How it is deployed.
  std::string hostname = {};  ///< with placeholders; empty: "n0" and so on
  Location where_hostname = {};
  bool is_member = true;
  std::vector<std::string> private_paths = {};
  std::vector<std::string> after = {};  ///< the groups that must be ready before its first start
  RestartPolicy restart = RestartPolicy::never;
  std::uint32_t max_restarts = 0;  ///< by that policy, since a fault last took the node down; 0: any number
  std::optional<Container> container = {};
};

/// The requests of which a server has at most one each, by their keys.
struct SingleRequest {
  std::string_view key;
  std::optional<RequestSpec> Server::* request;
};
inline constexpr std::array<SingleRequest, 11> kSingleRequests = {{{"ready", &Server::ready},
                                                                   {"setup", &Server::setup},
                                                                   {"write", &Server::write},
                                                                   {"delete", &Server::erase},
                                                                   {"read", &Server::read},
                                                                   {"agree", &Server::agree},
                                                                   {"members", &Server::members},
                                                                   {"join", &Server::join},
                                                                   {"leave", &Server::leave},
                                                                   {"identity", &Server::identity},
                                                                   {"login", &Server::login}}};

inline bool is_at_or_below(std::string_view path, std::string_view directory) {
  return path.starts_with(directory) && (path.size() == directory.size() || path[directory.size()] == '/');
}

/// Whether a path is a private one of the server, or below one.
inline bool is_private(const Server& server, std::string_view path) {
  return std::ranges::any_of(
      server.private_paths, [path](const std::string& directory) { return is_at_or_below(path, directory); });
}

/// Whether no client writes, since "write" follows the log.
inline bool makes_messages(const Server& server) {
  return server.write && server.write->form == RequestSpec::Form::log;
}

inline bool is_job(const Server& server) {
  return server.container && server.container->is_job.value_or(false);
}

inline bool is_recognized(const Server& server) {
  return server.container && !server.container->recognized.empty();
}

/// Returns the name of its cluster, if that is another one than the members form.
inline std::string cluster_of(const Server& server) {
  return server.container && !server.is_member ? server.container->cluster : "";
}

/// Whether it belongs to the cluster under test, and is no side service such as Grafana.
inline bool takes_part(const Server& server) {
  return server.is_member || server.read || server.write || server.agree || is_recognized(server) ||
         !cluster_of(server).empty();
}

/// Whether there is something to judge without versions. A container is judged even without any request.
inline bool has_other_checks(const Server& server) {
  return server.members || server.agree || !server.invariants.empty() || server.container;
}

/// [nodes.values]: texts by name. A knob that no value pins has its first text here.
using Values = std::map<std::string, std::string, std::less<>>;

}  // namespace hearsay::scenario
