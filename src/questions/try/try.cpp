#include "questions/try/try.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <exception>
#include <functional>
#include <limits>
#include <set>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "checks/flaws.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/ladder.hpp"
#include "questions/try/patience.hpp"
#include "questions/try/releases.hpp"
#include "questions/try/sentences.hpp"
#include "questions/try/thresholds.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::questions {
namespace {

using measure::Outcome;

constexpr Duration kToExamine = 14 * kSecond;   // at most half of it for the thresholds, the rest to shrink
constexpr std::uint64_t kWorkOfRung = 100'000;  // steps for each node, in a fixed scenario
constexpr std::uint64_t kWorkOfWrite = 200;     // steps for each version and server
constexpr std::uint64_t kWorkToWait = 80'000;   // steps: some seconds of a Python program
constexpr std::uint64_t kWorkToWaitAgain = 8'000;  // once the program has failed

/// In real time: how long a version may take. A program that gossips rarely needs longer under loss.
Duration deadline_for(const Outcome& calm) {
  const auto slowest = measure::latency(measure::summarize(calm), 1);
  return std::clamp<Duration>(4 * slowest.value_or(0) / kSecond * kSecond, kUsualDeadline,
                              4 * kUsualDeadline);
}

class SearchWatch final : public runner::Watch {
 public:
  explicit SearchWatch(std::function<bool()> is_over) : is_over_(std::move(is_over)) {}
  bool interrupted() override { return is_over_(); }

 private:
  std::function<bool()> is_over_;
};

class ProgramTrial {
 public:
  ProgramTrial(runner::Runner& runner, const TryPlan& plan, TryListener& listener)
      : runner_(runner), plan_(plan), subject_(plan.subject), listener_(listener), limit_(plan.time) {}

  Trial run() {
    climb();
    if (trial_.has_virtual_time && !trial_.blame && !has_given_up_) search();
    if (trial_.has_virtual_time && trial_.blame && trial_.blame->has_run && !runner_.interrupted())
      examine(*trial_.blame);
    if (trial_.blame) trial_.loss.reset();
    if (trial_.has_virtual_time && trial_.loss && !runner_.interrupted()) examine_loss(*trial_.loss);
    for (const Attempt& rung : undecided_) {
      const auto has_hit = [this](const PlannedFault& fault) { return survived_.contains(fault.kind); };
      if (rung.faults.empty() || !std::ranges::all_of(rung.faults, has_hit))
        trial_.untested.push_back(rung.name);
    }
    return std::move(trial_);
  }

 private:
  void tell(TryLine::Kind kind, std::string_view name, const std::string& text) {
    if (!runner_.interrupted()) listener_.found({kind, std::string(name), text});
  }

  std::vector<scenario::Scenario> scenarios_of(const std::vector<Attempt>& attempts) const {
    std::vector<scenario::Scenario> scenarios;
    scenarios.reserve(attempts.size());
    for (const Attempt& attempt : attempts) scenarios.push_back(scenario_of(attempt, subject_));
    return scenarios;
  }

  /// Runs each rung once, but only the first one if the program fails even there.
  void climb() {
    std::vector<Attempt> rungs = ladder(subject_, plan_.seed);
    const std::uint64_t budget = kWorkOfRung * rungs.front().nodes;
    rungs.front().clients.budget = budget;
    runner::ProgressLine line(listener_);
    line.say("trying " + rungs.front().name);
    const auto begin = std::chrono::steady_clock::now();
    const Outcome calm = runner::run_once(runner_, scenario_of(rungs.front(), subject_));
    if (calm.interrupted) return;
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
    trial_.has_virtual_time = !calm.lag;
    if (plan_.shard && !trial_.has_virtual_time)
      throw CannotRun("the program has no virtual time on this machine, and a search needs it");
    calm_work_ = calm.programs.value().work;
    if (subject_.server)
      work_of_second_ = calm_work_ / static_cast<std::uint64_t>(calm.duration / kSecond + 1);
    if (calm.programs->cut_short && !fails(subject_, calm)) return give_up(rungs.front(), calm);
    judge_rung(rungs.front(), calm);
    if (trial_.blame) return;
    if (const std::string waste = waste_in(rungs.front(), calm); !waste.empty() && !subject_.server)
      tell(TryLine::Kind::warning, "", waste);
    rungs.erase(rungs.begin());
    tell_time(took.count(), rungs.size());
    if (trial_.has_virtual_time && warned_.contains(checks::kSlow.kind)) quiet_ = 2 * kUsualDeadline;
    for (Attempt& rung : rungs) {
      rung.clients.budget = budget + 10 * calm_work_;
      if (subject_.server) {
        rung.clients.budget = budget_of_servers(rung);
      } else if (trial_.has_virtual_time) {
        rung.clients.quiet = quiet_;
        rung.clients.timed = rung.latency != kFastLinks;  // timing takes a second run
      } else {
        rung.deadline = deadline_for(calm);
      }
    }
    const auto others = rungs.begin() + (subject_.from.empty() ? 0 : kRungsOfReleases);
    climb_on({rungs.begin(), others}, line);
    if (!trial_.blame) climb_on({others, rungs.end()}, line);  // else all would fail for the same reason
  }

  /// Servers never rest, so their work grows with time. Only a storm takes ten times as much as calm.
  std::uint64_t budget_of_servers(const Attempt& attempt) const {
    const Duration time = busy_until(attempt) + attempt.deadline + attempt.clients.quiet.value_or(0);
    return kWorkOfRung + 10 * work_of_second_ * static_cast<std::uint64_t>(time / kSecond) +
           attempt.versions * attempt.nodes * kWorkOfWrite;
  }

  /// Nodes that work without end even without faults would use up the budget of every run.
  void give_up(const Attempt& calm, const Outcome& outcome) {
    tell(TryLine::Kind::untested, calm.name,
         fmt::format("not tested: the nodes do not come to rest, and sent {} messages in {} without faults; "
                     "does a node answer each answer?",
                     outcome.messages.sent, format_duration(outcome.duration / kMillisecond * kMillisecond)));
    undecided_.push_back(calm);
    has_given_up_ = true;
  }

  /// `calm`: the seconds that the first rung took. In virtual time it had two runs, and others go in
  /// parallel.
  void tell_time(double calm, std::size_t rungs) {
    constexpr double kLong = 15;
    const double rest = trial_.has_virtual_time ? calm / 2 * static_cast<double>(rungs + plan_.least_rounds)
                                                : calm * static_cast<double>(rungs);
    if (rest > kLong) listener_.takes_long(runner::in_words(rest));
  }

  /// A rung that fails needs further runs. So it waits until all rungs have run, and those after it wait,
  /// too.
  void climb_on(const std::vector<Attempt>& rungs, runner::ProgressLine& line) {
    std::vector<std::pair<const Attempt*, Outcome>> waiting;
    std::exception_ptr thrown;
    const Attempt* refused = nullptr;
    const auto take = [&](std::size_t i, runner::Runs run) {
      if (run.thrown && !runner_.interrupted()) {
        thrown = run.thrown;
        refused = &rungs[i];
      }
      if (run.thrown) return false;
      if (!run.outcome || run.outcome->interrupted) return false;
      if (trial_.has_virtual_time && (!waiting.empty() || fails(subject_, *run.outcome)))
        waiting.emplace_back(&rungs[i], *std::move(run.outcome));
      else
        judge_rung(rungs[i], *run.outcome);
      if (i + 1 < rungs.size())
        line.say("trying " + rungs[i + 1].name,
                 static_cast<double>(i + 2) / static_cast<double>(rungs.size() + 1));
      return true;
    };
    runner::Watch watch;
    runner_.run_each(scenarios_of(rungs), take, watch);
    if (refused != nullptr) return judge_refused_rung(*refused, thrown);
    for (const auto& [rung, outcome] : waiting) judge_rung(*rung, outcome);
  }

  /// Two releases that run alone, but form no cluster together, fail. Every other refusal ends the trial.
  void judge_refused_rung(const Attempt& rung, const std::exception_ptr& thrown) {
    try {
      std::rethrow_exception(thrown);
    } catch (const CannotRun& error) {
      if (rung.old != Attempt::Old::half || !rung.faults.empty()) throw;
      const std::string alone = how_each_does_alone(runner_, subject_, rung);
      if (alone != kEachPasses) throw;
      const std::string_view why = error.what();
      tell(TryLine::Kind::failed, rung.name, fmt::format("{}; {}", why.substr(0, why.find('\n')), alone));
      trial_.blame = Blame{.attempt = rung, .kind = "no-cluster", .has_run = false};
    }
  }

  void judge_rung(const Attempt& rung, const Outcome& outcome) {
    ++trial_.runs;
    const verdict::Judgement judgement = verdict::judge(scenario_of(rung, subject_), outcome);
    const measure::Programs& programs = outcome.programs.value();
    const auto has_hit = [](const measure::Evidence& fault) { return fault.hit > 0; };
    const bool has_failed = fails(subject_, outcome);
    const bool has_held = is_judged(outcome) && !has_failed;
    if (has_failed && trial_.has_virtual_time) {
      judge_failed_rung(rung, outcome);
    } else if (judgement.verdict == verdict::Verdict::fail) {
      tell_failure(rung, has_failed ? what_failed(subject_, outcome) : why_untested(judgement));
      if (!trial_.blame) trial_.blame = Blame{rung};
    } else if (has_held && subject_.server && !traffic_lacked_by(outcome).empty()) {
      tell(TryLine::Kind::untested, rung.name,
           "nothing to break: nodes sent each other " + traffic_lacked_by(outcome));
    } else if (has_held && loses_versions(outcome)) {
      tell(TryLine::Kind::warning, rung.name, what_held(rung, outcome));
      note_loss(rung, outcome);
    } else if (has_held && !rung.faults.empty() && outcome.messages.sent == 0 &&
               std::ranges::none_of(outcome.faults, has_hit)) {
      tell(TryLine::Kind::untested, rung.name, "nothing to break: nodes sent each other no messages");
    } else if (judgement.verdict == verdict::Verdict::pass ||
               (has_held && rung.name == kMixed && std::ranges::any_of(outcome.faults, has_hit))) {
      tell(TryLine::Kind::passed, rung.name, what_held(rung, outcome));
    } else {
      tell(TryLine::Kind::untested, rung.name, "not tested: " + why_untested(judgement));
      if (rung.name != kMixed) undecided_.push_back(rung);
    }
    warn(rung, programs);
  }

  /// With two releases, the first failure says how each does alone.
  void tell_failure(const Attempt& attempt, const std::string& text) {
    const bool compares = !subject_.from.empty() && !trial_.blame;
    tell(TryLine::Kind::failed, attempt.name,
         compares ? text + "; " + how_each_does_alone(runner_, subject_, attempt) : text);
  }

  void note_loss(const Attempt& attempt, const Outcome& outcome) {
    if (!trial_.loss && loses_versions(outcome)) trial_.loss = Blame{attempt};
  }

  void judge_failed_rung(const Attempt& rung, const Outcome& outcome) {
    const Waited waited = wait_for(rung, outcome);
    const std::string failed = what_failed(subject_, waited.outcome);
    if (waited.end == Waited::End::agrees) {
      Attempt longer = rung;
      longer.clients.quiet = waited.quiet;
      tell(loses_versions(waited.outcome) ? TryLine::Kind::warning : TryLine::Kind::passed, rung.name,
           subject_.server ? what_held(longer, waited.outcome) + "; all was well only " + how_late(waited)
                           : "all versions on all nodes, but only " + how_late(waited));
      note_loss(longer, waited.outcome);
      note_hits(waited.outcome);
      const auto has_missed = [](const measure::Evidence& fault) { return fault.hit == 0; };
      if (rung.name != kMixed && std::ranges::any_of(waited.outcome.faults, has_missed) &&
          waited.outcome.messages.sent > 0)
        undecided_.push_back(rung);
    } else if (waited.end == Waited::End::unknown && waited.has_progress) {
      tell(TryLine::Kind::untested, rung.name,
           fmt::format("not tested: after {} without faults, nodes were still catching up",
                       format_duration(waited.quiet)));
      undecided_.push_back(rung);
    } else {
      tell_failure(rung, failed);
      blame(rung, waited);
    }
  }

  /// Draws runs until one fails, or the time is over. If the ladder was slow, the search still gets half the
  /// time.
  void search() {
    constexpr std::uint64_t kAtATime = 64;
    const std::uint64_t most = plan_.rounds.value_or(std::numeric_limits<std::uint64_t>::max());
    runner::ProgressLine line(listener_);
    runner::TimeLimit half(plan_.time / 2);
    SearchWatch watch(
        [&] { return rounds_done_ >= plan_.least_rounds && limit_.interrupted() && half.interrupted(); });
    while (rounds_done_ < most && !trial_.blame && !watch.interrupted() && !runner_.interrupted()) {
      std::vector<Attempt> attempts;
      while (attempts.size() < std::min(kAtATime, most - rounds_done_))
        attempts.push_back(attempt_of(rounds_done_ + attempts.size()));
      std::optional<std::pair<Attempt, Outcome>> failed;
      const auto take = [&](std::size_t i, runner::Runs run) {
        line.say(fmt::format("searching: {} runs done", ++rounds_done_));
        if (fails_in_search(attempts[i], run))
          failed.emplace(attempts[i], *std::move(run.outcome));
        else if (!runner_.interrupted())
          listener_.searched(rounds_done_, reach_.runs());
        return !failed;
      };
      runner_.run_each(scenarios_of(attempts), take, watch);
      if (failed) judge_failed_search(failed->first, failed->second);
    }
    if (trial_.blame || reach_.runs() + reach_.unjudged() == 0) return;
    const TryLine::Kind held = reach_.lossy() > 0 ? TryLine::Kind::warning : TryLine::Kind::passed;
    tell(reach_.runs() > 0 ? held : TryLine::Kind::untested, kSearch,
         reach_.text() + (slowest_.empty() ? "" : "; in the slowest, nodes agreed " + slowest_));
  }

  /// A program that works a lot even without faults gets a greater budget.
  Attempt attempt_of(std::uint64_t round) const {
    Attempt attempt =
        drawn_attempt(subject_, seed_of_round(plan_.seed, plan_.shard.value_or(Shard{}).piece(round)));
    attempt.clients.quiet = std::max(attempt.clients.quiet.value_or(0), quiet_);
    attempt.clients.budget =
        subject_.server ? budget_of_servers(attempt) : budget_of_round(attempt.seed) + 2 * calm_work_;
    return attempt;
  }

  /// Notes what a run of the search has shown, unless it failed.
  bool fails_in_search(const Attempt& attempt, const runner::Runs& run) {
    try {
      if (run.thrown) std::rethrow_exception(run.thrown);
    } catch (const CannotRun& error) {
      if (warned_.emplace("cannot run").second)
        tell(TryLine::Kind::warning, kSearch,
             fmt::format("a run with {} is left out: {}", in_short(attempt), error.what()));
      reach_.add_unjudged();
    }
    if (!run.outcome || run.outcome->interrupted) return false;
    if (fails(subject_, *run.outcome)) return true;
    if (!is_judged(*run.outcome))
      reach_.add_unjudged();
    else
      note_pass(attempt, *run.outcome);
    return false;
  }

  void note_pass(const Attempt& attempt, const Outcome& outcome) {
    ++trial_.runs;
    reach_.add(attempt, outcome);
    note_hits(outcome);
    note_loss(attempt, outcome);
    warn(attempt, outcome.programs.value());
  }

  void note_hits(const Outcome& passed) {
    for (const measure::Evidence& fault : passed.faults)
      if (fault.hit > 0) survived_.insert(fault.kind);
    if (survived_.contains("partition") || survived_.contains("burst"))
      survived_.insert("drop");  // they drop, too
  }

  void judge_failed_search(const Attempt& attempt, const Outcome& outcome) {
    const Waited waited = wait_for(attempt, outcome);
    if (waited.end == Waited::End::unknown) return reach_.add_unjudged();
    if (waited.end == Waited::End::agrees) {
      slowest_ = how_late(waited);
      return note_pass(attempt, waited.outcome);
    }
    tell_failure(attempt,
                 fmt::format("with {}: {}", in_short(attempt), what_failed(subject_, waited.outcome)));
    blame(attempt, waited);
  }

  /// If the program is only slow, later runs wait as long from the start. A longer search may wait longer.
  Waited wait_for(const Attempt& attempt, const Outcome& outcome) {
    runner::ProgressLine line(listener_);
    line.say(attempt.name + ": waiting longer");
    const auto times = static_cast<std::uint64_t>(std::clamp<Duration>(plan_.time / (20 * kSecond), 1, 20));
    const bool is_known_to_fail = trial_.blame && quiet_ == kUsualQuiet;
    Waited waited = wait_longer(runner_, subject_, attempt, outcome,
                                is_known_to_fail ? kWorkToWaitAgain : times * kWorkToWait);
    if (waited.end == Waited::End::agrees) quiet_ = std::max(quiet_, waited.quiet);
    return waited;
  }

  /// The runs that examine the failure keep the short quiet time, unless the program has shown that it is
  /// slow.
  void blame(Attempt attempt, const Waited& waited) {
    if (trial_.blame) {
      if (trial_.blame->also.empty() && beyond_maelstrom(attempt).empty()) trial_.blame->also = attempt.name;
      return;
    }
    if (waited.has_progress || quiet_ > kUsualQuiet ||
        waited.outcome.programs.value().count_of("crashes") > 0)
      attempt.clients.quiet = waited.quiet;
    attempt.clients.budget.reset();
    failed_work_ = waited.outcome.programs.value().work;
    trial_.blame = Blame{std::move(attempt)};
    if (const auto flaw = flaw_of(waited.outcome)) trial_.blame->kind = flaw->flaw.kind;
    if (waited.runs > 0 && lacking_in(subject_, waited.outcome) > 0) trial_.blame->waited = waited.quiet;
  }

  void examine(Blame& blame) {
    Attempt failing = blame.attempt;
    failing.clients.quiet = failing.clients.quiet.value_or(kUsualQuiet);
    failing.clients.timed = failing.clients.timed && !blame.waited;  // else only the timed run may fail
    failing.clients.budget = 2 * failed_work_ + kWorkToWaitAgain;
    const auto begin = std::chrono::steady_clock::now();
    Thresholds found = find_thresholds(runner_, subject_, failing, kToExamine / 2, listener_);
    blame.thresholds = std::move(found.lines);
    if (!subject_.server && subject_.from.empty()) blame.beyond = beyond_maelstrom(found.mildest);
    const Duration used = (std::chrono::steady_clock::now() - begin) / std::chrono::microseconds(1);
    blame.smallest = shrink(runner_, scenario_of(found.mildest, subject_), listener_, kToExamine - used);
  }

  /// Finds the thresholds as if the program had promised that versions arrive.
  void examine_loss(Blame& loss) {
    Subject promising = subject_;
    promising.is_best_effort = false;
    loss.thresholds = find_thresholds(runner_, promising, loss.attempt, kToExamine / 2, listener_).lines;
    constexpr std::string_view kVerb = "fails";
    for (std::string& line : loss.thresholds) line.replace(line.find(kVerb), kVerb.size(), "loses versions");
    loss.attempt.clients.budget.reset();
  }

  /// Tells each kind of warning once.
  void warn(const Attempt& attempt, const measure::Programs& programs) {
    for (const measure::Finding& warning : programs.findings_of("")) {
      if (!warned_.insert(warning.flaw.kind).second) continue;
      const std::string where = attempt.name == kSearch ? fmt::format("with {}: ", in_short(attempt)) : "";
      tell(TryLine::Kind::warning, attempt.name, where + warning.text);
    }
  }

  runner::Runner& runner_;
  const TryPlan& plan_;
  const Subject& subject_;
  TryListener& listener_;
  runner::TimeLimit limit_;
  Trial trial_;
  Duration quiet_ = kUsualQuiet;  // the longest that the program has needed
  std::string slowest_;           // the same in words, if a run of the search needed it
  bool has_given_up_ = false;
  std::uint64_t calm_work_ = 0;
  std::uint64_t work_of_second_ = 0;  // of servers, in a calm run
  std::uint64_t failed_work_ = 0;
  std::vector<Attempt> undecided_;  // rungs
  std::set<std::string> survived_;  // the kinds of faults that hit in a run that passed
  std::set<std::string> warned_;
  std::atomic<std::uint64_t> rounds_done_ = plan_.rounds_before;  // runs ask for it from their threads
  Reach reach_;
};

}  // namespace

Trial try_program(runner::Runner& runner, const TryPlan& plan, TryListener& listener) {
  return ProgramTrial(runner, plan, listener).run();
}

}  // namespace hearsay::questions
