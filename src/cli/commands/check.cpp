// `hearsay check`: whether scenarios got worse since a baseline was measured.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "baseline/baseline.hpp"
#include "cli/annotate.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/held_to.hpp"
#include "cli/interrupt.hpp"
#include "cli/measure.hpp"
#include "cli/other_hearsay.hpp"
#include "cli/print.hpp"
#include "cli/shell_command.hpp"
#include "cli/variants.hpp"
#include "cli/worlds.hpp"
#include "report/test_suite.hpp"
#include "scenario/keys.hpp"
#include "verdict/doubt.hpp"

namespace hearsay::cli {
namespace {

using baseline::Baseline;
using scenario::Scenario;
using verdict::Verdict;

constexpr std::uint32_t kRunsOfACheck = 1'000;
constexpr std::uint32_t kRunsInRealTime = 50;

/// Keys that are not stored: other parts of a block have them, or they do not affect results.
const std::set<std::string> kNoKeys = {
    "name", "seed", "world", "cluster.nodes", "cluster.commit", "cluster.start_port", "publish.versions"};

std::vector<Work> work_of(const std::vector<std::string>& paths, const Overrides& overrides,
                          const CheckOptions& options) {
  std::vector<Work> all;
  std::vector<Problem> problems;
  std::map<std::string, std::string> files;
  for (Scenario& scenario : load(paths, overrides)) {
    const bool simulated = world_named(scenario.world).deterministic;
    Keys keys = scenario::keys_of(scenario.file, overrides.settings());
    for (const auto& [key, usual] : scenario::keys_of(*scenario.written))  // "KILL" is "kill"
      if (keys.contains(key)) keys[key] = usual;
    if (overrides.loss) keys[kLossKey] = *overrides.loss;
    std::erase_if(keys, [](const auto& key) { return kNoKeys.contains(key.first); });
    const auto [first, is_new] = files.emplace(scenario.name, scenario.file);
    if (!is_new)
      problems.push_back(
          {{scenario.file},
           fmt::format("has the same name as {}: {}; rename one, since a baseline finds scenarios by name",
                       first->second, quote(scenario.name))});
    all.push_back({std::move(scenario), std::move(keys),
                   options.repeat.value_or(simulated ? kRunsOfACheck : kRunsInRealTime)});
  }
  if (!problems.empty()) throw InputError(std::move(problems));
  return all;
}

int exit_code_of_check(const report::Check& check) {
  if (!check.result.judgement.bugs.empty()) return kBug;
  if (check.verdict == Verdict::fail) return kFailed;
  return check.verdict == Verdict::pass ? kPass : kInconclusive;
}

/// Measures all of `all`, and passes each outcome to `take`. Returns the exit code of the worst error, or
/// kPass.
template <typename Measure, typename Take, typename Miss>
int measure_all(std::vector<Work>& all, Measure measure_one, Take take, Miss miss) {
  int exit_code = kPass;
  for (Work& work : all) {
    try {
      auto outcome = interrupted() ? std::nullopt : measure_one(work);
      outcome ? take(work, *std::move(outcome)) : miss(work, "");
    } catch (...) {
      const Failure thrown = failure();
      complain(fmt::format("{}: {}\n", work.scenario.file, thrown.why));
      miss(work, thrown.why);
      exit_code = worse(exit_code, thrown.exit_code);
    }
  }
  return interrupted() ? static_cast<int>(kInterrupted) : exit_code;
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
      now, before, now == "real" ? ", or allow virtual time (in Docker: --cap-add SYS_PTRACE)" : ""));
}

baseline::Block block_of(const Work& work, const measure::Outcome& outcome, const CheckOptions& options) {
  return {.program = options.program,
          .world = work.scenario.world,
          .commit = commit_rule(work.scenario),
          .keys = work.keys,
          .figures = verdict::figures_of(work.scenario, outcome),
          .time = time_of(outcome)};
}

/// The same work for the older program.
Work older(Work work, const CheckOptions& options) {
  work.scenario.programs.command = checked_command(options.against, work.scenario.programs.folder);
  work.keys["nodes.command"] = options.against;
  return work;
}

int judge(std::vector<Work>& all, const CheckOptions& options) {
  const auto measure_one = [&](Work& work) -> std::optional<measure::Outcome> {
    const bool is_model = work.scenario.programs.command.empty();
    if (work.against && is_model) {
      auto before = measure_with(options.against, work.scenario, options.overrides, work.runs, options.jobs);
      if (!before) return {};
      hold_to(*std::move(before), options, work);
    }
    if (!work.against || is_model)
      return measure(work.scenario, work.runs, options.jobs, options.quiet, work.scenario.name);
    const Work old = older(work, options);
    auto both =
        measure_both(old.scenario, work.scenario, work.runs, options.jobs, options.quiet, work.scenario.name);
    if (!both) return {};
    work.before = block_of(old, both->older, options);
    return std::move(both->newer);
  };
  report::Checks checks;
  std::vector<std::pair<const Work*, measure::Outcome>> measured;
  const auto take = [&](const Work& work, measure::Outcome outcome) {
    need_same_time(work.before->time, time_of(outcome));
    measured.emplace_back(&work, std::move(outcome));
  };
  const auto miss = [&](const Work& work, const std::string& why) {
    checks.missing.push_back({work.scenario, command_of(options), why});
  };
  int exit_code = measure_all(all, measure_one, take, miss);
  const Checking checking(options, all);
  for (auto& [work, outcome] : measured) {
    checks.all.push_back(checking.check(*work, std::move(outcome)));
    exit_code = worse(exit_code, exit_code_of_check(checks.all.back()));
  }
  options.outputs.say(report::to_text(checks, options.outputs.style()));
  options.outputs.say(annotations_of(report::test_suites(checks)));
  const auto text = [&](std::size_t format) { return report::check_formats()[format].write(checks); };
  exit_code = worse(exit_code, options.outputs.write(text));
  if (exit_code != kPass && exit_code != kInterrupted)
    options.outputs.say("to repeat: " + command_of(options) + "\n");
  return exit_code;
}

/// Why an outcome must not become a baseline.
std::vector<std::string> unsound(const Scenario& scenario, const measure::Outcome& outcome) {
  const verdict::Judgement judgement = verdict::judge(scenario, outcome);
  std::vector<std::string> why = judgement.reasons;
  why.insert(why.end(), judgement.bugs.begin(), judgement.bugs.end());
  if (const std::string outsiders = verdict::interference(outcome); !outsiders.empty())
    why.push_back(outsiders);
  const auto learned = [](const measure::VersionRecord& version) { return version.learnings > 0; };
  if (std::ranges::none_of(outcome.versions, learned)) why.emplace_back("no node learned anything");
  return why;
}

int update(std::vector<Work>& all, const CheckOptions& options) {
  Baseline blocks;
  int exit_code = kPass;
  const auto take = [&](const Work& work, const measure::Outcome& outcome) {
    for (const std::string& why : unsound(work.scenario, outcome)) {
      complain(fmt::format("{}: this result cannot be a baseline: {}\n", work.scenario.file, why));
      exit_code = kInconclusive;
    }
    for (const std::string& line : failing(verdict::judge(work.scenario, outcome)))
      options.outputs.say_line(work.scenario.file + ": " + line);
    blocks[work.scenario.name] = block_of(work, outcome, options);
    if (blocks[work.scenario.name].figures.pace.empty())
      options.outputs.say_line(
          work.scenario.file +
          ": at least half of the versions are lost, so hearsay check will not compare the latency");
  };
  const auto measure_one = [&](const Work& work) {
    return measure(work.scenario, work.runs, options.jobs, options.quiet, work.scenario.name);
  };
  const int measured = measure_all(all, measure_one, take, [](const Work&, const std::string&) {});
  exit_code = worse(exit_code, measured);
  if (exit_code != kPass) {
    const bool is_there = std::filesystem::exists(options.baseline);
    complain(fmt::format("{} was not {}\n", options.baseline, is_there ? "changed" : "written"));
    return exit_code;
  }
  const std::size_t count = baseline::update(options.baseline, blocks);
  options.outputs.say_line(
      fmt::format("{} was written: measured {} of its {} scenarios", options.baseline, all.size(), count));
  return kPass;
}

/// Throws before anything is measured if the baseline could not be written, or not be read again.
void check_storable(const std::vector<Work>& all, const CheckOptions& options) {
  baseline::check_writable(options.baseline);
  if (std::filesystem::exists(options.baseline)) static_cast<void>(baseline::read(options.baseline));
  for (const Work& work : all) {
    try {
      static_cast<void>(baseline::to_text(
          {{work.scenario.name, {.program = "", .world = "", .commit = "", .keys = work.keys}}}));
    } catch (const InputError& error) {
      throw InputError(work.scenario.file + ": " + error.what());
    }
  }
}

/// The same scenarios, to be compared with --against.
std::vector<Work> work_against(std::vector<Work> all, const CheckOptions& options) {
  if (std::ranges::any_of(all, [](const Work& work) { return work.scenario.programs.command.empty(); }))
    need_hearsay(options.against);
  for (Work& work : all) work.against = true;
  return all;
}

/// Without --world, a model runs in real time if its baseline did.
void follow_worlds(const Baseline& baseline, const CheckOptions& options, std::vector<Work>& all) {
  if (options.overrides.world_given) return;
  Overrides live = options.overrides;
  live.world = "live";
  for (Work& work : all) {
    const auto found = baseline.find(work.scenario.name);
    if (found != baseline.end() && found->second.world == "live" && work.scenario.world == "sim")
      work = work_of({work.scenario.file}, live, options).front();
  }
}

/// Reports scenarios that are in the baseline but no longer in the folders that are checked.
void tell_missing(const Baseline& baseline, const std::vector<Work>& all, const CheckOptions& options) {
  const auto is_folder = [](const std::string& path) { return std::filesystem::is_directory(path); };
  if (std::ranges::none_of(options.paths, is_folder)) return;
  for (const auto& [name, block] : baseline)
    if (std::ranges::find(all, name, [](const Work& work) { return work.scenario.name; }) == all.end())
      options.outputs.say_line(
          fmt::format("{} also has {}, which was not checked", options.baseline, quote(name)));
}

int check(const CheckOptions& options) {
  std::vector<Work> all = work_of(options.paths, options.overrides, options);
  for (const Work& work : all) tell_old_keys(work.scenario);
  std::vector<std::string> files;
  for (const Work& work : all)
    files.insert(files.end(), work.scenario.files.begin(), work.scenario.files.end());
  std::error_code error;
  for (const std::string& file : files)
    if (std::filesystem::equivalent(file, options.baseline, error))
      throw InputError(options.baseline + ": is a scenario file; give --baseline another file");
  const std::vector<Work> others = options.against.empty() ? std::vector<Work>() : work_against(all, options);
  if (options.update) {
    check_storable(all, options);
  } else if (options.baseline.empty()) {
    all.clear();
  } else {
    const Baseline baseline = baseline::read(options.baseline);
    follow_worlds(baseline, options, all);
    hold_to(baseline, options, all);
    tell_missing(baseline, all, options);
  }
  all.insert(all.end(), others.begin(), others.end());
  for (const std::string& file : {options.baseline, options.against})
    if (!file.empty()) files.push_back(file);
  options.outputs.check(files);
  catch_interrupts();
  for (const Work& work : all)
    options.outputs.say_line(fmt::format(
        "{}: seed {}, {} nodes, {} versions, {} runs, {} {}", work.scenario.file, work.scenario.seed,
        work.scenario.cluster.nodes, work.scenario.publish.versions, work.runs,
        options.update ? "into" : "against", work.against ? options.against : options.baseline));
  if (options.dry_run) {
    for (const Work& work : all) check_that_it_fits(work.scenario, work.runs);
    return kPass;
  }
  std::vector<const Scenario*> scenarios;
  for (const Work& work : all) scenarios.insert(scenarios.end(), work.against ? 2 : 1, &work.scenario);
  options.outputs.say(real_time_notice(scenarios, all.front().runs));
  return options.update ? update(all, options) : judge(all, options);
}

std::string file_given(const std::string& file) {
  return file.empty() || file == "-" ? "needs the name of a file" : "";
}

}  // namespace

void add_check(CLI::App& app, int& exit_code, const std::string& program) {
  auto options = std::make_shared<CheckOptions>();
  options->program = program;
  CLI::App& command = *app.add_subcommand("check", "Check whether scenarios got worse");
  command.add_option("scenarios", options->paths, "Scenario files, or folders of them")
      ->type_name("FILE|DIR")
      ->required();
  command
      .add_option("--baseline", options->baseline,
                  "The baseline: earlier results to compare with. --update writes it. Default: baseline.json")
      ->type_name("FILE")
      ->check(file_given);
  command
      .add_option("--against", options->against,
                  "Compare with an older program instead of a baseline. For scenarios with [nodes], this is "
                  "its command. "
                  "For others, it is the path of another hearsay")
      ->type_name("COMMAND");
  CLI::Option* update = command.add_flag(
      "--update", options->update,
      "Measure these scenarios, and write the results to the baseline. Its other scenarios stay as they are");
  options->overrides.add_simulated_to(command);
  options->overrides.add_loss_to(command);
  add_repeat(
      command, options->repeat,
      fmt::format(
          "Run each scenario N times, with seed, seed + 1, …; default: {}, for programs and in real time {}",
          kRunsOfACheck, kRunsInRealTime));
  add_jobs(command, options->jobs);
  command.add_flag("--dry-run", options->dry_run, "Validate everything and start nothing");
  command.add_flag("--quiet", options->quiet, "Do not show progress");
  for (const report::CheckFormat& format : report::check_formats()) {
    options->outputs.add_to(command, format.name, format.summary);
    command.get_option(fmt::format("--{}", format.name))->excludes(update);
  }
  add_old_options(command, options->old);
  update->excludes("--against");
  command.callback([options, &exit_code] {
    if (options->baseline.empty() && options->against.empty()) options->baseline = "baseline.json";
    exit_code = check(*options);
  });
}

}  // namespace hearsay::cli
