#include "scenario/fields.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

/// If `key` is a common key that belongs in another table than the one that `label` names, returns its full
/// path, such as "gossip.fanout" for "fanout". Otherwise returns an empty string.
std::string_view elsewhere(std::string_view key, std::string_view label) {
  const std::string_view path = full_key(key);
  const std::string table = fmt::format("[{}]", path.substr(0, path.find('.')));
  return !label.contains(table) ? path : "";
}

bool is_table(const Node& node) {
  return node.is<Table>() || (!node.array().empty() && node.array().front().is<Table>());
}

}  // namespace

Member* Fields::take(const DeclaredKey& key) {
  if (!is_known(key.name)) known_.push_back(key.name);
  return table_.find(key.name);
}

std::span<Node> Fields::tables(const DeclaredKey& key) {
  Member* member = take(key);
  if (member == nullptr) return {};
  Array* array = std::get_if<Array>(&member->node.value);
  if (array != nullptr && (array->empty() || member->node.is_array_of<Table>())) return *array;
  refuse(*member, fmt::format("must be an array of tables, each written [[{}]], not {}", key.about.holds,
                              describe(member->node)));
  return {};
}

void Fields::refuse(const Member& member, const std::string& why, const std::string& allowed) const {
  problems_.push_back({member.node.where, fmt::format("{}{} {}", quote(member.key), label_, why), allowed});
}

void Fields::finish() const {
  std::vector<std::string_view> meant;
  for (const Member& member : table_.members) {
    if (is_known(member.key) || std::ranges::contains(ignored_, member.key)) continue;
    // Skips the remaining keys if there are already more errors than are shown. This table still reports its
    // first unknown key.
    if (problems_.size() > kMaxProblems && !meant.empty()) return;
    const std::string_view name = alias_target(member.key, known_);
    if (accepts_others_ && !std::ranges::contains(missing_, name, &Missing::key)) continue;
    meant.push_back(intended_word(member.key, known_));
    const std::string_view path = name.empty() ? elsewhere(member.key, label_) : "";
    problems_.push_back(
        {member.where,
         fmt::format(
             "unknown {} {}{}{}", is_table(member.node) ? "table" : "key", quote(member.key), label_,
             path.empty() ? hint_for(member.key, known_) : fmt::format("; did you mean {}?", quote(path))),
         listed(known_, "and")});
  }
  for (const Missing& missing : missing_) {
    if (std::ranges::contains(meant, missing.key)) continue;
    problems_.push_back({where_,
                         fmt::format("missing key {}{}: {}", quote(missing.key), label_, missing.allowed),
                         missing.allowed});
  }
}

bool Fields::is_known(std::string_view key) const { return std::ranges::contains(known_, key); }

}  // namespace hearsay::scenario
