#pragma once

// The run log of a run of programs, as files.

#include <string>

#include "base/ids.hpp"
#include "metrics/run_log.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::report {

/// One JSON object for each message, on a line of its own:
///
///     {"number":7,"t_us":20000,"from":"n0","to":"n1","type":"gossip","end":"dropped","end_us":20000,
///      "fault":"loss","body":{"type":"gossip","values":[0]}}
///
/// Servers have "text" instead of "body", or "hex" if the bytes are no text.
std::string message_lines(const metrics::RunLog& run_log, const scenario::Scenario& scenario);

/// The log of a node. Each line begins with its time in seconds.
std::string timed_log(const metrics::RunLog& run_log, NodeId node);

}  // namespace hearsay::report
