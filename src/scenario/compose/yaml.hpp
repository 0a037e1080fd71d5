#pragma once

// The only code that uses libfyaml.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"

namespace hearsay::scenario::compose {

/// A value of YAML, after aliases and "<<" have been expanded.
struct Yaml {
  enum class Type : std::uint8_t { null, scalar, list, map };

  Type is = Type::null;
  Location where = {};
  std::string key = {};          ///< An entry of a map has one.
  std::string text = {};         ///< A scalar has one.
  std::vector<Yaml> items = {};  ///< They are in the order of the file.
  bool is_plain = false;         ///< A scalar has no quotes, no tag and no variable.

  /// Returns a null if this is no map, or lacks the key.
  const Yaml& operator[](std::string_view name) const;

  explicit operator bool() const { return is != Type::null; }
};

/// Reads the only document of the text. Throws InputError, also if it expands to more than 200,000 values or
/// 16 MiB, or is nested more than 64 deep.
Yaml parse_yaml(const std::string& text, const std::string& file);

}  // namespace hearsay::scenario::compose
