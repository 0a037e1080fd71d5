// `hearsay explain`: why versions were lost, and what would have saved them.

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/arguments.hpp"
#include "cli/commands/commands.hpp"
#include "cli/fit.hpp"
#include "cli/interrupt.hpp"
#include "cli/measure.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "cli/remedies.hpp"
#include "cli/smallest.hpp"
#include "cli/variants.hpp"
#include "cli/worlds.hpp"
#include "report/table.hpp"
#include "runner/at_once.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

using measure::Event;
using scenario::Scenario;

struct ExplainOptions {
  std::string path;
  Overrides overrides;
  std::optional<Version> version;
  Outputs outputs;
};

/// "3, 7 and 12". If there are many, the first ones and the number of others.
std::string some_versions(const std::vector<Version>& versions) {
  constexpr std::size_t kMost = 8;
  if (versions.empty()) return "none";
  const std::size_t shown = versions.size() > kMost ? kMost - 1 : versions.size();
  std::string text =
      fmt::format("{}", fmt::join(versions.begin(), versions.begin() + std::ptrdiff_t(shown), ", "));
  return shown == versions.size() ? text : text + fmt::format(" and {} more", versions.size() - shown);
}

/// Records how one version spreads.
class Witness final : public run::Observer, private measure::EventSink {
 public:
  struct Missed {
    Tick at;
    NodeId from;
    NodeId to;
    Fate fate;     ///< kGoesOn: its receiver was down, or its connection broke
    bool garbled;  ///< it arrived, and its receiver rejected it
  };

  explicit Witness(Version version) : version_(version) {}

  measure::EventSink* events() override { return this; }
  bool interrupted() override { return cli::interrupted(); }

  /// The event in which the last node learned it. Nothing if no node did.
  const std::optional<Event>& last() const { return last_; }

  /// The messages that would have told it to nodes that lack it.
  std::vector<Missed> missed() const {
    std::vector<Missed> all = missed_;
    std::erase_if(all, [this](const Missed& missed) { return holders_.contains(missed.to); });
    return all;
  }

 private:
  bool is_about_it(const Event& event) const {
    return event.version == version_ || std::ranges::find(event.more, version_) != event.more.end();
  }

  void happened(const Event& event) override {
    if (event.kind == Event::Kind::up || event.kind == Event::Kind::down) {
      const auto holder = holders_.find(event.to);
      if (holder != holders_.end() && holder->second != event.life) holders_.erase(holder);  // it was wiped
    }
    if (!is_about_it(event)) return;
    if (event.kind == Event::Kind::learn) {
      holders_[event.to] = event.life;
      last_ = event;
    }
    const bool garbled = event.kind == Event::Kind::send && (event.marks & kGarbled) != 0;
    const bool taken = event.kind == Event::Kind::send && event.fate != kGoesOn;
    if (taken || garbled || event.kind == Event::Kind::fail)
      missed_.push_back({event.at, event.from, event.to, event.fate, garbled});
  }
  void reached(Tick) override {}

  Version version_;
  std::map<NodeId, Life> holders_;
  std::optional<Event> last_;
  std::vector<Missed> missed_;
};

bool has_programs(const Scenario& scenario) { return !scenario.programs.command.empty(); }

std::string node(NodeId id, const Scenario& scenario) {
  if (id != kInitiator) return fmt::format("node {}", id);
  return has_programs(scenario) ? "a client" : "the initiator";
}

std::string why_missed(const Witness::Missed& missed, const Scenario& scenario) {
  if (missed.fate != kGoesOn) return "dropped by " + quote(scenario.faults.at(missed.fate - 1U).name);
  return missed.garbled ? "it arrived corrupted" : "the node was down, or the connection broke";
}

void say_missed(const Scenario& scenario, const std::vector<Witness::Missed>& missed,
                const Outputs& outputs) {
  constexpr std::size_t kMostShown = 10;
  if (missed.empty()) return;
  report::Table table({{"", report::Align::left}, {"", report::Align::left}});
  for (std::size_t i = missed.size() > kMostShown ? missed.size() - kMostShown : 0; i < missed.size(); ++i) {
    table.add({format_duration(missed[i].at),
               fmt::format("{} to {}: {}", node(missed[i].from, scenario), node(missed[i].to, scenario),
                           why_missed(missed[i], scenario))});
  }
  if (missed.size() > kMostShown)
    table.add({"", fmt::format("and {} earlier messages", missed.size() - kMostShown)});
  outputs.say("these messages would have brought the version to more nodes:\n" +
              table.text("  ", outputs.style().width));
}

/// What a program did wrong with a version.
std::string wrong_with(Version version, const measure::Outcome& outcome) {
  if (outcome.programs)
    for (const auto* findings : {&outcome.programs->gone, &outcome.programs->missing})
      for (const measure::Finding& finding : *findings)
        if (finding.version == version) return finding.text;
  return "";
}

void explain_version(const Scenario& scenario, Version version, const ExplainOptions& options) {
  if (static_cast<std::uint64_t>(version) > scenario.publish.versions)
    throw InputError(fmt::format("--version {}: the scenario publishes versions 1 to {}", version,
                                 scenario.publish.versions));
  Witness witness(version);
  const measure::Outcome outcome =
      world_named(has_programs(scenario) ? scenario.world : "sim").run(scenario, witness);
  const auto record = std::ranges::find(outcome.versions, version, &measure::VersionRecord::version);
  if (interrupted()) return;
  options.outputs.say("\n");
  if (record == outcome.versions.end())
    return options.outputs.say_line(fmt::format("no node acknowledged version {}", version));
  const std::string wrong = wrong_with(version, outcome);
  if (scenario.programs.workload == "g-counter")
    return options.outputs.say_line("Hearsay sees only the sums of a counter, and cannot follow a version" +
                                    (wrong.empty() ? "" : "; " + wrong));
  std::string text =
      fmt::format("version {}{} reached {} of {} nodes", version,
                  record->write ? ", or a newer value of its key," : "", record->holding, record->required);
  const std::optional<Event>& last = witness.last();
  if (last && record->holding < record->required && last->at > record->published + scenario.publish.deadline)
    text += " before it counted as lost";
  if (last && (record->holding > 0 || !outcome.programs))
    text += fmt::format("; {} learned it last,{} at {}", node(last->to, scenario),
                        last->from == last->to ? "" : " from " + node(last->from, scenario),
                        format_duration(last->at));
  options.outputs.say_line(text);
  if (!wrong.empty()) options.outputs.say_line(wrong);
  say_missed(scenario, witness.missed(), options.outputs);
}

void say_remedies(const Scenario& scenario, const measure::Outcome& before, const ExplainOptions& options) {
  const std::vector<Version> lost = lost_in(before);
  report::Table table({{"the same run", report::Align::left},
                       {"saves", report::Align::left},
                       {"loses", report::Align::left},
                       {"messages", report::Align::right},
                       {"with other seeds", report::Align::right, 1}});
  const std::vector<page::Remedy> all = remedies(scenario, before, false);
  const std::optional<double> usual = usual_rate(scenario);
  if (all.empty()) return;
  const auto share = [](const std::optional<double>& rate) -> std::string {
    if (!rate) return "-";
    return *rate == 1 || *rate == 0 ? fmt::format("{:.0f}% commit", 100 * *rate)
                                    : fmt::format("~{:.3g}% commit", std::min(100 * *rate, 99.9));
  };
  const auto count = [](const std::vector<Version>& some) {
    return some.empty() ? "-" : fmt::to_string(some.size());
  };
  table.add({"as it is", "-", "-", "", share(usual)});
  for (const page::Remedy& remedy : all)
    table.add({remedy.with, remedy.saves.size() == lost.size() ? "all" : count(remedy.saves),
               count(remedy.loses), fmt::format("{:+}%", std::lround(100 * (remedy.messages - 1))),
               share(remedy.usual)});
  options.outputs.say("\n" + table.text("", options.outputs.style().width));
  if (std::ranges::find(all, kPushPull, &page::Remedy::with) != all.end())
    options.outputs.say_line(
        "push-pull also sends messages when nothing is new, so it costs more if you publish less often");
}

struct Looked {
  std::uint64_t seeds = 0;
  std::optional<std::uint64_t> loses = {};  ///< a seed that loses versions
};

Looked look_in_simulation(Scenario scenario) {
  constexpr std::uint64_t kMostSeeds = 1'000;
  constexpr std::uint64_t kMostMessages = 20'000'000;
  Looked looked;
  std::uint64_t messages = 0;
  while (looked.seeds + 1 < kMostSeeds && messages < kMostMessages && !interrupted()) {
    ++scenario.seed;
    const measure::Outcome outcome = run_again(scenario);
    messages += outcome.messages.sent;
    if (!lost_in(outcome).empty()) return {looked.seeds, scenario.seed};
    ++looked.seeds;
  }
  return looked;
}

Looked look_in_programs(Scenario scenario) {
  constexpr std::uint32_t kSeeds = 20;
  ++scenario.seed;
  const auto outcome = measure(scenario, kSeeds, runner::processors(), true);
  if (!outcome) return {};
  const auto lost = std::ranges::find(outcome->versions, measure::End::lost, &measure::VersionRecord::end);
  if (lost == outcome->versions.end()) return {kSeeds};
  return {lost->run, scenario.seed + lost->run};
}

/// Looks for another seed that loses a version, and says which one does.
std::string where_any_is_lost(const Scenario& scenario, const ExplainOptions& options) {
  const Looked looked = has_programs(scenario) ? look_in_programs(scenario) : look_in_simulation(scenario);
  if (!looked.loses) return fmt::format("the next {} seeds lose none either\n", looked.seeds);
  Overrides with_seed = options.overrides;
  with_seed.seed = looked.loses;
  return fmt::format("seed {} loses some: {} explain {}{}\n", *looked.loses, program_name(),
                     shell_file(options.path), with_seed.options());
}

/// Says how a live run differs from the simulation. All other explanations are about the simulation.
void compare_with_live(const Scenario& scenario, const std::vector<Version>& lost, const Outputs& outputs) {
  const auto outcome = measure(scenario, 1, 1, false);
  if (!outcome) return;
  const std::vector<Version> live = lost_in(*outcome);
  outputs.say_line(
      live == lost
          ? fmt::format("the {} run and the simulation lost the same versions", scenario.world)
          : fmt::format("the {} run lost these versions: {}; the rest of this text is about the simulation",
                        scenario.world, some_versions(live)));
}

/// Reports expectations that fail although no version is lost. Returns whether there are any.
bool say_failing(const Scenario& scenario, measure::Outcome outcome, const Outputs& outputs) {
  outcome.facts = verdict::facts_of(scenario, outcome);
  bool any = false;
  for (const verdict::Judged& judged : verdict::judge(scenario, outcome).expectations) {
    if (judged.verdict != verdict::Verdict::fail) continue;
    outputs.say_line(fmt::format("no version is lost, but {} fails: {}", judged.that, judged.why));
    any = true;
  }
  return any;
}

int explain(const ExplainOptions& options) {
  std::vector<Scenario> scenarios = load({options.path}, options.overrides);
  if (scenarios.size() != 1) throw InputError(options.path + ": explain takes one scenario");
  const Scenario& scenario = scenarios.front();
  options.outputs.check(scenario.files);
  catch_interrupts();
  options.outputs.say_line(fmt::format("{}: seed {}, {} nodes, {} versions", options.path, scenario.seed,
                                       scenario.cluster.nodes, scenario.publish.versions));
  if (!has_programs(scenario))
    runs_that_fit(scenario, 1, {.with_events = options.version.has_value(), .quiet = false});
  const measure::Outcome before = run_again(scenario);
  const std::vector<Version> lost = lost_in(before);
  const bool has_real_time = has_programs(scenario) && before.lag;
  if (!has_programs(scenario) && scenario.world != "sim") compare_with_live(scenario, lost, options.outputs);
  if (interrupted()) return kInterrupted;
  if (!lost.empty())
    options.outputs.say_line(fmt::format("{} of {} versions {} lost: {}", lost.size(), before.versions.size(),
                                         lost.size() == 1 ? "is" : "are", some_versions(lost)));
  else if (const auto flaw = flaw_of(before))
    options.outputs.say_line("no version is lost, but " + flaw->text);
  else if (has_real_time)
    options.outputs.say_line("no version is lost");
  else if (!say_failing(scenario, before, options.outputs))
    options.outputs.say("no version is lost; " + where_any_is_lost(scenario, options));
  if (!lost.empty() && before.programs && !before.programs->crashes.empty())
    options.outputs.say_line(before.programs->crashes.front().text);
  if (has_real_time)
    options.outputs.say_line("in real time no run repeats exactly: some differences are only chance");
  if (options.version) explain_version(scenario, *options.version, options);
  if (!lost.empty()) say_remedies(scenario, before, options);
  return interrupted() ? kInterrupted : kPass;
}

}  // namespace

void add_explain(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ExplainOptions>();
  CLI::App& command =
      *app.add_subcommand("explain", "Tell why versions were lost, and what would have saved them");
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
