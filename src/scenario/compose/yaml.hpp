#pragma once

// Parses YAML. This is the only code that uses libfyaml.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"

namespace hearsay::scenario::compose {

/// A YAML value, with aliases and "<<" merge keys expanded.
struct Yaml {
  enum class Type : std::uint8_t { null, scalar, list, map };

  Type is = Type::null;
  Location where = {};
  std::string key = {};          ///< The key, if this value is an entry of a map.
  std::string text = {};         ///< The text of a scalar.
  std::vector<Yaml> items = {};  ///< The children of a list or a map, in file order.
  bool is_plain = false;         ///< Whether a scalar was written without quotes, tags or variables.

  /// Returns the entry `name` of a map. Returns a null value if the key is missing, or if this is not a map.
  const Yaml& operator[](std::string_view name) const;

  explicit operator bool() const { return is != Type::null; }
};

/// Parses `text`, which must have a single document. Throws `InputError` if it is invalid, expands to more
/// than 200,000 values or 16 MiB, or nests more than 64 levels deep.
Yaml parse_yaml(const std::string& text, const std::string& file);

}  // namespace hearsay::scenario::compose
