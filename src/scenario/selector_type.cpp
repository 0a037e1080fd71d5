// Implements the value types for node selectors, which types.hpp declares.

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "base/units.hpp"
#include "scenario/types.hpp"
#include "scenario/words.hpp"

namespace hearsay::scenario {
namespace {

using Result = ParsedValue<Selector>;

std::string allowed_of(SelectorContext what) {
  if (what == SelectorContext::group)
    return "nodes of a group: 3, \"0..9\", [1, 4], { count = 2 } or { share = \"10%\" }";
  if (what == SelectorContext::latencies) return "a selector of nodes: \"*\", 3, \"0..9\" or [1, 4]";
  const bool has_initiator = what != SelectorContext::nodes;
  const std::string_view initiator = has_initiator ? "\"initiator\", " : "";
  return fmt::format(
      "a selector of nodes: \"*\", {}3, \"0..9\", [1, 4], {{ count = 2 }} or {{ share = \"10%\" }}",
      initiator);
}

/// Parses a node id of at most nine digits.
std::optional<NodeId> parse_id(std::string_view text) {
  constexpr std::size_t kMaxDigits = 9;
  return text.size() <= kMaxDigits ? parse_number<NodeId>(text) : std::nullopt;
}

std::optional<NodeRange> parse_range(std::string_view text) {
  const std::size_t dots = text.find("..");
  if (dots == std::string_view::npos) return {};
  const std::optional<NodeId> first = parse_id(trimmed(text.substr(0, dots)));
  const std::optional<NodeId> last = parse_id(trimmed(text.substr(dots + 2)));
  if (!first || !last || *first > *last) return {};
  return NodeRange{*first, *last};
}

/// Parses a single node such as 3, or a range such as "0..9".
std::optional<NodeRange> range_of(const Node& node) {
  if (const auto text = node.as<Text>()) return parse_range(text->text);
  const auto id = node.as<std::int64_t>();
  if (id == nullptr || *id < 0 || *id >= kMaxNodes) return {};
  return NodeRange{static_cast<NodeId>(*id), static_cast<NodeId>(*id)};
}

/// Sorts `ranges`, and merges those that overlap or are adjacent.
std::vector<NodeRange> joined(std::vector<NodeRange> ranges) {
  std::sort(ranges.begin(), ranges.end(),
            [](const NodeRange& a, const NodeRange& b) { return a.first < b.first; });
  std::vector<NodeRange> out;
  for (const NodeRange& range : ranges) {
    if (out.empty() || range.first > out.back().last + 1) {
      out.push_back(range);
    } else {
      out.back().last = std::max(out.back().last, range.last);
    }
  }
  return out;
}

/// Reads selectors, with the restrictions of one `SelectorContext`.
class SelectorReader {
 public:
  SelectorReader(SelectorContext what, const ClusterNames& members)
      : what_(what), members_(members), allowed_(allowed_of(what)) {}

  const std::string& allowed() const { return allowed_; }

  Result read(const Node& node) const {
    if (const auto text = node.as<Text>()) {
      if (text->text == "*" && what_ != SelectorContext::group) return Selector{};
      if (text->text == "initiator") return initiator();
    }
    if (const auto table = node.as<Table>()) return random(node, *table);
    if (const auto array = node.as<Array>()) return ids(node, *array);
    Selector one{Selector::Kind::ids};
    return add(node, one) ? checked(std::move(one)) : bad_value(mismatch(allowed_, node) + meant(node));
  }

 private:
  Result initiator() const {
    switch (what_) {
      case SelectorContext::senders:
      case SelectorContext::receivers:
      case SelectorContext::side:
        return Selector{Selector::Kind::initiator};
      case SelectorContext::latencies:
      case SelectorContext::group:
        return bad_value("cannot be \"initiator\": the initiator belongs to no group");
      case SelectorContext::nodes:
        break;
    }
    return bad_value("cannot be \"initiator\": the initiator is not a node");
  }

  Result ids(const Node& node, const Array& array) const {
    if (array.empty()) return bad_value("selects no node: the array is empty");
    Selector all{Selector::Kind::ids};
    for (const Node& element : array)
      if (!add(element, all))
        return bad_value(mismatch(allowed_, node) + " with " + describe(element) + meant(element));
    return checked(std::move(all));
  }

  /// Adds an id, a range or a group to `onto`. Returns false if `node` is none of these.
  bool add(const Node& node, Selector& onto) const {
    if (const std::optional<NodeRange> range = range_of(node)) {
      onto.ranges.push_back(*range);
      return true;
    }
    const auto text = node.as<Text>();
    const auto group = text != nullptr ? members_.groups.find(text->text) : members_.groups.end();
    if (group == members_.groups.end() || what_ == SelectorContext::group) return false;
    add(group->first, group->second, onto);
    return true;
  }

  static void add(const std::string& name, const Selector& group, Selector& onto) {
    onto.ranges.append_range(group.ranges);
    const RandomGroup drawn{name, group.count, group.share};
    const bool there = std::ranges::contains(onto.groups, drawn);
    if (group.random() && !there) onto.groups.push_back(drawn);
  }

  /// Returns the end of an error message, which suggests the named set of nodes that `node` may be a
  /// misspelling of, or else lists all such names. Empty if the scenario defines none.
  std::string meant(const Node& node) const {
    const auto text = node.as<Text>();
    if (text == nullptr || what_ == SelectorContext::group) return "";
    const std::vector<std::string_view> names = names_of(members_.groups, &Groups::value_type::first);
    const std::string_view likely = intended_word(text->text, names);
    if (!likely.empty()) return fmt::format("; did you mean {}?", quote(likely));
    return names.empty() ? "" : "; known groups: " + listed(names, "and");
  }

  Result checked(Selector selector) const {
    if (what_ == SelectorContext::latencies && selector.random())
      return bad_value(fmt::format("names the group {}, whose nodes are random: a latency needs fixed nodes",
                                   quote(selector.groups.front().name)));
    selector.ranges = joined(std::move(selector.ranges));
    const auto& ranges = selector.ranges;
    if (members_.nodes && !ranges.empty() && ranges.back().last >= *members_.nodes)
      return bad_value(
          fmt::format("selects node {}, but the last node is {}", ranges.back().last, *members_.nodes - 1));
    return selector;
  }

  Result random(const Node& node, const Table& table) const {
    if (what_ == SelectorContext::latencies)
      return bad_value(mismatch(allowed_, node) + "; a latency needs fixed nodes");
    if (table.find("role") != nullptr) return role(table);
    if (table.members.size() == 1) {
      const Member& member = table.members.front();
      if (member.key == "count") return count(member.node);
      if (member.key == "share") return portion(member.node);
      return bad_value(fmt::format("has an unknown key {}{}", quote(member.key),
                                   hint_for(member.key, {"count", "share"})));
    }
    return bad_value(mismatch(allowed_, node));
  }

  Result role(const Table& table) const {
    const auto names = names_of(members_.roles, &decltype(ClusterNames::roles)::value_type::first);
    if (names.empty())
      return bad_value(
          "cannot have a role: that needs [nodes.roles], and only the nodes of a fault have one");
    const ParsedValue<std::string> name = choice(names).read(table.find("role")->node);
    if (!name) return bad_value("has a role that " + name.error().why);
    Selector selector = {.kind = Selector::Kind::role, .role = *name};
    for (const Member& member : table.members) {
      if (member.key == "count") {
        Result counted = count(member.node);
        if (!counted) return counted;
        selector.count = counted->count;
      } else if (member.key == "of") {
        const auto of = whole_number(0, members_.nodes.value_or(kMaxNodes) - 1, 0).read(member.node);
        if (!of) return bad_value("has an \"of\" that " + of.error().why);
        if (!members_.roles.at(selector.role))
          return bad_value(
              fmt::format("cannot have \"of\": the pattern of the role {} has no group that names a node",
                          quote(selector.role)));
        selector.of = static_cast<NodeId>(*of);
      } else if (member.key != "role") {
        return bad_value(fmt::format("has an unknown key {}{}", quote(member.key),
                                     hint_for(member.key, {"role", "of", "count"})));
      }
    }
    return selector;
  }

  Result count(const Node& node) const {
    const auto reading = whole_number(1, members_.nodes.value_or(kMaxNodes), 2).read(node);
    if (!reading) return bad_value("has a count that " + reading.error().why);
    Selector selector{Selector::Kind::count};
    selector.count = static_cast<std::uint32_t>(*reading);
    return selector;
  }

  static Result portion(const Node& node) {
    const auto reading = scenario::share().read(node);
    if (!reading) return bad_value("has a share that " + reading.error().why);
    if (*reading <= 0) return bad_value("selects no node: its share is 0");
    Selector selector{Selector::Kind::share};
    selector.share = *reading;
    return selector;
  }

  SelectorContext what_;
  const ClusterNames& members_;
  std::string allowed_;
};

}  // namespace

ValueType<Selector> selector(SelectorContext what, const ClusterNames& members) {
  const SelectorReader reader(what, members);
  return {reader.allowed(), [reader](const Node& node) { return reader.read(node); }};
}

ValueType<Selector> fixed_nodes() {
  static const ClusterNames kAny;
  const std::string allowed = R"("*", a node such as 3, a range such as "0..2", or a list of those)";
  return {allowed, [allowed](const Node& node) {
            const ParsedValue<Selector> nodes = selector(SelectorContext::nodes, kAny).read(node);
            return nodes && !node.is<Table>() ? nodes : bad_value(mismatch(allowed, node));
          }};
}

}  // namespace hearsay::scenario
