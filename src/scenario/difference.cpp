#include "scenario/difference.hpp"

#include <utility>

#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

/// The recursion of `difference`, which mirrors the rules of `merge`. With `of_sections`, every subtable of
/// `whole` is compared key by key. With `of_entries`, every subtable is compared as one value.
Table differing_keys(const Table& whole, const Table& base, bool of_sections, bool of_entries = false) {
  Table own;
  for (const Member& member : whole.members) {
    const Member* const same = base.find(member.key);
    if (same != nullptr && toml_lines({{*same}}) == toml_lines({{member}})) continue;
    const auto table = member.node.as<Table>();
    const auto inherited = same == nullptr ? nullptr : same->node.as<Table>();
    if (table == nullptr || inherited == nullptr || of_entries ||
        !(of_sections || is_merged_by_key(member.key)))
      own.put(member);
    else if (Table inner =
                 differing_keys(*table, *inherited, false, !of_sections && member.key != "container");
             !inner.members.empty())
      own.put({member.key, member.where, {member.node.where, std::move(inner)}});
  }
  return own;
}

}  // namespace

Table difference(const Table& whole, const Table& base) { return differing_keys(whole, base, true); }

}  // namespace hearsay::scenario
