#pragma once

// The search of `hearsay try`: it draws runs and judges them, until its budget is spent.

#include <atomic>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runner/progress.hpp"
#include "search/tester.hpp"

namespace hearsay::search {

/// A row that waits for its run.
struct Turn {
  Test test;
  std::optional<std::uint64_t> round = {};  ///< of the search; nothing: it is a fixed row

  /// How a run of the search may end early. A fixed row never does.
  std::optional<scenario::RunEnding> ending() const;
};

class Search {
 public:
  /// What the fixed rows have shown until now decides the catalog.
  explicit Search(Tester& tester);

  /// Until now, the search has ended with its least work. From now on, it also gets what the fixed rows have
  /// left of the usual work, or what --for and --runs ask for.
  void go_on_after_rows(std::uint64_t work_of_rows);

  bool should_continue();

  /// About how much of the whole trial is done, if this share of the fixed rows is.
  double share_done(std::uint64_t work_of_rows, double share_of_rows) const;

  /// Draws at most so many of the next runs. Give their results to `take`, in their order, before you call
  /// this again.
  std::vector<Turn> draw(std::size_t max);

  /// Whether the drawn runs that are left are no longer needed. Runs call this from their threads.
  bool skips();

  void take(const Turn& turn, runner::Runs run);

 private:
  std::uint64_t usual_work() const;
  bool has_done_enough() const;
  bool is_out_of_time();

  Test row_of(std::uint64_t round) const;
  bool is_affordable(const Test& entry, std::uint64_t round) const;
  std::optional<Confirmation> result_of(const Turn& turn, runner::Runs run);
  bool can_start(const Test& refused);
  void note(const Confirmation& run);

  Tester& tester_;
  const TryPlan& plan_;
  testgen::FaultCatalog catalog_;
  std::uint64_t max_rounds_ = plan_.rounds.value_or(std::numeric_limits<std::uint64_t>::max());

  std::atomic<bool> are_rows_done_ = false;
  std::map<std::string, bool> starts_;  // whether a cluster starts without faults, by its nodes and knobs
  std::uint64_t rounds_done_ = tester_.recorder.part().rounds;
  std::atomic<std::uint64_t> work_ = tester_.recorder.part().work;
  std::atomic<bool> is_suspended_ = false;  // the drawn runs that are left do not count
  std::uint64_t enough_work_ = usual_work();
};

}  // namespace hearsay::search
