#pragma once

// The test case that the minimizer has reached so far, and the ways to try smaller ones. Each way hands the
// oracle a list in which a candidate counts only if those before it pass. So the oracle can run them side by
// side, and the result stays the same.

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

  /// The oracle and the program must outlive this object.
  Candidates(TestCase failing, Oracle& oracle, const scenario::ProgramConfig& program)
      : test_(std::move(failing)), oracle_(oracle), program_(program) {}

  const TestCase& test() const { return test_; }
  const Oracle& oracle() const { return oracle_; }

  /// Goes back to a test case that has failed.
  void restore(TestCase failing) { test_ = std::move(failing); }

  /// Goes on with the first of these that fails. No test case runs twice. One that newly loses a group which
  /// other nodes need does not run, since any program would fail it.
  std::vector<Result> take_first(const std::vector<TestCase>& smaller);
  Result take(const TestCase& smaller) { return take_first({smaller}).front(); }

  /// Makes the changes one after the other, and keeps each with which the failure remains. Calls `passed`
  /// with each candidate that passes, and the index of its change.
  void take_each(const std::vector<Change>& changes,
                 const std::function<void(std::size_t, const TestCase&)>& passed = {});

 private:
  TestCase test_;
  Oracle& oracle_;
  const scenario::ProgramConfig& program_;
  std::map<std::string, Result> known_;  // by their files
};

/// A test case with so many versions, the last of them at `end`.
TestCase publishing(TestCase test, std::int64_t versions, Tick end);

}  // namespace hearsay::testgen
