#include "scenario/difference.hpp"

#include <utility>

#include "scenario/written.hpp"

namespace hearsay::scenario {
namespace {

/// Returns the keys of `whole` that differ from `base`. It descends into the same subtables that `merge`
/// (tree.hpp) merges key by key, and compares the others as single values. With `of_sections`, it descends
/// into every subtable, as at the top level of a file. With `of_entries`, it descends into none.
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
