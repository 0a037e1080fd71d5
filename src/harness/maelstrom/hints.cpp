#include "harness/maelstrom/hints.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/maelstrom/client.hpp"

namespace hearsay::harness {
namespace {

/// Adds to `indices` every number in `json` that is a written value which `node` may know. Returns whether
/// all numbers were such values. Message ids are ignored.
bool add_values(const Json& json, NodeId node, const history::ObservedVersions& observed,
                std::vector<VersionIndex>& indices) {
  if (const std::optional<VersionIndex> index = version_index_of(json, observed);
      index && observed.may_know(*index, node)) {
    indices.push_back(*index);
    return true;
  }
  bool are_values = !json.is_number();
  if (json.is_array())
    for (const Json& item : json) are_values &= add_values(item, node, observed, indices);
  if (json.is_object())
    for (const auto& [key, item] : json.get_ref<const Json::object_t&>())
      if (key != "msg_id" && key != "in_reply_to") are_values &= add_values(item, node, observed, indices);
  return are_values;
}

}  // namespace

MentionedVersions versions_mentioned_by(const Json& body, NodeId sender, const workload::Kind& kind,
                                        const history::ObservedVersions& observed) {
  if (kind.is_sum()) return {};
  std::vector<VersionIndex> carried;
  bool has_others = false;
  for (const std::string_view key : {kind.words.value, kind.words.result})
    if (const auto found = body.find(key); found != body.end())
      has_others |= !add_values(*found, sender, observed, carried);
  if (carried.empty()) has_others = !add_values(body, sender, observed, carried);
  std::ranges::sort(carried);
  carried.erase(std::unique(carried.begin(), carried.end()), carried.end());
  const bool is_ambiguous = has_others && !carried.empty();
  return {std::move(carried), is_ambiguous};
}

}  // namespace hearsay::harness
