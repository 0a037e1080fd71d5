#include "questions/try/turns.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <deque>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "questions/try/fixed_rows.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/search.hpp"

namespace hearsay::questions {
namespace {

class Turns final : private runner::Watch {
 public:
  explicit Turns(Tester& tester) : tester_(tester), rows_(tester) {}

  void run() {
    const std::optional<std::vector<Row>> rows = rows_.begin();
    if (!rows) return;
    for (const Row& row : *rows) size_of_rows_ += row.size();
    const auto early = rows->begin() + (tester_.subject.from.empty() ? 0 : kRowsOfReleases);
    const auto dear = std::ranges::find(*rows, true, &Row::is_extra);
    const auto later = std::find_if_not(early, dear, std::mem_fn(&Row::is_early));
    run_rows({rows->begin(), early});
    if (tester_.has_stopped_here()) return;  // all others would fail for the same reason

    run_rows({early, later});
    if (tester_.trial.has_virtual_time) search_.emplace(tester_);
    run_rows({later, dear}, tester_.subject.profile().runs_before_row);
    if (search_) search_->grant_half_time();
    search();
    if (!tester_.must_stop()) run_rows({dear, rows->end()});
    if (!search_) return;
    search_->go_on_after_rows(rows_.work());
    search();
  }

 private:
  /// Runs these rows, and so many runs of the search before each.
  void run_rows(std::span<const Row> rows, std::size_t before_each = 0) {
    const std::vector<Turn> drawn = search_ ? search_->draw(before_each * rows.size()) : std::vector<Turn>();
    std::vector<Turn> turns;
    auto next = drawn.begin();
    for (const Row& row : rows) {
      for (std::size_t i = 0; i < before_each && next != drawn.end(); ++i) turns.push_back(*next++);
      turns.push_back({row});
    }
    run_all(std::move(turns));
  }

  /// If the search keeps going after a failure, shrinking gets at most as much work as the search has had.
  void search() {
    constexpr std::size_t kAtATime = 64;
    while (search_ && search_->goes_on()) {
      run_all(search_->draw(kAtATime));
      if (tester_.plan.keeps_going) tester_.examine_new_failures(search_->work());
    }
  }

  /// A turn is judged and told as soon as it and those before it have ended. Meanwhile the next ones run.
  void run_all(std::vector<Turn> turns) {
    if (tester_.has_its_warning()) return;
    turns_ = std::move(turns);
    has_failed_ = tester_.must_stop();
    std::vector<scenario::Scenario> scenarios;
    loans_.clear();
    for (const Turn& turn : turns_) {
      scenario::Haste& haste = scenarios.emplace_back(scenario_of(turn.row, tester_.subject)).programs.haste;
      haste = turn.round ? search_.value().haste_of(turn) : tester_.haste();
      loans_.emplace_back(tester_.memory);
    }
    runner::ProgressLine line(tester_.listener);
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (loans_[i].is_outdated()) run = skips(i) ? runner::Runs() : run_again(scenarios[i]);
      if (tester_.runner.interrupted()) return false;
      if (!turns_[i].round)
        rows_.take(turns_[i].row, std::move(run));
      else if (!has_failed_)
        search_.value().take(turns_[i], std::move(run));
      if (!turns_[i].round) size_done_ += turns_[i].row.size();
      has_failed_ = tester_.must_stop();
      announce(i + 1, line);
      return !tester_.has_its_warning();
    };
    announce(0, line);
    tester_.runner.run_each(scenarios, take, *this);
  }

  runner::Runs run_again(scenario::Scenario scenario) {
    questions::Memory::Loan loan(tester_.memory);
    return tester_.runner.run({std::move(scenario)}, loan);
  }

  void announce(std::size_t index, runner::ProgressLine& line) {
    if (index >= turns_.size() || skips(index)) return;
    const double of_rows = static_cast<double>(size_done_ + 1) / static_cast<double>(size_of_rows_ + 1);
    tester_.listener.advanced(search_                          ? search_->share_done(rows_.work(), of_rows)
                              : tester_.trial.has_virtual_time ? of_rows / 2
                                                               : of_rows);
    if (const Turn& turn = turns_[index]; turn.round)
      line.say(fmt::format("searching: {} runs done", *turn.round));
    else
      line.say_now("trying " + turn.row.name);
  }

  bool skips(std::size_t index) override {
    return turns_[index].round && (has_failed_ || search_.value().skips());
  }

  bool may_skip(std::size_t index) override { return turns_[index].round.has_value(); }
  measure::Memory& memory_of(std::size_t index) override { return loans_[index]; }

  Tester& tester_;
  FixedRows rows_;
  std::optional<Search> search_;
  std::uint64_t size_of_rows_ = 0;
  std::uint64_t size_done_ = 0;
  std::vector<Turn> turns_;                    // that run now
  std::deque<questions::Memory::Loan> loans_;  // Each of those turns has one.
  std::atomic<bool> has_failed_ = false;       // so that the search ends. Runs read it from their threads
};

}  // namespace

void take_turns(Tester& tester) { Turns(tester).run(); }

}  // namespace hearsay::questions
