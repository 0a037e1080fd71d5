#include "scenario/gossip_reader.hpp"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "scenario/declared/tables.hpp"
#include "scenario/parameter_reader.hpp"
#include "scenario/settings.hpp"

namespace hearsay::scenario {
namespace {

template <typename Named>
const Named* find(const std::vector<Named>& all, std::string_view name) {
  const auto found = std::ranges::find(all, name, &Named::name);
  return found != all.end() ? &*found : nullptr;
}

/// Returns `text` trimmed and in lower case, as the names of protocols and presets are.
std::string word_in(const Text& text) { return lower_case(trimmed(text.text)); }

/// Returns `parameter` with its default overridden by `preset`, which may be null. A preset is a protocol
/// with defaults that imitate a known program. The key `like` selects one.
Parameter as_in(const Preset* preset, Parameter parameter) {
  if (preset == nullptr) return parameter;
  for (const auto& [name, value] : preset->parameters)
    if (name == parameter.name) parameter.fallback = value;
  return parameter;
}

/// Returns the preset that a user means by `protocol = "serf"` or `"serf-lan"`. Returns null for other
/// values.
const Preset* intended_preset(const Member* protocol, const Registry& known) {
  const auto name = protocol != nullptr ? protocol->node.as<Text>() : nullptr;
  if (name == nullptr) return nullptr;
  const Preset* preset = find(known.presets, word_in(*name));
  return preset != nullptr ? preset : find(known.presets, word_in(*name) + "-lan");
}

Table* gossip_in(Table& tree) {
  Member* member = tree.find("gossip");
  return member != nullptr ? std::get_if<Table>(&member->node.value) : nullptr;
}

/// Removes the keys of `gossip` that no longer apply once the table `later` overrides it. If `later` selects
/// a protocol, those are the keys that the protocol does not declare. If it selects a preset, they are all
/// keys. Only keys that satisfy `is_old` are removed.
template <typename IsOld>
void drop_inapplicable_parameters(Table& gossip, const Table& later, const Registry& known, IsOld is_old) {
  const auto name = later.find_text("protocol");
  const Declaration* protocol = name != nullptr ? find(known.protocols, word_in(*name)) : nullptr;
  const bool like = later.find("like") != nullptr;
  if (protocol == nullptr && !like) return;
  std::erase_if(gossip.members, [&](const Member& each) {
    return is_old(each) && (like || find(protocol->parameters, each.key) == nullptr);
  });
}

}  // namespace

GossipConfig read_gossip(Fields fields, const Registry& known, const ClusterNames& members) {
  const auto& keys = declared<GossipKeys>();
  GossipConfig gossip;
  std::string like;
  const bool has_like = fields.take(keys.like) != nullptr;
  if (has_like && !fields.read(keys.like, like, {.known = &known})) fields.accept_others();
  const Preset* preset = find(known.presets, like);
  if (preset != nullptr) gossip.protocol = preset->protocol;
  const Member* written = fields.take(keys.protocol);
  if (written != nullptr && has_like)
    fields.refuse(*written, "cannot be combined with \"like\": remove one of them");
  else if (const Preset* meant = intended_preset(written, known))
    fields.refuse(*written, "names a program, not a protocol; write like = " + quote(meant->name));
  else if (written != nullptr && !fields.read(keys.protocol, gossip.protocol, {.known = &known}))
    fields.accept_others();
  if (const Declaration* protocol = find(known.protocols, gossip.protocol))
    for (const Parameter& parameter : protocol->parameters)
      read_parameter(as_in(preset, parameter), members, fields, gossip);
  fields.finish();
  return gossip;
}

void drop_inapplicable_parameters(Table& tree, const Registry& known) {
  Table* gossip = gossip_in(tree);
  if (gossip == nullptr) return;
  Table set = *gossip;
  std::erase_if(set.members, [](const Member& each) { return !is_setting(each.where); });
  drop_inapplicable_parameters(*gossip, set, known,
                               [](const Member& each) { return !is_setting(each.where); });
}

void drop_inapplicable_parameters(Table& base, Table& over, const Registry& known) {
  Table* gossip = gossip_in(base);
  const Table* later = gossip_in(over);
  if (gossip == nullptr || later == nullptr) return;
  const auto was_like = gossip->find_text("like");
  const auto like = later->find_text("like");
  if (was_like != nullptr && like != nullptr && word_in(*was_like) == word_in(*like)) return;
  drop_inapplicable_parameters(*gossip, *later, known, [](const Member&) { return true; });
}

}  // namespace hearsay::scenario
