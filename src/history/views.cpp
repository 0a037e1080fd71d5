#include "history/views.hpp"

#include <utility>

namespace hearsay::history {

std::vector<bool> apart_from_most(NodeId count, const std::function<bool(NodeId node)>& is_in,
                                  const std::function<bool(NodeId node, NodeId about)>& has_in_view) {
  std::vector<bool> apart(count);
  for (NodeId node = 0; node < count; ++node) apart[node] = is_in(node);
  std::vector<bool> is_open = apart;
  std::vector<NodeId> largest;
  for (NodeId first = 0; first < count; ++first) {
    if (!is_open[first]) continue;
    is_open[first] = false;
    std::vector<NodeId> part = {first};
    for (std::size_t i = 0; i < part.size(); ++i)
      for (NodeId other = 0; other < count; ++other)
        if (is_open[other] && (has_in_view(part[i], other) || has_in_view(other, part[i]))) {
          is_open[other] = false;
          part.push_back(other);
        }
    if (part.size() > largest.size()) largest = std::move(part);
  }
  for (const NodeId node : largest) apart[node] = false;
  return apart;
}

}  // namespace hearsay::history
