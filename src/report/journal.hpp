#pragma once

// The journal of a run of programs, as files.

#include <string>

#include "base/ids.hpp"
#include "metrics/journal.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::report {

/// One JSON object for each message, on a line of its own:
///
///     {"number":7,"t_us":20000,"from":"n0","to":"n1","type":"gossip","end":"dropped","end_us":20000,
///      "fault":"loss","body":{"type":"gossip","values":[0]}}
///
/// Servers have "text" instead of "body", or "hex" if the bytes are no text.
std::string message_lines(const metrics::Journal& journal, const scenario::Scenario& scenario);

/// The log of a node. Each line begins with its time in seconds.
std::string timed_log(const metrics::Journal& journal, NodeId node);

}  // namespace hearsay::report
