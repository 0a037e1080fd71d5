#include <limits>
#include <nlohmann/json.hpp>
#include <utility>

#include "base/units.hpp"
#include "gossip/wire/body.hpp"

namespace hearsay::wire {
namespace {

using nlohmann::json;

constexpr std::string_view kWhiteSpace = " \t\r\n\v\f";

std::optional<Version> version_of(std::string_view text) {
  const std::size_t first = text.find_first_not_of(kWhiteSpace);
  if (first == std::string_view::npos) return std::nullopt;
  const auto version =
      parse_number<Version>(text.substr(first, text.find_last_not_of(kWhiteSpace) + 1 - first));
  return version && *version >= 1 ? version : std::nullopt;
}

bool is_version(const json& value) {
  return value.is_number_integer() && (value.is_number_unsigned() ? value <= kMaxVersion : value >= 1) &&
         value >= 1;
}

/// Parses a single version, or a range [first, last]. Returns nothing if `value` is neither.
std::optional<Range> range_of(const json& value) {
  if (is_version(value)) return Range{value, value};
  if (!value.is_array() || value.size() != 2 || !is_version(value[0]) || !is_version(value[1])) return {};
  const Range range = {value[0], value[1]};
  return range.first <= range.last ? std::optional(range) : std::nullopt;
}

/// Returns a member of an object, or null. Makes no copy: copying deeply nested JSON overflows the stack.
const json& member(const json& object, const char* key) {
  static const json null;
  const auto found = object.find(key);
  return found == object.end() ? null : *found;
}

/// Parses a version that writes keys: an object with its number, its timestamp (`time` and `count`), and its
/// keys and values (`entries`). Returns nothing if `value` is not a valid one.
std::optional<Write> write_of(const json& value) {
  if (!value.is_object() || value.size() != 4) return {};
  const json& version = member(value, "version");
  const json& time = member(value, "time");
  const json& count = member(value, "count");
  const json& entries = member(value, "entries");
  const bool is_stamp = time.is_number_unsigned() &&
                        std::cmp_less_equal(time.get<std::uint64_t>(), kLongest) &&
                        count.is_number_unsigned() && count <= std::numeric_limits<std::uint32_t>::max();
  if (!is_version(version) || !is_stamp || !entries.is_object() || entries.empty()) return {};
  Write write = {.stamp = {time, count, version}};
  for (const auto& [key, text] : entries.items()) {
    if (key.empty() || key.size() > kMaxKey || (!text.is_null() && !text.is_string())) return {};
    write.entries.push_back({.key = key});
    if (text.is_null()) continue;
    write.entries.back().value = text.get<std::string>();
    if (write.entries.back().value->size() > kMaxValue) return {};
  }
  return write;
}

/// Parses the list of versions under `key` into `into`, and returns whether it is valid. Versions that come
/// with keys and values go into `writes` instead. If `writes` is null, they make the list invalid.
bool read(const json& object, const char* key, std::vector<Range>& into, std::vector<Write>* writes) {
  const auto found = object.find(key);
  if (found == object.end()) return true;
  if (!found->is_array()) return false;
  for (const json& value : *found) {
    if (const std::optional<Write> write = writes != nullptr ? write_of(value) : std::nullopt) {
      writes->push_back(*write);
      continue;
    }
    const std::optional<Range> range = range_of(value);
    if (!range) return false;
    into.push_back(*range);
  }
  return true;
}

}  // namespace

std::optional<Body> read_body(std::string_view body) {
  if (const auto version = version_of(body)) return Body{.carries = {{*version, *version}}, .only = version};
  const json object = json::parse(body, nullptr, false);
  if (!object.is_object()) return std::nullopt;
  Body said;
  std::size_t known = 0;
  for (const auto& [key, into] :
       {std::pair("tells", &said.carries), {"holds", &said.holds}, {"wants", &said.wants}}) {
    if (!read(object, key, *into, into == &said.carries ? &said.writes : nullptr)) return std::nullopt;
    known += object.count(key);
  }
  return known == object.size() ? std::optional(std::move(said)) : std::nullopt;
}

std::optional<Body> read_response(std::string_view body) {
  constexpr std::string_view kSaw = ") already saw ";
  if (body.empty()) return Body{};
  const std::size_t saw = body.starts_with("Server ") ? body.find(kSaw) : std::string_view::npos;
  if (saw == std::string_view::npos) return read_body(body);
  const std::optional<Version> version = version_of(body.substr(saw + kSaw.size()));
  if (!version) return std::nullopt;
  return Body{.holds = {{*version, *version}}};
}

}  // namespace hearsay::wire
