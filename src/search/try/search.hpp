#pragma once

// The search of `hearsay try`: drawn runs, until the budget is spent or a new failure comes.

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>

#include "search/try/row_text.hpp"
#include "search/try/tester.hpp"

namespace hearsay::questions {

class Search final : private runner::Watch {
 public:
  explicit Search(Tester& tester) : tester_(tester), plan_(tester.plan) {}

  /// Makes the first few runs. What the fixed rows have shown until now decides the menu.
  void begin();

  /// Makes all others, and tells the result. If the fixed rows were slow, it still gets half the time.
  void finish();

 private:
  std::uint64_t usual_work() const;
  bool has_done_enough() const;
  bool interrupted() override;
  void run_until(std::uint64_t most);
  void run_some(std::uint64_t most);
  void tell_progress();
  Row row_of(std::uint64_t round) const;
  std::vector<scenario::Scenario> scenarios_of(const std::vector<Row>& rows) const;
  bool is_affordable(const Row& row, std::uint64_t round) const;
  std::optional<TestResult> result_of(const Row& row, measure::Outcome outcome);
  std::optional<TestResult> note_unless_news(const Row& row, runner::Runs run);

  void note(const Row& row, const Waited& waited);

  Tester& tester_;
  const TryPlan& plan_;
  std::optional<search::Menu> menu_;
  std::optional<runner::TimeLimit> half_;
  std::uint64_t rounds_done_ = plan_.rounds_before;
  std::atomic<std::uint64_t> work_ = 0;  // runs ask for it from their threads
  Reach reach_;
  std::string slowest_;  // how long the slowest run needed, in words
  bool has_left_out_ = false;
  bool computes_long_ = false;  // a node has outlasted the short bound of a hang, but not the full one
};

}  // namespace hearsay::questions
