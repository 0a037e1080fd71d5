#pragma once

// One stack trace parser for each language runtime. Each takes lines without a log prefix, and returns
// nothing if they have no trace of its runtime.

#include <optional>

#include "checks/traces/trace.hpp"

namespace hearsay::checks {

using MaybeTrace = std::optional<Trace>;

MaybeTrace trace_of_go(Lines lines);
MaybeTrace trace_of_rust(Lines lines);
MaybeTrace trace_of_java(Lines lines);
MaybeTrace trace_of_dotnet(Lines lines);
MaybeTrace trace_of_python(Lines lines);
MaybeTrace trace_of_node(Lines lines);
MaybeTrace trace_of_ruby(Lines lines);

/// Parses the trace that a Go program logs after `recover`. The first line must have the message.
MaybeTrace recovered_trace_of_go(Lines lines);

}  // namespace hearsay::checks
