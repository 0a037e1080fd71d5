#pragma once

// Watches all nodes for one request, such as `read` or `members`. With `every`, it asks again and again, and
// each answer is a node's whole state. Else it follows the log, the wire, or one endless answer, and each
// line is a change.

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

/// What the patterns found in one answer or line.
struct Matches {
  NodeId node = 0;
  std::vector<std::string> found = {};
  bool is_complete = false;
  bool is_gone = false;                ///< `gone` found it, not `match`
  Tick asked = 0;                      ///< on the clock of the machines
  std::vector<std::string> keys = {};  ///< of a map: one for each of `found`, if the pattern finds them
  std::string incarnation = {};        ///< The group "life" of the pattern has found this.
  Tick dirty_since =
      kNever;  ///< when `mark_dirty` was first called since the answer before; kNever: it was not
};

class Watcher {
 public:
  /// A wait gets a poll after each such part of its length, so its time is at most 3% too long.
  static constexpr Duration kPartsOfPrecision = 32;

  struct Hooks {
    std::function<void(const Matches&)> saw = {};
    std::function<bool(NodeId)> wants = {};    ///< whether a node is worth asking again; empty: it always is
    std::function<void(NodeId)> follows = {};  ///< `follows_since` has changed; may be empty

    /// In place of `saw`: the request is a question, and this gets each answer, with the time of the
    /// question.
    std::function<void(NodeId, Tick, const Requests::Response&)> answered = {};
    std::function<Duration(NodeId)> min_period = {};  ///< It may lengthen "every" for a while.
    std::function<bool()> is_stuck = {};  ///< Whether the cluster waits for a repair. Polls then get rarer.
    std::uint32_t keys = 0;               ///< A request that asks for each key of a map asks for so many.
  };

  /// The request of a node; null: it has none, and is not watched. Some node must have one.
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
  /// Of a node that it watches.
  const scenario::RequestSpec& ask(NodeId node) const { return request_of_node_[node]->request; }
  bool follows(NodeId node) const { return watches(node) && ask(node).every == 0; }

  /// The node is ready, or went down. Its requests are cancelled by others.
  void start(NodeId node);
  void stop(NodeId node);

  /// A line of the node's log, or bytes that the network delivered to it.
  void on_output(scenario::RequestSpec::Form form, NodeId node, std::string_view text);

  /// A write, a fault or a phase has begun or ended. A metric may count from now, so polls get frequent
  /// again.
  void note_event();

  /// What the node shows may have changed. So it is asked again, at least `gap` after the last time.
  void mark_dirty(NodeId node, Duration gap);
  /// Something has been wrong since this time, and a metric says for how long. So the node is asked again
  /// after about a quarter of that time. The seed varies the share, so that the errors of many runs average
  /// out.
  void hurry(NodeId node, Tick since);

  bool is_dirty(NodeId node) const { return nodes_[node].dirty_since != kNever; }
  Tick last_asked(NodeId node) const { return nodes_[node].response.asked; }

  /// When `act` next has something to ask.
  Tick next() const;
  void act();

  /// The cluster has formed. Until then, a long period counts as a short one.
  void slow_down() { has_formed_ = true; }

  /// Asks each node at once, whatever the period. It `is_current` when all these requests have ended.
  void ask_again();
  bool is_current() const;

  /// Since when it has followed the node without a gap; kNever: it does not now.
  Tick follows_since(NodeId node) const { return nodes_[node].since; }

  /// Why the last request to the node failed; empty: it did not.
  const std::string& failure(NodeId node) const { return nodes_[node].failure; }

  /// Whether an answer that it follows has come to a proper end.
  bool saw_an_end() const { return saw_an_end_; }

  /// The sentence of an error which says why it has found nothing useful, with lines that came close.
  std::string why_nothing(std::string_view wanted) const;

  /// A sentence which says that `gone` has never found anything. Nothing if it has, or if there is no such
  /// pattern.
  std::optional<std::string> gone_inconclusive_reason() const;

  /// Returns a sentence which says that the filter has raised an error for a line. Nothing if it has not.
  std::optional<std::string> filter_inconclusive_reason() const;

 private:
  /// A request, which many nodes may share, with its patterns.
  struct WatchedRequest {
    const scenario::RequestSpec& request;
    scenario::Pattern match;
    std::optional<scenario::Pattern> gone = {};
    std::optional<scenario::Pattern> list = {};
  };

  struct Watched {
    Tick due = kNever;  // of the next request; kNever: one is open, or none is needed
    Tick since = kNever;
    Tick dirty_since = kNever;
    Tick sooner = kNever;   // when that makes the next request due
    Tick rests_until = 0;   // A stuck cluster needs no poll before this time.
    bool is_open = false;   // a request
    bool is_stale = false;  // no request has begun and ended since `ask_again`
    std::string failure = {};
    Matches response = {};
    std::array<scenario::LineWindow, 2> windows = {};  // for `gone`, and for the other pattern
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
  std::list<WatchedRequest> all_requests_;              // errors are about the first
  std::vector<const WatchedRequest*> request_of_node_;  // by node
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
