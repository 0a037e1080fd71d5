#include "cli/held_to.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/print.hpp"
#include "cli/worlds.hpp"
#include "report/result_tables.hpp"
#include "verdict/change.hpp"
#include "verdict/comparable.hpp"
#include "verdict/doubt.hpp"

namespace hearsay::cli {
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

void tell_changes(const Block& before, const std::string& program, Work& work) {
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
    work.told.push_back(fmt::format("{} was {}, now is {}", key, value_in(before.keys), value_in(work.keys)));
  }
  if (!same_node_faults(before.keys, work.scenario))
    work.told.push_back("the number of messages is not compared, since the faults on nodes have changed");
}

/// Why it is not sure yet that nothing got worse. Empty if it is sure. Fewer runs than `least` cannot show
/// any change.
std::string not_sure_yet(const Work& work, const std::vector<verdict::Change>& changes, std::uint64_t least,
                         const measure::Outcome& outcome) {
  std::vector<std::string> names;
  std::uint64_t runs = least;
  for (const verdict::Change& change : changes) {
    if (!change.unsure) continue;
    names.push_back(report::name(change));
    if (change.runs == 0) return names.back() + " may be worse; " + verdict::why_unsure(outcome);
    runs = std::max(runs, change.runs);
  }
  if (names.empty() && work.runs >= least) return "";
  if (names.empty())
    return fmt::format("{} cannot show a change; give --repeat {} or more, or leave it out",
                       report::plural(work.runs, "run"), least);
  const std::string what = fmt::format("not sure yet whether this is worse: {}", fmt::join(names, ", "));
  const std::size_t there = work.before->figures.runs();
  if (runs <= there || work.against) return fmt::format("{}; --repeat {} would show it", what, runs);
  return fmt::format(
      "{}; this needs about {} runs, and the baseline has {}: go back to before the change, and measure with "
      "--update --repeat {}",
      what, runs, there, runs);
}

/// The expectations that held before the change and fail now.
std::vector<std::string> no_longer_held(const Work& work, const verdict::Judgement& judgement) {
  std::vector<std::string> all;
  for (std::size_t i = 0; i < judgement.expectations.size(); ++i) {
    const verdict::Judged& judged = judgement.expectations[i];
    const bool fails = judged.verdict == Verdict::fail && judged.severity == scenario::Severity::fail;
    if (fails && verdict::held(work.before->figures, work.scenario, i))
      all.push_back(judged.that + " held before the change");
  }
  return all;
}

}  // namespace

std::string command_of(const CheckOptions& options) {
  std::string command = program_name() + " check";
  for (const std::string& path : options.paths) command += " " + shell_file(path);
  if (!options.baseline.empty()) command += " --baseline " + shell_file(options.baseline);
  if (!options.against.empty()) command += " --against " + shell_word(options.against);
  command += options.overrides.options();
  return command + (options.repeat ? fmt::format(" --repeat {}", *options.repeat) : "");
}

std::string commit_rule(const Scenario& scenario) {
  return scenario.cluster.commit == scenario::CommitRule::all ? "all" : "alive";
}

void hold_to(Block before, const CheckOptions& options, Work& work) {
  const bool is_first = before.method == measure::Method::first;
  if (is_first && work.keys.contains("publish.retry")) before.keys["publish.retry"] = "false";
  tell_changes(before, options.program, work);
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
    work.told.push_back(
        fmt::format("not compared, since that release measured them otherwise or not at all: {}{}",
                    fmt::join(left_out, ", "), work.against ? "" : "; --update renews the baseline"));
  work.runs = std::min(work.runs, static_cast<std::uint32_t>(before.figures.runs()));
  work.before = std::move(before);
}

void hold_to(const Baseline& baseline, const CheckOptions& options, std::vector<Work>& all) {
  std::vector<Problem> problems;
  for (Work& work : all) {
    const Scenario& scenario = work.scenario;
    const auto refuse = [&](std::string why) { problems.push_back({{scenario.file}, std::move(why)}); };
    const auto found = baseline.find(scenario.name);
    if (found == baseline.end()) {
      refuse(fmt::format("{} has no scenario called {}; --update adds it", options.baseline,
                         quote(scenario.name)));
      continue;
    }
    hold_to(found->second, options, work);
    const verdict::Figures& before = work.before->figures;
    const auto same = [&](std::string_view what, const auto& then, const auto& now) {
      if (then != now)
        refuse(fmt::format(
            "{} is {} and was {} in {}: these cannot be compared; measure a new baseline with --update", what,
            now, then, options.baseline));
    };
    same("world", work.before->world, scenario.world);
    same("cluster.nodes", before.nodes, scenario.cluster.nodes);
    same("cluster.commit", work.before->commit, commit_rule(scenario));
    same("publish.versions", before.versions, scenario.publish.versions);
  }
  if (!problems.empty()) throw InputError(std::move(problems));
}

std::vector<std::string> failing(const verdict::Judgement& judgement) {
  std::vector<std::string> all;
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict == Verdict::fail)
      all.push_back(judged.that + " does not hold in every run: " + judged.why);
  return all;
}

Checking::Checking(const CheckOptions& options, const std::vector<Work>& all) : options_(options) {
  for (const Work& work : all)
    if (work.before) changes_ += verdict::count_changes(work.before->figures);
}

report::Check Checking::check(const Work& work, measure::Outcome outcome) const {
  Overrides alone = options_.overrides;
  alone.world = work.scenario.programs.command.empty() ? std::optional(work.scenario.world) : std::nullopt;
  alone.seed.reset();
  alone.set.insert(alone.set.end(), work.set.begin(), work.set.end());
  report::Check check{.result = {work.scenario, std::move(outcome), {}, command_of(options_)},
                      .against = work.against ? options_.against : options_.baseline,
                      .told = work.told,
                      .show = program_name() + " run " + shell_file(work.scenario.file) +
                              alone.options(true) + " --repeat 1"};
  check.result.judgement = verdict::judge(work.scenario, check.result.outcome);
  check.reasons = check.result.judgement.reasons;
  for (const std::string& line : failing(check.result.judgement)) check.told.push_back(line);
  const verdict::Figures& before = work.before->figures;
  const double error = verdict::kFalseAlarm / static_cast<double>(changes_);
  const measure::Outcome& now = check.result.outcome;
  if (const std::string outsiders = verdict::interference(now); !outsiders.empty()) {
    check.reasons.push_back(outsiders + ", so these runs are not judged; keep other clients away");
    return check;
  }
  check.changes = changes_since(before, work.before->keys, check.result, error);
  if (std::ranges::any_of(check.changes, &verdict::Change::worse)) {
    check.verdict = Verdict::fail;
    return check;
  }
  for (std::string& line : no_longer_held(work, check.result.judgement))
    check.reasons.push_back(std::move(line));
  const std::string unsure = not_sure_yet(work, check.changes, verdict::least_runs(error), now);
  if (!unsure.empty()) check.reasons.push_back(unsure);
  check.verdict = check.reasons.empty() ? Verdict::pass : Verdict::inconclusive;
  constexpr std::uint32_t kFew = 200;
  if (check.verdict == Verdict::pass && work.runs < kFew && world_named(work.scenario.world).deterministic)
    check.told.push_back(report::plural(work.runs, "run") +
                         " can only find large changes; leave out --repeat, here and with --update");
  return check;
}

}  // namespace hearsay::cli
