#pragma once

#include <string>

#include "report/chart/labels.hpp"
#include "report/compare/comparison.hpp"

namespace hearsay::report {

/// Says what the next greater value of a protocol parameter would gain and cost, compared with the reference.
/// The text is one sentence and a space. `along` is the key on the axis; the sentence is about the value of
/// `along` with the greatest change. Empty if no such parameter was compared.
std::string next_setting(const ComparisonResult& comparison, const std::string& along,
                         const AxisLabels& labels);

}  // namespace hearsay::report
