#pragma once

// The parameters of a fault, a protocol or a check, as they were read.

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/check.hpp"
#include "base/random_duration.hpp"
#include "base/time.hpp"
#include "scenario/selector.hpp"

namespace hearsay::scenario {

/// The value of one parameter of a fault or protocol; which alternative it holds follows from its
/// ParameterType: share, number and factor → double, rate → double per second, duration and step → Duration,
/// duration_range → DurationModel, count → uint64, nodes → Selector, sides → vector of PartitionSides,
/// choice, command, name and pattern → string, domains → vector of strings.
using Value = std::variant<double, Duration, DurationModel, std::uint64_t, Selector,
                           std::vector<PartitionSides>, std::string, std::vector<std::string>>;

/// The parameters of a fault or a protocol, by name. Every declared parameter is there. Only one whose
/// default is "never" or "none" is absent, unless it was written.
struct Parameters {
  std::map<std::string, Value, std::less<>> parameters = {};

  bool has(std::string_view parameter) const { return parameters.contains(parameter); }

  /// The value of a parameter. Throws Bug if there is none of this name and type.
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

  /// Whether the parameter is there, and is this word.
  bool says(std::string_view parameter, std::string_view word) const {
    return has(parameter) && is(parameter, word);
  }

  /// Whether this word was chosen for a parameter.
  bool is(std::string_view parameter, std::string_view word) const {
    return get<std::string>(parameter) == word;
  }
};

}  // namespace hearsay::scenario
