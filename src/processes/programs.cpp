#include "processes/run_once.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "faults/heal.hpp"
#include "measure/ledger.hpp"
#include "processes/clients.hpp"
#include "processes/common.hpp"
#include "processes/event_log.hpp"
#include "processes/flaws.hpp"
#include "processes/history.hpp"
#include "processes/last_messages.hpp"
#include "processes/learnings.hpp"
#include "processes/maelstrom.hpp"
#include "processes/nodes.hpp"
#include "processes/post.hpp"
#include "run/finish.hpp"
#include "run/network.hpp"
#include "scenario/units.hpp"

namespace hearsay::processes {
namespace {

constexpr Duration kToAnswer = 5 * kSecond;  // at the last read
constexpr Duration kBusy = kSecond;          // a node that needs longer has too many messages to read
constexpr Duration kBetweenReads = 50 * kMillisecond;
constexpr std::size_t kMostShown = 100;  // of a wrong name

class World final : private faults::NodeControl {
 public:
  /// If `transcript` is not null, time is virtual, and `transcript` gets what nodes write. Then a run may
  /// throw host::NotVirtual.
  World(const scenario::Scenario& scenario, run::Observer& observer, Transcript* transcript)
      : scenario_(scenario),
        transcript_(transcript),
        observer_(observer),
        events_(observer.events()),
        is_sum_(workload_named(scenario.programs.workload).is_sum),
        network_(scenario, {}),
        ledger_(run::make_ledger(scenario)),
        heal_(run::heal_of(scenario)),
        outage_(faults::outage(scenario)),
        entries_(scenario.seed, "entries"),
        history_(scenario.cluster.nodes, names_to_blame(scenario.faults)),
        nodes_(scenario.programs, scenario.cluster.nodes,
               transcript == nullptr ? std::nullopt : std::optional(Key(scenario.seed, "programs"))),
        post_(scenario, nodes_.faults(), network_, ledger_, history_, events_),
        clients_(scenario.programs, nodes_, history_),
        last_messages_(transcript != nullptr ? 1 : 500 * kMillisecond),
        complaints_(nodes_.count()),
        speaks_(nodes_.count()) {}

  measure::Outcome run() {
    start_all();
    const Tick end = scenario::last_deadline(scenario_);
    events_.add_windows(network_.faults(), end);
    while (!interrupted_ && !floods_ && now() < end && !settled()) step();
    if (!interrupted_ && !floods_ && !settled()) read_in_the_end();
    return finish();
  }

 private:
  Tick now() const { return nodes_.now() - started_; }

  // ---- Nodes start, and versions are published.

  void start_all() {
    Patience patience(scenario_.programs.start_within, now());
    for (NodeId node = 0; node < nodes_.count(); ++node) start(node);
    while (nodes_.all_up().size() < nodes_.count()) {
      if (gives_up(patience)) {
        NodeId silent = 0;
        while (nodes_.is_up(silent)) ++silent;
        throw CannotRun(fmt::format("node {} did not answer \"init\" within {}{}{}", silent,
                                    scenario::format_duration(scenario_.programs.start_within),
                                    clients_.stray(silent), nodes_.last_words(silent)));
      }
      serve(10 * kMillisecond);
      interrupted_ = observer_.interrupted();
      if (interrupted_) break;
    }
    started_ = nodes_.now();
    runs_ = true;
    observer_.ready({});
    for (Letter& letter : early_) post_.send(std::move(letter), now());
    early_.clear();
  }

  bool gives_up(Patience& patience) const {
    const auto work = [this] { return transcript_ == nullptr ? nodes_.work() : 0; };
    return patience.is_over(now(), work);
  }

  void start(NodeId node) {
    nodes_.start(node);
    clients_.introduce(node);
  }

  void publish() {
    const auto version = static_cast<Version>(++published_);
    const Tick due = version * scenario_.publish.interval;
    NodeId node = entries_.block(static_cast<std::uint32_t>(version), 0, 0, 0)[0] % nodes_.count();
    for (NodeId tried = 0; tried < nodes_.count() && !is_up(node); ++tried)
      node = (node + 1) % nodes_.count();
    const Slot slot = ledger_.open(version, due);
    network_.faults().unsettled();
    history_.asked(version, node);
    observer_.published(version);
    events_.add({.at = due, .kind = measure::Event::Kind::publish, .version = version});
    if (is_up(node)) clients_.write(slot, node);
  }

  // ---- Time passes.

  void step() {
    while (published_ < scenario_.publish.versions &&
           now() >= static_cast<Tick>(published_ + 1) * scenario_.publish.interval)
      publish();
    faults::Layer& faults = network_.faults();
    while (faults.next_action() <= now()) faults.act(faults.next_action(), *this, true);
    post_.release(now());
    const bool reads = published_ == scenario_.publish.versions || is_sum_;
    if (reads && now() >= next_read_ && clients_.all_answered()) {
      clients_.read_all();
      if (transcript_ != nullptr) last_messages_.clear();  // earlier messages caused no crash
      was_read_ = true;
      next_read_ = now() + kBetweenReads;
    }
    const Tick next = published_ < scenario_.publish.versions
                          ? static_cast<Tick>(published_ + 1) * scenario_.publish.interval
                          : kNever;
    serve(std::clamp<Duration>(std::min(next, faults.next_action()) - now(), 0, 2 * kMillisecond));
    watch_for_flood();
    if (now() < next_watch_) return;
    next_watch_ = now() + 100 * kMillisecond;
    observer_.progress({.now = now(),
                        .end = scenario::last_deadline(scenario_),
                        .published = published_,
                        .committed = 0,
                        .sent = ledger_.messages().sent,
                        .in_flight = ledger_.messages().in_flight});
    interrupted_ = observer_.interrupted();
  }

  /// Nodes that answer each message with several others soon send more than any machine can carry. Messages
  /// to a paused node also wait, but grow slowly.
  void watch_for_flood() {
    const std::uint64_t nodes = nodes_.count();
    const std::uint64_t most = 1'000 * nodes + 20 * nodes * nodes * scenario_.publish.versions;
    const std::uint64_t on_their_way = ledger_.messages().in_flight;
    constexpr std::uint64_t kMostSlowly = 2'000'000;
    const auto seconds = static_cast<std::uint64_t>(std::max<Tick>(now(), 0) / kSecond);
    if (on_their_way <= std::max(most, std::min(most * (1 + seconds), kMostSlowly)) || floods_) return;
    floods_ = true;
    found_.crashes.push_back(
        {.text = fmt::format("the nodes flood each other: {} messages are on their way at {}", on_their_way,
                             scenario::format_duration(now() / 1000 * 1000)),
         .flaw = kFlood});
  }

  /// Whether the run can end: all versions are published, the faults have healed, and all nodes that are up
  /// hold all acknowledged versions.
  bool settled() const {
    bool starts = false;
    for (NodeId node = 0; node < nodes_.count(); ++node) starts |= !is_up(node) && !nodes_.is_down(node);
    return published_ == scenario_.publish.versions && (!outage_ || now() >= outage_->heals) &&
           network_.faults().next_action() > scenario::last_deadline(scenario_) && !starts && was_read_ &&
           clients_.all_answered() && history_.complete(live()) && has_taken_in();
  }

  /// Whether every write request has been answered, or its time is over.
  bool has_taken_in() const {
    const Tick asked = static_cast<Tick>(published_) * scenario_.publish.interval;
    return clients_.all_written() ||
           now() >= std::max(asked, outage_ ? outage_->heals : 0) + scenario_.publish.deadline;
  }

  /// A node that was killed late may still be starting. One that never gets ready has a bug.
  void wait_for_restarts() {
    const auto starts = [this](NodeId node) {
      return !is_up(node) && !nodes_.is_down(node) && !nodes_.faults().is_paused(node);
    };
    const auto any_starts = [&] {
      for (NodeId node = 0; node < nodes_.count(); ++node)
        if (starts(node)) return true;
      return false;
    };
    Patience patience(scenario_.programs.start_within, now());
    while (any_starts() && !gives_up(patience) && !interrupted_) {
      serve(2 * kMillisecond);
      interrupted_ = observer_.interrupted();
    }
    for (NodeId node = 0; node < nodes_.count(); ++node)
      if (starts(node))
        found_.crashes.push_back({.text = fmt::format("node {} did not answer \"init\" after a restart{}",
                                                      node, nodes_.last_words(node)),
                                  .flaw = kNoRestart});
  }

  /// Removes all faults, and gives the nodes that are up time to tell each other all versions. Then reads
  /// them for the last time.
  void read_in_the_end() {
    wait_for_restarts();
    if (interrupted_) return;
    const std::vector<NodeId> up = nodes_.all_up();
    network_.faults().replace({}, now(), *this);
    for (NodeId node = 0; node < nodes_.count(); ++node)
      if (!std::ranges::binary_search(up, node)) nodes_.kill(node, false);
    outage_.reset();
    const Tick end = now() + scenario_.publish.deadline;
    while (!interrupted_ && !floods_ && now() < end && !settled()) step();
    if (interrupted_ || floods_ || settled()) return;
    Patience patience(kToAnswer, now());
    while (!clients_.all_answered() && !gives_up(patience)) serve(2 * kMillisecond);
    is_last_read_ = true;
    clients_.read_all();
    speaks_.assign(nodes_.count(), false);
    const Tick soon = now() + kBusy;
    while (now() < soon && !clients_.all_answered()) serve(2 * kMillisecond);
    found_.busy = !clients_.all_answered();
    while (!clients_.all_answered() && !gives_up(patience)) serve(2 * kMillisecond);
    for (const NodeId node : nodes_.all_up()) {
      if (clients_.answered(node)) continue;
      const std::string_view what = speaks_[node] ? "still sends messages, but did not answer"
                                                  : "writes nothing any more, and did not answer";
      found_.crashes.push_back(
          {.text = fmt::format("node {} {} the last read{}", node, what, nodes_.last_words(node)),
           .flaw = kReadUnanswered});
    }
  }

  /// Delivers the messages that are due, and handles what nodes write.
  void serve(Duration most) {
    while (const Letter* letter = post_.deliver(now(), [this](NodeId node) { return is_up(node); }))
      hand_over(*letter);
    nodes_.serve(
        std::clamp<Duration>(post_.next() - now(), 0, most),
        [this](NodeId node, std::string line) { hear(node, std::move(line)); },
        [this](NodeId node, const std::string& how) { crashed(node, how); });
  }

  // ---- What nodes say.

  void hear(NodeId node, std::string line) {
    if (transcript_ != nullptr) transcript_->push_back({now(), node, line});
    speaks_[node] = true;
    const Json message = parse(line);
    const bool is_message = message.is_object() && message.contains("dest") && message["dest"].is_string() &&
                            message.contains("body") && message["body"].is_object() &&
                            message["body"].value("type", Json()).is_string();
    if (!is_message)
      return complain(
          node,
          fmt::format(
              "wrote a line to standard output that is not a message: {}; write logs to standard error",
              shown(line)),
          kStrayOutput);
    const Json from = message.value("src", Json());
    if (!from.is_string() || !node_named(from.get<std::string>(), nodes_.count()))
      complain(node,
               fmt::format("sent a message with \"src\" {}, not \"{}\"", from.dump().substr(0, kMostShown),
                           name_of(node)),
               kWrongSource);
    const std::string to = message["dest"];
    const Json& body = message["body"];
    if (to == kClient) return hear_answer(node, body);
    if (const auto peer = node_named(to, nodes_.count())) return relay(node, *peer, std::move(line), body);
    if (!Store::is_service(to))
      return complain(node, fmt::format("sent a message to {}, but there is no such node", shown(to)),
                      kUnknownDestination);
    nodes_.send(node, processes::message(to, name_of(node), store_.answer(body)));
  }

  /// Notes only the first complaint about a node. Kills a node that causes thousands of them.
  void complain(NodeId node, const std::string& what, const measure::Flaw& flaw) {
    constexpr std::uint32_t kMost = 10'000;
    if (++complaints_[node] == kMost && is_up(node)) kill(node, false);
    if (complaints_[node] > 1) return;
    found_.crashes.push_back({.text = fmt::format("node {} {}", node, what), .flaw = flaw});
  }

  void hear_answer(NodeId node, const Json& body) {
    const Clients::Heard heard = clients_.hear(node, body, now());
    if (heard == Clients::Heard::refused) {
      const std::string refused = "refused \"init\": " + shown(body.dump());
      if (!runs_) throw CannotRun(fmt::format("node {} {}", node, refused));
      return complain(node, refused, kInitRefused);
    }
    if (heard == Clients::Heard::unreadable && (is_last_read_ || body["type"] != "error"))
      return complain(
          node,
          fmt::format("answered \"read\" {}: {}",
                      wrong_in_answer(workload_named(scenario_.programs.workload), body), shown(body.dump())),
          kUnreadable);
    if (heard == Clients::Heard::wrong)
      return complain(node,
                      fmt::format("answered \"read\" with a list that {}",
                                  wrong_in_set(versions_read(workload_named(scenario_.programs.workload),
                                                             body, history_.versions()),
                                               history_.versions())),
                      kWrongValue);
    if (heard != Clients::Heard::ready) return;
    nodes_.ready(node);
    if (!runs_) return;
    was_read_ = false;  // what it held before says nothing now
    ledger_.up(node);
    events_.add({.at = now(), .kind = measure::Event::Kind::up, .to = node});
  }

  void crashed(NodeId node, const std::string& how) {
    const std::string log = nodes_.last_words(node);
    if (transcript_ != nullptr && log.find("no new privileges") != std::string::npos)
      throw host::NotVirtual("it runs sudo");
    if (!runs_) throw CannotRun(fmt::format("node {} {} before it answered \"init\"{}", node, how, log));
    found_.crashes.push_back(
        {.text = fmt::format("node {} {} at {}{}{}", node, how,
                             scenario::format_duration(now() / 1000 * 1000), last_messages_.text(node), log),
         .flaw = how == host::Node::kHangs ? kHang : kCrash});
    if (is_up(node)) note_down(node);
  }

  void note_down(NodeId node) {
    post_.lose(node, now());
    clients_.forget(node);
    ledger_.down(node);
    events_.add({.at = now(), .kind = measure::Event::Kind::down, .to = node});
  }

  // ---- Messages between nodes.

  /// The versions that a message tells. Most programs send them under the keys that clients use. If not, any
  /// number may be a version that the sender knows.
  std::set<Slot> versions_in(const Json& body, NodeId from) const {
    std::set<Slot> told;
    const auto add = [&](Version version) {
      if (history_.is_version(version) && history_.may_know(static_cast<Slot>(version - 1), from))
        told.insert(static_cast<Slot>(version - 1));
    };
    const Workload& workload = workload_named(scenario_.programs.workload);
    for (const std::string_view key : {workload.value, workload.values})
      if (const auto found = body.find(std::string(key)); found != body.end()) for_each_number(*found, add);
    if (told.empty()) for_each_number(body, add);
    return told;
  }

  void relay(NodeId from, NodeId to, std::string line, const Json& body) {
    const std::set<Slot> told = is_sum_ ? std::set<Slot>() : versions_in(body, from);
    if (told.empty()) history_.sent_other(from);
    Letter letter = {from,
                     to,
                     std::move(line),
                     {told.begin(), told.end()},
                     body["type"].get<std::string>().substr(0, kMostShown)};
    if (!runs_) return early_.push_back(std::move(letter));  // its receiver may need longer to start
    post_.send(std::move(letter), now());
  }

  void hand_over(const Letter& letter) {
    last_messages_.note(letter, history_, now());
    for (const Slot slot : letter.told) history_.told(slot, letter.from, letter.to, now());
    nodes_.send(letter.to, letter.line);
  }

  // ---- What faults do to nodes.

  bool is_up(NodeId node) const override { return nodes_.is_up(node); }
  bool kill(NodeId node, bool wipe) override {
    if (nodes_.is_down(node)) return false;
    if (is_up(node)) note_down(node);
    nodes_.kill(node, wipe);
    history_.killed(node, wipe, now());
    return true;
  }
  bool restart(NodeId node) override {
    if (!nodes_.is_down(node)) return false;
    start(node);
    return true;
  }
  void pause(NodeId node) override {
    nodes_.pause(node);
    post_.attention_changed(node, now());
  }
  void resume(NodeId node) override {
    nodes_.resume(node);
    post_.attention_changed(node, now());
  }
  void slow(NodeId node, faults::Slowness& by) override {
    nodes_.slow(node, by);
    post_.attention_changed(node, now());
  }
  void unslow(NodeId node, faults::Slowness& by) override {
    nodes_.unslow(node, by);
    post_.attention_changed(node, now());
  }
  void skew(NodeId node, double factor) override { nodes_.skew(node, factor); }
  void unskew(NodeId node, double factor) override { nodes_.unskew(node, factor); }

  // ---- The end.

  /// The nodes that are up and answered the last read.
  std::vector<NodeId> live() const {
    std::vector<NodeId> nodes = nodes_.all_up();
    std::erase_if(nodes, [this](NodeId node) { return !clients_.answered(node); });
    return nodes;
  }

  void conclude(const std::vector<NodeId>& nodes, Tick end) {
    if (found_.crashes.empty()) clients_.note_unwritten(found_.crashes);
    history_.conclude(
        nodes, end, [this](NodeId node) { return nodes_.last_words(node, fmt::format("node {}'s", node)); },
        found_);
    if (!is_sum_ || !(store_.overwrote() || store_.refused())) return;
    for (std::vector<measure::Finding>* findings : {&found_.gone, &found_.missing})
      for (measure::Finding& finding : *findings)
        finding.flaw = store_.overwrote() ? kLostUpdate : kCasNotRepeated;
  }

  measure::Outcome finish() {
    const Tick end = now();
    const std::vector<NodeId> nodes = live();
    if (!interrupted_) nodes_.finish(scenario_.programs.stop_within);
    const Duration interval = std::max<Duration>(scenario_.publish.interval, 1);
    const std::uint64_t before_heal = heal_ == kNever ? 0 : static_cast<std::uint64_t>(heal_ / interval);
    tell_learnings(history_, nodes, {heal_, now(), static_cast<Slot>(std::min(published_, before_heal))},
                   ledger_, observer_, events_);
    if (!interrupted_ && !floods_) conclude(nodes, end);
    measure::Outcome outcome = run::finish(scenario_, network_, ledger_, end, interrupted_);
    std::erase_if(outcome.versions, [this](const measure::VersionRecord& version) {
      return !history_.is_acknowledged(static_cast<Slot>(version.version - 1));
    });
    outcome.world = transcript_ == nullptr ? "processes" : "processes in virtual time";
    if (transcript_ == nullptr) outcome.lag = post_.lag();
    if (post_.told_several() || is_sum_) outcome.unit = measure::Unit::run;  // versions share messages
    for (measure::VersionRecord& version : outcome.versions) {
      if (version.never_entered()) version.learnings = 1;  // the node that acknowledged it has lost it
      version.unsure |= found_.busy;
    }
    outcome.programs = std::move(found_);
    events_.tell();
    return outcome;
  }

  const scenario::Scenario& scenario_;
  Transcript* transcript_;
  run::Observer& observer_;
  EventLog events_;
  bool is_sum_;
  run::Network network_;
  measure::Ledger ledger_;
  Tick heal_;  // when all faults have healed, if the scenario asks for recovery
  std::optional<faults::Outage> outage_;
  Key entries_;
  History history_;
  Nodes nodes_;
  Post post_;
  Clients clients_;
  Store store_;
  Tick started_ = 0;
  bool runs_ = false;          // all nodes have started
  std::vector<Letter> early_;  // that nodes sent before
  bool interrupted_ = false;
  bool floods_ = false;
  bool was_read_ = false;
  bool is_last_read_ = false;  // before, a node may answer a read with an error
  std::uint64_t published_ = 0;
  Tick next_read_ = 0;
  Tick next_watch_ = 0;
  LastMessages last_messages_;
  std::vector<std::uint32_t> complaints_;
  std::vector<bool> speaks_;  // whether each node wrote something since the last read
  measure::Programs found_;
};

}  // namespace

measure::Outcome run_once(const scenario::Scenario& scenario, run::Observer& observer,
                          Transcript* transcript) {
  return World(scenario, observer, transcript).run();
}

}  // namespace hearsay::processes
