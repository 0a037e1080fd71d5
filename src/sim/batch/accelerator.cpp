// The accelerator's main loop. Time advances in short spans. In each span, nodes first send what is due, then
// messages arrive, and then nodes learn versions.
//
// A span is no longer than the time from learning a version to the first arrival that this can cause
// (`reaction`). So no message within a span depends on another delivery within it, their order does not
// matter, and each step can handle hundreds of messages in one vectorized loop.

#include "sim/batch/accelerator.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <limits>
#include <set>
#include <string_view>

#include "base/bytes.hpp"
#include "base/sparse.hpp"
#include "base/wide.hpp"
#include "faults/node_control.hpp"
#include "gossip/engine/finish.hpp"
#include "gossip/engine/timers.hpp"
#include "sim/batch/calendar.hpp"
#include "sim/batch/rounds.hpp"
#include "sim/batch/targets.hpp"

namespace hearsay::batch {
namespace {

constexpr std::size_t kMaxSenders = 256;  // The most senders in one batch.

Schedule schedule_of(const scenario::GossipConfig& gossip) {
  const auto interval = gossip.get<Duration>("interval");
  return {.first = gossip.get<std::string>("first") == "at-once" ? 0 : interval,
          .interval = interval,
          .rounds = static_cast<std::uint32_t>(gossip.get<std::uint64_t>("rounds"))};
}

/// Sums up the messages of a batch that are certain to arrive without any effect, and so need no simulation.
struct Certain {
  std::uint64_t count = 0;
  std::uint32_t latest = 0;  ///< When the last of them arrives, in microseconds from the batch's first send.
};

/// Sets `travels[i]` for each message that must be simulated. The others are either dropped, or certain: they
/// arrive before `horizon` at a node that already holds the version (`known[i]`). Returns a summary of the
/// certain messages. `horizon` counts from `first`.
HEARSAY_WIDE Certain find_certain(const MessageBatch& batch, Tick first, std::uint32_t horizon,
                                  const std::uint8_t* known, std::uint8_t* travels) {
  const FaultId* const dropped_by = batch.dropped_by().data();
  const Tick* const at = batch.at().data();
  const std::uint32_t* const delay = batch.delay().data();
  // A local copy, since the compiler would otherwise assume that the loop may change the size.
  const std::size_t size = batch.size();
  std::uint32_t count = 0;
  std::uint32_t latest = 0;
  for (std::size_t i = 0; i < size; ++i) {
    const std::uint32_t arrives = static_cast<std::uint32_t>(at[i] - first) + delay[i];
    const std::uint32_t is_forwarded = dropped_by[i] == kNoFault ? 1 : 0;
    const std::uint32_t certain = is_forwarded & known[i] & static_cast<std::uint32_t>(arrives < horizon);
    travels[i] = static_cast<std::uint8_t>(is_forwarded ^ certain);
    count += certain;
    latest = std::max(latest, (0 - certain) & arrives);
  }
  return {count, latest};
}

/// One run of the accelerator. It follows the rules of `engine::Engine`, but works on batches of messages.
class Accelerator final : private faults::NodeControl {
 public:
  Accelerator(const scenario::Scenario& scenario, const engine::WorldTraits& world,
              engine::Observer& observer)
      : scenario_(scenario),
        observer_(observer),
        fanout_(static_cast<std::uint32_t>(scenario.gossip.get<std::uint64_t>("fanout"))),
        schedule_(schedule_of(scenario.gossip)),
        network_(scenario, world),
        commit_counter_(engine::make_commit_counter(scenario)),
        end_(scenario::last_deadline(scenario)),
        heal_(engine::heal_time_of(scenario)),
        rounds_(schedule_),
        calendar_(window_bits()),
        targets_(scenario.seed, scenario.cluster.nodes),
        attempts_(scenario),
        down_(scenario.cluster.nodes),
        was_down_(scenario.cluster.nodes),
        restarted_at_(scenario.cluster.nodes),
        progress_ticker_(observer) {}

  /// Whether the accelerator supports the scenario.
  bool takes() const {
    constexpr Duration kShortestSpan = 64;
    constexpr std::uint32_t kMaxRounds = 1'000;
    return !network_.faults().may_remember() && reaction() >= kShortestSpan &&
           schedule_.rounds <= kMaxRounds && end_ < Rounds::kLongest;
  }

  metrics::Outcome run() {
    observer_.ready({});
    while (!done() && !interrupted_ && step()) continue;
    observer_.progress(progress());
    const Tick now = interrupted_ ? now_ : done() ? std::max(commit_counter_.last_settled(), healed_) : end_;
    return engine::finish(scenario_, network_, commit_counter_, now, interrupted_);
  }

 private:
  bool done() const {
    return commit_counter_.count_opened() == scenario_.publish.versions &&
           commit_counter_.are_all_settled() && heal_ == kNever;
  }

  /// The minimum time from when a node learns a version until its first message with that version can arrive.
  Duration reaction() const { return schedule_.first + network_.min_latency(); }

  unsigned window_bits() const {
    // `calendar_` groups arrivals into intervals of at most 2^`kMax` microseconds. That is short enough that
    // the arrivals of one interval fit into the processor's caches.
    constexpr unsigned kMax = 13;
    return std::min(kMax, static_cast<unsigned>(std::bit_width(static_cast<std::uint64_t>(reaction()))) - 1);
  }

  Tick next_action() const { return std::min(network_.faults().next_action(), heal_); }
  Tick next_publish() const {
    if (commit_counter_.count_opened() == scenario_.publish.versions) return kNever;
    return scenario_.publish.time_of(commit_counter_.count_opened() + std::uint64_t{1});
  }
  Tick next_try() const { return due_tries_.empty() ? kNever : due_tries_.begin()->at; }
  Tick next_deadline() const {
    return passed_ == commit_counter_.count_opened() ? kNever : commit_counter_.deadline(passed_) + 1;
  }

  /// Simulates the next span. Returns false if the run has reached its end.
  bool step() {
    const Tick next = std::min(
        {next_action(), rounds_.next().at, next_publish(), next_try(), next_deadline(), calendar_.next()});
    const Tick begin = std::max(now_, next);
    if (begin > end_) return false;
    if (next_action() <= begin) act(begin);
    // The span ends no later than the next arrival in `unanswered_`. That message of the initiator may fail,
    // and a retry may follow immediately.
    const Tick last = std::min({calendar_.end_of(begin), begin + reaction() - 1, next_action() - 1, end_,
                                unanswered_.empty() ? kNever : std::max(begin, unanswered_.begin()->at)});
    // In a span of a single instant, the arrivals come before the sends, as in the engine.
    if (last > begin) send(last);
    collect_responses(last);
    arrive(last);
    send(last);
    pass_deadlines(last);
    now_ = last + 1;
    return true;
  }

  // ---- What faults do to nodes.

  void act(Tick now) {
    now_ = now;
    network_.faults().act(now, *this, !commit_counter_.are_all_settled());
    commit_counter_.commit_due(now);
    if (heal_ <= now) {
      commit_counter_.record_healing(now);
      healed_ = now;
      heal_ = kNever;
    }
    for (const VersionIndex version : commit_counter_.unsettled()) settle_if_over(version, now);
    note_work(0);
  }

  void note_work(std::uint64_t messages) {
    interrupted_ = interrupted_ || progress_ticker_.interrupted(messages, [this] { return progress(); });
  }

  bool is_up(NodeId node) const override { return !down_.test(node); }

  bool kill(NodeId node, bool wipe) override {
    if (down_.test(node)) return false;
    down_.set(node);
    was_down_.set(node);
    ++downs_;
    commit_counter_.record_down(node, now_, network_.faults().acting_fault());
    if (wipe) commit_counter_.record_wipe(node);
    return true;
  }

  bool restart(NodeId node) override {
    if (!down_.test(node)) return false;
    down_.clear(node);
    --downs_;
    restarted_at_.put(node, now_);
    commit_counter_.record_up(node, now_);
    return true;
  }

  void pause(NodeId) override { refuse(); }
  void resume(NodeId) override { refuse(); }
  void slow(NodeId, faults::Slowdown&) override { refuse(); }
  void unslow(NodeId, faults::Slowdown&) override { refuse(); }
  void skew(NodeId, double) override { refuse(); }
  void unskew(NodeId, double) override { refuse(); }
  static void refuse() { HEARSAY_CHECK(false, "the accelerator took a fault that it is not made for"); }

  /// Whether a node still sends the rounds of a version that it learned at `learned`. Going down cancels
  /// them.
  bool has_rounds(NodeId node, Tick learned) const {
    return is_up(node) && (restarted_at_.empty() || learned >= restarted_at_[node]);
  }

  // ---- The life of a message. gossip/engine/message.cpp does the same for one message at a time.

  /// Sends all messages that are due at `last` or before.
  void send(Tick last) {
    while (!interrupted_) {
      const Rounds::Due due = rounds_.next();
      const Tick until = std::min(last, due.at - 1);
      if (next_publish() <= std::min(until, next_try()))
        publish();
      else if (next_try() <= until)
        try_again();
      else if (due.at <= last)
        send_round(due, last);
      else
        return;
    }
  }

  void publish() {
    const Tick at = next_publish();
    const auto version = static_cast<Version>(commit_counter_.count_opened()) + 1;
    const VersionIndex index = commit_counter_.open(version, at);
    rounds_.open(at);
    last_.push_back(at);
    tries_due_.push_back(0);
    network_.faults().count_pending_hits();
    observer_.published(version);
    send_to_cluster(index, at, 0);
  }

  void try_again() {
    const Try next = due_tries_.extract(due_tries_.begin()).value();
    --tries_due_[next.version];
    send_to_cluster(next.version, next.at, next.number);
  }

  void send_to_cluster(VersionIndex version, Tick at, Round number) {
    attempts_.begin(version, at, number);
    batch_.start(version, commit_counter_.version(version), number, scenario_.publish.fanout, kInitiator, 0,
                 at);
    send_batch(1);
  }

  /// Finds out which of the initiator's messages in `batch` fail, so that it can retry. If a message arrives
  /// after the next node fault, it is not known yet whether its receiver will be up. It then goes into
  /// `unanswered_`, and `collect_responses` decides later.
  void await_responses(const MessageBatch& batch) {
    for (std::size_t i = 0; i < batch.size(); ++i) {
      const Tick arrives = batch.at()[i] + batch.delay()[i];
      const bool known = arrives < next_action();
      const bool unheard =
          (batch.marks(i) & kUnanswered) != 0 || network_.faults().cuts(batch.to()[i], kInitiator, arrives);
      if (batch.dropped_by()[i] != kNoFault)
        fail_try(batch.content(), batch.at()[i]);
      else if (unheard || (known && !is_up(batch.to()[i])))
        fail_try(batch.content(), arrives);
      else if (!known)
        unanswered_.insert({arrives, batch.content(), batch.to()[i]});
    }
  }

  void collect_responses(Tick last) {
    for (; !unanswered_.empty() && unanswered_.begin()->at <= last; unanswered_.erase(unanswered_.begin())) {
      const auto [at, version, to] = *unanswered_.begin();
      if (!is_up(to)) fail_try(version, at);
    }
  }

  void fail_try(VersionIndex version, Tick at) {
    const auto next = attempts_.fail(version, at, commit_counter_.deadline(version));
    if (next && due_tries_.insert({next->at, version, next->number}).second) ++tries_due_[version];
  }

  /// Sends one batch for the round `due`, from up to `kMaxSenders` nodes that reach that round at `last` or
  /// before. The batch ends before the window of any fault opens or closes.
  void send_round(const Rounds::Due& due, Tick last) {
    const Tick until = std::min(last, network_.faults().open_until(due.at) - 1);
    const Duration offset = schedule_.offset(due.round);
    std::size_t taken = 0;
    rounds_.take(due, until, kMaxSenders, [&](NodeId node, Tick learned) {
      from_[taken] = node;
      at_[taken++] = learned + offset;
    });
    const std::size_t senders = keep_senders_with_rounds(taken, offset);
    if (senders == 0) return settle_if_over(due.version, due.at);
    batch_.start(due.version, commit_counter_.version(due.version), due.round, fanout_,
                 std::span(from_).first(senders), std::span(incarnation_).first(senders),
                 std::span(at_).first(senders));
    send_batch(senders);
  }

  /// Removes the senders whose rounds were cancelled because they went down, and looks up the incarnations of
  /// the others. Returns how many senders are left.
  std::size_t keep_senders_with_rounds(std::size_t senders, Duration offset) {
    std::fill_n(incarnation_.begin(), senders, 0);
    if (downs_ == 0 && restarted_at_.empty()) return senders;
    marks_.resize(senders);
    was_down_.test(std::span(from_).first(senders), marks_.data());
    std::size_t kept = senders;
    for_each_nonzero(marks_, [&](std::size_t i) {
      incarnation_[i] = commit_counter_.incarnation(from_[i]);
      if (has_rounds(from_[i], at_[i] - offset)) return;
      at_[i] = kNever;
      kept = std::min(kept, i);
    });
    for (std::size_t i = kept; i < senders; ++i) {
      from_[kept] = from_[i];
      incarnation_[kept] = incarnation_[i];
      at_[kept] = at_[i];
      kept += at_[i] != kNever ? 1 : 0;
    }
    return kept;
  }

  void send_batch(std::size_t senders) {
    targets_.address(batch_, senders);
    network_.apply_faults(batch_);
    if (batch_.from()[0] == kInitiator) await_responses(batch_);
    leave(batch_);
    while (const MessageBatch* copies = network_.next_copies()) leave(*copies);
    settle_if_over(batch_.content(), batch_.at().back());
    note_work(batch_.size());
  }

  /// Counts a batch as sent, and puts its messages into `calendar_`, the queue of future arrivals. Most
  /// messages carry a version that the receiver already holds. If no fault can act on nodes before such a
  /// message arrives, it is certain to arrive and to change nothing. So it is counted as delivered
  /// immediately, and skips the queue.
  void leave(const MessageBatch& batch) {
    const VersionIndex version = batch.content();
    commit_counter_.record_sent(batch, {&version, 1});
    known_.resize(batch.size());
    travels_.resize(batch.size());
    commit_counter_.holders_of(version).test(batch.to(), known_.data());
    for (std::size_t i = 0; downs_ != 0 && i < batch.size(); ++i)
      known_[i] = known_[i] != 0 && is_up(batch.to()[i]) ? 1 : 0;
    const Tick first = batch.at().front();
    constexpr Tick kFar = std::numeric_limits<std::uint32_t>::max();
    const auto horizon =
        static_cast<std::uint32_t>(std::min(kFar, std::min(next_action(), end_ + 1) - first));
    const Certain certain = find_certain(batch, first, horizon, known_.data(), travels_.data());
    last_[version] = std::max(last_[version], first + certain.latest);
    commit_counter_.record_delivered({&version, 1}, certain.count);
    for_each_nonzero(travels_, [&](std::size_t i) {
      calendar_.push(version, batch.to()[i], batch.at()[i] + batch.delay()[i]);
    });
  }

  void arrive(Tick last) {
    const Tick begin = calendar_.begin_of(last);
    const std::vector<Arrival>& arrivals = calendar_.take(last);
    unheld_.resize(arrivals.size());
    std::size_t unheld = 0;
    for (std::size_t i = 0; i < arrivals.size();) {
      const VersionIndex version = arrivals[i].version();
      const BitSet& held = commit_counter_.holders_of(version);
      std::uint32_t latest = 0;
      std::uint64_t delivered = 0;
      for (; i < arrivals.size() && arrivals[i].version() == version; ++i) {
        const NodeId to = arrivals[i].to();
        latest = std::max(latest, arrivals[i].offset());
        if (downs_ != 0 && !is_up(to)) {
          commit_counter_.record_failed({&version, 1}, to);
          continue;
        }
        ++delivered;
        unheld_[unheld] = arrivals[i];
        unheld += held.test(to) ? 0 : 1;
      }
      commit_counter_.record_delivered({&version, 1}, delivered);
      last_[version] = std::max(last_[version], begin + latest);
      if (commit_counter_.in_flight(version) == 0) drained_versions_.push_back(version);
    }
    unheld_.resize(unheld);
    learn(begin);
    for (const VersionIndex version : drained_versions_) settle_if_over(version, last_[version]);
    drained_versions_.clear();
  }

  void learn(Tick begin) {
    sort(unheld_, spare_);
    for (const Arrival arrival : unheld_) {
      const VersionIndex version = arrival.version();
      const NodeId node = arrival.to();
      if (commit_counter_.holds(version, node)) continue;  // Another message came first.
      const Tick at = begin + arrival.offset();
      const bool commits = commit_counter_.record_delivery(version, node, at);
      rounds_.learned(version, node, at);
      observer_.learned(commit_counter_.version(version), at, commit_counter_.holders(version), commits);
    }
  }

  // ---- Settling versions.

  void pass_deadlines(Tick last) {
    for (; next_deadline() <= last; ++passed_) settle_if_over(passed_, next_deadline());
  }

  void settle_if_over(VersionIndex version, Tick at) {
    if (commit_counter_.is_settled(version) || commit_counter_.in_flight(version) != 0) return;
    if (tries_due_[version] > 0) return;
    if (rounds_.pending(version, [this](NodeId node, Tick learned) { return has_rounds(node, learned); }))
      return;
    const bool deaths_may_commit = scenario_.cluster.commit == scenario::CommitRule::alive &&
                                   at <= commit_counter_.deadline(version) && network_.faults().may_kill();
    if (!commit_counter_.is_committed(version) && deaths_may_commit) return;
    commit_counter_.settle(version, std::max(at, last_[version]));
    commit_counter_.release(version, network_.faults().may_kill());
    rounds_.close(version);
  }

  engine::Progress progress() const { return engine::progress_of(commit_counter_, now_, end_); }

  const scenario::Scenario& scenario_;
  engine::Observer& observer_;
  std::uint32_t fanout_;
  Schedule schedule_;
  engine::Network network_;
  metrics::CommitCounter commit_counter_;
  Tick now_ = 0;
  Tick end_;
  Tick healed_ = 0;  // When all faults healed, or 0 if they have not yet.
  // When all faults will have healed (see `engine::heal_time_of`). `kNever` once that time has been reached.
  Tick heal_;
  VersionIndex passed_ = 0;  // The number of versions that are past their deadlines.
  bool interrupted_ = false;
  Rounds rounds_;
  Calendar calendar_;
  BatchPeerSelector targets_;
  engine::PublishAttempts attempts_;
  BitSet down_;
  BitSet was_down_;
  NodeId downs_ = 0;
  // By node: its last restart. It sends no rounds for versions that it learned before then.
  SparseNodeMap<Tick> restarted_at_;
  engine::ProgressTicker progress_ticker_;

  struct Try {
    Tick at;
    VersionIndex version;
    Round number;
    friend auto operator<=>(const Try&, const Try&) = default;
  };
  struct Unanswered {
    Tick at;  // When the message arrives.
    VersionIndex version;
    NodeId to;
    friend auto operator<=>(const Unanswered&, const Unanswered&) = default;
  };
  std::set<Try> due_tries_;               // The initiator's scheduled retries.
  std::vector<std::uint32_t> tries_due_;  // By version: its number of entries in `due_tries_`.
  std::multiset<Unanswered> unanswered_;  // The initiator's messages whose fate is not known yet.

  std::vector<Tick> last_;  // By version: when a message with it was last sent or last arrived.
  MessageBatch batch_;
  std::array<NodeId, kMaxSenders> from_ = {};
  std::array<Incarnation, kMaxSenders> incarnation_ = {};
  std::array<Tick, kMaxSenders> at_ = {};
  std::vector<std::uint8_t> marks_;    // For each sender of a batch: whether it was ever down.
  std::vector<std::uint8_t> known_;    // For each message of a batch: whether its receiver holds the version.
  std::vector<std::uint8_t> travels_;  // For each message of a batch: whether it must go into the calendar.
  std::vector<Arrival> unheld_;        // The arrivals at nodes that did not hold the version.
  std::vector<Arrival> spare_;
  std::vector<VersionIndex> drained_versions_;  // The versions whose last message in flight has just arrived.
};

/// Whether the accelerator supports the fault's kind. It supports the main stateless message faults, and the
/// faults that only kill and restart nodes.
bool takes(const scenario::Fault& fault) {
  constexpr std::string_view kKinds[] = {"churn", "delay", "drop", "duplicate", "kill", "partition", "reset"};
  return std::ranges::contains(kKinds, fault.kind);
}

}  // namespace

std::optional<metrics::Outcome> run(const scenario::Scenario& scenario, const engine::WorldTraits& world,
                                    engine::Observer& observer) {
  if (scenario.gossip.protocol != "push" || observer.events() != nullptr) return std::nullopt;
  // Versions that write keys are not supported, since nodes create those instead of the initiator.
  if (scenario.publish.entries > 0) return std::nullopt;
  if (!std::ranges::all_of(scenario.faults, takes)) return std::nullopt;
  Accelerator columns(scenario, world, observer);
  if (!columns.takes()) return std::nullopt;
  return columns.run();
}

}  // namespace hearsay::batch
