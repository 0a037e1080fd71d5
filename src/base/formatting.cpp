#include "base/formatting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <span>

namespace hearsay {

std::string nodes_in_words(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kMaxNamed = 5;
  if (nodes.size() == 1) return fmt::format("node {}", nodes.front());
  const std::size_t named = std::min(nodes.size() - 1, kMaxNamed);
  return fmt::format("nodes {} and {}", fmt::join(std::span(nodes).first(named), ", "),
                     named + 1 == nodes.size() ? fmt::to_string(nodes.back())
                                               : fmt::format("{} more", nodes.size() - named));
}

}  // namespace hearsay
