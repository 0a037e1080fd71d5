// Completes a description whose nodes run in images, so that each later run needs no further look.
#pragma once

#include <string>

#include "describing/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::describing {

struct Completion {
  scenario::Table tree;
  Notices notices = {};
  std::string refusal = {};  ///< It says why the containers cannot run. It is empty if they can.
};

/// One run without faults shows the jobs and the ports. If the description has no requests, it gets those of
/// a known server. `read` is what the tree says now.
Completion complete(runner::Runner& runner, scenario::Table tree, const scenario::Scenario& read);

}  // namespace hearsay::describing
