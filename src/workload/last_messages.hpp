#pragma once

#include <fmt/format.h>

#include <map>
#include <string>

#include "workload/history.hpp"
#include "workload/maelstrom.hpp"
#include "workload/shown.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

/// Keeps the last message that each node got. If a node crashes, that message may be the reason.
class LastMessages {
 public:
  /// `crash_within`: how long a node may take to crash after a message.
  explicit LastMessages(Duration crash_within) : crash_within_(crash_within) {}

  /// Call this before `history` records the message. A repeated version is a likelier reason than a new one,
  /// so new ones do not replace it at once.
  void note(const Message& message, const History& history, Tick now) {
    Last& last = last_[message.to];
    const bool is_again =
        !message.told.empty() && history.trail(message.told.back(), message.to).told != kNever;
    if (is_again || !last.is_again || now - last.at >= crash_within_) last = {message, now, is_again};
  }

  /// A client asked the node something, which is a likelier reason now.
  void forget(NodeId node) { last_.erase(node); }

  /// ", after node 4 sent it …". Empty if the node got no message just before `now`.
  std::string text(NodeId node, Tick now) const {
    if (!last_.contains(node) || now - last_.at(node).at >= crash_within_) return "";
    const auto& [message, at, is_again] = last_.at(node);
    const Json body = parse(message.line)["body"];
    if (body.contains("in_reply_to"))
      return fmt::format(", after node {} answered it: {}", message.from, shown(body.dump()));
    return fmt::format(", after node {} sent it {}", message.from, shown(body.dump()));
  }

 private:
  struct Last {
    Message message = {};
    Tick at = 0;
    bool is_again = false;
  };

  Duration crash_within_;
  std::map<NodeId, Last> last_;
};

}  // namespace hearsay::workload
