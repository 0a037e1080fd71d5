#pragma once

// Converts structs to and from JSON, driven by one list of fields per struct (`Declared`). Read errors carry
// the JSON path of the bad value.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <concepts>
#include <cstdint>
#include <limits>
#include <stdexcept>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "store/record/record.hpp"

namespace hearsay::record {

using Json = nlohmann::json;

/// The default limit on a number that is read. It is low enough that sums of a file's counts cannot overflow.
inline constexpr std::uint64_t kMaxCount = 100'000'000'000'000;

/// As the limit of a field, allows every value of the field's type, including negative ones.
inline constexpr std::uint64_t kAnyNumber = std::numeric_limits<std::uint64_t>::max();

/// The exception for a bad value in a JSON file. `path` holds the keys that lead to the value, such as
/// "/parts/0/shard".
struct DamagedRecord : std::runtime_error {
  explicit DamagedRecord(const std::string& why, std::string keys = "")
      : std::runtime_error(why), path(std::move(keys)) {}
  std::string path;

  std::string path_and_cause() const { return path + (path.empty() ? "" : ": ") + what(); }
};

/// Maps a JSON key to a member of a struct. `max` is the greatest number that reading accepts.
template <typename Struct, typename Value>
struct Field {
  const char* key;
  Value Struct::* member;
  std::uint64_t max = kMaxCount;
  /// Whether the key is optional, for older schemas. If it is missing, the member keeps its value.
  bool may_be_absent = false;

  constexpr Field optional() const { return {key, member, max, true}; }
};
template <typename Struct, typename Value, typename... Max>
Field(const char*, Value Struct::*, Max...) -> Field<Struct, Value>;

/// Specialized for each serialized type: `kFields` lists the fields of a struct, and `kWords` the names of an
/// enum's values.
template <typename Type>
struct Declared;

template <typename Enum>
Enum enum_named(std::string_view word) {
  const auto& words = Declared<Enum>::kWords;
  const auto found = std::ranges::find(words, word);
  if (found == words.end())
    throw DamagedRecord(fmt::format("{} is none of {}", quoted_output(word), fmt::join(words, ", ")));
  return static_cast<Enum>(found - words.begin());
}

/// Convert a `CoverageItem` to and from its JSON form: its category, a space, and its name.
std::string key_of(const CoverageItem& item);
CoverageItem item_named(std::string_view key);

/// Converts `value` to JSON. `value_in` is the inverse.
template <typename Value>
Json written(const Value& value) {
  Json json;
  if constexpr (std::same_as<Value, CoverageItem>) {
    json = key_of(value);
  } else if constexpr (std::is_enum_v<Value>) {
    json = Declared<Value>::kWords.at(static_cast<std::size_t>(value));
  } else if constexpr (std::is_arithmetic_v<Value> || std::same_as<Value, std::string>) {
    json = value;
  } else if constexpr (requires { value.has_value(); }) {
    if (value) json = written(*value);
  } else if constexpr (requires { typename Value::mapped_type; }) {
    json = Json::object();
    for (const auto& [key, each] : value) json[written(key).template get<std::string>()] = written(each);
  } else if constexpr (requires { value.begin(); }) {
    json = Json::array();
    for (const auto& each : value) json.push_back(written(each));
  } else {
    std::apply([&](const auto&... field) { ((json[field.key] = written(value.*field.member)), ...); },
               Declared<Value>::kFields);
  }
  return json;
}

inline void expect(bool is_so, const Json& json, std::string_view wanted) {
  if (!is_so)
    throw DamagedRecord(fmt::format(
        "{} is {}", json.is_number() ? json.dump() : fmt::format("this {}", json.type_name()), wanted));
}

/// Calls `act`. If that throws `DamagedRecord`, prepends `key` to the exception's path.
template <typename Key, typename Act>
auto within(const Key& key, Act act) try {
  return act();
} catch (DamagedRecord& damage) {
  damage.path = fmt::format("/{}{}", key, damage.path);
  throw;
}

[[noreturn]] inline void refuse_key(std::string_view key, const std::string& why) {
  throw DamagedRecord(why, fmt::format("/{}", key));
}

/// Returns `read(object[key])`. Throws `DamagedRecord` if the key is missing.
template <typename Read>
auto read_at(const Json& object, std::string_view key, Read read) {
  expect(object.is_object(), object, "no object");
  const auto found = object.find(key);
  if (found == object.end()) refuse_key(key, "it is missing");
  return within(key, [&] { return read(*found); });
}

/// Calls `act` for each element of the array `object[key]`.
template <typename Act>
void for_each_in(const Json& object, const char* key, Act act) {
  read_at(object, key, [&](const Json& list) {
    expect(list.is_array(), list, "no list");
    for (std::size_t i = 0; i < list.size(); ++i) within(i, [&] { act(list[i]); });
  });
}

/// Calls `act` with each key of `object` and its value.
template <typename Act>
void for_each_member(const Json& object, Act act) {
  expect(object.is_object(), object, "no object");
  for (const auto& each : object.get_ref<const Json::object_t&>())
    within(each.first, [&] { act(each.first, each.second); });
}

inline void allow_only(const Json& object, const std::vector<std::string_view>& keys) {
  for_each_member(object, [&](std::string_view key, const Json&) {
    if (!std::ranges::contains(keys, key)) throw DamagedRecord("it is unknown" + suggestion(key, keys));
  });
}

inline std::uint64_t number_in(const Json& json, std::uint64_t min, std::uint64_t max) {
  if (!json.is_number_unsigned() || json.get<std::uint64_t>() < min || json.get<std::uint64_t>() > max)
    expect(false, json, fmt::format("no whole number from {} to {}", min, max));
  return json.get<std::uint64_t>();
}

inline Duration duration_in(std::string_view text) {
  if (const auto span = parse_duration(text)) return *span;
  throw DamagedRecord("it is no duration; write a number and a unit, such as 5s");
}

template <typename Value>
Value field_in(const Json& object, std::string_view key, std::uint64_t max = kMaxCount);

/// Reads the declared fields of a struct, and leaves its other members unchanged. Throws `DamagedRecord`.
template <typename Struct>
void read_fields(const Json& json, Struct& value) {
  const auto read = [&]<typename Member>(const Field<Struct, Member>& field) {
    if (!field.may_be_absent || json.contains(field.key))
      value.*field.member = field_in<Member>(json, field.key, field.max);
  };
  std::apply([&](const auto&... field) { (read(field), ...); }, Declared<Struct>::kFields);
}

/// Converts `json` to a `Value`. Throws `DamagedRecord` if it has the wrong type or is out of range.
template <typename Value>
Value value_in(const Json& json, std::uint64_t max = kMaxCount) {
  Value value = {};
  if constexpr (std::same_as<Value, bool>) {
    expect(json.is_boolean(), json, "neither true nor false");
    value = json.get<bool>();
  } else if constexpr (std::is_integral_v<Value>) {
    const bool takes_any = std::is_signed_v<Value> && max == kAnyNumber && json.is_number_integer();
    value = takes_any ? json.get<Value>() : static_cast<Value>(number_in(json, 0, max));
  } else if constexpr (std::same_as<Value, std::string>) {
    expect(json.is_string(), json, "no text");
    value = json.get<std::string>();
  } else if constexpr (std::same_as<Value, CoverageItem>) {
    value = item_named(value_in<std::string>(json));
  } else if constexpr (std::is_enum_v<Value>) {
    value = enum_named<Value>(value_in<std::string>(json));
  } else if constexpr (requires { value.has_value(); }) {
    if (!json.is_null()) value = value_in<typename Value::value_type>(json);
  } else if constexpr (requires { typename Value::mapped_type; }) {
    for_each_member(json, [&](const std::string& key, const Json& each) {
      auto mapped = value_in<typename Value::mapped_type>(each);
      if constexpr (std::same_as<typename Value::key_type, CoverageItem>)
        value.emplace(item_named(key), std::move(mapped));
      else
        value.emplace(key, std::move(mapped));
    });
  } else if constexpr (requires { value.begin(); }) {
    expect(json.is_array(), json, "no list");
    for (const Json& each : json) value.insert(value.end(), value_in<typename Value::value_type>(each));
  } else {
    read_fields(json, value);
  }
  return value;
}

template <typename Value>
Value field_in(const Json& object, std::string_view key, std::uint64_t max) {
  return read_at(object, key, [max](const Json& json) { return value_in<Value>(json, max); });
}

}  // namespace hearsay::record
