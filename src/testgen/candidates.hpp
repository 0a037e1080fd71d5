#pragma once

// Holds the smallest failing test case that the minimizer has found so far, and tries smaller candidates in
// its place.
//
// Candidates go to the `Oracle`, which runs them, as an ordered list in which only the first failing one
// counts. The oracle can therefore run them in parallel without changing the result.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "testgen/minimize.hpp"

namespace hearsay::testgen {

class Candidates {
 public:
  using Result = Oracle::Result;
  using Change = std::function<void(TestCase&)>;

  /// `oracle` and `program` must outlive this object.
  Candidates(TestCase failing, Oracle& oracle, const scenario::ProgramConfig& program)
      : test_(std::move(failing)), oracle_(oracle), program_(program) {}

  const TestCase& test() const { return test_; }
  const Oracle& oracle() const { return oracle_; }

  /// Resets the current test case to an earlier one that is known to fail.
  void restore(TestCase failing) { test_ = std::move(failing); }

  /// Makes the first failing candidate the current test case, and returns the result of each candidate.
  /// Results are cached, so no test case runs twice. A candidate is skipped if, unlike the current test case,
  /// it kills a whole group that other nodes depend on: any program would fail it.
  std::vector<Result> take_first(const std::vector<TestCase>& smaller);
  Result take(const TestCase& smaller) { return take_first({smaller}).front(); }

  /// Applies each change in turn to the current test case, and keeps the change if the failure remains. For
  /// each change that makes the test pass, calls `passed` with its index and the passing candidate.
  void take_each(const std::vector<Change>& changes,
                 const std::function<void(std::size_t, const TestCase&)>& passed = {});

 private:
  TestCase test_;
  Oracle& oracle_;
  const scenario::ProgramConfig& program_;
  std::map<std::string, Result> known_;  // Cached results, keyed by the candidate's TOML text.
};

/// Returns `test` with `versions` evenly spaced writes, the last of them at `end`.
TestCase with_writes(TestCase test, std::int64_t versions, Tick end);

}  // namespace hearsay::testgen
