#pragma once

// A cluster that a test plays: functions answer the client of Maelstrom's protocol, and no process runs.

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checks/checks.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "harness/maelstrom/client.hpp"
#include "harness/maelstrom/hints.hpp"
#include "harness/maelstrom/protocol.hpp"
#include "harness/maelstrom/services.hpp"
#include "harness/timeline.hpp"

namespace hearsay::harness {

/// Three nodes, and a write every 10 ms. The run is not timed.
inline scenario::Scenario played_scenario(const std::string& workload, std::uint64_t versions) {
  scenario::Scenario scenario;
  scenario.cluster.nodes = 3;
  scenario.programs.command = "played";
  scenario.programs.workload = workload;
  scenario.publish.versions = versions;
  scenario.publish.interval = 10 * kMillisecond;
  scenario.clients.timed = false;
  return scenario;
}

class Played {
 public:
  struct Asked {
    Tick at;
    std::string client;
    NodeId node;
    Json body;
  };

  struct Written {
    Tick at;
    NodeId node;
    std::int64_t value;
  };

  explicit Played(scenario::Scenario scenario) : scenario_(std::move(scenario)) {
    history.add_observer(generator_);
    history.add_observer(timeline_);
    history.add_observer(client);
    for (NodeId node = 0; node < history.nodes(); ++node) start(node);
    history.add(history::PhaseChange{0, history::Phase::load});
  }

  /// Whether a node serves a write. By default all nodes serve all writes at once.
  std::function<bool(NodeId, const Written&)> serves = [](NodeId, const Written&) { return true; };

  /// May change the answer of a correct node. Null: no answer.
  std::function<void(const Asked&, Json& answer)> alters = [](const Asked&, Json&) {};

  Duration answers_after = 0;
  std::vector<Asked> asked;
  std::vector<Written> written;

  /// Lets something happen at that time.
  void at(Tick time, std::function<void()> happens) { due_.emplace(time, std::move(happens)); }

  Tick now() const { return now_; }
  Tick next() const {
    return std::min({generator_.next(), client.next(), due_.empty() ? kNever : due_.begin()->first});
  }

  void run_until(Tick end) {
    while (next() <= end) {
      now_ = std::max(now_, next());
      let_happen();
      client.prepare();
      while (const std::optional<history::Operation> operation = generator_.take(now_))
        client.invoke(*operation);
      history.add(history::InstantEnd{now_});
    }
    now_ = end;
  }

  void ask_last() {
    history.add(history::PhaseChange{now_, history::Phase::read});
    client.ask_last();
  }

  /// Runs for a minute, asks for the last time, and returns the findings.
  metrics::ProgramResult finish() {
    run_until(std::max(now_, 60 * kSecond));
    ask_last();
    run_until(now_ + answers_after);
    client.end_last_read();
    for (NodeId node = 0; node < history.nodes(); ++node)
      if (const std::optional<metrics::Finding> seen = services.suspicion(node))
        history.add(history::Hint{node, history::Hint::About::versions, seen->text, seen->kind});
    history.add(history::PhaseChange{now_, history::Phase::end});
    checks_.conclude();
    checks_.finish(std::nullopt);
    checks_.count();
    return found_;
  }

  void restart(NodeId node) {
    history.add(history::NodeChange{now_, node, history::NodeChange::Type::killed, kNoFault, true});
    start(node);
  }

  /// A node sends another one this body. `fate` is the fault that drops it.
  void send(NodeId from, NodeId to, const Json& body, FaultId fate = kNoFault) {
    using What = history::Message::Type;
    const MentionedVersions told = versions_mentioned_by(body, from, kind_, history.observed_versions());
    const std::string line = line_of(name_of(from), name_of(to), body);
    history.add(
        history::Message{now_, from, to, What::sent, kNoFault, told.versions, told.is_ambiguous, "", &body});
    history.add(history::Message{now_, from, to, fate == kNoFault ? What::delivered : What::dropped, fate,
                                 told.versions, false, line});
  }

  VersionHistory spread() const { return timeline_.spread({}); }
  bool has_settled() const { return checks_.settles() <= now_; }

 private:
  void start(NodeId node) {
    history.add(history::NodeChange{now_, node, history::NodeChange::Type::starts});
    let_happen();
  }

  void let_happen() {
    while (!due_.empty() && due_.begin()->first <= now_) due_.extract(due_.begin()).mapped()();
  }

  void take(const std::string& from, NodeId node, const Json& body) {
    const std::string type = type_of(body);
    Json answer = {{"type", type + "_ok"}, {"in_reply_to", body["msg_id"]}};
    if (type == "init" || type == "topology")
      return at(now_, [=, this] { client.on_reply(node, from, answer); });
    asked.push_back({now_, from, node, body});
    if (type == "read")
      answer[kind_.words.result] = state_of(node);
    else
      written.push_back({now_, node, body[kind_.words.value].get<std::int64_t>()});
    alters(asked.back(), answer);
    if (!answer.is_null()) at(now_ + answers_after, [=, this] { client.on_reply(node, from, answer); });
  }

  Json state_of(NodeId node) const {
    Json values = Json::array();
    std::int64_t sum = 0;
    for (const Written& write : written) {
      if (!serves(node, write)) continue;
      values.push_back(write.value);
      sum += write.value;
    }
    return kind_.is_sum() ? Json(sum) : values;
  }

  void report_violation(NodeId node, const std::string& what, const metrics::FindingKind& flaw) {
    history.add(metrics::Finding{.text = what, .kind = flaw, .node = node, .metric = "crashes"});
  }

  scenario::Scenario scenario_;
  const workload::Kind& kind_ = workload::kind_of(scenario_);
  Tick now_ = 0;
  std::multimap<Tick, std::function<void()>> due_;

 public:
  Services services{1, scenario_.cluster.nodes};
  history::History history{scenario_, true};

 private:
  metrics::ProgramResult found_;
  checks::Checks checks_{scenario_, history, found_};
  workload::Generator generator_{scenario_, history};
  Timeline timeline_{scenario_, history};

 public:
  MaelstromClient client{scenario_,
                         history,
                         generator_,
                         {.now = [this] { return now_; },
                          .send = std::bind_front(&Played::take, this),
                          .last_words = [](NodeId) { return ""; },
                          .report_violation = std::bind_front(&Played::report_violation, this)}};
};

inline bool fails(const metrics::ProgramResult& found) { return !checks::violations_in(found).empty(); }

/// The kinds of these findings, each once, in order.
inline std::vector<std::string> kinds_of(const std::vector<metrics::Finding>& findings) {
  std::vector<std::string> names;
  for (const metrics::Finding& finding : findings)
    if (!std::ranges::contains(names, finding.kind.name)) names.push_back(finding.kind.name);
  return names;
}

}  // namespace hearsay::harness
