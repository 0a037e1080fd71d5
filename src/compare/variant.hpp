#pragma once

#include "base/setting.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::compare {

/// A scenario under one row of settings.
struct Variant {
  Settings settings;  ///< the settings that vary
  scenario::Scenario scenario;
};

}  // namespace hearsay::compare
