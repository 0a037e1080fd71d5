#pragma once

// The parsed parameters of a fault, a protocol or a check.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/check.hpp"
#include "base/parameter.hpp"
#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "scenario/selector.hpp"

namespace hearsay::scenario {

/// The value of one parameter. Its `ParameterType` determines the alternative:
///  - share, number, factor, rate (per second): `double`
///  - duration, step: `Duration`
///  - duration_range: `DurationModel`
///  - count: `std::uint64_t`
///  - count_range: `Range`
///  - nodes: `Selector`
///  - sides: a vector of `PartitionSides`
///  - choice, command, name, pattern, glob: a string
///  - domains: a vector of strings
using Value = std::variant<double, Duration, DurationModel, std::uint64_t, Range, Selector,
                           std::vector<PartitionSides>, std::string, std::vector<std::string>>;

/// Parameter values by name. Every declared parameter is present, except one whose default is "never" or
/// "none" and which the user has not set.
struct Parameters {
  std::map<std::string, Value, std::less<>> parameters = {};

  bool has(std::string_view parameter) const { return parameters.contains(parameter); }

  /// Returns the value of a parameter. Throws `Bug` if there is none with this name and type.
  template <typename T>
  const T& get(std::string_view parameter) const {
    const auto found = parameters.find(parameter);
    HEARSAY_CHECK(found != parameters.end() && std::holds_alternative<T>(found->second),
                  "there is no such parameter: " + std::string(parameter));
    return std::get<T>(found->second);
  }

  /// Returns null if there is no parameter of this name and type.
  template <typename T>
  const T* find(std::string_view parameter) const {
    const auto found = parameters.find(parameter);
    return found == parameters.end() ? nullptr : std::get_if<T>(&found->second);
  }

  /// Whether the parameter is present and equals `word`.
  bool says(std::string_view parameter, std::string_view word) const {
    return has(parameter) && is(parameter, word);
  }

  /// Whether the parameter, which must be present, equals `word`.
  bool is(std::string_view parameter, std::string_view word) const {
    return get<std::string>(parameter) == word;
  }
};

}  // namespace hearsay::scenario
