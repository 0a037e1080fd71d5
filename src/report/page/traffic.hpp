#pragma once

// What the message diagram shows of a run of programs. tests/page/types.d.ts explains each key.

#include <cstddef>
#include <nlohmann/json_fwd.hpp>

#include "metrics/outcome.hpp"
#include "report/page/recorder.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::page {

/// If all bodies together have more bytes, the page has only the beginning of the longest ones. The same
/// holds for the lines of logs.
inline constexpr std::size_t kMaxBodyBytes = std::size_t{16} << 20;

/// Null if the run has no run log.
nlohmann::ordered_json traffic_of(const scenario::Scenario& scenario, const metrics::Outcome& run,
                                  const Recorder& recorder);

/// Returns one character for each byte, since JSON cannot hold other bytes than UTF-8. The bytes below 0x20
/// become U+0100 to U+011F: JSON would escape each of them, which is slow and takes six bytes. A line
/// feed stays.
std::string as_characters(std::string_view bytes);

}  // namespace hearsay::page
