#pragma once

// Makes a failing test case as small as it can be. It knows no kind of fault, no process and no check.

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
    fails,  ///< in the same way
    passes,
    unknown,  ///< it is not valid, did not run, judged nothing, or failed in another way
  };

  virtual ~Oracle() = default;

  /// The result of each. Those after the first that fails are unknown, and so are all once the budget is
  /// spent.
  virtual std::vector<Result> run(const std::vector<TestCase>& tests) = 0;

  virtual bool is_spent() const { return false; }

  /// Hears that about this share of the passes is done.
  virtual void advanced(double /*share*/) {}

  /// The version that the latest failure is about; 0: none.
  virtual Version version() const { return 0; }
};

/// How much of something the failure needs, with the seed of the test case.
struct Threshold {
  enum class Category : std::uint8_t { length, latency, nodes, writes, recovery_period, deltas, knob };

  Category of;
  std::int64_t fails = 0;                   ///< the least value that was seen to fail
  std::optional<std::int64_t> passes = {};  ///< the greatest value below it that was seen to pass
  bool is_least = false;                    ///< the least value that is worth a try fails, too
  std::string step = {};                    ///< whose length it is
  Knob knob = {};                           ///< whose default passes
  std::optional<TestCase> passing = {};     ///< the test case of `passes`
};

struct MinimalTestCase {
  TestCase test;
  std::vector<Threshold> thresholds = {};
  std::vector<TestStep> steps = {};  ///< those that are left at these thresholds
};

struct MinimizerLimits {
  bool is_expensive = false;  ///< its nodes never rest, so a run costs much, and a few packets tell nothing
  bool keeps_nodes = false;   ///< while it finds the thresholds
  bool has_thresholds = true;
  bool needs_all_nodes = false;          ///< they have different jobs, so fewer may fail for another reason
  scenario::ProgramConfig program = {};  ///< for the names of nodes
};

/// Cuts to the round that fails, and takes out steps, as delta debugging does. Then it makes one thing milder
/// at a time, which gives the thresholds. Last it also tries other seeds and times. It never shortens the
/// quiet time.
MinimalTestCase minimize(TestCase failing, Oracle& oracle, const MinimizerLimits& limits);

}  // namespace hearsay::testgen
