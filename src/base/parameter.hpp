#pragma once

// How protocols and fault kinds declare their parameters. The reader's validation, its error texts and
// `hearsay list` all use the same declaration.

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.hpp"

namespace hearsay {

/// What a parameter may hold, and so how it is written in TOML.
enum class ParameterType {
  share,           ///< "30%" or 0.3, within 0..1
  duration,        ///< "100ms"; units us ms s m h; from 0 unless its range says otherwise
  duration_range,  ///< "100ms", "10ms..50ms" or { distribution = "normal", mean = "20ms", jitter = "5ms" }
  count,           ///< a whole number, from 1 unless its range says otherwise
  number,          ///< a number from 1, which may have a fraction
  rate,            ///< "2/s", "30/m", "5/h", or a number per second
  factor,          ///< a number from 0.01 to 100
  nodes,           ///< a selector of nodes
  sides,           ///< two selectors, or several pairs of them
  choice,          ///< one of `choices`
  command,         ///< one line for a shell
  pattern,         ///< a regular expression
  step,            ///< a duration with a sign: "90s" or "-90s"
  name,            ///< of something that the scenario defines
  domains,         ///< a name of DNS, or a list of them
};

/// As Range::max: the range has no upper bound.
inline constexpr std::int64_t kNoBound = std::numeric_limits<std::int64_t>::max();

/// As Range::max: the upper bound is the number of nodes. A greater default is lowered to it.
inline constexpr std::int64_t kAllNodes = kMaxNodes;

/// The values that a whole number may have, or a duration in microseconds.
struct Range {
  std::int64_t min;
  std::int64_t max = kNoBound;
};

struct Parameter {
  std::string_view name;
  ParameterType type;

  /// The default, as a user would write it. Empty: the parameter is required. "never" or "none": the
  /// parameter is absent unless it is written.
  std::string_view fallback;
  std::string_view meaning;  ///< one line for `hearsay list`
  std::vector<std::string_view> choices = {};
  std::optional<Range> range = {};  ///< of a count or a duration

  /// The nodes that any other value than the default needs, and why. `only_for` sets it.
  enum class Needs { nothing, programs, servers } needs = Needs::nothing;
  std::string_view why_needs = {};

  Parameter only_for(Needs nodes, std::string_view why) && {
    needs = nodes;
    why_needs = why;
    return std::move(*this);
  }

  /// The range of a count or a duration: `range`, or else the default range of the type.
  Range limits() const { return range.value_or(Range{type == ParameterType::count ? 1 : 0}); }

  /// A parameter that takes one of these words. The first word is the default.
  static Parameter choice(std::string_view name, std::vector<std::string_view> words,
                          std::string_view meaning) {
    const std::string_view fallback = words.front();
    return {name, ParameterType::choice, fallback, meaning, std::move(words)};
  }

  /// A whole number, or a duration, within a range.
  static Parameter count(std::string_view name, std::string_view fallback, Range range,
                         std::string_view meaning) {
    return {name, ParameterType::count, fallback, meaning, {}, range};
  }
  static Parameter duration(std::string_view name, std::string_view fallback, Range range,
                            std::string_view meaning) {
    return {name, ParameterType::duration, fallback, meaning, {}, range};
  }
};

/// A protocol or a fault kind, as `hearsay list` shows it.
struct Declaration {
  std::string_view name;
  std::string_view summary;
  std::vector<Parameter> parameters;
  std::string_view worlds;  ///< where it works: "sim, live"
};

/// A well-known program: the protocol that it speaks, and the parameters that it sets by default.
struct Preset {
  std::string_view name;
  std::string_view protocol;
  std::vector<std::pair<std::string_view, std::string_view>> parameters;  ///< as a user would write them
  std::string_view source;
};

}  // namespace hearsay
