#include "harness/maelstrom/hints.hpp"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/maelstrom/client.hpp"

namespace hearsay::harness {
namespace {

/// Adds every number in `json` that is a value which the node may know. Returns whether all numbers are,
/// except the ids of messages.
bool add_values(const Json& json, NodeId node, const history::Holdings& holdings, std::vector<Slot>& slots) {
  if (const std::optional<Slot> slot = slot_of(json, holdings); slot && holdings.may_know(*slot, node)) {
    slots.push_back(*slot);
    return true;
  }
  bool are_values = !json.is_number();
  if (json.is_array())
    for (const Json& item : json) are_values &= add_values(item, node, holdings, slots);
  if (json.is_object())
    for (const auto& [key, item] : json.get_ref<const Json::object_t&>())
      if (key != "msg_id" && key != "in_reply_to") are_values &= add_values(item, node, holdings, slots);
  return are_values;
}

}  // namespace

Told told_by(const Json& body, NodeId sender, const workload::Kind& kind, const history::Holdings& holdings) {
  if (kind.is_sum()) return {};
  std::vector<Slot> told;
  bool has_others = false;
  for (const std::string_view key : {kind.words.value, kind.words.result})
    if (const auto found = body.find(key); found != body.end())
      has_others |= !add_values(*found, sender, holdings, told);
  if (told.empty()) has_others = !add_values(body, sender, holdings, told);
  std::ranges::sort(told);
  told.erase(std::unique(told.begin(), told.end()), told.end());
  const bool is_doubtful = has_others && !told.empty();
  return {std::move(told), is_doubtful};
}

}  // namespace hearsay::harness
