#pragma once

// Writes a struct as JSON and reads it again, from one list of its fields. Reading says where a file is
// damaged.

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

#include "base/formatting.hpp"
#include "store/record/record.hpp"

namespace hearsay::record {

using Json = nlohmann::json;

/// No sum of the counts in a file overflows if none is greater than this.
inline constexpr std::uint64_t kMaxCount = 100'000'000'000'000;

/// A field with this limit takes each value of its type, also a negative one.
inline constexpr std::uint64_t kAnyNumber = std::numeric_limits<std::uint64_t>::max();

/// It says what is wrong with a value, and which keys lead to it.
struct DamagedRecord : std::runtime_error {
  using std::runtime_error::runtime_error;
  std::string path;
};

template <typename Struct, typename Value>
struct Field {
  const char* key;
  Value Struct::* member;
  std::uint64_t max = kMaxCount;
  bool may_lack = false;  ///< An older schema lacks the key, and the member keeps its default.

  constexpr Field optional() const { return {key, member, max, true}; }
};
template <typename Struct, typename Value, typename... Max>
Field(const char*, Value Struct::*, Max...) -> Field<Struct, Value>;

/// Each struct of a file defines its fields here, and each enum its words.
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

/// An item is written as its kind, a blank and its name.
std::string key_of(const CoverageItem& item);
CoverageItem item_named(std::string_view key);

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

/// Calls `act`, and adds the key to the path of its damage.
template <typename Key, typename Act>
void within(const Key& key, Act act) try {
  act();
} catch (DamagedRecord& damage) {
  damage.path = fmt::format("/{}{}", key, damage.path);
  throw;
}

/// Calls `act` for each value of the list with this key.
template <typename Act>
void for_each_in(const Json& object, const char* key, Act act) {
  within(key, [&] {
    if (!object.contains(key)) throw DamagedRecord("it is missing");
    const Json& list = object[key];
    expect(list.is_array(), list, "no list");
    for (std::size_t i = 0; i < list.size(); ++i) within(i, [&] { act(list[i]); });
  });
}

template <typename Value>
Value field_in(const Json& object, const char* key, std::uint64_t max = kMaxCount);

/// Reads the declared fields of a struct. Its other members stay as they are. Throws DamagedRecord.
template <typename Struct>
void read_fields(const Json& json, Struct& value) {
  const auto read = [&]<typename Member>(const Field<Struct, Member>& field) {
    if (!field.may_lack || json.contains(field.key))
      value.*field.member = field_in<Member>(json, field.key, field.max);
  };
  std::apply([&](const auto&... field) { (read(field), ...); }, Declared<Struct>::kFields);
}

/// Throws DamagedRecord unless the JSON is such a value.
template <typename Value>
Value value_in(const Json& json, std::uint64_t max = kMaxCount) {
  Value value = {};
  if constexpr (std::same_as<Value, bool>) {
    expect(json.is_boolean(), json, "neither true nor false");
    value = json.get<bool>();
  } else if constexpr (std::is_integral_v<Value>) {
    if (!(std::is_signed_v<Value> && max == kAnyNumber ? json.is_number_integer()
                                                       : json.is_number_unsigned()) ||
        json.get<std::uint64_t>() > max)
      expect(false, json, fmt::format("no number from 0 to {}", max));
    value = json.get<Value>();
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
    expect(json.is_object(), json, "no object");
    for (const auto& each : json.get_ref<const Json::object_t&>())
      within(each.first, [&] {
        auto mapped = value_in<typename Value::mapped_type>(each.second);
        if constexpr (std::same_as<typename Value::key_type, CoverageItem>)
          value.emplace(item_named(each.first), std::move(mapped));
        else
          value.emplace(each.first, std::move(mapped));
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
Value field_in(const Json& object, const char* key, std::uint64_t max) {
  expect(object.is_object(), object, "no object");
  Value value = {};
  within(key, [&] {
    const auto found = object.find(key);
    if (found == object.end()) throw DamagedRecord("it is missing");
    value = value_in<Value>(*found, max);
  });
  return value;
}

}  // namespace hearsay::record
