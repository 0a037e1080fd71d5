// `hearsay explain`: shows why versions were lost, and which changes would have prevented that.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/output.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "report/layout.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "scenario/given_secrets.hpp"
#include "triage/explain.hpp"
#include "triage/suggestions.hpp"
#include "workload/kinds.hpp"

namespace hearsay::cli {
namespace {

using scenario::Scenario;

struct ExplainOptions {
  std::string path;
  Overrides overrides;
  std::optional<Version> version;
  Outputs outputs;
};

/// Formats a list such as "3, 7, 12". A long list is cut short, and ends with the number of omitted versions.
std::string some_versions(const std::vector<Version>& versions) {
  constexpr std::size_t kMax = 8;
  if (versions.empty()) return "none";
  const std::size_t shown = versions.size() > kMax ? kMax - 1 : versions.size();
  std::string text =
      fmt::format("{}", fmt::join(versions.begin(), versions.begin() + std::ptrdiff_t(shown), ", "));
  return shown == versions.size() ? text : text + fmt::format(" and {} more", versions.size() - shown);
}

bool has_programs(const Scenario& scenario) { return !scenario.programs.command.empty(); }

std::string node(NodeId id, const Scenario& scenario) {
  if (id != kInitiator) return fmt::format("node {}", id);
  return has_programs(scenario) ? "a client" : "the initiator";
}

std::string why_missed(const triage::MissedMessage& missed, const Scenario& scenario) {
  if (missed.dropped_by != kNoFault)
    return "dropped by " + quote(scenario.faults.at(missed.dropped_by - 1U).name);
  return missed.garbled ? "it arrived corrupted" : "the node was down, or the connection broke";
}

void say_missed(const Scenario& scenario, const std::vector<triage::MissedMessage>& missed,
                const Outputs& outputs) {
  constexpr std::size_t kMaxShown = 10;
  if (missed.empty()) return;
  report::Table table({{"", report::Align::left}, {"", report::Align::left}});
  for (std::size_t i = missed.size() > kMaxShown ? missed.size() - kMaxShown : 0; i < missed.size(); ++i) {
    table.add({format_duration(missed[i].at),
               fmt::format("{} to {}: {}", node(missed[i].from, scenario), node(missed[i].to, scenario),
                           why_missed(missed[i], scenario))});
  }
  if (missed.size() > kMaxShown)
    table.add({"", fmt::format("and {} earlier messages", missed.size() - kMaxShown)});
  outputs.say(fmt::format("these messages would have brought the {} to more nodes:\n",
                          report::noun_for_versions(scenario)) +
              table.text("  ", outputs.style().width));
}

void say_followed(const Scenario& scenario, const triage::VersionSpread& followed,
                  const ExplainOptions& options) {
  const auto& [version, record, last, wrong, missed] = followed;
  options.outputs.say("\n");
  if (!record) return options.outputs.say_line(fmt::format("no node acknowledged write {}", version));
  if (workload::kind_named(scenario.programs.workload).is_sum())
    return options.outputs.say_line("Hearsay sees only the sums of a counter, and cannot follow a write" +
                                    (wrong.empty() ? "" : "; " + wrong));
  std::string text =
      fmt::format("{} {}{} reached {} of {} nodes", report::noun_for_versions(scenario), version,
                  record->write ? ", or a newer value of its key," : "", record->holding, record->required);
  if (last && record->holding < record->required && last->at > record->published + scenario.publish.deadline)
    text += " by its deadline";
  if (last && (record->holding > 0 || !has_programs(scenario)))
    text += fmt::format("; {} learned it last,{} at {}", node(last->to, scenario),
                        last->from == last->to ? "" : " from " + node(last->from, scenario),
                        format_duration(last->at));
  options.outputs.say_line(text);
  if (!wrong.empty()) options.outputs.say_line(wrong);
  say_missed(scenario, missed, options.outputs);
}

void print_suggestions(const triage::Explanation& found, const ExplainOptions& options) {
  report::Table table({{"the same run", report::Align::left},
                       {"saves", report::Align::left},
                       {"loses", report::Align::left},
                       {"messages", report::Align::right},
                       {"with other seeds", report::Align::right, 1}});
  const std::vector<page::Suggestion>& all = found.suggestions;
  if (all.empty()) return;
  const auto share = [](const std::optional<double>& rate) -> std::string {
    if (!rate) return "-";
    return (*rate == 1 || *rate == 0 ? "" : "~") + rounded_share(*rate) + " commit";
  };
  const auto count = [](const std::vector<Version>& some) {
    return some.empty() ? "-" : fmt::to_string(some.size());
  };
  table.add({"as it is", "-", "-", "", share(found.usual)});
  for (const page::Suggestion& suggestion : all)
    table.add({suggestion.with,
               suggestion.saves.size() == found.lost.size() ? "all" : count(suggestion.saves),
               count(suggestion.loses), fmt::format("{:+}%", std::lround(100 * (suggestion.messages - 1))),
               share(suggestion.usual)});
  options.outputs.say("\n" + table.text("", options.outputs.style().width));
  if (std::ranges::contains(all, triage::kPushPull, &page::Suggestion::with))
    options.outputs.say_line(
        "push-pull also sends messages when nothing is new, so it costs more if you publish less often");
}

std::string where_any_fails(const triage::OtherSeeds& seed_trials, bool has_versions, std::string_view noun,
                            const ExplainOptions& options) {
  if (!seed_trials.loses)
    return has_versions
               ? fmt::format("no {} is lost; the next {} seeds lose none either\n", noun, seed_trials.seeds)
               : fmt::format("nothing goes wrong; in the next {} seeds, too, membership converges\n",
                             seed_trials.seeds);
  Overrides with_seed = options.overrides;
  with_seed.seed = seed_trials.loses;
  return fmt::format("{}: {} explain {}{}\n",
                     has_versions ? fmt::format("no {} is lost; seed {} loses some", noun, *seed_trials.loses)
                                  : fmt::format("nothing goes wrong, but with seed {}", *seed_trials.loses),
                     program_name(), shell_file(options.path),
                     scenario::concealed_options(with_seed.options()));
}

/// Prints whether the live run lost the same versions as the simulation. The rest of the output is about the
/// simulation.
void say_live(const Scenario& scenario, const std::vector<Version>& live, const std::vector<Version>& lost,
              const Outputs& outputs) {
  outputs.say_line(
      live == lost
          ? fmt::format("the {} run and the simulation lost the same versions", scenario.world)
          : fmt::format("the {} run lost these versions: {}; the rest of this text is about the simulation",
                        scenario.world, some_versions(live)));
}

void say_cause(const triage::FailureCause& cause, const Outputs& outputs) {
  const auto any_of = [](const std::vector<std::string>& faults) {
    return listed(std::vector<std::string_view>(faults.begin(), faults.end()), "or");
  };
  if (!cause.needs.empty())
    outputs.say_line(fmt::format("without {}, the run does not fail like this", any_of(cause.needs)));
  if (!cause.spares.empty()) outputs.say_line(fmt::format("without {}, it still does", any_of(cause.spares)));
  if (!cause.timeline.empty()) outputs.say(fmt::format("\n{}\n", fmt::join(cause.timeline, "\n")));
}

void say_failures(const triage::Explanation& found, const Scenario& scenario, const ExplainOptions& options) {
  const std::string_view noun = report::noun_for_versions(scenario);
  const Outputs& outputs = options.outputs;
  const bool all_arrive = found.lost.empty() && found.versions > 0;
  const auto say_fate = [&](const std::vector<Version>& versions, const std::string& fate) {
    if (versions.empty()) return;
    outputs.say_line(found.versions == 1
                         ? fmt::format("the only {} is {}", noun, fate)
                         : fmt::format("{} of {} {} {}: {}", versions.size(),
                                       format_count(found.versions, noun),
                                       versions.size() == 1 ? "is" : "are", fate, some_versions(versions)));
  };
  std::vector<Version> absent;
  std::ranges::set_difference(found.lost, found.late, std::back_inserter(absent));
  say_fate(absent, "lost");
  say_fate(found.late,
           "on all nodes only after the deadline of " + format_duration(scenario.publish.deadline));
  if (found.other_seeds)
    outputs.say(where_any_fails(*found.other_seeds, all_arrive, noun, options));
  else if (found.lost.empty() && found.failures.empty())
    outputs.say_line(all_arrive ? fmt::format("no {} is lost", noun) : "nothing goes wrong");
  for (const verdict::Failure& failure : found.failures)
    outputs.say_line((all_arrive ? fmt::format("no {} is lost, but ", noun) : "") + failure.text());
  if (found.cause) say_cause(*found.cause, outputs);
  if (found.has_real_time)
    outputs.say_line("in real time no run reproduces exactly: some differences are random");
}

int explain(const ExplainOptions& options) {
  std::vector<Scenario> scenarios = load({options.path}, options.overrides);
  if (scenarios.size() != 1) throw InputError(options.path + ": explain takes one scenario");
  const Scenario& scenario = scenarios.front();
  if (options.version && static_cast<std::uint64_t>(*options.version) > scenario.publish.versions)
    throw InputError(fmt::format("--version {}: the scenario publishes versions 1 to {}", *options.version,
                                 scenario.publish.versions));
  options.outputs.check(files_needed_by(scenario));
  runner::catch_interrupts();
  options.outputs.say_line(
      fmt::format("{}: seed {}, {} nodes, {}", options.path, scenario.seed, scenario.cluster.nodes,
                  format_count(scenario.publish.versions, report::noun_for_versions(scenario))));
  runner::LocalRunner local(runner::processors(), progress_line());
  const auto found = triage::explain(local, scenario, options.version, progress_line());
  if (!found) return kInterrupted;
  if (found->lost_live) say_live(scenario, *found->lost_live, found->lost, options.outputs);
  say_failures(*found, scenario, options);
  if (found->followed) say_followed(scenario, *found->followed, options);
  print_suggestions(*found, options);
  return runner::interrupted() ? kInterrupted : kPass;
}

}  // namespace

void add_explain(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ExplainOptions>();
  CLI::App& command = *app.add_subcommand(
      "explain",
      "Explain why versions or writes were lost or an expectation fails, and what would have helped");
  command.add_option("scenario", options->path, "A scenario file")->type_name("FILE")->required();
  command
      .add_option("--version", options->version,
                  "Follow this version: which node got it last, and which messages were dropped")
      ->check(CLI::Range(Version{1}, kMaxVersion));
  options->overrides.add_simulated_to(command);
  options->overrides.add_loss_to(command);
  command.callback([options, &exit_code] { exit_code = explain(*options); });
}

}  // namespace hearsay::cli
