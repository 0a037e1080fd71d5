#pragma once

// Notices retries that never end. It gets the messages of a time in which all nodes have long had everything.
// Heartbeats and anti-entropy then repeat a few messages on each link, or none exactly. A node whose retries
// never end repeats many.

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>

#include "workload/flaws.hpp"
#include "workload/shown.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

class Retries {
 public:
  void note(NodeId from, NodeId to, Json body) {
    if (body.is_object()) {
      if (body.contains("in_reply_to")) return;
      body.erase("msg_id");  // a retry may have a new one
    }
    Link& link = links_[{from, to}];
    if (++link.times[std::hash<Json>()(body)] == kTimes) ++link.repeated;
  }

  /// `quiet`: for how long there have been no faults and no clients.
  std::optional<measure::Finding> warning(Duration quiet) const {
    for (const auto& [ends, link] : links_)
      if (link.repeated >= kMany)
        return measure::Finding{
            .text = fmt::format("retries do not end: after {} without faults and clients, node {} still "
                                "sends node {} the same {} messages again and again",
                                shown_time(quiet), ends.first, ends.second, link.repeated),
            .flaw = kEndlessRetries,
            .node = ends.first};
    return {};
  }

 private:
  static constexpr std::uint32_t kTimes = 3;
  static constexpr std::uint32_t kMany = 8;

  struct Link {
    std::unordered_map<std::size_t, std::uint32_t> times;  // by the hash of a body; never iterated
    std::uint32_t repeated = 0;                            // bodies that were sent kTimes
  };

  std::map<std::pair<NodeId, NodeId>, Link> links_;
};

}  // namespace hearsay::workload
