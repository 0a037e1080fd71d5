#include "cli/runs/check_advice.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/text.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/kinds.hpp"
#include "cli/input/variants.hpp"
#include "regression/decide.hpp"
#include "regression/unpaired_test.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {
namespace {

using compare::CheckJob;

/// Returns options that measure the baseline again: each --set and --loss gets the value that its key has in
/// the baseline. --against is removed, since the command will update the baseline file.
CheckOptions as_in_baseline(CheckOptions options, const CheckJob& work) {
  const regression::Keys& before = work.before.value().keys;
  std::vector<std::string> settings;
  for (const std::string& setting : options.overrides.set) {
    const std::string key(trimmed(std::string_view(setting).substr(0, setting.find('='))));
    if (!work.keys.contains(key))
      settings.push_back(setting);
    else if (before.contains(key))
      settings.push_back(before.at(key) == work.keys.at(key)
                             ? setting
                             : scenario::concealed_setting(key + '=' + before.at(key)));
  }
  options.overrides.set = std::move(settings);
  options.against.clear();
  if (options.overrides.loss)
    options.overrides.loss = before.contains(kLossKey) ? std::optional(before.at(kLossKey)) : std::nullopt;
  return options;
}

std::string remark_on_accepting(const report::CheckResults& all) {
  const auto is_fix = [](const regression::Change& each) {
    return each.kind == regression::Kind::signature && each.status == regression::Status::better;
  };
  for (const report::CheckResult& check : all.all) {
    if (std::ranges::contains(check.changes, regression::Reason::other_method, &regression::Change::reason))
      return "Run it only with code and settings that you trust.";
    if (checks::storm_in(check.result.outcome) != nullptr)
      return "An update ends no storm, so it may take hours.";
    if (const regression::Change* const worst = regression::most_informative(check.changes);
        worst != nullptr && worst->kind != regression::Kind::signature &&
        std::ranges::any_of(check.changes, is_fix))
      return "What is worse may be the price of the fix.";
  }
  return "";
}

/// Returns the command that adds one scenario to the baseline. A name that --recursive has prefixed with a
/// directory is set explicitly, since the scenario would lose that prefix when checked alone.
std::string command_to_add(const CheckJob& work, CheckOptions options) {
  if (std::exchange(options.is_recursive, false) && work.scenario.name.contains('/'))
    options.overrides.set.push_back("name=" + scenario::toml_string(work.scenario.name));
  options.paths = {work.scenario.file};
  options.against.clear();
  return command_of(options) + " --update";
}

/// Narrows the paths to the scenarios that did not pass. Leaves `options` unchanged if --recursive has
/// prefixed one of their names with a directory, since the narrower command would lose that prefix.
CheckOptions only_undecided(CheckOptions options, const report::CheckResults& checks) {
  std::vector<std::string> files;
  for (const report::CheckResult& check : checks.all) {
    const scenario::Scenario& scenario = check.result.scenario;
    if (check.verdict == verdict::Verdict::pass) continue;
    if (options.is_recursive && scenario.name.contains('/')) return options;
    if (!std::ranges::contains(files, scenario.file)) files.push_back(scenario.file);
  }
  if (files.size() == checks.all.size()) return options;
  options.paths = std::move(files);
  options.is_recursive = false;
  return options;
}

/// A CI job has its base in a temporary directory, which it names by an absolute path. The steps then make a
/// new checkout of the same commit.
std::vector<report::NextStep> steps_to_reproduce(CheckOptions options) {
  if (options.base_commit.empty() || !options.against.starts_with('/'))
    return {{"Reproduce", command_of(options)}};
  const std::filesystem::path inside = options.base_subdirectory;
  std::filesystem::path top = "..";
  for (auto depth = std::ranges::distance(inside); depth > 0; --depth) top /= "..";
  top /= "base-" + options.base_commit.substr(0, 8);
  options.against = inside.empty() ? top : top / inside;
  return {{"Get base", fmt::format("git worktree add --detach {} {}", top.string(), options.base_commit),
           "Then build your program there, too."},
          {"Reproduce", command_of(options)}};
}

}  // namespace

std::string command_of(const CheckOptions& options, std::uint64_t runs) {
  std::string command = program_name() + " check";
  for (const std::string& path : options.paths) command += " " + shell_file(path);
  if (options.is_recursive) command += " --recursive";
  if (!options.baseline.empty()) command += " --baseline " + shell_file(options.baseline);
  if (!options.against.empty()) command += " --against " + shell_word(options.against);
  command += scenario::concealed_options(options.overrides.options());
  if (runs == 0) runs = options.repeat.value_or(0);
  return command + (runs > 0 ? fmt::format(" --repeat {}", runs) : "");
}

std::vector<report::NextStep> next_steps(const std::vector<CheckJob>& all, const report::CheckResults& checks,
                                         const report::Conclusion& conclusion, const CheckOptions& options) {
  std::uint64_t advised = 0;
  std::uint64_t to_accept = 0;
  bool needs_baseline = false;
  bool looks_worse = false;
  bool has_improved = false;
  bool can_update = options.against.empty();
  for (const CheckJob& work : all)
    if (work.before && options.repeat)
      to_accept = std::max<std::uint64_t>({to_accept, *options.repeat, work.before->samples.runs()});
  for (const report::CheckResult& check : checks.all) {
    can_update &= check.is_unfinished || compare::why_no_baseline(check.result).empty();
    advised = std::max(advised, check.advised_runs);
    needs_baseline |= check.advised_runs > 0 && check.needs_larger_baseline;
    has_improved |=
        std::ranges::contains(check.changes, regression::Status::better, &regression::Change::status);
    looks_worse |= regression::verdict_of(check.changes) != verdict::Verdict::pass;
    for (const metrics::Finding& failure :
         checks::evaluate(check.result.scenario, check.result.outcome).failures())
      if (failure.run >= regression::kFirstRuns && !options.repeat)
        to_accept = std::max<std::uint64_t>({to_accept, check.result.outcome.runs, regression::kMaxRuns});
  }
  std::vector<report::NextStep> steps;
  if (conclusion.verdict != verdict::Verdict::pass) steps = steps_to_reproduce(options);
  const CheckOptions undecided = only_undecided(options, checks);
  if (advised > 0 && conclusion.verdict != verdict::Verdict::fail)
    steps.push_back(
        needs_baseline
            ? report::NextStep{"Decide",
                               command_of(
                                   as_in_baseline(undecided, *std::ranges::find(
                                                                 all, false, &CheckJob::is_missing_baseline)),
                                   advised) +
                                   " --update",
                               "Run it with the code and the settings from before the change. Then check "
                               "again without --repeat."}
            : report::NextStep{"Decide", command_of(undecided, advised)});
  if (looks_worse && can_update)
    steps.push_back({"Accept", command_of(options, to_accept) + " --update", remark_on_accepting(checks)});
  else if (has_improved && can_update)
    steps.push_back({"Lock in", command_of(options, to_accept) + " --update",
                     "Commit the new baseline. Until then, losing this improvement would pass."});
  for (const CheckJob& work : all)
    if (work.is_missing_baseline()) steps.push_back({"Add", command_to_add(work, options)});
  return steps;
}

}  // namespace hearsay::cli
