#pragma once

// What `hearsay try` says about single runs, and about its search.

#include <cstdint>
#include <map>
#include <string>

#include "measure/outcome.hpp"
#include "questions/try/test_case.hpp"
#include "questions/try/waiting.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::questions {

/// Whether a fault silenced some node, and no other one ever declared it dead.
bool goes_unnoticed(const TestCase& test, const TestResult& result);

/// How many writes nodes acknowledged, and why not all, as further sentences. Empty if they acknowledged all.
std::string refusals_in(const TestResult& result);

/// Of a run that passed.
std::string what_held(const TestCase& test, const TestResult& result);

/// "after more than 20s and at most 40s without faults"
std::string how_late(const Waited& waited);

/// The gravest failure of a run that has one.
std::string what_failed(const TestResult& result);

std::string why_untested(const verdict::Judgement& judgement);

/// A warning if a run without faults sent far more messages than its nodes need. Else empty.
std::string waste_in(const TestCase& calm, const measure::Outcome& outcome);

/// "7 nodes, 30 writes, a partition and loss"
std::string in_short(const TestCase& test);

/// How far the runs of the search went that passed.
class Reach {
 public:
  void add(const TestCase& test, const TestResult& result);
  void add_unjudged() { ++unjudged_; }

  std::uint64_t runs() const { return runs_; }
  std::uint64_t unjudged() const { return unjudged_; }
  std::uint64_t lossy() const { return lossy_; }
  std::string text() const;

 private:
  std::uint64_t runs_ = 0;
  std::uint64_t unjudged_ = 0;
  NodeId least_nodes_ = 0;
  NodeId most_nodes_ = 0;
  std::uint64_t writes_ = 0;
  std::uint64_t lossy_ = 0;  // runs
  Duration fault_ = 0;
  std::map<const checks::Figure*, Duration> waits_;  // the longest
};

}  // namespace hearsay::questions
