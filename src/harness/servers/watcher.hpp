#pragma once

// Observes all nodes through one request of the description, such as `read` or `members`, in one of two
// modes:
//  - Polling, if the request has `every`: it is repeated, and each response is the node's full state.
//  - Following, otherwise: the watcher reads the log, the delivered packets or one endless response, and each
//    line is a change.

#include <array>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/servers/near_lines.hpp"
#include "harness/servers/requests.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::harness {

/// What the request's patterns found in one polled response, or in one followed line.
struct Matches {
  NodeId node = 0;
  std::vector<std::string> found = {};
  bool is_complete = false;
  /// Whether the pattern `gone`, which reports that a member has died or left, matched instead of `match`.
  bool is_gone = false;
  Tick asked = 0;  ///< When the request was sent, in cluster time.
  /// For a map, the key of each element of `found`, if the keys are known.
  std::vector<std::string> keys = {};
  /// A token that identifies the peer's incarnation: what the pattern's capture group named "life" matched,
  /// if any.
  std::string incarnation = {};
  /// When `mark_dirty` was first called since the previous response; kNever if it was not.
  Tick dirty_since = kNever;
};

class Watcher {
 public:
  /// When polling backs off, the interval is the time waited so far divided by this number. So a measured
  /// duration is at most about 3% too long.
  static constexpr Duration kPartsOfPrecision = 32;

  struct Hooks {
    std::function<void(const Matches&)> saw = {};
    /// Whether a node needs to be polled now. If empty, it always does.
    std::function<bool(NodeId)> wants = {};
    std::function<void(NodeId)> follows = {};  ///< Called when `follows_since` changes. May be empty.

    /// If set, the request is a yes-or-no query. This hook then replaces `saw`, and receives each response
    /// with the time of its request.
    std::function<void(NodeId, Tick, const Requests::Response&)> answered = {};
    /// A temporary lower bound on the interval `every`. May be empty.
    std::function<Duration(NodeId)> min_period = {};
    /// Whether the cluster has been incorrect for so long that polling may back off. May be empty.
    std::function<bool()> is_stuck = {};
    std::uint32_t keys = 0;  ///< The number of keys, for a request that reads each key of a map separately.
  };

  /// Selects the watched request from a node's description. It returns null for a node that has none, which
  /// is not watched. At least one node must have the request.
  using RequestOf = std::function<const scenario::RequestSpec*(const scenario::Server&)>;
  static RequestOf single(std::optional<scenario::RequestSpec> scenario::Server::* request) {
    return
        [request](const scenario::Server& server) { return server.*request ? &*(server.*request) : nullptr; };
  }

  /// All arguments must outlive the watcher. `key` names the request in errors.
  Watcher(std::string_view key, const RequestOf& request_of, const Cluster& cluster, Requests& requests,
          Hooks hooks);

  std::string_view key() const { return key_; }
  bool watches(NodeId node) const { return request_of_node_[node] != nullptr; }
  /// Returns the node's request. Requires `watches(node)`.
  const scenario::RequestSpec& ask(NodeId node) const { return request_of_node_[node]->request; }
  bool follows(NodeId node) const { return watches(node) && ask(node).every == 0; }

  /// Call `start` when a node has become ready, and `stop` when it has gone down. The caller cancels its open
  /// requests.
  void start(NodeId node);
  void stop(NodeId node);

  /// Handles a line of the node's log, or a payload that the network has delivered to it, as `form` says.
  void on_output(scenario::RequestSpec::Form form, NodeId node, std::string_view text);

  /// Resets the polling backoff. Call this when a write, a fault or a phase begins or ends, since a metric
  /// may measure from that moment.
  void note_event();

  /// Notes that the node's state may have changed, and schedules a poll for at least `gap` after the previous
  /// one.
  void mark_dirty(NodeId node, Duration gap);
  /// Schedules an early poll, to measure precisely when a violation that began at `since` ends. The interval
  /// is about a quarter of the violation's duration so far. The seed varies that fraction, so that the
  /// measurement errors of many runs average out.
  void poll_soon(NodeId node, Tick since);

  bool is_dirty(NodeId node) const { return nodes_[node].dirty_since != kNever; }
  Tick last_asked(NodeId node) const { return nodes_[node].response.asked; }

  /// The cluster time at which `act` must next send a request, or kNever.
  Tick next() const;
  void act();

  /// Call this when the cluster has formed. Until then, the polling interval is capped at a few seconds.
  void note_formed() { has_formed_ = true; }

  /// Polls every node immediately, regardless of the interval. `is_current` is true once all these requests
  /// have completed.
  void ask_again();
  bool is_current() const;

  /// Since when the node has been followed without a gap; kNever if it is not being followed.
  Tick follows_since(NodeId node) const { return nodes_[node].since; }

  /// Why the last request to the node failed; empty if it succeeded.
  const std::string& failure(NodeId node) const { return nodes_[node].failure; }

  /// Whether a followed response, which should be endless, has ended without an error.
  bool saw_an_end() const { return saw_an_end_; }

  /// Returns a sentence for an error message that explains why the request has found nothing useful, with the
  /// lines that came closest to matching. `wanted` describes what it should have found.
  std::string why_nothing(std::string_view wanted) const;

  /// Returns a warning text if the request has the pattern `gone`, and that has never matched. Otherwise
  /// returns nothing.
  std::optional<std::string> gone_inconclusive_reason() const;

  /// Returns a reason for an inconclusive verdict if the jq filter has raised an error for a line. Otherwise
  /// returns nothing.
  std::optional<std::string> filter_inconclusive_reason() const;

 private:
  /// A request with its compiled patterns. Many nodes may share one.
  struct WatchedRequest {
    const scenario::RequestSpec& request;
    scenario::Pattern match;
    std::optional<scenario::Pattern> gone = {};
    std::optional<scenario::Pattern> list = {};
  };

  struct Watched {
    Tick due = kNever;  // When the next request is due; kNever if one is open, or none is needed.
    Tick since = kNever;
    Tick dirty_since = kNever;
    Tick sooner = kNever;    // The earlier due time that `mark_dirty` has set, or kNever.
    Tick backoff_until = 0;  // No regular poll before this time (see `Hooks::is_stuck`).
    bool is_open = false;    // Whether a request is in progress.
    bool is_stale = false;   // Whether the request that `ask_again` demands has yet to complete.
    std::string failure = {};
    Matches response = {};
    // Recent lines for multi-line patterns: [0] for `gone`, and [1] for `match` or `list`.
    std::array<scenario::LineWindow, 2> windows = {};
  };

  Tick due(NodeId node) const;
  void follow(NodeId node, Tick since);
  void request(NodeId node);
  void request_key(NodeId node, std::uint32_t key);
  void take_line(NodeId node, std::string_view line);
  void filter_line(NodeId node, std::string_view line);
  void take_shared_line(const scenario::Pattern& pattern, std::string_view text);
  void take_list(NodeId node, std::string_view list);
  void ended(NodeId node, const std::string& failure);

  std::string_view key_;
  const Cluster& cluster_;
  Requests& requests_;
  Hooks hooks_;
  std::list<WatchedRequest> all_requests_;  // The distinct requests. Error messages describe the first.
  std::vector<const WatchedRequest*> request_of_node_;  // Null for a node that is not watched.
  std::vector<Watched> nodes_;
  NearLines lines_;
  std::string last_found_;
  std::string last_failure_;
  std::string error_of_a_line_;
  bool has_output_ = false;
  bool has_json_output_ = false;
  Tick last_event_ = 0;
  Tick asked_again_ = -1;
  bool has_formed_ = false;
  bool saw_an_end_ = false;
  bool saw_gone_ = false;
};

}  // namespace hearsay::harness
