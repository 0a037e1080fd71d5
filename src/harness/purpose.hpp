#pragma once

// Each run of programs has a purpose. `prepare` gives a run all that follows from its purpose, from one
// table.
//
// The rules of waiting
//
// Slow is not wrong, so a failure that time may mend counts only after a wait.
//
// 1. The quiet time. After its faults, and between two rounds, a run waits until the cluster has been right
//    for a stretch of time, but at most for its quiet time (phases.cpp). If the cluster was right, and is
//    wrong at the last look, it gets one more quiet time.
// 2. Patience. In a search, a new failure that outlasts the quiet time gets five minutes. It gets more
//    while the cluster makes progress, while that is cheap, or if the program was slow before
//    (checks/wait_extension.hpp). A server waits on in the same run. A read may repair a Maelstrom program,
//    so that runs again with a longer quiet time (search/confirm.cpp). Outside of a search, it gets one
//    such run (one_seed.cpp). A control run has the patience of the run that it tests. A saved scenario
//    gets the longest quiet time that its run or a control run has needed.
// 3. Shortcuts. A generated run or a candidate may end after a short stretch, or once a failure that the
//    search knows has lasted long enough (checks/wait.hpp). A run of a search has a short bound for a hang.
//    Nothing new is reported from a shortcut: a run without it confirms the result first
//    (search/confirm.cpp, triage/shrink.cpp).
// 4. After the last read, a check that is in doubt may watch the cluster for five more minutes, and new
//    writes get their own wait (after_the_read.cpp). `run` leaves that wait out if no fault has ended, and
//    the writes of all nodes have arrived in spite of the faults.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "scenario/scenario.hpp"

namespace hearsay::harness {

using scenario::Purpose;

/// The steps of work that patience may add to a run: some seconds of a Python program.
inline constexpr std::uint64_t kWorkOfPatience = 80'000;

enum class RunEnding : std::uint8_t { full, brief, brief_unless_news };

struct RunRequest {
  Purpose purpose = Purpose::plain;
  std::string wanted = {};               ///< The run looks for this signature, if there is one.
  std::optional<NodeId> hung_node = {};  ///< This node gets all of `hangs_after`.
  RunEnding ending = RunEnding::full;
  bool has_short_hangs = false;  ///< The caller confirms a new hang, or knows the hang already.
  bool trusts_workload = false;  ///< No baseline and no saved failure needs the result.
};

/// Some purposes ask about another run, and inherit from it. For those, pass the prepared scenario of that
/// run.
scenario::Scenario prepare(scenario::Scenario scenario, const RunRequest& request);

/// The name of a purpose in JSON.
std::string_view name_of(Purpose purpose);

}  // namespace hearsay::harness
