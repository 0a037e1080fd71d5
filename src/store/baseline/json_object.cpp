#include "store/baseline/json_object.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"

namespace hearsay::baseline {
namespace {

using Json = nlohmann::json;

constexpr int kDeepest = 16;

/// The place of the `byte`-th character of a text, counted from 1.
Location location(std::string_view text, const std::string& file, std::size_t byte) {
  const std::string_view before = text.substr(0, std::min(text.size(), byte == 0 ? 0 : byte - 1));
  const auto lines = std::count(before.begin(), before.end(), '\n');
  const std::size_t start = !before.contains('\n') ? 0 : before.rfind('\n') + 1;
  const auto column =
      std::count_if(before.begin() + static_cast<std::ptrdiff_t>(start), before.end(), starts_character);
  return {file, static_cast<unsigned>(lines + 1), static_cast<unsigned>(column + 1)};
}

/// The library's words, without its own place and number, and with little of the text that it quotes.
std::string reason(const Json::parse_error& error) {
  std::string_view what = error.what();
  const std::size_t colon = what.find(": ");
  if (colon != std::string_view::npos) what.remove_prefix(colon + 2);
  const std::size_t quoted = std::min(what.find('\''), what.size());
  return printable(what.substr(0, quoted)) + shortened(what.substr(quoted));
}

/// The value, as errors describe it.
std::string described(const Json& value) {
  if (value.is_string()) return quote(shortened(value.get_ref<const std::string&>()));
  if (value.is_object()) return "an object";
  if (value.is_array()) return "an array";
  return value.dump();
}

}  // namespace

Json parse_json(std::string_view text, const std::string& file) {
  std::vector<std::set<std::string>> keys;  // of the objects that are open
  // Checks the JSON while it is parsed: duplicate keys and nesting.
  const auto see = [&](int depth, Json::parse_event_t event, Json& parsed) {
    if (depth > kDeepest) throw InputError(file + ": is not a baseline: values are nested too deep");
    if (event == Json::parse_event_t::object_start) keys.emplace_back();
    if (event == Json::parse_event_t::object_end) keys.pop_back();
    if (event != Json::parse_event_t::key) return true;
    const std::string& key = parsed.get_ref<const std::string&>();
    if (keys.back().insert(key).second) return true;
    throw InputError(fmt::format("{}: the key {} appears twice in one object", file, quote(key)));
  };
  try {
    return Json::parse(text, see);
  } catch (const Json::parse_error& error) {
    const bool is_merge = text.contains("<<<<<<< ");
    fail(location(text, file, error.byte),
         "is not valid JSON: " + (is_merge
                                      ? "it has merge conflict markers; keep one side, then run with --update"
                                      : reason(error)));
  } catch (const Json::out_of_range&) {
    fail({file}, "is not a baseline: it has a number that is too large");
  }
}

Object::Object(const Json& value, std::string location) : value_(value), place_(std::move(location)) {
  if (!value.is_object())
    throw InputError(fmt::format("{}: must be an object, not {}", place_, described(value)));
}

std::string Object::place_of(std::string_view key) const {
  const char* between = !place_.contains(": ") ? ": " : ".";
  const bool plain = key.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string_view::npos;
  return place_ + between + (plain ? std::string(key) : quote(key));
}

void Object::refuse(std::string_view key, const std::string& why) const {
  throw InputError(place_of(key) + ": " + why);
}

const Json& Object::at(std::string_view key) const {
  const auto found = value_.find(std::string(key));
  if (found == value_.end()) refuse(key, "is missing");
  return *found;
}

std::string Object::text(std::string_view key) const {
  const Json& value = at(key);
  if (!value.is_string()) refuse(key, "must be a string, not " + described(value));
  return value.get<std::string>();
}

std::uint64_t Object::number(std::string_view key, std::uint64_t min, std::uint64_t max) const {
  const Json& value = at(key);
  if (value.is_number_unsigned()) {
    const auto number = value.get<std::uint64_t>();
    if (number >= min && number <= max) return number;
  }
  refuse(key, fmt::format("must be a whole number from {} to {}, not {}", min, max, described(value)));
}

Object Object::object(std::string_view key) const { return {at(key), place_of(key)}; }

Duration Object::duration(std::string_view text, std::string_view key) const {
  const std::optional<Duration> span = parse_duration(text);
  if (!span) refuse(key, "is not a duration; write a number and a unit, such as 5s");
  return *span;
}

std::vector<std::string> Object::keys() const {
  std::vector<std::string> all;
  for (const auto& [key, value] : value_.items()) all.push_back(key);
  return all;
}

void Object::allow(std::initializer_list<std::string_view> known) const {
  for (const auto& [key, value] : value_.items())
    if (!std::ranges::contains(known, key))
      refuse(key, "is unknown" + suggestion(key, {known.begin(), known.end()}));
}

}  // namespace hearsay::baseline
