#pragma once

// The vertical axis of a panel.

#include <string>
#include <vector>

#include "report/chart/chart.hpp"

namespace hearsay::report {

/// A fraction that comes near 100% gets an axis on which 90%, 99% and 99.9% are about equally far apart.
/// Other axes are linear, and begin at 0.
class ValueScale {
 public:
  /// The axis has room for all values and bounds of that panel.
  ValueScale(const Chart& chart, std::size_t panel);

  /// Returns 0 for the bottom and 1 for the top.
  double height_of(double value) const;

  /// The values that get a grid line, in ascending order.
  const std::vector<double>& ticks() const { return ticks_; }

  std::string format(double value) const;

 private:
  double stretched(double value) const;

  Chart::Panel::Unit unit_;
  bool is_stretched_ = false;
  std::vector<double> ticks_;
};

}  // namespace hearsay::report
