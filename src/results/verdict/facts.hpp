#pragma once

// The figures that are judged as observed, without statistics. Expectations call them by these names.

#include <string>
#include <string_view>
#include <vector>

#include "results/measure/outcome.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::verdict {

/// How a figure can change while a run goes on.
enum class Course { rising, falling, free };

/// One figure of `messages`.
struct MessageField {
  std::string_view name;

  Course course;
  bool by_phase;  ///< also known for each phase of a run
  double (*value)(const measure::Messages& messages, const measure::Summary& summary);
};

const std::vector<MessageField>& message_fields();

/// The field called `name`, which must exist.
const MessageField& message_field(const std::string& name);

/// One figure of a fault's evidence.
struct FaultField {
  std::string_view name;
  std::uint64_t (*value)(const measure::Evidence& evidence);
};

const std::vector<FaultField>& fault_fields();

/// One figure of staleness.
struct StalenessField {
  std::string_view name;
  Duration measure::Lag::*value;
};

const std::vector<StalenessField>& staleness_fields();

/// The course of the figure that a condition is about. The condition must not be on a rate.
Course course_of(const Condition& condition);

/// Whether any node learned any version.
bool anything_learned(const measure::Outcome& outcome);

/// The observed figure, in the unit of the condition's bound. Latencies are in microseconds, and infinite for
/// a lost version. Nothing if the figure was not observed, for example because no version has settled. The
/// condition must not be on a rate.
std::optional<double> observed_fact(const Condition& condition, const measure::Outcome& outcome,
                                    const measure::Summary& summary);

}  // namespace hearsay::verdict
