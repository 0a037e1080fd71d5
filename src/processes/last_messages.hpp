#pragma once

#include <fmt/format.h>

#include <map>
#include <string>

#include "processes/common.hpp"
#include "processes/history.hpp"
#include "processes/maelstrom.hpp"
#include "processes/post.hpp"

namespace hearsay::processes {

/// Keeps the last message that each node got. If a node crashes, that message may be the reason.
class LastMessages {
 public:
  /// `crash_within`: how long a node may take to crash after a message.
  explicit LastMessages(Duration crash_within) : crash_within_(crash_within) {}

  /// Call this before `history` records the letter. A repeated version is a likelier reason than a new one,
  /// so new ones do not replace it at once.
  void note(const Letter& letter, const History& history, Tick now) {
    Last& last = last_[letter.to];
    const bool is_again = !letter.told.empty() && history.was_told(letter.told.back(), letter.to);
    if (is_again || !last.is_again || now - last.at >= crash_within_) last = {letter, now, is_again};
  }

  void clear() { last_.clear(); }

  /// ", after node 4 sent it version 5 again". Empty if the node got no message.
  std::string text(NodeId node) const {
    if (!last_.contains(node)) return "";
    const auto& [letter, at, is_again] = last_.at(node);
    const Json body = parse(letter.line)["body"];
    if (body.contains("in_reply_to"))
      return fmt::format(", after node {} answered it: {}", letter.from, shown(body.dump()));
    if (letter.told.empty())
      return fmt::format(", after node {} sent it {}", letter.from, shown(body.dump()));
    return fmt::format(", after node {} sent it version {}{}", letter.from, letter.told.back() + 1,
                       is_again ? " again" : "");
  }

 private:
  struct Last {
    Letter letter = {};
    Tick at = 0;
    bool is_again = false;
  };

  Duration crash_within_;
  std::map<NodeId, Last> last_;
};

}  // namespace hearsay::processes
