#pragma once

// Faults with one bad value, for every kind and key, to test all readers of faults. Values are written as
// TOML.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "faults/kinds.hpp"

namespace hearsay::testing {

/// The keys and values of a fault, without its name and kind.
using Lines = std::map<std::string, std::string, std::less<>>;

/// The keys that each kind requires.
inline const std::map<std::string_view, Lines>& needed_lines() {
  static const std::map<std::string_view, Lines> needed = {
      {"burst", {{"probability", "0.1"}, {"burst_length", "3"}}},
      {"churn", {{"rate", "1"}}},
      {"corrupt", {{"probability", "0.1"}}},
      {"delay", {{"delay", "'1ms'"}}},
      {"drop", {{"probability", "0.1"}}},
      {"duplicate", {{"probability", "0.1"}}},
      {"hold", {{"for", "'1s'"}}},
      {"kill", {{"nodes", "1"}}},
      {"partition", {{"between", "[0, 1]"}}},
      {"pause", {{"nodes", "1"}}},
      {"reorder", {{"probability", "0.1"}, {"behind", "2"}}},
      {"reset", {{"probability", "0.1"}}},
      {"skew", {{"nodes", "1"}, {"factor", "2"}}},
      {"slow", {{"nodes", "1"}, {"delay", "'1ms'"}}},
      {"stale", {{"probability", "0.1"}}},
      {"throttle", {{"rate", "10"}}},
      {"upgrade", {}},
      {"settle", {}},
      {"dns", {}},
      {"disk", {{"error", "'full'"}}},
      {"http-error", {}},
      {"idle-timeout", {{"after", "'1s'"}}},
      {"slice", {{"bytes", "4"}}},
      {"stray-connection", {}},
      {"stall", {}},
      {"action", {{"do", "'poke'"}}},
      {"join", {{"nodes", "1"}}},
      {"power-off", {{"nodes", "1"}}},
      {"stop", {{"nodes", "1"}}},
  };
  return needed;
}

/// Bad values for parameters of a type, in clusters of ten nodes.
inline std::vector<std::string> bad_values(ParameterType type) {
  switch (type) {
    case ParameterType::share:
      return {"-0.1", "1.1", "'101%'", "'-1%'", "'much'", "[1]", "nan", "true"};
    case ParameterType::duration:
      return {"5", "'-1s'", "'1001h'", "'1,5s'", "'1d'", "[]", "'1s..2s'"};
    case ParameterType::duration_range:
      return {"5", "'-1s'", "'1001h'", "'5s..1s'", "'long'", "['1s']", "true"};
    case ParameterType::count:
      return {"0", "-1", "1.5", "'three'", "[3]", "inf"};
    case ParameterType::count_range:
      return {"-1", "1.5", "'9..3'", "'1..'", "'-1..5'", "'1..2000000000'", "[1, 2]"};
    case ParameterType::number:
      return {"0.5", "-2", "'2x'", "[2]", "inf", "nan"};
    case ParameterType::rate:
      return {"0", "-1", "'2/d'", "'fast'", "['2/s']", "inf", "1e10"};
    case ParameterType::factor:
      return {"0", "-1", "101", "'2x'", "[2]", "nan"};
    case ParameterType::nodes:
      return {"10",
              "-1",
              "1.5",
              "'9..3'",
              "'8..10'",
              "[]",
              "[1, 10]",
              "{ count = 0 }",
              "{ count = 11 }",
              "{ share = 0 }",
              "{ share = 2 }",
              "{ cuont = 1 }",
              "'nowhere'",
              "'initiator'"};
    case ParameterType::sides:
      return {"'*'",
              "1",
              "[]",
              "[0]",
              "[0, 1, 2]",
              "[0, 10]",
              "['0..5', '5..9']",
              "['*', 1]",
              "[[0, 1], [2], [3]]"};
    case ParameterType::step:
      return {"5", "'--1s'", "'-1001h'", "'-'", "[]", "'1s..2s'"};
    case ParameterType::name:
    case ParameterType::pattern:
    case ParameterType::glob:
    case ParameterType::command:
    case ParameterType::domains:
      return {"''", "1", "[]", "true"};
    case ParameterType::choice:
      return {"'nonsense'", "''", "1", "[]", "true"};
  }
  return {};
}

/// Bad values for the keys that all faults have, in a cluster of ten nodes and a run of 40 s.
inline const std::map<std::string, std::vector<std::string>>& bad_common_values() {
  static const std::map<std::string, std::vector<std::string>> bad = {
      {"from", {"10", "[]", "'nowhere'", "{ count = 11 }"}},
      {"to", {"10", "1.5", "{ share = 0 }"}},
      {"at", {"5", "'-1s'", "'1001h'", "[]", "'41s'"}},
      {"for", {"5", "'0s'", "'-1s'"}},
      {"until", {"5", "'0s'", "[]"}},
      {"every", {"5", "'0s'", "'-1s'"}},
      {"limit", {"0", "-1", "1.5", "'5s'"}},
      {"ramp", {"1", "'0..1'", "[0, 1]"}},
  };
  return bad;
}

/// A valid fault, except that `key` has this bad value.
inline Lines bad_lines(const faults::Kind& of, const std::string& key, const std::string& value) {
  Lines lines = needed_lines().at(of.known.declaration.name);
  if (key == "ramp")
    for (const std::string_view ramped : of.known.ramps) lines.erase(std::string(ramped));
  if (key == "until") lines.erase("for");
  lines[key] = value;
  return lines;
}

/// Calls `visit(kind, key, value)` for every bad value of every parameter of every kind.
template <typename Visit>
void each_bad_parameter(const Visit& visit) {
  for (const faults::Kind& kind : faults::kinds())
    for (const Parameter& parameter : kind.known.declaration.parameters)
      for (const std::string& value : bad_values(parameter.type))
        visit(kind, std::string(parameter.name), value);
}

/// As above, but for the keys that all faults have.
template <typename Visit>
void each_bad_common(const Visit& visit) {
  for (const faults::Kind& kind : faults::kinds())
    for (const auto& [key, values] : bad_common_values())
      for (const std::string& value : values) visit(kind, key, value);
}

}  // namespace hearsay::testing
