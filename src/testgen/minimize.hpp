#pragma once

// Shrinks a failing test case. The minimizer knows no specific kind of fault or check, and runs test cases
// only through an `Oracle`.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "testgen/test_case.hpp"

namespace hearsay::testgen {

/// Runs test cases for the minimizer.
class Oracle {
 public:
  enum class Result : std::uint8_t {
    fails,  ///< The run shows the failure that is being shrunk.
    passes,
    unknown,  ///< The test case was invalid, did not run, checked nothing, or failed differently.
  };

  virtual ~Oracle() = default;

  /// Returns the result of each test case. Results after the first `fails` are `unknown`, as are all results
  /// once the budget is spent.
  virtual std::vector<Result> run(const std::vector<TestCase>& tests) = 0;

  virtual bool is_spent() const { return false; }

  /// Receives the approximate share of the minimizer's work that is done.
  virtual void advanced(double /*share*/) {}

  /// Returns the version (write) that the latest failure concerns, or 0 if there is none.
  virtual Version version() const { return 0; }
};

/// How large one quantity, such as a fault's length, must be for the failure to occur with the test case's
/// seed.
struct Threshold {
  enum class Category : std::uint8_t { length, latency, nodes, writes, recovery_period, deltas, knob };

  Category of;
  std::int64_t fails = 0;                   ///< The smallest value that was seen to fail.
  std::optional<std::int64_t> passes = {};  ///< The largest value below `fails` that was seen to pass.
  bool is_least = false;                    ///< Whether even the smallest value worth trying fails.
  std::string step = {};                    ///< For `length`: the name of the step.
  Knob knob = {};                           ///< For `knob`: the knob whose default value passes.
  std::optional<TestCase> passing = {};     ///< The test case that passed with the value `passes`.
};

struct MinimalTestCase {
  TestCase test;
  std::vector<Threshold> thresholds = {};
  std::vector<TestStep> steps = {};  ///< The steps that remained when the thresholds were measured.
};

struct MinimizerLimits {
  /// Whether the nodes are servers that send all the time. Runs then cost much, and limiting a fault to a few
  /// packets shows nothing.
  bool is_expensive = false;
  bool keeps_nodes = false;  ///< Whether the cluster size stays fixed while thresholds are measured.
  bool has_thresholds = true;
  /// Whether some nodes are configured differently in more than their command, so that a smaller cluster may
  /// fail for another reason.
  bool needs_all_nodes = false;
  scenario::ProgramConfig program = {};  ///< The program, which determines the nodes' names and groups.
};

/// Returns the smallest failing test case that it finds. It first cuts the run down to the failing round, and
/// removes steps as delta debugging does. It then reduces one quantity at a time, which yields a `Threshold`
/// for each. Finally it also tries other seeds and timings. The result keeps the original recovery period.
MinimalTestCase minimize(TestCase failing, Oracle& oracle, const MinimizerLimits& limits);

}  // namespace hearsay::testgen
