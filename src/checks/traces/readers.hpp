#pragma once

// One reader for each runtime. It takes lines without a prefix, and returns nothing if they have no such
// trace.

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

/// Reads what a program logs after `recover`. The first line has the message.
MaybeTrace recovered_trace_of_go(Lines lines);

}  // namespace hearsay::checks
