#include "programs/servers/names.hpp"

#include <charconv>
#include <cstdint>

namespace hearsay::programs {

std::optional<NodeId> node_named(std::string_view text, const std::string& names, const Cluster& cluster) {
  for (NodeId node = 0; !names.empty() && node < cluster.nodes(); ++node)
    if (text == scenario::filled(names, cluster.filling(node, {}))) return node;
  if (!names.empty()) return {};
  const auto number_in = [](std::string_view digits) {
    std::uint16_t number = 0;
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), number);
    return error == std::errc{} && end == digits.data() + digits.size() ? std::optional(number)
                                                                        : std::nullopt;
  };
  if (const auto id = number_in(text); id && *id < cluster.directory().size()) return *id;
  if (const auto machine = cluster.directory().machine_in(text)) return static_cast<NodeId>(*machine);
  constexpr std::string_view kOfPort = "0123456789";
  text = text.substr(0, text.find_last_of(kOfPort) + 1);
  const auto port = number_in(text.substr(text.find_last_not_of(kOfPort) + 1));
  return port ? cluster.node_at(*port) : std::nullopt;
}

}  // namespace hearsay::programs
