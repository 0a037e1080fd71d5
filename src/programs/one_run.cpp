// The phases of a run: nodes start, clients work under faults, and a last read decides.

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
#include "workload/shown.hpp"

namespace hearsay::programs {
namespace {

constexpr Duration kToAnswer = 5 * kSecond;  // at the last read
constexpr Duration kBusy = kSecond;          // a node that needs longer has too many messages to read

class OneRun {
 public:
  OneRun(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript)
      : scenario_(scenario),
        observer_(observer),
        is_virtual_(transcript != nullptr),
        world_(scenario, observer, transcript),
        processes_(world_.processes()) {
    if (const std::optional<faults::Outage> outage = faults::outage(scenario)) heals_ = outage->heals;
  }

  measure::Outcome run() {
    try {
      start();
      if (work_until(scenario::last_deadline(scenario_))) recover();
    } catch (const host::Abandoned&) {
      interrupted_ = true;
    }
    return world_.finish(interrupted_, !interrupted_ && !floods_);
  }

 private:
  Tick now() const { return world_.now(); }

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
    while (!interrupted_ && !floods_ && !is_done() && !patience.is_over(now(), work)) {
      world_.flow(patience.next());
      watch();
    }
  }

  void start() {
    Patience patience(scenario_.programs.start_within + (is_virtual_ ? ProgramWorld::kStartsWithin : 0),
                      now());
    world_.start_all();
    flow_until(patience, [this] { return starting().empty(); });
    if (const std::vector<NodeId> silent = starting(); !silent.empty() && !interrupted_)
      throw CannotRun(fmt::format("node {} did not answer \"init\" within {}{}{}", silent[0],
                                  format_duration(scenario_.programs.start_within), world_.stray(silent[0]),
                                  processes_.last_words(silent[0])));
    world_.begin();
  }

  /// Lets faults and clients act until `end`, or until the run is over. Returns whether it must go on.
  bool work_until(Tick end) {
    while (!interrupted_ && !floods_ && !has_settled()) {
      if (now() >= end) return true;
      world_.step(heals_ > now() ? std::min(heals_, end) : end);
      watch();
    }
    return false;
  }

  /// Whether the faults have healed, all nodes have started, and the workload has settled.
  bool has_settled() {
    return now() >= heals_ && world_.is_calm_until(scenario::last_deadline(scenario_)) &&
           world_.workload().has_settled(heals_) && starting().empty();
  }

  /// Call this after each step.
  void watch() {
    watch_for_flood();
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
    const std::uint64_t on_their_way = world_.ledger().messages().in_flight;
    constexpr std::uint64_t kMostSlowly = 2'000'000;
    const auto seconds = static_cast<std::uint64_t>(std::max<Tick>(now(), 0) / kSecond);
    if (on_their_way <= std::max(most, std::min(most * (1 + seconds), kMostSlowly))) return;
    floods_ = true;
    note(fmt::format("the nodes flood each other: {} messages are on their way at {}", on_their_way,
                     workload::shown_time(now())),
         workload::kFlood);
  }

  /// Removes all faults, and gives the nodes that are up time to repair what they lost. Then asks them for
  /// the last time.
  void recover() {
    wait_for_restarts();
    if (interrupted_ || floods_) return;
    world_.end_faults();
    heals_ = 0;
    if (work_until(now() + scenario_.publish.deadline)) ask_last();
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
    if (interrupted_ || floods_) return;
    for (const NodeId node : late())
      note(
          fmt::format("node {} did not answer \"init\" after a restart{}", node, processes_.last_words(node)),
          workload::kNoRestart);
  }

  void ask_last() {
    const auto all_answered = [this] { return awaited().empty(); };
    Patience patience(kToAnswer, now());
    flow_until(patience, all_answered);
    world_.workload().ask_last();
    world_.forget_who_spoke();
    const Tick soon = now() + kBusy;
    while (now() < soon && !all_answered()) world_.flow(soon);
    world_.found().busy = !all_answered();
    flow_until(patience, all_answered);
    if (interrupted_ || floods_) return;
    for (const NodeId node : awaited()) {
      const std::string_view what = world_.spoke(node) ? "still sends messages, but did not answer"
                                                       : "writes nothing any more, and did not answer";
      note(fmt::format("node {} {} the last read{}", node, what, processes_.last_words(node)),
           workload::kReadUnanswered);
    }
  }

  void note(const std::string& text, const measure::Flaw& flaw) {
    world_.found().crashes.push_back({.text = text, .flaw = flaw});
  }

  const scenario::Scenario& scenario_;
  run::Observer& observer_;
  bool is_virtual_;
  ProgramWorld world_;
  Processes& processes_;
  Tick heals_ = 0;  // when the faults have healed, if they do
  std::chrono::steady_clock::time_point next_progress_;
  bool interrupted_ = false;
  bool floods_ = false;
};

}  // namespace

measure::Outcome run_once(const scenario::Scenario& scenario, run::Observer& observer,
                          Transcript* transcript) {
  return OneRun(scenario, observer, transcript).run();
}

}  // namespace hearsay::programs
