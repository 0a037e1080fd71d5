#pragma once

// Tracks the writes of a program that generates its own messages instead of accepting them from clients. The
// request `write` is then a pattern that finds each message's name in the log of its origin node. The first
// messages after time 0 become the versions of the run, and `read` identifies them by name.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/servers/watcher.hpp"
#include "history/history.hpp"

namespace hearsay::harness {

class OwnMessages {
 public:
  /// All arguments must outlive this object. `on_write` is called after each write is added to the history.
  OwnMessages(const scenario::Scenario& scenario, const Cluster& cluster, Requests& requests,
              history::History& history, std::function<void()> on_write);

  void on_output(NodeId node, std::string_view line) {
    watcher_.on_output(scenario::RequestSpec::Form::log, node, line);
  }

  std::optional<VersionIndex> find(const std::string& name) const;

  /// Records that `node` has reported receiving the message `name`, in its log or a streamed response, before
  /// the message's origin has logged it. If the origin logs it later, the delivery to `node` is counted then.
  void note_early(NodeId node, const std::string& name);

  /// Records that each new message's origin node has that message. This is needed if `read` watches a log or
  /// a streamed response, which may show only the messages from other nodes. Call this after the nodes have
  /// run.
  void credit_origins(const Watcher& read);

  /// Call this when the run stops waiting for messages. Adds a warning if the program stopped generating them
  /// too early.
  void note_done();

  /// Returns the error for a run in which the program generated no message after time 0.
  std::string why_none() const;

 private:
  struct Message {
    NodeId origin;
    Tick incarnation;
    std::optional<VersionIndex> index = {};
  };

  void take(NodeId node, const std::string& name);
  void adopt(NodeId node, const std::string& name, Message& message);
  void note_reused_name(NodeId node, const std::string& name, const Message& first);
  void note_missed_fault(Tick last);
  bool wants_more() const;

  const scenario::Scenario& scenario_;
  const Cluster& cluster_;
  history::History& history_;
  std::function<void()> on_write_;
  Watcher watcher_;
  // By name, the messages that origins have logged, until the run has all its versions. Those from before
  // time 0 are included, but are not versions.
  std::map<std::string, Message> messages_by_name_;
  std::map<std::string, std::vector<NodeId>> early_;
  bool has_warned_ = false;
  VersionIndex shown_ = 0;  // How many versions `credit_origins` has processed.
};

}  // namespace hearsay::harness
