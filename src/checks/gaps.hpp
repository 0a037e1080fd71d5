#pragma once

// A check may pass although its claim, such as "every node has every write", did not hold for everything. A
// gap is one such exception: either a tolerated violation, or an item that could not be checked. Gaps are
// reported beside the verdict. A tolerance changes the verdict, but never hides these facts.

#include <cstdint>
#include <string>
#include <string_view>

#include "metrics/program_result.hpp"
#include "scenario/metric_spec.hpp"

namespace hearsay::checks {

/// Counts the gaps of one kind for one metric in one run. The count becomes a statistic of the run, so stores
/// keep it.
class GapCount {
 public:
  enum class Kind : std::uint8_t { tolerated, unchecked };

  /// The string behind `metric` must outlive this object.
  GapCount(std::string_view metric, Kind kind) : metric_(metric), kind_(kind) {}

  /// Counts `gaps` more. `describe` is called only for the first gap, whose text serves as the example.
  void add(auto describe, std::uint64_t gaps = 1) {
    if (count_ == 0) example_ = describe();
    count_ += gaps;
  }

  void report(metrics::ProgramResult& run_result) const;

 private:
  std::string_view metric_;
  Kind kind_;
  std::uint64_t count_ = 0;
  std::string example_;
};

/// The gaps of a metric in all runs. A tolerated finding counts as a gap of the metric that it would have
/// violated.
struct Gaps {
  std::uint64_t tolerated = 0;
  std::uint64_t unchecked = 0;

  bool has_any() const { return tolerated + unchecked > 0; }
};

Gaps gaps_of(std::string_view metric, const metrics::ProgramResult& run_result);

/// Describes the gaps of `metric`, such as "nodes lack 3 writes, which is tolerated". Returns "" if it has
/// none.
std::string gaps_in_words(const scenario::MetricSpec& metric, const metrics::ProgramResult& run_result,
                          bool has_examples);

}  // namespace hearsay::checks
