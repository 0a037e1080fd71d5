#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::page {

/// A fault that the page shows. It keeps its place in the list after it is removed.
struct ShownFault {
  scenario::Fault fault;
  Tick removed = kNever;
};

}  // namespace hearsay::page
