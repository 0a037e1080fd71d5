#pragma once

// A cluster that a test plays: functions answer the requests of a workload, and no process runs.

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "workload/clients.hpp"
#include "workload/maelstrom.hpp"
#include "workload/workload.hpp"

namespace hearsay::workload {

/// Three nodes, and a write every 10 ms. The run is not timed.
inline scenario::Scenario played_scenario(const std::string& workload, std::uint64_t versions) {
  scenario::Scenario scenario;
  scenario.cluster.nodes = 3;
  scenario.programs.workload = workload;
  scenario.publish.versions = versions;
  scenario.publish.interval = 10 * kMillisecond;
  scenario.clients.timed = false;
  return scenario;
}

class Played final : public Cluster {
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

  explicit Played(scenario::Scenario scenario)
      : scenario_(std::move(scenario)),
        kind_(kind_named(scenario_.programs.workload)),
        services(1, scenario_.cluster.nodes),
        workload_(kind_.make({kind_, scenario_, *this, services})),
        clients_(kind_.words, scenario_, [this](const std::string& client, NodeId node, const Json& body) {
          take({now_, client, node, body});
        }) {}

  /// Whether a node serves a write. By default all nodes serve all writes at once.
  std::function<bool(NodeId, const Written&)> serves = [](NodeId, const Written&) { return true; };

  /// May change the answer of a correct node. Null: no answer.
  std::function<void(const Asked&, Json& answer)> alters = [](const Asked&, Json&) {};

  Duration answers_after = 0;
  std::vector<Asked> asked;
  std::vector<Written> written;

  /// Lets something happen at that time.
  void at(Tick time, std::function<void()> happens) { due_.emplace(time, std::move(happens)); }

  void run_until(Tick end) {
    while (next() <= end) {
      now_ = std::max(now_, next());
      while (!due_.empty() && due_.begin()->first <= now_) due_.extract(due_.begin()).mapped()();
      workload_->act();
    }
    now_ = end;
  }

  /// Runs for a minute, asks for the last time, and returns the findings.
  measure::Programs finish() {
    run_until(std::max(now_, 60 * kSecond));
    workload_->ask_last();
    run_until(now_ + answers_after);
    if (clients_.malformed()) found_.warnings.push_back(*clients_.malformed());
    workload_->conclude(found_);
    return found_;
  }

  void restart(NodeId node, Workload::Down how = Workload::Down::killed) {
    clients_.forget(node);
    workload_->went_down(node, how);
    workload_->came_up(node);
  }

  /// A node sends another one this body. `fate` is the fault that drops it.
  void send(NodeId from, NodeId to, const Json& body, Fate fate = kGoesOn) {
    const Message message = {from, to, line_of(name_of(from), name_of(to), body),
                             workload_->sent(from, body)};
    if (fate == kGoesOn)
      workload_->delivered(message);
    else
      workload_->dropped(message, fate);
  }

  Workload& workload() { return *workload_; }
  Tick now() const override { return now_; }

 private:
  Tick next() const { return std::min(workload_->next(), due_.empty() ? kNever : due_.begin()->first); }

  void take(const Asked& request) {
    asked.push_back(request);
    Json answer = {{"type", type_of(request.body) + "_ok"}, {"in_reply_to", request.body["msg_id"]}};
    if (type_of(request.body) == "read")
      answer[kind_.words.result] = state_of(request.node);
    else
      written.push_back({now_, request.node, request.body[kind_.words.value].get<std::int64_t>()});
    alters(request, answer);
    if (!answer.is_null())
      at(now_ + answers_after,
         [=, this] { clients_.hear(request.node, request.client, answer, *workload_); });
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

  bool is_up(NodeId) const override { return true; }
  void ask(const Request& request) override { clients_.ask(request); }
  void publish(Version) override {}
  void blame(NodeId node, const std::string& what, const measure::Flaw& flaw) override {
    found_.crashes.push_back({.text = what, .flaw = flaw, .node = node});
  }
  std::string logged(NodeId node, Tick from, Tick to) const override {
    return "; log of " + std::to_string(node) + " from " + std::to_string(from) + " to " + std::to_string(to);
  }
  std::string stray(NodeId node) const override { return clients_.stray(node); }

  scenario::Scenario scenario_;
  const Kind& kind_;

 public:
  Services services;

 private:
  Tick now_ = 0;
  std::unique_ptr<Workload> workload_;
  Clients clients_;
  std::multimap<Tick, std::function<void()>> due_;
  measure::Programs found_;
};

/// The kinds of these findings, each once, in order.
inline std::vector<std::string> kinds_of(const std::vector<measure::Finding>& findings) {
  std::vector<std::string> names;
  for (const measure::Finding& finding : findings)
    if (std::ranges::count(names, finding.flaw.kind) == 0) names.push_back(finding.flaw.kind);
  return names;
}

}  // namespace hearsay::workload
