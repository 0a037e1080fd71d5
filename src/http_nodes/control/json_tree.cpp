#include "http_nodes/control/json_tree.hpp"

#include <fmt/format.h>

#include <limits>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "http_nodes/control/replies.hpp"

namespace hearsay::control {
namespace {

using scenario::Array;
using scenario::Member;
using scenario::Node;
using scenario::Table;
using scenario::Text;

constexpr int kMaxDepth = 16;
constexpr int kMaxKeys = 5'000;  // More than enough for the largest allowed number of faults.

/// Throws an `InputError` about the whole body.
[[noreturn]] void refuse_body(std::string what) { refuse("body", std::move(what), "one JSON object"); }

std::string below(const std::string& location, std::string_view key) {
  return location + (Json::json_pointer() / std::string(key)).to_string();
}

/// A parser callback that enforces the limits, and finds duplicate keys, which the parsed value would hide.
class ParseValidator {
 public:
  bool operator()(int depth, Json::parse_event_t event, const Json& parsed) {
    using Event = Json::parse_event_t;
    if (depth > kMaxDepth) refuse_body(fmt::format("nested deeper than {}", kMaxDepth));
    if (event == Event::object_start) keys_.emplace_back();
    if (event == Event::object_end) keys_.pop_back();
    if (event == Event::key && ++count_ > kMaxKeys) refuse_body(fmt::format("has over {} keys", kMaxKeys));
    if (event == Event::key && !keys_.back().insert(parsed.get<std::string>()).second)
      refuse_body(fmt::format("key {} is written twice in one object", parsed.dump()));
    return true;
  }

 private:
  std::vector<std::set<std::string>> keys_;  // The keys of each object that is still open.
  int count_ = 0;                            // The number of keys so far, in all objects.
};

Json parse(std::string_view text) {
  try {
    return Json::parse(text, ParseValidator());
  } catch (const Json::parse_error& error) {
    refuse_body(fmt::format("not valid JSON at byte {}", error.byte));
  } catch (const Json::out_of_range&) {
    refuse("body", "holds a number that is too large", "numbers up to 1e308");
  }
}

Node to_node(const Json& value, const std::string& location);

Table to_table(const Json& object, const std::string& location) {
  Table table;
  for (const auto& [key, value] : object.items()) {
    const std::string where = below(location, key);
    table.put({key, Location{where}, to_node(value, where)});
  }
  return table;
}

Array to_array(const Json& array, const std::string& location) {
  Array nodes;
  for (const Json& value : array)
    nodes.push_back(to_node(value, below(location, std::to_string(nodes.size()))));
  return nodes;
}

Node to_node(const Json& value, const std::string& location) {
  const Location where{location};
  switch (value.type()) {
    case Json::value_t::object:
      return {where, to_table(value, location)};
    case Json::value_t::array:
      return {where, to_array(value, location)};
    case Json::value_t::string:
      return {where, Text{value.get<std::string>(), where}};
    case Json::value_t::boolean:
      return {where, value.get<bool>()};
    case Json::value_t::number_unsigned:
      if (value.get<std::uint64_t>() <= std::numeric_limits<std::int64_t>::max())
        return {where, value.get<std::int64_t>()};
      return {where, value.get<double>()};
    case Json::value_t::number_integer:
      return {where, value.get<std::int64_t>()};
    case Json::value_t::number_float:
      return {where, value.get<double>()};
    default:
      refuse(location, "null is not allowed", "a value; or leave the key out");
  }
}

struct ToJson {
  Json operator()(const Text& text) const { return text.text; }
  Json operator()(const scenario::Date&) const { return nullptr; }
  Json operator()(const Array& array) const {
    Json all = Json::array();
    for (const Node& node : array) all.push_back(std::visit(*this, node.value));
    return all;
  }
  Json operator()(const Table& table) const { return to_json(table); }
  template <typename Plain>
  Json operator()(Plain plain) const {
    return plain;
  }
};

}  // namespace

Table parse_object(std::string_view text, std::vector<std::string>* removed) {
  Json parsed = parse(text);
  if (!parsed.is_object()) refuse_body(fmt::format("must be a JSON object, not {}", parsed.type_name()));
  for (auto each = parsed.begin(); removed != nullptr && each != parsed.end();) {
    if (each->is_null()) removed->push_back(each.key());
    each = each->is_null() ? parsed.erase(each) : std::next(each);
  }
  return to_table(parsed, "");
}

Json to_json(const Table& table) {
  Json object = Json::object();
  for (const Member& member : table.members) object[member.key] = std::visit(ToJson{}, member.node.value);
  return object;
}

}  // namespace hearsay::control
