#pragma once

// Reads JSON of a given form. Errors name the place that differs from that form.

#include <cstddef>
#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"

namespace hearsay::baseline {

/// Parses a text, which errors call `file`. Throws InputError if it is not JSON (with line and column), if an
/// object has a key twice, or if values are nested deeper than in any baseline.
nlohmann::json parse_json(std::string_view text, const std::string& file);

/// An object, whose values are read by key. All functions throw an InputError that names the place.
class Object {
 public:
  /// Error texts begin with `location`.
  Object(const nlohmann::json& value, std::string location);

  const nlohmann::json& json() const { return value_; }
  std::size_t size() const { return value_.size(); }

  bool has(std::string_view key) const { return value_.contains(std::string(key)); }
  std::string text(std::string_view key) const;
  std::uint64_t number(std::string_view key, std::uint64_t min, std::uint64_t max) const;
  Object object(std::string_view key) const;

  /// The duration that `text` is. An error points to the value of `key`.
  Duration duration(std::string_view text, std::string_view key) const;

  /// Throws if the object has a key that is not among `known`.
  void allow(std::initializer_list<std::string_view> known) const;

  std::vector<std::string> keys() const;

  /// Throws an InputError that points to the value of `key`.
  [[noreturn]] void refuse(std::string_view key, const std::string& why) const;

 private:
  const nlohmann::json& at(std::string_view key) const;
  std::string place_of(std::string_view key) const;

  const nlohmann::json& value_;
  std::string place_;
};

}  // namespace hearsay::baseline
