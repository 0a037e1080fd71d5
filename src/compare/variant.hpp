#pragma once

#include "base/setting.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::compare {

/// One row of a comparison: a scenario with some settings applied.
struct Variant {
  Settings settings;  ///< The settings that vary between rows.
  scenario::Scenario scenario;
};

}  // namespace hearsay::compare
