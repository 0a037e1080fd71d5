#pragma once

// Parses the lists and ranges of --vary, and expands them into a grid of settings.

#include <functional>
#include <string>
#include <vector>

#include "report/compare/comparison.hpp"

namespace hearsay::cli {

/// A scenario key, and the values that it takes in turn, each written as for `--set`.
struct Axis {
  std::string key;
  std::vector<std::string> values;
};

/// Parses a list such as "gossip.fanout=2,3,4", or a range FROM..TO:STEP such as "fault.bad
/// wifi.probability=0..70%:10%". Commas inside brackets and quotes do not separate values. Throws an
/// `InputError` that names --vary and says what is allowed.
Axis parse_axis(const std::string& text);

/// Returns whether the scenario accepts this value for this key.
using TakesValue = std::function<bool(const Setting& setting)>;

/// Like `parse_axis`, for `hearsay limit`, which searches along the values. A range may omit its step, and is
/// then divided into 1,000 steps. If `taken` shows that the key accepts only integers, the step is 1, or
/// larger if there would be more than 1,000 steps.
Axis parse_search_axis(const std::string& text, const TakesValue& taken);

/// Parses values without a key, such as "0,10%,50%" or "0..70%:10%". Error messages begin with `what`, which
/// is the option and its text.
std::vector<std::string> parse_values(const std::string& text, const std::string& what);

/// Returns all combinations of the values. The last axis changes fastest. Without axes, there is one empty
/// combination. Throws `InputError` if there are more than 10,000, or if two axes have the same key.
std::vector<Settings> grid(const std::vector<Axis>& axes);

}  // namespace hearsay::cli
