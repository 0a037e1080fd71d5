#include "scenario/tree.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

#include "base/text.hpp"

namespace hearsay::scenario {
namespace {

template <typename Members>
auto lower_bound(Members& members, std::string_view key) {
  return std::lower_bound(
      members.begin(), members.end(), key,
      [](const Member& member, std::string_view wanted) { return member.key.compare(wanted) < 0; });
}

struct Describe {
  std::string operator()(std::int64_t value) const { return fmt::to_string(value); }
  /// Appends ".0" to a whole number by hand, because the output of "{:#}" differs between versions of fmt.
  std::string operator()(double value) const {
    const std::string text = fmt::format("{}", value);
    return text.find_first_not_of("-0123456789") == std::string::npos ? text + ".0" : text;
  }
  std::string operator()(bool value) const { return value ? "true" : "false"; }
  std::string operator()(const Text& value) const { return quote(value.text); }
  std::string operator()(const Date&) const { return "a date"; }
  std::string operator()(const Array& value) const { return value.empty() ? "an empty array" : "an array"; }
  std::string operator()(const Table& value) const {
    return value.members.empty() ? "an empty table" : "a table";
  }
};

/// Merges `over` into `base`. With `of_sections`, every subtable is merged key by key, as at the top level.
/// With `of_entries`, none is, because the keys are names that the user has chosen.
void merge_tables(Table& base, Table&& over, bool of_sections, bool of_entries = false) {
  std::vector<Member> added;
  for (Member& member : over.members) {
    Member* same = base.find(member.key);
    const auto table = member.node.as<Table>();
    const Member* const inherit =
        member.key == "actions" && table != nullptr ? table->find("inherit") : nullptr;
    const bool is_section =
        of_sections || is_merged_by_key(member.key) || (inherit != nullptr && inherit->node.is_true());
    if (same == nullptr) {
      added.push_back(std::move(member));
    } else if (is_section && !of_entries && std::holds_alternative<Table>(same->node.value) &&
               std::holds_alternative<Table>(member.node.value)) {
      merge_tables(std::get<Table>(same->node.value), std::move(std::get<Table>(member.node.value)), false,
                   !of_sections && member.key != "container");
      same->where = member.where;
      same->node.where = member.node.where;
    } else {
      *same = std::move(member);
    }
  }
  const auto before = static_cast<std::ptrdiff_t>(base.members.size());
  std::move(added.begin(), added.end(), std::back_inserter(base.members));
  std::inplace_merge(base.members.begin(), base.members.begin() + before, base.members.end(),
                     [](const Member& a, const Member& b) { return a.key < b.key; });
}

}  // namespace

const Member* Table::find(std::string_view key) const {
  const auto found = lower_bound(members, key);
  return found != members.end() && found->key == key ? &*found : nullptr;
}

Member* Table::find(std::string_view key) {
  const auto found = lower_bound(members, key);
  return found != members.end() && found->key == key ? &*found : nullptr;
}

std::vector<Table*> Table::entries_of(std::string_view key) {
  std::vector<Table*> entries;
  Member* const member = find(key);
  if (Array* const list = member == nullptr ? nullptr : std::get_if<Array>(&member->node.value))
    for (Node& each : *list)
      if (Table* const entry = std::get_if<Table>(&each.value)) entries.push_back(entry);
  return entries;
}

const Node& Table::operator[](std::string_view key) const {
  static const Node none = {{}, Table()};
  const Member* const member = find(key);
  return member == nullptr ? none : member->node;
}

const Table& Node::table() const {
  static const Table none;
  return is<Table>() ? std::get<Table>(value) : none;
}

const Array& Node::array() const {
  static const Array none;
  return is<Array>() ? std::get<Array>(value) : none;
}

const std::string& Node::text() const {
  static const std::string none;
  return is<Text>() ? std::get<Text>(value).text : none;
}

CheckedPointer<Text> Table::find_text(std::string_view key) const {
  const Member* member = find(key);
  return member != nullptr ? member->node.as<Text>() : nullptr;
}

void Table::put(Member member) {
  if (Member* same = find(member.key)) {
    *same = std::move(member);
  } else {
    members.insert(lower_bound(members, member.key), std::move(member));
  }
}

void Table::erase(std::string_view key) {
  const auto found = lower_bound(members, key);
  if (found != members.end() && found->key == key) members.erase(found);
}

Table& Table::set(std::string key, NodeValue value, const Location& where) {
  put({std::move(key), where, {where, std::move(value)}});
  return *this;
}

Table& Table::set_text(std::string key, std::string text, const Location& where) {
  return set(std::move(key), Text{std::move(text), where}, where);
}

void Table::set_missing(std::string key, NodeValue value) {
  if (find(key) == nullptr) set(std::move(key), std::move(value));
}

Table& Table::table_at(const std::string& key) {
  if (find(key) == nullptr || !find(key)->node.is<Table>()) set(key, Table());
  return std::get<Table>(find(key)->node.value);
}

bool is_merged_by_key(std::string_view key) {
  constexpr std::array<std::string_view, 10> kSections = {
      "groups", "env", "values", "files", "knobs", "roles", "invariants", "names", "headers", "container"};
  return std::ranges::contains(kSections, key);
}

void merge(Table& base, Table&& over) { merge_tables(base, std::move(over), true); }

void merge_nodes(Table& base, Table&& over) { merge_tables(base, std::move(over), false); }

std::string describe(const Node& node) { return std::visit(Describe{}, node.value); }

}  // namespace hearsay::scenario
