#include "cli/runs/check_advice.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "cli/input/variants.hpp"
#include "programs/checks/judge.hpp"
#include "results/regression/unpaired_test.hpp"
#include "results/report/layout.hpp"
#include "scenario/given_secrets.hpp"

namespace hearsay::cli {
namespace {

using questions::Comparison;

/// Gives each option that has changed a key its value from the baseline.
CheckOptions as_in_baseline(CheckOptions options, const Comparison& work) {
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
  if (options.overrides.loss)
    options.overrides.loss = before.contains(kLossKey) ? std::optional(before.at(kLossKey)) : std::nullopt;
  return options;
}

}  // namespace

std::string command_of(const CheckOptions& options, std::uint64_t runs) {
  std::string command = program_name() + " check";
  for (const std::string& path : options.paths) command += " " + shell_file(path);
  if (options.is_recursive) command += " --recursive";
  if (!options.baseline.empty()) command += " --baseline " + shell_file(options.baseline);
  if (!options.against.empty()) command += " --against " + shell_word(options.against);
  command += options.overrides.options();
  if (runs == 0) runs = options.repeat.value_or(0);
  return command + (runs > 0 ? fmt::format(" --repeat {}", runs) : "");
}

std::string command_to_show(const Comparison& work, const CheckOptions& options) {
  Overrides alone = options.overrides;
  alone.world = work.scenario.programs.command.empty() ? std::optional(work.scenario.world) : std::nullopt;
  alone.seed.reset();
  alone.set.insert(alone.set.end(), work.set.begin(), work.set.end());
  return program_name() + " run " + shell_file(work.scenario.file) + alone.options(true) + " --repeat 1";
}

std::string steps_to_settle(const std::vector<Comparison>& all, const report::Checks& checks,
                            const report::Conclusion& conclusion, const CheckOptions& options) {
  std::uint64_t advised = 0;
  std::uint64_t to_accept = 0;
  bool needs_baseline = false;
  bool looks_worse = false;
  for (const Comparison& work : all)
    if (work.before && options.repeat)
      to_accept = std::max<std::uint64_t>({to_accept, *options.repeat, work.before->figures.runs()});
  for (const report::Check& check : checks.all) {
    advised = std::max(advised, check.advised_runs);
    needs_baseline |= check.advised_runs > 0 && check.needs_larger_baseline;
    looks_worse |= report::most_telling(check.changes) != nullptr;
    for (const measure::Finding& failure :
         checks::judge(check.result.scenario, check.result.outcome).failures())
      if (failure.run >= regression::kFirstRuns && !options.repeat)
        to_accept = std::max<std::uint64_t>({to_accept, check.result.outcome.runs, regression::kMostRuns});
  }
  const report::TextStyle style = options.outputs.style();
  std::string text;
  if (advised > 0 && conclusion.verdict != verdict::Verdict::fail) {
    text = report::next_step("Decide",
                             needs_baseline
                                 ? command_of(as_in_baseline(options, all.front()), advised) + " --update"
                                 : command_of(options, advised),
                             style);
    if (needs_baseline)
      text += report::remark_on_step(
          "Run it with the code and the settings from before the change. Then check again without --repeat.",
          style);
  }
  if (looks_worse && options.against.empty())
    text += report::next_step("Accept", command_of(options, to_accept) + " --update", style);
  return text;
}

}  // namespace hearsay::cli
