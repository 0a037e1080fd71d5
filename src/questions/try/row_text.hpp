#pragma once

// What `hearsay try` says about single runs, and about its search.

#include <cstdint>
#include <map>
#include <string>

#include "measure/outcome.hpp"
#include "questions/try/row.hpp"
#include "results/verdict/verdict.hpp"

namespace hearsay::questions {

/// Whether a fault silenced some node, and no other one ever declared it dead.
bool goes_unnoticed(const Row& row, const TestResult& result);

/// How many writes nodes acknowledged, and why not all, as further sentences. Empty if they acknowledged all.
std::string refusals_in(const TestResult& result);

/// Of a run that passed.
std::string what_held(const Row& row, const TestResult& result);

/// The same in one short line. It leaves out what every pass says.
std::string in_brief(const Row& row, const TestResult& result,
                     const std::optional<measure::Overtime>& overtime);

/// "after more than 20s and at most 40s without faults"
std::string how_late(const measure::Overtime& overtime);

std::string what_failed(const verdict::Failure& failure, const TestResult& result);

std::string why_untested(const verdict::Judgement& judgement);

/// A warning if a run without faults sent far more messages than its nodes need. Else empty.
std::string waste_in(const Row& calm, const measure::Outcome& outcome);

/// "7 nodes, 30 writes, a partition and loss"
std::string in_short(const Row& row);

/// What stands before the text of a run of the search: "with 7 nodes and loss: ". Empty for a fixed row.
std::string lead_of(const Row& row);

/// How far the runs of the search went that passed.
class Reach {
 public:
  void add(const Row& row, const TestResult& result);
  void add_unjudged() { ++unjudged_; }

  std::uint64_t runs() const { return runs_; }
  std::uint64_t unjudged() const { return unjudged_; }
  std::string text() const;
  std::string brief() const;

 private:
  std::uint64_t runs_ = 0;
  std::uint64_t unjudged_ = 0;
  NodeId least_nodes_ = 0;
  NodeId most_nodes_ = 0;
  std::uint64_t writes_ = 0;
  std::uint64_t steps_ = 0;
  std::uint64_t idle_steps_ = 0;  // that found nothing to hit
  std::uint64_t lossy_ = 0;       // runs
  Duration fault_ = 0;
  std::map<const checks::Figure*, Duration> waits_;  // the longest
};

}  // namespace hearsay::questions
