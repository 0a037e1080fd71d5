#pragma once

// What `hearsay try` says about single runs, and about its search.

#include <cstdint>
#include <string>

#include "measure/outcome.hpp"
#include "questions/try/attempt.hpp"
#include "questions/try/patience.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::questions {

/// Whether an acknowledged version did not reach all nodes. For some programs that is no failure.
bool loses_versions(const measure::Outcome& outcome);

/// Of a run that passed.
std::string what_held(const Attempt& attempt, const measure::Outcome& outcome);

/// "after more than 20s and at most 40s without faults"
std::string how_late(const Waited& waited);

/// What the program did wrong first. Empty if it did nothing wrong.
std::string what_failed(const Subject& subject, const measure::Outcome& outcome);

std::string why_untested(const verdict::Judgement& judgement);

/// If the only fault of a run of servers had nothing to hit: "no datagrams", or the like. Else empty.
std::string traffic_lacked_by(const measure::Outcome& outcome);

/// A warning if a run without faults sent far more messages than its nodes need. Else empty.
std::string waste_in(const Attempt& calm, const measure::Outcome& outcome);

/// "7 nodes, 30 writes, a partition and loss"
std::string in_short(const Attempt& attempt);

/// How far the runs of the search went that passed.
class Reach {
 public:
  void add(const Attempt& attempt, const measure::Outcome& outcome);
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
  Duration merge_ = 0;
};

}  // namespace hearsay::questions
