#include "scenario/words.hpp"

#include <algorithm>
#include <array>

#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::scenario {
namespace {

struct Meant {
  std::string_view said;
  std::string_view name;
};

/// What people call faults and metrics, and what they are called here.
constexpr std::array<Meant, 24> kOtherNames = {{{"loss", "drop"},          {"lose", "drop"},
                                                {"latency", "delay"},      {"latency", "commit_latency"},
                                                {"jitter", "delay"},       {"rate", "commit_rate"},
                                                {"loss", "lost"},          {"split", "partition"},
                                                {"crash", "kill"},         {"restart", "kill"},
                                                {"freeze", "pause"},       {"copy", "duplicate"},
                                                {"bandwidth", "throttle"}, {"clock", "skew"},
                                                {"rate", "probability"},   {"chance", "probability"},
                                                {"start", "at"},           {"stop", "until"},
                                                {"end", "until"},          {"duration", "for"},
                                                {"groups", "between"},     {"leave", "stop"},
                                                {"sigterm", "stop"},       {"remove", "action"}}};

/// The candidate that `written` is another name for. Else `written`.
std::string_view own_name(std::string_view written, const std::vector<std::string_view>& candidates) {
  const std::string word = lower_case(written);
  for (const auto& [said, name] : kOtherNames)
    if (word == said && std::ranges::find(candidates, name) != candidates.end()) return name;
  return written;
}

}  // namespace

std::string_view full_key(std::string_view key) {
  for (const std::string_view path :
       {"gossip.fanout", "gossip.rounds", "gossip.interval", "gossip.protocol", "publish.versions",
        "publish.deadline", "cluster.nodes", "cluster.start_port", "network.latency", "nodes.command"})
    if (path.substr(path.find('.') + 1) == key) return path;
  return "";
}

std::string_view word_meant(std::string_view written, const std::vector<std::string_view>& candidates) {
  return nearest(own_name(written, candidates), candidates);
}

std::string hint_for(std::string_view written, const std::vector<std::string_view>& candidates) {
  return suggestion(own_name(written, candidates), candidates);
}

}  // namespace hearsay::scenario
