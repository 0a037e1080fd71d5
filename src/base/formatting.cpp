#include "base/formatting.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <span>

#include "base/secret_mask.hpp"

namespace hearsay {

std::string quoted_output(std::string_view text, std::size_t max) {
  const std::string masked = secret_mask().text(text);
  return '"' + printable(masked.substr(0, max)) + '"' + (masked.size() > max ? " and so on" : "");
}

std::string nodes_in_words(const std::vector<NodeId>& nodes) {
  constexpr std::size_t kMaxNamed = 5;
  if (nodes.size() == 1) return fmt::format("node {}", nodes.front());
  const std::size_t named = std::min(nodes.size() - 1, kMaxNamed);
  return fmt::format("nodes {} and {}", fmt::join(std::span(nodes).first(named), ", "),
                     named + 1 == nodes.size() ? fmt::to_string(nodes.back())
                                               : fmt::format("{} more", nodes.size() - named));
}

}  // namespace hearsay
