#pragma once

namespace hearsay::metrics {

/// The number of the rules by which Hearsay measures and judges. A store keeps it with each row, and a
/// baseline tells it by its schema. Raise it whenever a metric gets another meaning.
inline constexpr int kMethod = 10;

}  // namespace hearsay::metrics
