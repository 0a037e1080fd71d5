#include "base/shard.hpp"

#include <fmt/format.h>

#include <cstddef>

#include "base/units.hpp"

namespace hearsay {

std::optional<Shard> parse_shard(std::string_view text) {
  const std::size_t slash = text.find('/');
  if (slash == std::string_view::npos) return {};
  const auto number = parse_number<std::uint32_t>(text.substr(0, slash));
  const auto count = parse_number<std::uint32_t>(text.substr(slash + 1));
  if (!number || !count || *number < 1 || *number > *count || *count > kMaxShards) return {};
  return Shard{*number, *count};
}

std::string to_string(Shard shard) { return fmt::format("{}/{}", shard.number, shard.count); }

std::string as_ranges(const std::vector<std::uint32_t>& numbers) {
  std::string text;
  for (std::size_t first = 0; first < numbers.size();) {
    std::size_t last = first;
    while (last + 1 < numbers.size() && numbers[last + 1] == numbers[last] + 1) ++last;
    text += fmt::format("{}{}", first == 0 ? "" : ",", numbers[first]);
    if (last > first) text += fmt::format("-{}", numbers[last]);
    first = last + 1;
  }
  return text;
}

}  // namespace hearsay
