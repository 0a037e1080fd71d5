// `hearsay try`: which faults a user's program survives, in some seconds.

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/interrupt.hpp"
#include "cli/ladder.hpp"
#include "cli/load.hpp"
#include "cli/measure.hpp"
#include "cli/print.hpp"
#include "cli/progress.hpp"
#include "cli/shell_command.hpp"
#include "cli/smallest.hpp"
#include "host/guard.hpp"
#include "programs/programs.hpp"
#include "report/table.hpp"
#include "runner/at_once.hpp"

namespace hearsay::cli {
namespace {

constexpr Duration kToShrink = 15 * kSecond;

struct TryOptions {
  bool crash = false;
  std::uint64_t seed = 1;
  std::optional<Duration> time;  // to look for failures
  std::vector<std::string> command;
};

/// The command for the shell.
std::string command_of(const std::vector<std::string>& words) {
  if (words.empty()) throw InputError("which program? For example: hearsay try ./my-node");
  if (words[0].starts_with('-'))
    throw InputError(fmt::format("try: there is no option {}; --help lists all options", quote(words[0])));
  return checked_command(joined_command(words));
}

std::string held(const measure::Outcome& outcome) {
  const measure::Summary summary = measure::summarize(outcome);
  std::string text = fmt::format("all {} versions on all nodes", summary.published);
  if (const auto median = measure::latency(summary, 0.5))
    text +=
        ", half of them within " + format_duration(std::max<Duration>(*median / 1000 * 1000, kMillisecond));
  return text;
}

/// A warning if a run without faults sent far more messages than five nodes need. Else empty.
std::string waste(const measure::Outcome& calm) {
  constexpr std::uint64_t kMany = 200;  // ten on each link
  const std::uint64_t each = calm.messages.sent / std::max<std::size_t>(calm.versions.size(), 1);
  if (each < kMany) return "";
  return fmt::format(
      "but that took {} messages for each version: do nodes send on versions that they already know?", each);
}

/// What the program did wrong first.
std::string failed(const measure::Programs& programs, const verdict::Judgement& judgement) {
  for (const auto* findings : {&programs.crashes, &programs.gone, &programs.missing}) {
    if (findings->empty()) continue;
    std::set<std::string_view> different;
    for (const measure::Finding& finding : *findings) different.insert(finding.text);
    const std::size_t more = different.size() - 1;
    return findings->front().text + (more == 0 ? "" : fmt::format("; {} more like this", more));
  }
  for (const verdict::Judged& judged : judgement.expectations)
    if (judged.verdict != verdict::Verdict::pass) return judged.why;
  return judgement.reasons.empty() ? "" : judgement.reasons.front();
}

/// How long a version may take. A program that gossips rarely needs more time when messages are dropped.
Duration patience_for(const measure::Outcome& calm) {
  const auto slowest = measure::latency(measure::summarize(calm), 1);
  return std::clamp<Duration>(4 * slowest.value_or(0) / kSecond * kSecond, kPatience, 4 * kPatience);
}

/// Tests a program in one scenario after the other, and prints the results.
class ProgramTrial {
 public:
  ProgramTrial(const TryOptions& options, std::string command, std::string workload)
      : options_(options), command_(std::move(command)), workload_(std::move(workload)) {}

  /// Runs each scenario once, but only the first one if the program fails even there. Returns false if
  /// interrupted.
  bool climb() {
    const std::vector<Rung> rungs = ladder(options_.crash, options_.seed);
    const auto calm = run({scenario_on(rungs.front().name, options_.seed)}).front();
    if (!calm) return false;
    if (first_) return true;
    if (const std::string warning = waste(*calm); !warning.empty()) tell("!", "", warning);
    patience_ = patience_for(*calm);
    const std::size_t at_once = has_time_ ? runner::processors() : 1;
    for (std::size_t next = 1; next < rungs.size();) {
      std::vector<scenario::Scenario> scenarios;
      while (next < rungs.size() && scenarios.size() < at_once)
        scenarios.push_back(scenario_on(rungs[next++].name, options_.seed));
      const auto outcomes = run(scenarios);
      if (std::ranges::any_of(outcomes, [](const auto& outcome) { return !outcome; })) return false;
    }
    return true;
  }

  /// Repeats the scenarios that the program survived, under other seeds, as long as there is time. Every
  /// second run has a new mixture of faults. Returns false if interrupted.
  bool search() {
    while (!withstood_.empty() && has_time_ && !is_over()) {
      const std::vector<scenario::Scenario> scenarios = next_round();
      const std::vector<std::optional<measure::Outcome>> outcomes = search_in(scenarios);
      if (interrupted()) return false;
      for (std::size_t i = 0; i < scenarios.size(); ++i) {
        if (!outcomes[i]) continue;
        ++runs_;
        const verdict::Judgement judgement = verdict::judge(scenarios[i], *outcomes[i]);
        if (judgement.verdict == verdict::Verdict::pass) untested_.erase(scenarios[i].name);
        if (withstood_.contains(scenarios[i].name) && note_failure(scenarios[i], *outcomes[i], judgement))
          withstood_.erase(scenarios[i].name);
      }
    }
    return true;
  }

  /// In virtual time it takes some seconds to find the smallest run that fails in the same way.
  void tell_story() const {
    const std::optional<Smallest> found = has_time_ && first_ ? smallest(*first_, kToShrink) : std::nullopt;
    if (!found) return;
    print(fmt::format("\nthe smallest run that fails like \"{}\":\n", first_->name));
    for (const std::string& line : found->story) print("  " + line + '\n');
  }

  int conclude() const {
    const std::string runs = has_time_ ? fmt::format(" in {} runs", runs_) : "";
    if (!first_) {
      if (workload_ == "g-counter")
        print("\nIf it uses seq-kv: Hearsay never returns old values from it, but Maelstrom does.");
      const std::string untested =
          untested_.empty() ? "" : fmt::format(", but not all was tested: {}", fmt::join(untested_, ", "));
      print(fmt::format("\nNo failure was found{}{}.{}\n", runs, untested,
                        options_.crash ? "" : " To kill nodes as well, add --crash."));
      return untested_.empty() ? kPass : kInconclusive;
    }
    const std::string seed = first_->seed == 1 ? "" : fmt::format(" --seed {}", first_->seed);
    const std::string deadline = first_->publish.deadline == kPatience
                                     ? ""
                                     : " --set publish.deadline=" + format_duration(first_->publish.deadline);
    print(fmt::format("\nto repeat: {} init --node {} --with {}{}{} - > try.toml && {} run try.toml{}\n",
                      program_name(), shell_word(command_), shell_word(first_->name),
                      options_.crash && first_->name == kMixed ? " --crash" : "", seed, program_name(),
                      deadline));
    return kFailed;
  }

 private:
  bool is_over() const { return std::chrono::steady_clock::now() >= end_; }

  scenario::Scenario scenario_on(std::string_view name, std::uint64_t seed) const {
    const std::vector<Rung> rungs = ladder(options_.crash, seed);
    const Rung& rung = *std::ranges::find(rungs, name, &Rung::name);
    return load_text(scenario_of(rung, command_, workload_, seed, patience_), std::string(name), {});
  }

  std::vector<scenario::Scenario> next_round() {
    std::vector<scenario::Scenario> scenarios;
    const auto mixed = withstood_.find(kMixed);
    for (auto& [name, seed] : withstood_) {
      if (name != kMixed) scenarios.push_back(scenario_on(name, ++seed));
      if (mixed != withstood_.end()) scenarios.push_back(scenario_on(kMixed, ++mixed->second));
    }
    return scenarios;
  }

  /// Runs the scenarios in parallel, as long as there is time. Leaves out a run that needs real time.
  std::vector<std::optional<measure::Outcome>> search_in(
      const std::vector<scenario::Scenario>& scenarios) const {
    const auto left = std::chrono::duration<double>(end_ - std::chrono::steady_clock::now()).count();
    ProgressLine line(true);
    line.say(fmt::format("{} runs done, now with other seeds, {} left", runs_, in_words(left)));
    std::vector<std::optional<measure::Outcome>> outcomes(scenarios.size());
    runner::for_each_at_once(scenarios.size(), 1, [&](std::size_t i) {
      if (is_over()) return;
      try {
        outcomes[i] = measure(scenarios[i], 1, 1, true);
      } catch (const CannotRun&) {
        outcomes[i].reset();
      }
    });
    return outcomes;
  }

  std::vector<std::optional<measure::Outcome>> run_at_once(
      const std::vector<scenario::Scenario>& scenarios) const {
    std::string names;
    for (const scenario::Scenario& scenario : scenarios) names += (names.empty() ? "" : ", ") + scenario.name;
    ProgressLine line(true);
    const std::uint64_t left = ladder(options_.crash, options_.seed).size() - runs_;
    line.say("trying " + names +
             (runs_ == 0 ? "" : "; this list takes " + stopwatch_.time_for(left, runs_) + " more"));
    std::vector<std::optional<measure::Outcome>> outcomes(scenarios.size());
    runner::for_each_at_once(scenarios.size(), 1,
                             [&](std::size_t i) { outcomes[i] = measure(scenarios[i], 1, 1, true); });
    return outcomes;
  }

  /// Runs the scenarios in parallel, and prints the result of each that was not interrupted.
  std::vector<std::optional<measure::Outcome>> run(const std::vector<scenario::Scenario>& scenarios) {
    std::vector<std::optional<measure::Outcome>> outcomes = run_at_once(scenarios);
    for (std::size_t i = 0; i < scenarios.size(); ++i) {
      if (!outcomes[i]) continue;
      ++runs_;
      has_time_ = !outcomes[i]->lag;  // in real time each run takes seconds
      const verdict::Judgement judgement = verdict::judge(scenarios[i], *outcomes[i]);
      if (judgement.verdict == verdict::Verdict::pass)
        tell("✓", scenarios[i].name, held(*outcomes[i]));
      else if (!note_failure(scenarios[i], *outcomes[i], judgement))
        tell("–", scenarios[i].name,
             outcomes[i]->messages.sent == 0 ? "nothing to break: nodes sent each other no messages"
                                             : "not tested: " + failed(*outcomes[i]->programs, judgement));
      if (judgement.verdict == verdict::Verdict::inconclusive && outcomes[i]->messages.sent > 0)
        untested_.insert(scenarios[i].name);
      if (judgement.verdict != verdict::Verdict::fail) withstood_[scenarios[i].name] = scenarios[i].seed;
    }
    return outcomes;
  }

  /// Returns whether the run failed.
  bool note_failure(const scenario::Scenario& scenario, const measure::Outcome& outcome,
                    const verdict::Judgement& judgement) {
    if (judgement.verdict != verdict::Verdict::fail) return false;
    const std::string seed =
        scenario.seed == options_.seed ? "" : fmt::format("with seed {}: ", scenario.seed);
    tell("✗", scenario.name, seed + failed(*outcome.programs, judgement));
    if (!first_) first_ = scenario;
    return true;
  }

  static void tell(std::string_view sign, std::string_view name, const std::string& what) {
    print(fmt::format("  {}  {:<14}{}\n", sign, name, report::wrapped(what, 19, columns_of(1))));
  }

  const TryOptions& options_;
  std::string command_;
  std::string workload_;
  Duration patience_ = kPatience;
  std::map<std::string, std::uint64_t, std::less<>> withstood_;  // survived scenarios, with their last seeds
  std::set<std::string> untested_;                               // those without a verdict so far
  std::optional<scenario::Scenario> first_;                      // the first scenario that failed
  Stopwatch stopwatch_;
  std::uint64_t runs_ = 0;
  bool has_time_ = false;  // for further runs
  std::chrono::steady_clock::time_point end_ =
      std::chrono::steady_clock::now() + std::chrono::microseconds(options_.time.value_or(10 * kSecond));
};

int try_program(const TryOptions& options) {
  const std::string command = command_of(options.command);
  host::be_guarded();
  catch_interrupts();
  const programs::Found found = programs::try_out(command);
  if (found.workload.empty()) throw CannotRun(found.why_not + why_it_may_not_start(command));
  const std::string heading = fmt::format("{}: a program for Maelstrom's \"{}\"", command, found.workload);
  print(report::wrapped(heading, 2, columns_of(1)) + "\n\n");
  ProgramTrial trial(options, command, found.workload);
  if (!trial.climb() || !trial.search()) return kInterrupted;
  trial.tell_story();
  return trial.conclude();
}

}  // namespace

void add_try(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<TryOptions>();
  CLI::App& command = *app.add_subcommand(
      "try", "Test your own program: run it as five nodes under faults, and say what it does wrong");
  command.add_flag("--crash", options->crash,
                   "Also kill nodes and start them again: for programs that write to disk");
  command.add_option("--seed", options->seed, "Another seed drops other messages, and mixes other faults")
      ->capture_default_str();
  add_duration(command, "--for", options->time,
               "Test for this long, with a new seed each time; default: 10s");
  command.footer(
      "Write the program and its arguments after the options: hearsay try ./my-node. The program must speak "
      "Maelstrom's protocol, which is JSON lines on standard input and output, and solve broadcast, g-set or "
      "g-counter. About 20 s after the last fault, all nodes must have all versions.");
  command.prefix_command();  // the words after the program are its own arguments
  command.callback([options, &command, &exit_code] {
    options->command = command.remaining();
    exit_code = try_program(*options);
  });
}

}  // namespace hearsay::cli
