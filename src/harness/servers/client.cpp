#include "harness/servers/client.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <concepts>
#include <map>
#include <variant>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/unobserved.hpp"
#include "harness/servers/names.hpp"
#include "history/dead_seeds.hpp"

namespace hearsay::harness {

ServerClient::ServerClient(const scenario::Scenario& scenario, Cluster& cluster, history::History& history,
                           Inspector& inspector, const faults::FaultLayer& faults,
                           const std::function<bool()>& is_correct)
    : scenario_(scenario),
      programs_(scenario.programs),
      server_(programs_.server.value()),
      cluster_(cluster),
      history_(history),
      requests_(cluster, inspector, std::bind_front(&ServerClient::note_filtered, this)),
      bounds_(cluster, requests_, history, faults, is_correct),
      operator_(scenario, cluster, requests_, history, bounds_),
      roles_(server_, cluster, requests_, history),
      startup_(programs_, cluster, requests_, history, [this](NodeId node) {
        history_.add(history::NodeChange{cluster_.run_time(), node, history::NodeChange::Type::ready});
        return operator_.join_if_needed(node);
      }) {
  if (Versions::are_needed(scenario))
    watchers_.push_back(&versions_.emplace(scenario, cluster, requests_, history).watcher());
  if (server_.members) watchers_.push_back(&members_.emplace(server_, cluster, requests_, history).watcher());
  if (server_.agree) watchers_.push_back(&agreement_.emplace(cluster, requests_, history).watcher());
  for (const auto& [name, ask] : server_.invariants)
    watchers_.push_back(
        &invariants_.emplace_back(name, scenario, cluster, requests_, history, is_correct).watcher());
}

void ServerClient::observe(const history::HistoryEvent& record) {
  bounds_.observe(record);
  note_event(record);
  if (const auto* change = std::get_if<history::NodeChange>(&record)) take(*change);
  if (const auto* identified = std::get_if<history::Identified>(&record)) {
    startup_.identified(identified->node);
    if (members_) members_->identified(identified->node);
  }
  if (const auto* message = std::get_if<history::Message>(&record);
      // The delivered packet may have changed the node's state, so schedule another read. `woke` does not do
      // that here, since it ignores a wakeup in the same instant as a read.
      message != nullptr && message->what == history::Message::Type::delivered && versions_ &&
      versions_->watcher().last_asked(message->to) == cluster_.now())
    versions_->mark_dirty(message->to);
  if (const auto* change = std::get_if<history::PhaseChange>(&record)) {
    if (change->phase == history::Phase::idle)
      for (Watcher* watcher : watchers_) watcher->note_formed();
    if (change->phase == history::Phase::wait) operator_.join_again();
    if (change->phase == history::Phase::wait && agreement_) agreement_->watcher().ask_again();
    if (change->phase == history::Phase::wait)
      for (Invariant& invariant : invariants_) invariant.watcher().ask_again();
    if (change->phase == history::Phase::done && own_messages() != nullptr) own_messages()->note_done();
    if (change->phase == history::Phase::end) add_hints();
  }

  const auto* line = std::get_if<history::LogLine>(&record);
  if (line == nullptr) return;
  for (NodeId node = line->node; node < cluster_.end_of_machine(line->node); ++node) {
    startup_.on_output(node, line->text);
    requests_.on_log_line(node, line->text);
  }
  if (own_messages() != nullptr) own_messages()->on_output(line->node, line->text);
  for (Watcher* watcher : watchers_)
    watcher->on_output(scenario::RequestSpec::Form::log, line->node, line->text);
}

/// Resets the polling backoff of all watchers on an operation, or on a change of a node, a fault or the
/// phase.
void ServerClient::note_event(const history::HistoryEvent& record) {
  const auto is_event = []<typename Record>(const Record&) {
    return std::same_as<Record, history::Operation> || std::same_as<Record, history::NodeChange> ||
           std::same_as<Record, history::OpenFaults> || std::same_as<Record, history::PhaseChange>;
  };
  if (std::visit(is_event, record))
    for (Watcher* watcher : watchers_) watcher->note_event();
}

/// Schedules a read of each node whose program has run, since it may have new versions. A read itself wakes
/// the program, so a wakeup in the same instant as a read is ignored.
void ServerClient::woke(NodeId first) {
  for (NodeId node = first; versions_ && node < cluster_.end_of_machine(first); ++node)
    if (versions_->watcher().last_asked(node) < cluster_.now()) versions_->mark_dirty(node);
}

void ServerClient::on_wire_bytes(NodeId node, std::string_view bytes) {
  if (versions_) versions_->watcher().on_output(scenario::RequestSpec::Form::wire, node, bytes);
}

void ServerClient::take(const history::NodeChange& change) {
  if (change.by != kNoFault) operator_.record_last_step(change.node, change.by);
  if (change.is_overdue) operator_.note_overdue(change.node);
  if (change.what == history::NodeChange::Type::starts) startup_.started(change.node);
  if (change.what == history::NodeChange::Type::starts && members_) members_->started(change.node);
  if (change.what == history::NodeChange::Type::ready)
    for (Watcher* watcher : watchers_) watcher->start(change.node);
  if (change.what == history::NodeChange::Type::paused || change.what == history::NodeChange::Type::resumed)
    for (Invariant& invariant : invariants_) invariant.note_pause(change.node);
  if (!change.goes_down()) return;
  if (!history_.has_formed() && !change.is_supervised_exit()) refuse_start(change);
  requests_.cancel(change.node);
  startup_.went_down(change);
  roles_.went_down(change.node);
  for (Invariant& invariant : invariants_) invariant.watcher().stop(change.node);
  if (versions_) versions_->went_down(change.node);
  if (members_) members_->went_down(change.node);
  if (agreement_) agreement_->went_down(change.node);
}

Tick ServerClient::next() const {
  Tick next = std::min({requests_.next(), startup_.next(), operator_.next(), bounds_.next()});
  for (const Watcher* watcher : watchers_) next = std::min(next, watcher->next());
  for (const Invariant& invariant : invariants_) next = std::min(next, invariant.next());
  return next == kNever ? kNever : next - cluster_.began();
}

void ServerClient::act(NodeId node, const std::string& action, std::optional<NodeId> target) {
  for (Invariant& invariant : invariants_)
    invariant.note_action(cluster_.server(node).actions.find(action)->second.fault_free_time);
  operator_.act(node, action, target);
}

std::uint64_t ServerClient::work() {
  operator_.repeat_joins();
  // Look up the member names that belong to no known node. Wait until no node is starting, since a starting
  // node may have generated such a name for itself, and not reported it yet.
  if (members_ && !history_.is_any_starting())
    for (const std::string& name : members_->take_unknown_names()) startup_.identifier().look_up(name);
  if (versions_ && own_messages() != nullptr) own_messages()->credit_origins(versions_->watcher());
  bounds_.work();
  for (Invariant& invariant : invariants_) invariant.work();
  for (Watcher* watcher : watchers_) watcher->act();
  return requests_.work();
}

// ---- The end of the run.

void ServerClient::add_hints() {
  std::vector<std::vector<NodeId>> seeds;
  for (NodeId node = 0; history_.is_any_down() && node < cluster_.address_book().size(); ++node)
    seeds.push_back(history_.lifecycles().of(node).started > 0 && cluster_.has_joined(node)
                        ? seeds_of(cluster_, node)
                        : std::vector<NodeId>());
  for (const history::Hint& hint : history::hints_on_dead_seeds(seeds, history_)) history_.add(hint);
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (const auto& cut = cluster_.stack(node).truncation())
      history_.add(history::Hint{
          node, history::Hint::About::versions,
          fmt::format("its buffer cut off datagrams: it read only {} of {} bytes", cut->read, cut->size),
          checks::kTruncates});
}

/// Returns the number of lost writes if they are exactly the first writes, all later ones arrived, and no
/// fault dropped a packet or took a node down. Otherwise returns 0. This pattern suggests that the cluster
/// had not formed at time 0.
VersionIndex ServerClient::lost_at_first() const {
  const history::ObservedVersions& observed = history_.observed_versions();
  const std::vector<NodeId> readable_nodes = history_.readable_nodes();
  VersionIndex lost = 0;
  VersionIndex arrived = 0;
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (observed.holder(node).missed >= 0 || history_.lifecycles().has_changes() ||
        history_.outages().absence(node, -1, true) != nullptr)
      return 0;
  for (VersionIndex index = 0; index < observed.versions(); ++index) {
    if (!observed.is_acknowledged(index)) continue;
    const bool is_lost = !observed.missing_replicas_of(index, readable_nodes).sure.empty();
    if (is_lost && arrived > 0) return 0;
    ++(is_lost ? lost : arrived);
  }
  return arrived > 0 ? lost : 0;
}

bool ServerClient::shows_own_writes() const {
  const history::ObservedVersions& observed = history_.observed_versions();
  for (VersionIndex index = 0; index < observed.versions(); ++index)
    if (const NodeId node = observed.write(index).node;
        observed.trail(index, node).seen != kNever || !history_.node_requirements(node).holds_versions)
      return true;
  return false;
}

void ServerClient::ask_all() {
  operator_.join_again();
  ask_again();
}

void ServerClient::ask_again() {
  for (Watcher* watcher : watchers_)
    if (!versions_ || has_load() || watcher != &versions_->watcher()) watcher->ask_again();
}

void ServerClient::ask_last() {
  ask_again();
  if (members_) startup_.identifier().ask_again();
  if (versions_) versions_->ask_last();
}

bool ServerClient::has_last_responses() const {
  return std::ranges::all_of(watchers_, &Watcher::is_current) && !startup_.identifier().is_asking_again() &&
         (!versions_ || (!versions_->has_open_writes() && versions_->unresponsive_nodes().empty())) &&
         (!agreement_ || agreement_->unresponsive_nodes().empty());
}

void ServerClient::end_last_read() {
  using About = history::Silence::About;
  if (versions_) {
    for (const NodeId node : versions_->unresponsive_nodes())
      history_.add(history::Silence{node, About::versions});
    if (versions_->has_read()) note_unresponsive(versions_->unresponsive_nodes(), versions_->watcher());
  }
  if (agreement_ && !agreement_->why_nothing())
    note_unresponsive(agreement_->unresponsive_nodes(), agreement_->watcher());
  if (!members_) return;
  for (const NodeId node : members_->unresponsive_nodes())
    history_.add(history::Silence{node, About::members});
  note_unresponsive(members_->unresponsive_nodes(), members_->watcher());
}

std::optional<std::string> ServerClient::why_nothing_observed() const {
  const std::optional<std::string> why = versions_ ? versions_->why_nothing() : std::nullopt;
  return !why && agreement_ ? agreement_->why_nothing() : why;
}

bool ServerClient::do_writes_fail() const {
  const std::optional<scenario::RequestSpec>& write = server_.write;
  return write && write->form == scenario::RequestSpec::Form::http &&
         history_.observed_versions().acknowledged() == 0 && !requests_.was_denied("write");
}

/// Records that a request's jq filter has raised an error or, if `error` is empty, works again. An error on a
/// starting node gives no warning, since its responses may not yet have the fields that the filter needs.
void ServerClient::note_filtered(std::string_view key, NodeId node, const std::string& error) {
  if (error.empty() && !history_.filter_errors().has(key, node)) return;
  const history::FilterError record = {history_.has_begun() ? cluster_.run_time() : 0, node, std::string(key),
                                       error};
  history_.add(record);
  if (!error.empty() && history_.has_begun() && history_.is_up(node) && reported_filters_.emplace(key).second)
    history_.add(metrics::Finding{.text = history::FilterErrors::text_of(record),
                                  .kind = checks::kFilterFails,
                                  .node = node,
                                  .request = record.request});
}

void ServerClient::note_unresponsive(const std::vector<NodeId>& nodes, const Watcher& watcher) {
  for (const NodeId node : nodes)
    if (!history_.filter_errors().has(watcher.key(), node))
      history_.add(metrics::Finding{
          .text = fmt::format("node {} does not answer {} at the end: {}{}", node, quote(watcher.key()),
                              watcher.failure(node).empty() ? "no answer came" : watcher.failure(node),
                              cluster_.log(node).last_words()),
          .kind = checks::kReadUnanswered,
          .node = node,
          .at = cluster_.run_time(),
          .metric = std::string(checks::kCrashes),
          .scope = {{metrics::Symptom::silence}}});
}

void ServerClient::conclude(metrics::ProgramResult& run_result) const {
  operator_.conclude(run_result);
  // If the description's `read` counts any number in a response as a write, a number that nobody wrote shows
  // that the reads are unreliable. So that warning makes the verdict inconclusive, unless a corrupted
  // datagram may have produced the number.
  if (const auto stray = std::ranges::find(run_result.findings, checks::kStrayNumber.name,
                                           [](const metrics::Finding& each) { return each.kind.name; });
      stray != run_result.findings.end() &&
      std::ranges::none_of(history_.tolerances().all(), [&](const history::Tolerance& each) {
        return each.cause == history::Tolerance::Cause::damage && each.from <= stray->at;
      })) {
    checks::note_unobserved(run_result, stray->text);
    run_result.findings.erase(stray);
  }
  for (const Watcher* watcher : watchers_)
    if (const std::optional<std::string> inconclusive_reason = watcher->filter_inconclusive_reason())
      checks::note_unobserved(run_result, *inconclusive_reason);
  const auto is_never_seen = [](const metrics::Finding& each) {
    return each.kind.name == checks::kNeverSeenDead.name;
  };
  if (members_ && std::ranges::any_of(run_result.findings, is_never_seen))
    if (const std::optional<std::string> inconclusive_reason = members_->watcher().gone_inconclusive_reason())
      run_result.add(checks::kWarning, {.text = *inconclusive_reason, .kind = checks::kUnseenDeath});
  if (const VersionIndex lost = run_result.missing == 0 ? 0 : lost_at_first(); lost > 0)
    run_result.add(
        checks::kWarning,
        {.text = fmt::format("only the first {} lost, and no fault dropped anything. The cluster may not "
                             "have formed yet: \"ready\" or \"setup\" in [nodes] can make clients wait",
                             lost == 1 ? "write is" : fmt::format("{} writes are", lost)),
         .kind = checks::kNotFormed});
  if (run_result.missing > 0 && server_.read.value().every == 0 &&
      !scenario::generates_own_writes(scenario_) && !shows_own_writes())
    run_result.add(
        checks::kWarning,
        {.text = "no node shows the writes that it took itself. If the program reports only those that "
                 "it gets from others, add own = false to \"read\" in [nodes]",
         .kind = checks::kOwnUnseen});
  // Do not warn about addresses outside the cluster if a corrupted datagram may have given a node such an
  // address.
  const bool has_damage =
      std::ranges::contains(scenario_.faults, scenario::Effect::damages, &scenario::Fault::effect);
  if (const std::string text = outside(); !text.empty() && !has_damage)
    run_result.add(checks::kWarning, {.text = text.substr(2), .kind = checks::kOutside});
}

/// Stops the servers. If the request `read` finds versions in the log, and some are missing, this also looks
/// for two signs of a buffered log, and throws `CannotRun` on either:
///  - The log ends in the middle of a line, as happens when a full buffer is flushed.
///  - Versions appear in the log while the servers shut down. No packets are delivered then, so these lines
///    were waiting in a buffer.
void ServerClient::stop_servers(const metrics::ProgramResult& run_result) {
  if (run_result.missing == 0 || server_.read.value().form != scenario::RequestSpec::Form::log)
    return cluster_.stop(programs_.stop_within);
  const auto refuse = [](NodeId node, std::string_view how) {
    throw CannotRun(fmt::format(
        "the log of node {} is buffered: {}. Make the server write each line at once, for example with "
        "`stdbuf -oL` before the command, or let \"read\" use \"http\" or \"send\"",
        node, how));
  };
  const history::ObservedVersions& observed = history_.observed_versions();
  std::map<NodeId, VersionIndex> held;
  for (const NodeId node : history_.readable_nodes()) {
    held[node] = observed.holder(node).held;
    if (cluster_.ends_within_a_line(node) &&
        observed.is_missing_any(node, observed.holder(node).unobserved_until))
      refuse(node, "it ends in the middle of a line");
  }
  struct LastLines final : Cluster::Listener {
    explicit LastLines(Watcher& of_read) : watcher(of_read) {}
    void logged(NodeId node, std::string_view line, bool) override {
      watcher.on_output(scenario::RequestSpec::Form::log, node, line);
    }
    Watcher& watcher;
  } last_lines(versions_.value().watcher());
  cluster_.stop(std::max(programs_.stop_within, kSecond), last_lines);
  for (const auto& [node, before] : held)
    if (observed.holder(node).held > before)
      refuse(node, "writes showed up in it only when the server was stopped");
}

}  // namespace hearsay::harness
