#include "questions/check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "programs/checks/kinds.hpp"
#include "questions/earlier_presets.hpp"
#include "results/verdict/change.hpp"
#include "results/verdict/comparable.hpp"
#include "results/verdict/doubt.hpp"
#include "results/verdict/results.hpp"
#include "results/verdict/verdict.hpp"
#include "runner/runs_at_once.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::questions {
namespace {

using baseline::Baseline;
using baseline::Block;
using scenario::Scenario;
using verdict::Verdict;

/// Whether two values mean the same, such as "20%" and "0.2".
bool says_the_same(const std::string& a, const std::string& b) {
  const std::optional<double> share = parse_share(a);
  return a == b || (share && share == parse_share(b));
}

/// Whether the faults and the requests of two scenarios are the same. The program itself may differ.
bool asks_the_same(Keys before, Keys now) {
  const auto is_other = [](const auto& key) {
    constexpr std::array kParts = {"fault.",       "publish.versions", "nodes.write",  "nodes.read",
                                   "nodes.delete", "nodes.members",    "nodes.agree",  "nodes.forbid",
                                   "nodes.check",  "nodes.durable",    "nodes.expires"};
    return std::ranges::none_of(kParts, [&](const char* part) { return key.first.starts_with(part); });
  };
  std::erase_if(before, is_other);
  std::erase_if(now, is_other);
  return before == now;
}

void tell_changes(const Block& before, const std::string& program, Comparison& work) {
  if (before.program != program)
    work.told.push_back(fmt::format("{} {}, this is {}",
                                    work.against ? "the other program is" : "the baseline was measured by",
                                    before.program, program));
  std::set<std::string> names;
  for (const auto& [key, value] : before.keys) names.insert(key);
  for (const auto& [key, value] : work.keys) names.insert(key);
  for (const std::string& key : names) {
    const auto value_in = [&](const Keys& keys) {
      const auto found = keys.find(key);
      return found == keys.end() ? "not set" : shortened(found->second);
    };
    if (says_the_same(value_in(before.keys), value_in(work.keys))) continue;
    const std::string was = value_in(before.keys);  // No scenario of today has its secrets.
    work.told.push_back(fmt::format(
        "{} was {}, now is {}", key,
        before.keys.contains(key)
            ? scenario::without_secrets(was, scenario::secrets_in_variable(key, before.keys.at(key)))
            : was,
        value_in(work.keys)));
  }
  if (!same_node_faults(before.keys, work.scenario))
    work.gaps.emplace_back("the number of messages is not compared, since the faults on nodes have changed");
}

/// Why it is not sure yet that nothing got worse. Empty if it is sure. Fewer runs than `least` cannot show
/// any change.
std::string not_sure_yet(const Comparison& work, const std::vector<verdict::Change>& changes,
                         std::uint64_t least, const measure::Outcome& outcome) {
  std::vector<std::string> names;
  std::uint64_t runs = least;
  for (const verdict::Change& change : changes) {
    if (!change.unsure) continue;
    names.push_back(report::name(change));
    if (change.runs == 0)
      return names.back() + " may be worse; " + verdict::why_unsure(work.scenario, outcome);
    runs = std::max(runs, change.runs);
  }
  if (names.empty() && work.runs >= least) return "";
  const std::string what =
      names.empty()
          ? shown_count(work.runs, "run") + " cannot show a change"
          : fmt::format("not statistically significant yet, but possibly worse: {}", fmt::join(names, ", "));
  const std::size_t there = work.before->figures.runs();
  if (runs <= there || work.against)
    return names.empty() ? fmt::format("{}; give --repeat {} or more, or leave it out", what, runs)
                         : fmt::format("{}; --repeat {} would show it", what, runs);
  return fmt::format(
      "{}; this needs about {} runs, and the baseline has {}: go back to before the change, and measure with "
      "--update --repeat {}",
      what, runs, there, runs);
}

/// An expectation that held before the change and fails now is no pass, even if it fails in few runs. `least`
/// such runs would show the change.
void doubt_what_no_longer_holds(const Comparison& work, std::uint64_t least, report::Check& check) {
  const std::vector<verdict::Judged>& all = check.result.judgement.expectations;
  for (std::size_t i = 0; i < all.size(); ++i) {
    const bool fails = all[i].verdict == Verdict::fail && all[i].severity == scenario::Severity::fail;
    if (!fails || !verdict::held(work.before->figures, work.scenario, i)) continue;
    check.reasons.push_back(all[i].that + " held before the change");
    const auto change = std::ranges::find(check.changes, verdict::text_of(all[i].that, all[i].during),
                                          &verdict::Change::subject);
    if (change == check.changes.end() || change->fell == 0 || change->unsure) continue;
    change->unsure = true;
    change->runs = 2 * least * change->pairs / change->fell;
  }
}

std::string commit_rule(const Scenario& scenario) {
  return scenario.cluster.commit == scenario::CommitRule::all ? "all" : "alive";
}

/// Gives a scenario the results that it is compared with.
void attach(Block before, const CheckTerms& terms, Comparison& work) {
  const bool is_first = before.method == measure::Method::first;
  if (is_first && work.keys.contains("publish.retry")) before.keys["publish.retry"] = "false";
  const bool has_earlier_preset =
      before.keys.contains("gossip.like") && !before.keys.contains("gossip.protocol");
  if (before.keys.contains("gossip.like")) before.keys.erase("gossip.protocol");  // see block_of
  tell_changes(before, terms.program, work);
  if (has_earlier_preset && uses_preset(work.scenario)) {
    std::ranges::move(use_earlier_preset(work.scenario), std::back_inserter(work.set));
    work.told.push_back(fmt::format(
        "that release had a simpler built-in protocol for {}, so this check runs with that protocol, swim{}",
        work.keys.at("gossip.like"),
        work.against ? "" : "; --update moves the baseline to today's protocol"));
  }
  if (is_first && set_retry_as_at_first(work.scenario)) {
    work.set.emplace_back("publish.retry=false");
    work.told.emplace_back(
        "that release never sent a version again, so this check runs with publish.retry = false");
  }
  const bool loses = std::ranges::min(before.figures.committed) < before.figures.versions;
  const std::vector<std::string> left_out = verdict::keep_comparable(
      before.figures,
      {before.method, !work.scenario.programs.command.empty(), kills_nodes(before.keys), loses});
  if (!left_out.empty())
    work.gaps.push_back(
        fmt::format("not compared, since that release measured them otherwise or not at all: {}{}",
                    fmt::join(left_out, ", "), work.against ? "" : "; --update renews the baseline"));
  work.runs = std::min(work.runs, static_cast<std::uint32_t>(before.figures.runs()));
  work.before = std::move(before);
}

/// The time in which a user's program ran: "virtual" or "real". Empty without a program.
std::string time_of(const measure::Outcome& outcome) {
  if (!outcome.programs) return "";
  return outcome.lag ? "real" : "virtual";
}

/// Throws CannotRun if the two times differ. Computation takes no virtual time, so latencies would differ,
/// too.
void need_same_time(const std::string& before, const std::string& now) {
  if (before.empty() || now.empty() || before == now) return;
  throw CannotRun(fmt::format(
      "these runs in {} time cannot be compared with the earlier ones in {} time; measure both with --set "
      "nodes.time=real{}",
      now, before, now == "real" ? ", or use a machine that has virtual time" : ""));
}

/// The keys of a preset also name its protocol, which tells them from those of the earlier presets.
baseline::Block block_of(const Comparison& work, const measure::Outcome& outcome, const CheckTerms& terms) {
  Keys keys = work.keys;
  if (keys.contains("gossip.like")) keys["gossip.protocol"] = work.scenario.gossip.protocol;
  return {.program = terms.program,
          .world = work.scenario.world,
          .commit = commit_rule(work.scenario),
          .keys = std::move(keys),
          .figures = verdict::figures_of(work.scenario, outcome),
          .time = time_of(outcome)};
}

/// Why an outcome must not become a baseline.
std::vector<std::string> unsound(const Scenario& scenario, const measure::Outcome& outcome) {
  const verdict::Judgement judgement = verdict::judge(scenario, outcome);
  std::vector<std::string> why = judgement.reasons;
  why.insert(why.end(), judgement.bugs.begin(), judgement.bugs.end());
  if (const std::string outsiders = verdict::interference(outcome); !outsiders.empty())
    why.push_back(outsiders);
  const auto learned = [](const measure::VersionRecord& version) { return version.learnings > 0; };
  if (scenario.publish.versions > 0 && std::ranges::none_of(outcome.versions, learned))
    why.emplace_back("no node learned anything");
  return why;
}

/// Runs two programs in turns, seed by seed, so that changes in the machine's load affect both. Returns the
/// merged outcomes, the older one first, or nothing if interrupted.
std::optional<std::array<measure::Outcome, 2>> run_in_turns(runner::Runner& runner, const Comparison& older,
                                                            const Comparison& newer,
                                                            runner::Listener& listener) {
  std::vector<Scenario> scenarios;
  for (std::uint32_t run = 0; run < newer.runs; ++run)
    for (const Comparison* side : {&older, &newer})
      scenario::set_seed(scenarios.emplace_back(side->scenario), side->scenario.seed + run);
  std::array<std::optional<measure::Outcome>, 2> merged;
  const auto take = [&](std::size_t i, runner::Runs run) {
    if (run.thrown && !runner.interrupted()) std::rethrow_exception(run.thrown);
    if (run.outcome) runner::merge_next(merged.at(i % 2), *std::move(run.outcome));
    return true;
  };
  runner::Progress progress(listener, std::nullopt, 2 * newer.runs, newer.scenario.name);
  runner.run_each(scenarios, take, progress);
  auto& [before, now] = merged;
  if (runner.interrupted() || !before || !now) return {};
  return std::array{*std::move(before), *std::move(now)};
}

/// Measures the scenario, and the older side too if that is no baseline. Returns nothing if interrupted.
std::optional<measure::Outcome> measure_sides(runner::Runner& runner, Comparison& work,
                                              const CheckTerms& terms, runner::Listener& listener) {
  if (work.measure_older) {
    std::optional<Block> before = work.measure_older();
    if (!before) return {};
    attach(*std::move(before), terms, work);
  }
  std::optional<measure::Outcome> now;
  if (work.older_command.empty()) {
    now = runner::run_merged(runner, work.scenario, work.runs, listener, work.scenario.name);
  } else {
    Comparison older = work;
    older.scenario.programs.command = work.older_command;
    older.keys["nodes.command"] = terms.against;
    auto both = run_in_turns(runner, older, work, listener);
    if (!both) return {};
    work.before = block_of(older, both->front(), terms);
    now = std::move(both->back());
  }
  if (now) need_same_time(work.before->time, time_of(*now));
  return now;
}

/// Why the reads of a server are too coarse to show a change of latency. Empty if they are not.
std::string coarse_reads(const Scenario& scenario, const measure::Outcome& now) {
  const std::optional<Duration> median = measure::latency(measure::summarize(now), 0.5);
  if (!scenario.programs.server || !median) return "";
  const bool is_by_choice = !scenario.clients.timed || scenario.clients.precision > *median / 10;
  return is_by_choice && now.programs.value().precision > *median / 10 ? verdict::why_unsure(scenario, now)
                                                                       : "";
}

/// `error`: the probability of a false alarm that each figure may have.
report::Check judged_check(const Comparison& work, measure::Outcome outcome, const CheckTerms& terms,
                           double error) {
  report::Check check{.result = {work.scenario, std::move(outcome), {}, ""},
                      .against = work.against ? terms.against : terms.baseline,
                      .told = work.told,
                      .gaps = work.gaps};
  check.result.judgement = verdict::judge(work.scenario, check.result.outcome);
  check.reasons = check.result.judgement.reasons;
  const verdict::Figures& before = work.before->figures;
  const measure::Outcome& now = check.result.outcome;
  if (const std::string outsiders = verdict::interference(now); !outsiders.empty()) {
    check.reasons.push_back(outsiders + ", so these runs are not checked; keep other clients away");
    return check;
  }
  if (const std::vector<std::string> lacking = verdict::lacking_results(before, now); !lacking.empty())
    check.gaps.push_back(fmt::format("not compared, since the baseline lacks them: {}; --update adds them",
                                     fmt::join(lacking, ", ")));
  check.changes = changes_since(before, work.before->keys, check.result, error);
  if (asks_the_same(work.before->keys, work.keys))
    std::ranges::move(verdict::no_longer_judged(before, now), std::back_inserter(check.changes));
  if (std::ranges::any_of(check.changes, &verdict::Change::worse)) {
    check.verdict = Verdict::fail;
    if (work.scenario.programs.server && work.before->program != terms.program)
      check.told.emplace_back(
          "the upgrade of Hearsay may be the cause, since a release may correct the network of servers. To "
          "find out, check the code from before the change; if that fails too, renew the baseline with "
          "--update");
    return check;
  }
  doubt_what_no_longer_holds(work, verdict::least_runs(error), check);
  std::string unsure = not_sure_yet(work, check.changes, verdict::least_runs(error), now);
  if (unsure.empty()) unsure = coarse_reads(work.scenario, now);
  if (!unsure.empty()) check.reasons.push_back(unsure);
  check.verdict = check.reasons.empty() ? Verdict::pass : Verdict::inconclusive;
  constexpr std::uint32_t kFew = 200;
  if (check.verdict == Verdict::pass && work.runs < kFew && work.scenario.world == "sim")
    check.gaps.push_back(shown_count(work.runs, "run") +
                         " can only find large changes; measure the baseline and check it without --repeat");
  return check;
}

}  // namespace

void attach_baseline(const Baseline& baseline, const CheckTerms& terms, std::vector<Comparison>& all) {
  std::vector<Problem> problems;
  for (Comparison& work : all) {
    const Scenario& scenario = work.scenario;
    const auto refuse = [&](std::string why) { problems.push_back({{scenario.file}, std::move(why)}); };
    const auto found = baseline.find(scenario.name);
    if (found == baseline.end()) {
      refuse(fmt::format("{} has no scenario called {}; --update adds it", terms.baseline,
                         quote(scenario.name)));
      continue;
    }
    attach(found->second, terms, work);
    const verdict::Figures& before = work.before->figures;
    const auto same = [&](std::string_view what, const auto& then, const auto& now) {
      if (then != now)
        refuse(fmt::format(
            "{} is {} and was {} in {}: these cannot be compared; measure a new baseline with --update", what,
            now, then, terms.baseline));
    };
    same("world", work.before->world, scenario.world);
    same("cluster.nodes", before.nodes, scenario.cluster.nodes);
    same("cluster.commit", work.before->commit, commit_rule(scenario));
    same("publish.versions", before.versions, scenario.publish.versions);
  }
  if (!problems.empty()) throw InputError(std::move(problems));
}

std::vector<Checked> check(runner::Runner& runner, std::vector<Comparison>& all, const CheckTerms& terms,
                           runner::Listener& listener) {
  std::vector<Checked> checked(all.size());
  std::vector<std::optional<measure::Outcome>> outcomes(all.size());
  std::vector<Duration> spent(all.size());
  for (std::size_t i = 0; i < all.size() && !runner.interrupted(); ++i) {
    try {
      const runner::Stopwatch stopwatch;
      outcomes[i] = measure_sides(runner, all[i], terms, listener);
      spent[i] = stopwatch.passed();
    } catch (...) {
      checked[i].thrown = std::current_exception();
    }
  }
  std::size_t changes = 0;
  for (std::size_t i = 0; i < all.size(); ++i)
    if (const std::optional<measure::Outcome>& outcome = outcomes[i])
      changes += verdict::count_changes(all[i].before->figures, all[i].scenario, *outcome);
  for (std::size_t i = 0; i < all.size(); ++i)
    if (std::optional<measure::Outcome>& outcome = outcomes[i]) {
      checked[i].check = judged_check(all[i], *std::move(outcome), terms,
                                      verdict::kFalseAlarm / static_cast<double>(changes));
      checked[i].check->result.spent = spent[i];
    }
  return checked;
}

std::optional<NewBaseline> measure_baseline(runner::Runner& runner, const Comparison& work,
                                            const CheckTerms& terms, runner::Listener& listener) {
  if (runner.interrupted()) return {};
  const auto outcome = runner::run_merged(runner, work.scenario, work.runs, listener, work.scenario.name);
  if (!outcome) return {};
  NewBaseline measured = {block_of(work, *outcome, terms), unsound(work.scenario, *outcome),
                          report::failing_expectations(verdict::judge(work.scenario, *outcome))};
  for (std::string& note : measured.notes)
    note.insert(0, "warning: this baseline fails its own expectation: ");
  if (measured.block.figures.pace.empty() && work.scenario.publish.versions > 0)
    measured.notes.emplace_back(
        "at least half of the versions are lost, so hearsay check will not compare the latency");
  return measured;
}

}  // namespace hearsay::questions
