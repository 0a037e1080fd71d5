#include "questions/check.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "questions/check_sides.hpp"
#include "questions/checked_runs.hpp"

namespace hearsay::questions {
namespace {

/// Gives each scenario its first runs. Then the one that looks worst gets more, until one fails or all are
/// decided.
class SuiteCheck {
 public:
  SuiteCheck(runner::Runner& runner, const std::vector<Comparison>& all, const CheckTerms& terms,
             runner::Listener& listener)
      : runner_(runner), all_(all), terms_(terms), plan_(listener, all.size()), checked_(all.size()) {}

  std::vector<Checked> run() && {
    plan_first_runs();
    begin();
    for (std::size_t i = 0; i < all_.size(); ++i)
      if (open_.contains(i)) look_at(i);
    for (std::optional<std::size_t> next; !runner_.interrupted() && (next = most_urgent());) extend(*next);
    for (const auto& [i, runs] : open_)
      if (looks_worse(checked_[i].check.value()) || runs.lacks_first_runs())
        judge(i, runner_.interrupted() ? "the command was interrupted" : "another scenario has regressed");
    return std::move(checked_);
  }

 private:
  void plan_first_runs() {
    expect_first_runs(all_, plan_);
    for (std::size_t i = 0; i < all_.size(); ++i)
      if (all_[i].lacks_baseline()) plan_.finish(i);
    if (std::ranges::any_of(all_, &Comparison::adds_runs)) plan_.set_estimate(runner::Estimate::at_least);
  }

  /// A storm costs as much as 30 runs, and the command fails anyway. So its program gets no further scenario.
  void begin() {
    std::set<std::string> storming;
    std::set<std::string> costly;  // Their later scenarios begin with one run, until that traffic is decided.
    for (std::size_t i = 0; i < all_.size() && !runner_.interrupted(); ++i) {
      if (i > 0 && !open_.contains(i - 1)) plan_.finish(i - 1);
      if (all_[i].lacks_baseline() || storming.contains(all_[i].scenario.programs.command)) continue;
      try {
        CheckedRuns runs(runner_, all_, i, terms_, plan_);
        runs.begin(costly.contains(all_[i].scenario.programs.command));
        if (!runs.has_both_sides()) continue;
        if (runs.has_storm()) storming.insert(all_[i].scenario.programs.command);
        if (runs.has_become_costly()) costly.insert(all_[i].scenario.programs.command);
        parts_ += regression::parts_of_error(runs.work().before.value().figures, runs.outcome());
        open_.emplace(i, std::move(runs));
      } catch (...) {
        checked_[i].thrown = std::current_exception();
      }
    }
  }

  void extend(std::size_t i) try {
    CheckedRuns& runs = open_.at(i);
    runs.extend_to(runs.next_look(checked_[i].check.value(), all_.size()));
    look_at(i);
  } catch (...) {
    checked_[i] = {.thrown = std::current_exception()};
    open_.erase(i);
  }

  void look_at(std::size_t i) {
    const report::Check& check = judge(i, "");
    if (open_.at(i).next_look(check, all_.size()) > 0) return;
    has_new_failure_ |= std::ranges::any_of(check.changes, [](const regression::Change& each) {
      return each.is_worse() && each.kind == regression::Kind::signature;
    });
    has_failed_ |= check.verdict == verdict::Verdict::fail;
    open_.erase(i);
    plan_.finish(i);
  }

  const report::Check& judge(std::size_t i, const std::string& why_cut_short) {
    const CheckedRuns& runs = open_.at(i);
    report::Check& check = checked_[i].check.emplace(judged_check(
        runs.work(), runs.outcome(), terms_, regression::kFalseAlarm / static_cast<double>(parts_),
        runs.most_runs(all_.size()), why_cut_short));
    check.result.spent = runs.spent();
    return check;
  }

  /// After a failure, only a frequent new failure is worth more runs, unless one is proved already. It may be
  /// the cause.
  std::optional<std::size_t> most_urgent() const {
    const auto may_be_the_cause = [this](const regression::Change& each) {
      return !has_new_failure_ && each.reason == regression::Reason::new_failure &&
             each.evidence.loss == regression::Strength::likely;
    };
    std::optional<std::size_t> most;
    for (const auto& [i, runs] : open_)
      if ((!has_failed_ || std::ranges::any_of(checked_[i].check.value().changes, may_be_the_cause)) &&
          (!most || urgency_of(i) > urgency_of(*most)))
        most = i;
    return most;
  }

  /// A new failure says most about its cause. Of scenarios that look alike, the one with the most runs is
  /// decided soonest.
  std::tuple<regression::Status, bool, std::uint32_t> urgency_of(std::size_t i) const {
    const report::Check& check = checked_[i].check.value();
    const regression::Change* const worst = report::most_telling(check.changes);
    if (worst == nullptr) return {};
    return {worst->status, worst->kind == regression::Kind::signature, check.result.outcome.runs};
  }

  runner::Runner& runner_;
  const std::vector<Comparison>& all_;
  const CheckTerms& terms_;
  runner::WorkPlan plan_;
  std::vector<Checked> checked_;
  std::map<std::size_t, CheckedRuns> open_;
  std::size_t parts_ = 0;  // They share the chance of a false alarm.
  bool has_failed_ = false;
  bool has_new_failure_ = false;
};

}  // namespace

std::vector<Checked> check(runner::Runner& runner, const std::vector<Comparison>& all,
                           const CheckTerms& terms, runner::Listener& listener) {
  return SuiteCheck(runner, all, terms, listener).run();
}

}  // namespace hearsay::questions
