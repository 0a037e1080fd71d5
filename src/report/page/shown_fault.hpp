#pragma once

#include "scenario/scenario.hpp"

namespace hearsay::page {

/// A fault in the page's list. A fault that is removed from a live cluster stays in the list, so that indices
/// remain stable. `removed` is the time of its removal, or `kNever`.
struct ShownFault {
  scenario::Fault fault;
  Tick removed = kNever;
};

}  // namespace hearsay::page
