// The phases of a run: the cluster forms, clients work under faults, the faults end, a quiet time passes, and
// a last read decides. The run ends early once all is well and no fault is to come.

#include "programs/servers/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "faults/heal.hpp"
#include "faults/kinds.hpp"
#include "programs/servers/server_world.hpp"
#include "programs/time_modes.hpp"
#include "programs/transcript.hpp"
#include "run/finish.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {
namespace {

/// Real servers repair slowly: some try a lost peer only every 30 s, and only by chance.
constexpr Duration kQuietOfServers = 180 * kSecond;

class ServersRun {
 public:
  ServersRun(const scenario::Scenario& scenario, run::Observer& observer)
      : scenario_(scenario),
        observer_(observer),
        last_(scenario::last_deadline(scenario)),
        world_(scenario, observer) {
    if (const std::optional<faults::Outage> outage = faults::outage(scenario))
      calm_since_ = std::min(outage->heals, last_);
    const bool never_ends = std::ranges::any_of(scenario.faults, faults::has_no_end);
    lasts_until_ =
        std::max(never_ends && world_.members() != nullptr ? last_ : calm_since_, scenario.run.length);
    if (never_ends ||
        std::ranges::any_of(scenario.faults, [](const auto& fault) { return fault.window.every != 0; }))
      calm_since_ = last_;
  }

  measure::Outcome run() {
    try {
      form();
      if (goes_on()) world_.begin();
      step_until(last_, [this] {
        return world_.is_calm_until(last_) ? std::max(lasts_until_, settles(true)) : kNever;
      });
      if (goes_on()) recover();
      if (goes_on()) ask_last();
    } catch (const host::Abandoned&) {
      interrupted_ = true;
    }
    if (goes_on() && world_.versions() != nullptr && world_.found().crashes.empty())
      why_nothing_ = world_.versions()->why_nothing();
    const bool is_wrong = !why_nothing_.empty() && scenario_.faults.empty();
    measure::Outcome outcome = world_.finish(interrupted_, goes_on(), std::min(calm_since_, world_.now()));
    if (is_wrong) throw CannotRun(why_nothing_);
    return outcome;
  }

  /// Whether no write was acknowledged, or no read showed anything.
  bool saw_nothing() const { return !why_nothing_.empty(); }

 private:
  bool goes_on() { return !interrupted_ && !floods_ && !world_.found().cut_short; }

  /// Goes on until `end`, or until the time that `may_end` returns.
  void step_until(Tick end, auto may_end) {
    for (Tick until = 0; goes_on() && (until = std::min(end, may_end())) > world_.now();) {
      world_.step(until);
      watch();
    }
  }

  void watch() {
    if (const std::optional<std::uint64_t>& budget = scenario_.clients.budget)
      world_.found().cut_short = world_.found().work > *budget;
    watch_for_flood();
    interrupted_ = observer_.interrupted();
    const auto real = std::chrono::steady_clock::now();
    if (real < next_progress_) return;
    next_progress_ = real + std::chrono::milliseconds(100);
    observer_.progress(
        run::progress_of(world_.ledger(), world_.machines().has_begun() ? world_.now() : 0, last_));
  }

  /// Nodes that answer each message with several others soon send more than any machine can carry.
  void watch_for_flood() {
    constexpr std::uint64_t kMostOnTheirWay = 200'000;
    const std::uint64_t on_their_way = world_.ledger().messages().in_flight;
    if (on_their_way <= kMostOnTheirWay) return;
    note(fmt::format("the nodes flood each other: {} messages are on their way at {}", on_their_way,
                     workload::shown_time(world_.now())),
         workload::kFlood, kInitiator);
    floods_ = true;
  }

  // ---- The cluster forms.

  Tick forms() {
    const VersionClients* versions = world_.versions();
    const Members* members = world_.members();
    if (versions != nullptr) refuse_an_end("read", versions->lookout());
    if (members != nullptr) refuse_an_end("members", members->lookout());
    if (!world_.start().is_set_up() || (members != nullptr && !members->beliefs().all_see_all()))
      return kNever;
    return versions == nullptr ? 0 : versions->may_begin();
  }

  static void refuse_an_end(std::string_view key, const Lookout& lookout) {
    if (lookout.saw_an_end())
      throw CannotRun(
          fmt::format("the answer to {} in [nodes] has ended, so it cannot be followed; to ask again and "
                      "again, add every = \"500ms\"",
                      quote(key)));
  }

  void form() {
    const Duration within = scenario_.programs.start_within;
    world_.start_all();
    step_until(ServerWorld::kStartsWithin + within, [this] { return forms(); });
    if (!goes_on() || forms() <= world_.now()) return;
    const Start& start = world_.start();
    const std::string outside = world_.outside();
    for (NodeId node = 0; node < world_.machines().nodes(); ++node)
      if (!start.is_ready(node))
        throw CannotRun(fmt::format("node {} was not ready within {}{}: {}{}", node, format_duration(within),
                                    outside, start.why_not_ready(node), start.lines_of(node)));
    if (!start.is_set_up())
      throw CannotRun(fmt::format("\"setup\" in [nodes] did not end within {}{}{}", format_duration(within),
                                  outside, world_.machines().log(0).tail()));
    if (const Members* members = world_.members(); members != nullptr && !members->beliefs().all_see_all())
      throw CannotRun(fmt::format("the cluster did not form within {}{}: {}", format_duration(within),
                                  outside, members->why_apart()));
    throw CannotRun(world_.versions()->lookout().why_nothing("a version"));
  }

  // ---- The faults end.

  /// From when on all is well, unless something changes; kNever: it is not.
  Tick settles(bool strictly) {
    const VersionClients* versions = world_.versions();
    const Members* members = world_.members();
    if (world_.start().is_any_starting()) return kNever;
    if (versions != nullptr && !(versions->is_done() && versions->are_everywhere(strictly))) return kNever;
    if (members == nullptr) return 0;
    return members->mute().empty() ? members->beliefs().settles() : kNever;
  }

  void recover() {
    if (world_.versions() != nullptr) world_.versions()->stop();
    world_.end_faults();
    const Duration quiet = scenario_.clients.quiet.value_or(kQuietOfServers);
    step_until(world_.now() + quiet, [this] { return is_hopeless() ? 0 : settles(false); });
    step_until(world_.now() + scenario_.programs.start_within,
               [this] { return world_.start().is_any_starting() ? kNever : 0; });
    for (NodeId node = 0; goes_on() && node < world_.machines().nodes(); ++node)
      if (world_.start().is_starting(node))
        note(fmt::format("node {} was not ready after a restart: {}{}", node,
                         world_.start().why_not_ready(node), world_.machines().log(node).last_words()),
             workload::kNoRestart, node);
  }

  /// Whether a run without faults has shown nothing, until its last deadline.
  bool is_hopeless() {
    return scenario_.faults.empty() && world_.versions() != nullptr && !world_.versions()->has_read();
  }

  void ask_last() {
    constexpr Duration kMostWait = 3 * Calls::kPatience;
    if (VersionClients* versions = world_.versions()) {
      versions->ask_last();
      step_until(world_.now() + kMostWait,
                 [versions] { return versions->is_done() && versions->mute().empty() ? 0 : kNever; });
      if (versions->has_read()) note_mute("read", versions->mute(), versions->lookout());
    }
    if (const Members* members = world_.members()) note_mute("members", members->mute(), members->lookout());
  }

  void note_mute(std::string_view key, const std::vector<NodeId>& nodes, const Lookout& lookout) {
    for (const NodeId node : goes_on() ? nodes : std::vector<NodeId>())
      note(fmt::format("node {} does not answer {} in the end: {}{}", node, quote(key),
                       lookout.failure(node).empty() ? "no answer came" : lookout.failure(node),
                       world_.machines().log(node).last_words()),
           workload::kReadUnanswered, node);
  }

  void note(const std::string& text, const measure::Flaw& flaw, NodeId node) {
    world_.found().crashes.push_back({.text = text, .flaw = flaw, .node = node, .at = world_.now()});
  }

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  Tick last_;
  ServerWorld world_;
  Tick lasts_until_ = 0;  // the run does not end before
  Tick calm_since_ = 0;
  std::chrono::steady_clock::time_point next_progress_;
  bool interrupted_ = false;
  bool floods_ = false;
  std::string why_nothing_;
};

/// Passes on only whether to stop.
class Unobserved final : public run::Observer {
 public:
  explicit Unobserved(run::Observer& observer) : observer_(observer) {}
  bool interrupted() override { return observer_.interrupted(); }

 private:
  run::Observer& observer_;
};

measure::Outcome run_unobserved(scenario::Scenario scenario, run::Observer& observer) {
  scenario.programs.logs.clear();
  scenario.programs.keeps_journal = false;
  scenario.programs.stop.reset();
  Unobserved unobserved(observer);
  return ServersRun(scenario, unobserved).run();
}

/// A run without faults throws if the description is wrong.
void check_description(scenario::Scenario scenario, run::Observer& observer) {
  constexpr std::uint64_t kEnough = 3;
  scenario.faults.clear();
  scenario.expectations.clear();
  scenario.run = {};
  scenario.publish.versions = std::min(scenario.publish.versions, kEnough);
  run_unobserved(std::move(scenario), observer);
}

/// The first failure runs again, to tell whether the seed repeats it. That is not worth a long wait,
/// or more work than a budget allows.
void note_whether_it_repeats(const scenario::Scenario& scenario, run::Observer& observer,
                             measure::Outcome& outcome) {
  constexpr std::uint64_t kMostWork = 50'000;
  if (outcome.interrupted || !outcome.programs || !outcome.programs->fails() ||
      outcome.programs->work > kMostWork || scenario.clients.budget ||
      !time_modes().is_first_failure(scenario))
    return;
  const measure::Outcome second = run_unobserved(scenario, observer);
  if (second.interrupted) return;
  outcome.programs->repeats =
      second.trace_digest == outcome.trace_digest
          ? std::string(kRepeats)
          : "does not repeat exactly: a second run sent other packets, or at other times";
}

}  // namespace

measure::Outcome run_servers(const scenario::Scenario& scenario, run::Observer& observer) try {
  std::optional<ServersRun> one(std::in_place, scenario, observer);
  measure::Outcome outcome = one->run();
  const bool saw_nothing = one->saw_nothing();
  one.reset();
  if (saw_nothing) check_description(scenario, observer);
  note_whether_it_repeats(scenario, observer, outcome);
  return outcome;
} catch (const host::NotVirtual& why) {
  throw CannotRun(
      fmt::format("a server runs only in virtual time, so that it opens no real port; but {}", why.what()));
}

}  // namespace hearsay::programs
