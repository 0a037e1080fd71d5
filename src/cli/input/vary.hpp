#pragma once

// Settings that take several values in turn.

#include <functional>
#include <string>
#include <vector>

#include "report/compare/comparison.hpp"

namespace hearsay::cli {

/// A key of the scenario, and the values that it takes in turn, written as for `--set`.
struct Axis {
  std::string key;
  std::vector<std::string> values;
};

/// Reads "gossip.fanout=2,3,4" or "fault.bad wifi.probability=0..70%:10%": a list, or a range from..to:step
/// of numbers with the same unit. Commas in brackets and quotes do not separate values. Throws InputError,
/// which names --vary and says what is allowed.
Axis parse_axis(const std::string& text);

/// Returns whether the scenario takes this value for this key.
using TakesValue = std::function<bool(const Setting& setting)>;

/// The same for a search along the values. A range needs no step: it is divided into 1,000 steps. If the key
/// takes only whole numbers, the step is 1, or larger if there would be more than 1,000 steps.
Axis parse_search_axis(const std::string& text, const TakesValue& taken);

/// Reads only values, such as "0,10%,50%" or "0..70%:10%". Errors begin with `what`: the option and its text.
std::vector<std::string> parse_values(const std::string& text, const std::string& what);

/// All combinations of the values. The last axis changes fastest. Without axes, there is one combination
/// without settings. Throws InputError if there are more than 10,000, or if two axes have the same key.
std::vector<Settings> grid(const std::vector<Axis>& axes);

}  // namespace hearsay::cli
