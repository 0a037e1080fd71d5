#pragma once

// The writes of a program that makes its own messages. Its log names each of them. The first ones after time
// 0 become the versions of the run, and reads find them by their names.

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
  /// All arguments must outlive this object. It calls `on_write` after it has added a write to the history.
  OwnMessages(const scenario::Scenario& scenario, const Cluster& cluster, Requests& requests,
              history::History& history, std::function<void()> on_write);

  void on_output(NodeId node, std::string_view line) {
    watcher_.on_output(scenario::RequestSpec::Form::log, node, line);
  }

  std::optional<VersionIndex> find(const std::string& name) const;

  /// A read that only follows news has shown a name that is no write yet. Its maker may log it later.
  void note_early(NodeId node, const std::string& name);

  /// The nodes have worked. A node has its own message, even if a read that follows news does not say so.
  void show_at_makers(const Watcher& read);

  /// The run no longer waits for messages. This warns if the program has fallen silent.
  void note_done();

  /// Returns the error for a run without a message.
  std::string why_none() const;

 private:
  struct Message {
    NodeId maker;
    Tick incarnation;
    std::optional<VersionIndex> index = {};
  };

  void take(NodeId node, const std::string& name);
  void adopt(NodeId node, const std::string& name, Message& message);
  void note_namesake(NodeId node, const std::string& name, const Message& first);
  void note_missed_fault(Tick last);
  bool wants_more() const;

  const scenario::Scenario& scenario_;
  const Cluster& cluster_;
  history::History& history_;
  std::function<void()> on_write_;
  Watcher watcher_;
  std::map<std::string, Message> created_at_;  // all that were made before the last write
  std::map<std::string, std::vector<NodeId>> early_;
  bool has_warned_ = false;
  VersionIndex shown_ = 0;  // The makers of so many versions have shown them.
};

}  // namespace hearsay::harness
