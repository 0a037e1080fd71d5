#pragma once

// The parts of [nodes] that describe a server, which is a program that uses sockets. Plain data.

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

/// A request: how Hearsay sends a command to a server, or observes its state. Requests run inside the
/// server's simulated machine. Some fields apply only to one kind of request, such as `members`.
struct RequestSpec {
  enum class Form {
    run,    ///< Runs `text` as a shell command.
    http,   ///< Sends an HTTP request. `text` is a method and a path, such as "PUT /gossip".
    send,   ///< Sends `text` to a TCP port.
    log,    ///< Follows the server's standard output and error.
    wire,   ///< Follows the data that the network delivers to the server.
    input,  ///< Writes `text` to standard input. The log is the response.
  };

  Form form = Form::log;
  std::string text = {};   ///< What to run or send, with placeholders.
  std::string body = {};   ///< The HTTP body, with placeholders.
  std::string match = {};  ///< The pattern for each line of the response, log or traffic. May be empty.
  std::string gone = {};   ///< For `members`: a pattern for lines which say that a node is dead.
  /// The polling interval. Each response is then the complete state. If 0, Hearsay follows a single endless
  /// response.
  Duration every = 0;
  Location where = {};
  std::uint16_t port = 0;  ///< The port for `http` and `send`. 0 means the server's port.
  bool on_first = false;   ///< For `setup` and `write`: whether only the first node gets it.
  /// For the `read` of a key-value map: whether `match` captures a key before each version.
  bool has_keys = false;
  bool has_default_match = false;
  /// For `read`: whether `match` takes every number in the response for a version, even an unrelated one.
  bool takes_any_number = false;
  std::map<std::string, std::string> headers = {};  ///< The HTTP headers, with placeholders.
  std::optional<std::string> json = {};             ///< A JSON pointer to the relevant part of the response.
  std::string jq = {};  ///< A jq filter that is applied before the patterns. Empty for none.
  /// Whether the request succeeds only if `jq` gives a result other than false. Set if the request has `jq`
  /// but no `match`.
  bool needs_truth = false;
  /// Whether, in addition, no result of `jq` may be false or null. Set for invariants.
  bool needs_only_truths = false;
  /// For `log`: a pattern for the part of a line that lists all members or versions. `match` then finds each
  /// item in that part.
  std::string list = {};
  std::string names = {};   ///< For `members`: the program's name for each node, with placeholders.
  bool shows_own = true;    ///< For `read`: whether a node also shows the writes that it accepted itself.
  bool is_partial = false;  ///< For `members`: whether a node knows only a subset of the others.
  /// For an invariant: whether it must hold at all times, and not only after recovery.
  bool is_always = false;
  /// For `join`: whether it is retried after the faults for a node that is still not a member.
  bool repeats = false;
  std::string until = {};  ///< A pattern for the last line of a response that has no other end.
  std::string role = {};   ///< For an action: the role that its node must have.

  /// For the `read` of a key-value map: whether it has the placeholder {key}, and so is sent once per key.
  bool reads_each_key = false;

  // The remaining fields are for actions and invariants. An invariant is a request that must succeed on every
  // node that is up. `within` is the time limit, or 0 for none. An action must succeed within it, and so must
  // `effect`, the request that confirms the action's result. An invariant must hold again within it after the
  // faults.
  Duration within = 0;
  std::shared_ptr<const RequestSpec> effect = {};
  bool only_warns = false;
  std::string text_of_within = {};  ///< `within` as written, if it is an expression with placeholders.
  /// The key `calm`: how long the cluster must have been fault-free before an action for its time limit to be
  /// checked. The default is `kFaultFreeTimeBeforeAction`.
  std::optional<Duration> fault_free_time = {};
  /// The fault kinds and actions that are allowed to break the invariant.
  std::vector<std::string> except = {};

  // The invariant must hold only while all, any or a quorum of these nodes are up. See history/premises.hpp.
  std::optional<Selector> needs_all = {};
  std::optional<Selector> needs_any = {};
  std::optional<Selector> needs_quorum = {};
};

using RequestSpecs = std::map<std::string, RequestSpec, std::less<>>;  ///< Requests by name.

/// An action's time limit is checked only if no fault was active for this long before the action.
inline constexpr Duration kFaultFreeTimeBeforeAction = 30 * kSecond;

/// The name of the action that tells a node that another one is gone. It has its own key in [nodes].
inline constexpr std::string_view kRemove = "remove";

/// The name of a capture group that the patterns of `members` may have. It captures the text by which the
/// program tells the incarnations of the reported node apart.
inline constexpr std::string_view kIncarnation = "life";

/// The name of a capture group in the log pattern of `read`. If one process holds all nodes (`one_process`),
/// they share one log, and this group captures the port of the node that logged the line.
inline constexpr std::string_view kPortGroup = "port";

/// The pointer to the manual that ends error messages which suggest a key such as `one_host`.
inline constexpr std::string_view kOtherKindsOfProgram = "see docs/your-server.md#other-kinds-of-program";

/// When a server that has exited is restarted automatically.
enum class RestartPolicy : std::uint8_t { never, on_failure, always };

/// The configuration of a server: its port, its requests and its deployment.
struct Server {
  std::uint16_t port = 0;    ///< The client port. If 0, the server has none, and is ready immediately.
  bool one_process = false;  ///< Whether one process holds all nodes. Node i then has `port` + i.
  bool one_host = false;     ///< Whether all nodes share one localhost. Node i then has `port` + i.
  /// Detects readiness. By default, a node is ready when it listens on `port`.
  std::optional<RequestSpec> ready = {};
  std::optional<RequestSpec> setup = {};  ///< Runs when all nodes are ready.
  /// Writes a version. A cluster has both `write` and `read`, or else it has no versions.
  std::optional<RequestSpec> write = {};
  std::optional<RequestSpec> read = {};   ///< Its `match` finds the versions that a node holds.
  std::optional<RequestSpec> erase = {};  ///< The key `delete`, which removes a key from a map.
  /// Its `match` finds the text on which all nodes must eventually agree.
  std::optional<RequestSpec> agree = {};
  /// Its `match` finds the names or addresses of the nodes that a node sees as alive.
  std::optional<RequestSpec> members = {};
  std::optional<RequestSpec> join = {};   ///< Adds a node to the cluster. By default, `setup` does that.
  std::optional<RequestSpec> leave = {};  ///< Asks a node to leave. By default, it gets SIGTERM.
  /// Its `match` finds the name that a node has generated for itself.
  std::optional<RequestSpec> identity = {};
  std::optional<RequestSpec> login = {};            ///< Precedes each `send` request on its connection.
  std::map<std::string, std::string> headers = {};  ///< Headers that are added to every HTTP request.
  RequestSpecs actions = {};                        ///< The operator's actions, including `kRemove`.
  /// A node has a role if the role's request succeeds. A capture group in `match` names the node that the
  /// role relates to, such as a replica's primary.
  RequestSpecs roles = {};
  RequestSpecs invariants = {};  ///< Requests that must succeed on every node that is up.
  /// File templates with placeholders. The key is a name in the node's data directory, or an absolute path
  /// below one of `private_paths`.
  std::map<std::string, std::string> files = {};

  bool refuses_reads = false;  ///< Whether `read` is set to false, so that no default request is added.
  bool refuses_writes = false;

  // The deployment of the server.
  std::string hostname = {};  ///< The host name, with placeholders. Empty means "n0", "n1" and so on.
  Location where_hostname = {};
  bool is_member = true;
  std::vector<std::string> private_paths = {};
  std::vector<std::string> after = {};  ///< The groups that must be ready before the first start.
  RestartPolicy restart = RestartPolicy::never;
  /// The limit on automatic restarts since a fault last took the node down. 0 means no limit.
  std::uint32_t max_restarts = 0;
  std::optional<Container> container = {};
};

/// A request of which a server has at most one: its key in [nodes], and its member of `Server`.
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

/// Whether `path` is at or below one of the server's private paths.
inline bool is_private(const Server& server, std::string_view path) {
  return std::ranges::any_of(
      server.private_paths, [path](const std::string& directory) { return is_at_or_below(path, directory); });
}

/// Whether the server generates its writes itself. `write` then only follows the log, and no client writes.
inline bool generates_own_writes(const Server& server) {
  return server.write && server.write->form == RequestSpec::Form::log;
}

inline bool is_job(const Server& server) {
  return server.container && server.container->is_job.value_or(false);
}

/// Whether the container holds a known server. Hearsay discovers that by running it once without faults.
inline bool is_recognized(const Server& server) {
  return server.container && !server.container->recognized.empty();
}

/// Returns the name of the secondary cluster to which a container belongs. That is a set of containers that
/// talk to each other, but are not members of the main cluster. Empty for members of the main cluster, and
/// for nodes in no cluster.
inline std::string cluster_of(const Server& server) {
  return server.container && !server.is_member ? server.container->cluster : "";
}

/// Whether the server is part of the system under test, and not an auxiliary service such as Grafana.
inline bool is_under_test(const Server& server) {
  return server.is_member || server.read || server.write || server.agree || is_recognized(server) ||
         !cluster_of(server).empty();
}

/// Whether there is something to check even without versions. A container is checked even if it has no
/// requests.
inline bool has_other_checks(const Server& server) {
  return server.members || server.agree || !server.invariants.empty() || server.container;
}

/// The user-defined placeholders from [nodes.values], by name. A knob contributes its first choice, unless a
/// value has the same name.
using Values = std::map<std::string, std::string, std::less<>>;

}  // namespace hearsay::scenario
