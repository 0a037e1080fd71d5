#pragma once

// Declarations of the parameters of protocols and fault kinds. The scenario reader's validation, its error
// messages and `hearsay list` all use the same declaration.

#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "base/ids.hpp"

namespace hearsay {

/// The type of a parameter, which determines how it is written in TOML.
enum class ParameterType {
  share,           ///< A fraction from 0 to 1: "30%" or 0.3.
  duration,        ///< "100ms", in us, ms, s, m or h. The default minimum is 0.
  duration_range,  ///< "100ms", "10ms..50ms" or { distribution = "normal", mean = "20ms", jitter = "5ms" }.
  count,           ///< An integer. The default minimum is 1.
  count_range,     ///< An integer, or a range such as "1..100". The default minimum is 1.
  number,          ///< A real number of at least 1.
  rate,            ///< "2/s", "30/m", "5/h", or a number per second.
  factor,          ///< A number from 0.01 to 100.
  nodes,           ///< A node selector.
  sides,           ///< A pair of node selectors, or several pairs.
  choice,          ///< One of `Parameter::choices`.
  command,         ///< A one-line shell command.
  pattern,         ///< A regular expression.
  glob,            ///< A pattern for paths, such as "*.wal".
  step,            ///< A signed duration: "90s" or "-90s".
  name,            ///< The name of something that the scenario defines, such as an action.
  domains,         ///< A DNS name, or a list of them.
};

/// The value of `Range::max` for a range without an upper bound.
inline constexpr std::int64_t kNoBound = std::numeric_limits<std::int64_t>::max();

/// The value of `Range::max` for a range whose upper bound is the number of nodes. A greater default is
/// lowered to that number.
inline constexpr std::int64_t kAllNodes = kMaxNodes;

/// The inclusive bounds of an integer, or of a duration in microseconds.
struct Range {
  std::int64_t min;
  std::int64_t max = kNoBound;

  friend bool operator==(const Range&, const Range&) = default;
};

struct Parameter {
  std::string_view name;
  ParameterType type;

  /// The default, as a user would write it. If it is empty, the parameter is required. If it is "never" or
  /// "none", the parameter is absent unless the user sets it.
  std::string_view fallback;
  std::string_view meaning;  ///< A one-line description for `hearsay list`.
  std::vector<std::string_view> choices = {};
  std::optional<Range> range = {};  ///< The bounds of a count or a duration.

  /// The kind of node that a non-default value requires. `why_needs` has the reason, for the error message.
  /// `only_for` sets both.
  enum class Needs { nothing, programs, servers } needs = Needs::nothing;
  std::string_view why_needs = {};

  /// For a required probability: another key with which it may be omitted, and is then 100%.
  std::string_view certain_with = {};

  Parameter unless_certain_with(std::string_view key) && {
    certain_with = key;
    return std::move(*this);
  }

  Parameter only_for(Needs nodes, std::string_view why) && {
    needs = nodes;
    why_needs = why;
    return std::move(*this);
  }

  /// Returns `range`, or else the default range of the type.
  Range limits() const {
    return range.value_or(Range{type == ParameterType::count || type == ParameterType::count_range ? 1 : 0});
  }

  /// Declares a parameter that takes one of `words`. The first word is the default.
  static Parameter choice(std::string_view name, std::vector<std::string_view> words,
                          std::string_view meaning) {
    const std::string_view fallback = words.front();
    return {name, ParameterType::choice, fallback, meaning, std::move(words)};
  }

  /// These two declare an integer or a duration within `range`.
  static Parameter count(std::string_view name, std::string_view fallback, Range range,
                         std::string_view meaning) {
    return {name, ParameterType::count, fallback, meaning, {}, range};
  }
  static Parameter duration(std::string_view name, std::string_view fallback, Range range,
                            std::string_view meaning) {
    return {name, ParameterType::duration, fallback, meaning, {}, range};
  }
};

/// The name, summary and parameters of a protocol or a fault kind, as `hearsay list` shows them.
struct Declaration {
  std::string_view name;
  std::string_view summary;
  std::vector<Parameter> parameters;
  /// The kinds of nodes with which it works. "sim" and "live" are built-in nodes, simulated or on real
  /// sockets. A protocol has "sim, live". A fault has one of these values, which `check_world` in
  /// faults/kinds.cpp enforces:
  ///  - "sim, live": only built-in nodes.
  ///  - "sim, live, programs": also the user's programs. A qualifier such as " in virtual time" may follow.
  ///  - "sim, live, servers": built-in nodes, and programs that use sockets.
  ///  - "programs": only the user's programs, including servers.
  ///  - "servers": only programs that use sockets.
  std::string_view worlds;
};

/// A configuration of a built-in protocol that imitates a well-known program. `like` in [gossip] selects one.
struct Preset {
  std::string_view name;
  std::string_view protocol;
  /// The names and values of the preset's defaults, as a user would write them.
  std::vector<std::pair<std::string_view, std::string_view>> parameters;
  std::string_view source;
};

}  // namespace hearsay
