#pragma once

namespace hearsay::metrics {

/// The version of the rules by which Hearsay measures and evaluates. A store keeps it with each row, and a
/// baseline file implies it by its schema version. Raise it whenever the meaning of a metric changes.
inline constexpr int kMethod = 10;

}  // namespace hearsay::metrics
