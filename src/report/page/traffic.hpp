#pragma once

// The part of the interactive page's JSON (the "recording") that only runs of programs have: messages, log
// lines, findings, membership views and resource usage. tests/page/types.d.ts explains each key.

#include <cstddef>
#include <nlohmann/json_fwd.hpp>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::page {

/// The limit on the total size of message bodies in a recording. Above it, the longest bodies are truncated.
/// The same limit applies separately to log lines.
inline constexpr std::size_t kMaxBodyBytes = std::size_t{16} << 20;

/// Returns the value of the recording's key "traffic", or null if `run` has no run log.
nlohmann::ordered_json traffic_of(const scenario::Scenario& scenario, const metrics::Outcome& run,
                                  const Recorder& recorder);

/// Maps each byte to one Unicode character, since JSON strings cannot hold arbitrary bytes. Bytes below 0x20,
/// except the line feed, become U+0100 to U+011F, because escaping them in JSON is slow and takes six bytes
/// each.
std::string as_characters(std::string_view bytes);

}  // namespace hearsay::page
