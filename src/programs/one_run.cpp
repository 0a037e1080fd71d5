// The phases of a run: nodes start, clients work under faults, the faults end, what is in flight arrives, a
// quiet time passes, and a last read decides. A timed run has no quiet time: it reads on, and ends when all
// nodes agree.

#include "programs/one_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <optional>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/units.hpp"
#include "faults/heal.hpp"
#include "programs/patience.hpp"
#include "programs/world.hpp"
#include "run/finish.hpp"
#include "workload/flaws.hpp"
#include "workload/schedule.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {
namespace {

constexpr int kLastReads = 3;        // how often a node gets the last read
constexpr Duration kBusy = kSecond;  // a node that needs longer to answer has too many messages to read

class OneRun {
 public:
  OneRun(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript, Tick open_until)
      : scenario_(scenario),
        observer_(observer),
        is_virtual_(transcript != nullptr),
        is_timed_(workload::is_timed(workload::kind_named(scenario.programs.workload), scenario)),
        world_(scenario, observer, transcript),
        processes_(world_.processes()) {
    if (const std::optional<faults::Outage> outage = faults::outage(scenario)) heals_ = outage->heals;
    if (!is_timed_ && std::ranges::any_of(scenario.faults, faults::has_no_end))
      heals_ = std::max(heals_, open_until);
  }

  measure::Outcome run() {
    try {
      start();
      work_until(scenario::last_deadline(scenario_));
      if (goes_on() && !has_settled()) recover();
    } catch (const host::Abandoned&) {
      interrupted_ = true;
    }
    return world_.finish(interrupted_, goes_on());
  }

 private:
  Tick now() const { return world_.now(); }

  bool goes_on() { return !interrupted_ && !floods_ && !world_.found().cut_short; }

  /// The nodes for which `is` is true.
  std::vector<NodeId> nodes_that(auto is) const {
    std::vector<NodeId> nodes;
    for (NodeId node = 0; node < processes_.count(); ++node)
      if (is(node)) nodes.push_back(node);
    return nodes;
  }
  std::vector<NodeId> starting() const {
    return nodes_that([this](NodeId node) { return !processes_.is_up(node) && !processes_.is_down(node); });
  }
  std::vector<NodeId> awaited() {
    return nodes_that([this](NodeId node) { return world_.workload().awaits(node); });
  }

  /// Lets messages and nodes move until `is_done`, or until the patience is over.
  void flow_until(Patience& patience, auto is_done) {
    const auto work = [this] { return is_virtual_ ? 0 : processes_.work(); };
    while (goes_on() && !is_done() && !patience.is_over(now(), work)) {
      world_.flow(patience.next());
      watch();
    }
  }

  void start() {
    Patience patience(scenario_.programs.start_within + (is_virtual_ ? ProgramWorld::kStartsWithin : 0),
                      now());
    world_.start_all();
    flow_until(patience, [this] { return starting().empty(); });
    if (const std::vector<NodeId> silent = starting();
        !silent.empty() && !interrupted_ && !world_.found().cut_short)
      throw CannotRun(fmt::format("node {} did not answer \"{}\" within {}{}{}", silent[0],
                                  world_.owed(silent[0]), format_duration(scenario_.programs.start_within),
                                  world_.stray(silent[0]), processes_.last_words(silent[0])));
    world_.begin();
  }

  void flow_until(Tick end) {
    while (goes_on() && now() < end) {
      world_.flow(end);
      watch();
    }
  }

  /// Lets faults and clients act until `end`, or until they are done. A timed run goes on until it has
  /// settled.
  void work_until(Tick end) {
    while (goes_on() && now() < end &&
           !(is_timed_ ? has_settled() : has_healed() && world_.workload().is_done())) {
      world_.step(heals_ > now() ? std::min(heals_, end) : end);
      if (world_.workload().is_done()) world_.clients_are_done();
      watch();
    }
  }

  /// Whether the faults have healed, and all nodes have started.
  bool has_healed() const {
    return now() >= heals_ && world_.is_calm_until(scenario::last_deadline(scenario_)) && starting().empty();
  }
  bool has_settled() { return world_.workload().has_settled() && has_healed(); }

  /// Call this after each step.
  void watch() {
    watch_for_flood();
    if (const std::optional<std::uint64_t>& budget = scenario_.clients.budget)
      world_.found().cut_short = world_.found().work > *budget;
    interrupted_ = observer_.interrupted();
    const auto real = std::chrono::steady_clock::now();
    if (real < next_progress_) return;
    next_progress_ = real + std::chrono::milliseconds(100);
    observer_.progress(run::progress_of(world_.ledger(), now(), scenario::last_deadline(scenario_)));
  }

  /// Nodes that answer each message with several others soon send more than any machine can carry. Messages
  /// to a paused node also wait, but grow slowly.
  void watch_for_flood() {
    const std::uint64_t nodes = processes_.count();
    const std::uint64_t most = 1'000 * nodes + 20 * nodes * nodes * scenario_.publish.versions;
    const std::uint64_t on_their_way = world_.in_flight();
    constexpr std::uint64_t kMostSlowly = 2'000'000;
    const auto seconds = static_cast<std::uint64_t>(std::max<Tick>(now(), 0) / kSecond);
    if (on_their_way <= std::max(most, std::min(most * (1 + seconds), kMostSlowly))) return;
    floods_ = true;
    note(fmt::format("the nodes flood each other: {} messages are on their way at {}", on_their_way,
                     workload::shown_time(now())),
         workload::kFlood, kInitiator);
  }

  /// Removes all faults, and gives the nodes that are up time to repair what they lost. Then asks them for
  /// the last time.
  void recover() {
    world_.workload().stop();
    world_.clients_are_done();
    wait_for_restarts();
    if (!goes_on()) return;
    world_.end_faults();
    heals_ = 0;
    if (is_timed_)
      work_until(now() + std::max(scenario_.publish.deadline, scenario_.clients.quiet.value_or(0)));
    else
      keep_quiet(scenario_.clients.quiet.value_or(ProgramWorld::kMaelstromWaits));
    if (!has_settled()) ask_last();
  }

  void keep_quiet(Duration quiet) {
    while (goes_on() && world_.last_arrival() == kNever) {
      world_.flow(now() + kSecond);
      watch();
    }
    flow_until(world_.last_arrival());
    const Tick end = now() + quiet;
    flow_until(end - quiet / 2);
    if (quiet >= ProgramWorld::kMaelstromWaits) world_.watch_retries();
    flow_until(end);
    world_.stop_watching_retries(quiet);
  }

  /// A node that was killed late may still be starting. One that never gets ready has a bug.
  void wait_for_restarts() {
    const auto late = [this] {
      std::vector<NodeId> nodes = starting();
      std::erase_if(nodes, [this](NodeId node) { return processes_.faults().is_paused(node); });
      return nodes;
    };
    Patience patience(scenario_.programs.start_within, now());
    flow_until(patience, [&] { return late().empty(); });
    if (!goes_on()) return;
    for (const NodeId node : late())
      note(fmt::format("node {} did not answer \"{}\" after a restart{}", node, world_.owed(node),
                       processes_.last_words(node)),
           workload::kNoRestart, node);
  }

  /// A node that gives no answer, or an error, is asked again.
  void ask_last() {
    const auto all_final = [this] {
      return nodes_that([this](NodeId node) { return world_.workload().owes_state(node); }).empty();
    };
    for (int tries = 0; tries < kLastReads && goes_on() && (tries == 0 || !all_final()); ++tries) {
      const Tick asked = now();
      world_.workload().ask_last();
      world_.forget_who_spoke();
      Patience patience(workload::kClientWaits, asked);
      flow_until(patience, all_final);
      world_.found().busy |= !is_virtual_ && now() - asked > kBusy;
    }
    if (!goes_on()) return;
    for (const NodeId node : awaited()) {
      const std::string_view what = world_.spoke(node) ? "still sends messages, but did not answer"
                                                       : "writes nothing any more, and did not answer";
      note(fmt::format("node {} {} the last read{}", node, what, processes_.last_words(node)),
           workload::kReadUnanswered, node);
    }
  }

  void note(const std::string& text, const measure::Flaw& flaw, NodeId node) {
    world_.found().crashes.push_back({.text = text, .flaw = flaw, .node = node, .at = now()});
  }

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  bool is_virtual_;
  bool is_timed_;
  ProgramWorld world_;
  Processes& processes_;
  Tick heals_ = 0;  // when the faults have healed, if they do
  std::chrono::steady_clock::time_point next_progress_;
  bool interrupted_ = false;
  bool floods_ = false;
};

}  // namespace

measure::Outcome run_once(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript,
                          Tick open_until) {
  return OneRun(scenario, observer, transcript, open_until).run();
}

}  // namespace hearsay::programs
