#pragma once

// Formats the `RunLog` of a run of programs as files: messages.jsonl, and the log of each node.

#include <string>

#include "base/ids.hpp"
#include "metrics/run_log.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::report {

/// Returns one JSON object for each message, one per line:
///
///     {"number":7,"t_us":20000,"from":"n0","to":"n1","type":"gossip","end":"dropped","end_us":20000,
///      "fault":"loss","body":{"type":"gossip","values":[0]}}
///
/// Messages of servers have "text" instead of "body", or "hex" if their bytes are not printable.
std::string message_lines(const metrics::RunLog& run_log, const scenario::Scenario& scenario);

/// Returns the log of `node`. Each line begins with its time in seconds.
std::string timed_log(const metrics::RunLog& run_log, NodeId node);

}  // namespace hearsay::report
