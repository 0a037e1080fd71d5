#pragma once

// A check may pass although its sentence did not hold in full. Its gaps say for how many writes it did not
// hold, and for how many nobody knows. An excuse changes the verdict, and never these facts.

#include <cstdint>
#include <string>
#include <string_view>

#include "metrics/program_result.hpp"
#include "scenario/metric_spec.hpp"

namespace hearsay::checks {

/// Counts the gaps of one kind in one run. They are statistics of the run, so stores keep them.
class GapCount {
 public:
  enum class Kind : std::uint8_t { tolerated, unchecked };

  /// The name of the metric must outlive this object.
  GapCount(std::string_view metric, Kind kind) : metric_(metric), kind_(kind) {}

  /// Calls `describe` only for the first gap, which serves as the example.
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

/// The gaps of a metric in all runs. A tolerated finding is a gap of the metric that it would have broken.
struct Gaps {
  std::uint64_t tolerated = 0;
  std::uint64_t unchecked = 0;

  bool has_any() const { return tolerated + unchecked > 0; }
};

Gaps gaps_of(std::string_view metric, const metrics::ProgramResult& run_result);

/// Returns "nodes lack 3 writes, which is tolerated", or "" if the metric has no gaps.
std::string gaps_in_words(const scenario::MetricSpec& metric, const metrics::ProgramResult& run_result,
                          bool has_examples);

}  // namespace hearsay::checks
