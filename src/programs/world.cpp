#include "programs/world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "base/errors.hpp"
#include "faults/kinds.hpp"
#include "programs/commands.hpp"
#include "programs/learnings.hpp"
#include "run/finish.hpp"
#include "workload/flaws.hpp"
#include "workload/maelstrom.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {

using workload::Workload;

ProgramWorld::ProgramWorld(const scenario::Scenario& scenario, run::Observer& observer,
                           Transcript* transcript)
    : scenario_(scenario),
      observer_(observer),
      transcript_(transcript),
      events_(observer.events()),
      network_(scenario, {}),
      ledger_(run::make_ledger(scenario)),
      processes_(
          scenario.programs, scenario.cluster.nodes,
          transcript == nullptr ? std::nullopt : std::optional(Key(scenario.seed, "programs")),
          [&observer] { return observer.interrupted(); },
          std::ranges::any_of(scenario.faults, faults::kills_busy)),
      inspector_(scenario.programs,
                 [this] {
                   std::vector<host::Node*> programs(processes_.count());
                   for (NodeId node = 0; node < processes_.count(); ++node)
                     programs[node] = &processes_.host(node);
                   return programs;
                 }),
      busy_kills_(scenario.seed, processes_),
      services_(scenario.seed, scenario.cluster.nodes),
      workload_([&] {
        const workload::Kind& kind = workload::kind_named(scenario.programs.workload);
        return kind.make({kind, scenario, *this, services_, transcript != nullptr});
      }()),
      clients_(workload::kind_named(scenario.programs.workload).words, scenario,
               [this](const std::string& client, NodeId node, const workload::Json& body) {
                 add_to_journal(client, workload::name_of(node), body);
                 give(client, node, body);
               }),
      links_(scenario, processes_, network_, ledger_, *workload_, events_, inspector_,
             [this](NodeId node, const std::string& line) {
               processes_.send(node, workload::with_id(line, next_id_++));
               workload_->stirred(node);
             }),
      service_links_(scenario, services_,
                     inspector_.is_on()
                         ? ServiceLinks::Left(std::bind_front(&ProgramWorld::add_to_journal, this))
                         : nullptr),
      log_marks_(processes_),
      mistakes_(scenario.cluster.nodes),
      spoke_(scenario.cluster.nodes),
      reads_(scenario.cluster.nodes) {}

/// Nodes that start together would tick together, and every seed would show the same phase of their timers.
void ProgramWorld::start_all() {
  const Key offsets(scenario_.seed, "starts");
  for (NodeId node = 0; node < processes_.count(); ++node) {
    processes_.set_command(node, first_command(scenario_, node));
    start(node, static_cast<Duration>(scaled(kStartsWithin, offsets.block(node, 0, 0, 0)[0])));
  }
}

void ProgramWorld::start(NodeId node, Duration after) {
  processes_.start(node, after);
  clients_.introduce(node);
}

void ProgramWorld::begin() {
  began_ = processes_.now();
  has_begun_ = true;
  inspector_.begin(began_);
  log_marks_.begin(began_);
  observer_.ready({});
  for (workload::Message& message : std::exchange(early_, {})) links_.send(std::move(message), now());
  events_.add_windows(network_.faults(), scenario::last_deadline(scenario_));
}

// ---- Time passes.

/// The order is that of the engine: faults act, messages arrive, nodes work, and clients write.
void ProgramWorld::step(Tick until) {
  faults::Layer& faults = network_.faults();
  wait(std::min({until, faults.next_action(), workload_->next()}));
  while (faults.next_action() <= now()) faults.act(faults.next_action(), *this, true);
  let_nodes_work();
  workload_->act();
}

void ProgramWorld::flow(Tick until) {
  wait(until);
  let_nodes_work();
}

void ProgramWorld::wait(Tick until) {
  if (const std::optional<Duration> left = busy_kills_.next()) until = std::min(until, now() + *left);
  if (service_links_.next() != kNever) until = std::min(until, service_links_.next() - began_);
  processes_.wait(std::max<Duration>(std::min({until, links_.next(), inspector_.next()}) - now(), 0));
}

void ProgramWorld::let_nodes_work() {
  if (has_begun_) links_.deliver(now());
  service_links_.deliver(processes_.now(),
                         [this](const std::string& service, NodeId node, const workload::Json& body) {
                           give(service, node, body);
                           if (has_begun_) workload_->stirred(node);
                         });
  inspector_.stop_if_due(now());
  processes_.run([this](NodeId node, std::string line) { hear(node, std::move(line)); },
                 [this](NodeId node, const std::string& how) { crashed(node, how); },
                 [this](NodeId node, std::size_t lines) { worked(node, lines); });
  while (const std::optional<NodeId> node = busy_kills_.due()) kill(*node, false);
}

void ProgramWorld::give(const std::string& from, NodeId node, const workload::Json& body) {
  processes_.send(node, workload::line_of(from, workload::name_of(node), body, next_id_++));
}

void ProgramWorld::add_to_journal(const std::string& from, const std::string& to, const workload::Json& body,
                                  Duration takes) {
  if (!inspector_.is_on()) return;
  const bool has_type = body.contains("type") && body["type"].is_string();
  inspector_.add({.from = from,
                  .to = to,
                  .sent = now(),
                  .ended = now() + takes,
                  .end = Inspector::Message::End::delivered,
                  .type = has_type ? body["type"].get<std::string>() : "",
                  .body = body.dump()});
}

void ProgramWorld::worked(NodeId node, std::size_t lines) {
  ++found_.work;
  const bool only_read = std::exchange(reads_[node], 0) == lines && lines > 0;
  log_marks_.mark(node, now(), only_read);
  if (lines == 0 && has_begun_) workload_->stirred(node);
}

void ProgramWorld::stop_watching_retries(Duration quiet) {
  if (retries_) endless_retries_ = retries_->warning(quiet);
  retries_.reset();
}

void ProgramWorld::end_faults() {
  const std::vector<NodeId> up = processes_.all_up();
  network_.faults().replace({}, now(), *this);
  for (NodeId node = 0; node < processes_.count(); ++node)
    if (!std::ranges::binary_search(up, node)) processes_.kill(node, false);
}

// ---- What nodes write.

void ProgramWorld::hear(NodeId node, std::string line) {
  using To = workload::Envelope::To;
  if (transcript_ != nullptr) transcript_->push_back({now(), node, line});
  constexpr std::size_t kBytesOfStep = 1'000;
  found_.work += 1 + line.size() / kBytesOfStep;
  spoke_[node] = true;
  workload::Envelope envelope = workload::open_envelope(line, node, processes_.count());
  if (envelope.mistake) blame(node, envelope.mistake->text, envelope.mistake->flaw);
  if (envelope.to == To::nobody) return;
  if (envelope.to == To::client) return hear_answer(node, envelope.name, std::move(envelope.body));
  if (now() <= counts_until_) counted_ += envelope.to == To::service ? 2U : 1U;  // a service always answers
  if (envelope.to == To::service)
    return service_links_.send(node, std::move(envelope.name), std::move(envelope.body), processes_.now());
  workload::Message message = {node, envelope.node, std::move(line), {}, std::move(envelope.type)};
  if (has_begun_) message.told = workload_->sent(node, envelope.body);
  if (retries_ && is_up(message.to)) retries_->note(node, message.to, std::move(envelope.body));
  if (!has_begun_) return early_.push_back(std::move(message));  // its receiver may need longer to start
  links_.send(std::move(message), now());
}

void ProgramWorld::hear_answer(NodeId node, const std::string& client, workload::Json body) {
  using Heard = workload::Clients::Heard;
  add_to_journal(workload::name_of(node), client, body);
  const std::string quoted = is_up(node) ? "" : workload::shown(body.dump());
  const Heard heard = clients_.hear(node, client, std::move(body), *workload_);
  if (heard == Heard::refused) {
    if (!has_begun_) throw CannotRun(fmt::format("node {} refused \"init\": {}", node, quoted));
    blame(node, "refused \"init\": " + quoted, workload::kInitRefused);
  }
  if (heard != Heard::ready) return;
  processes_.ready(node);
  workload_->came_up(node);
  if (!has_begun_) return;
  ledger_.up(node);
  events_.add({.at = now(), .kind = measure::Event::Kind::up, .to = node});
}

void ProgramWorld::crashed(NodeId node, const std::string& how) {
  const std::string log = processes_.last_words(node);
  if (transcript_ != nullptr && log.find("no new privileges") != std::string::npos)
    throw host::NotVirtual("it runs sudo");
  if (!has_begun_)
    throw CannotRun(fmt::format("node {} {} before it answered \"{}\"{}", node, how, owed(node), log));
  found_.crashes.push_back(
      {.text = fmt::format("node {} {} at {}{}{}", node, how, workload::shown_time(now()),
                           workload_->before_crash(node), log),
       .flaw = how == Processes::kHangs ? workload::kHang : workload::kCrash,
       .node = node,
       .at = now(),
       .log = processes_.end_of_log(node)});
  note_down(node);
  workload_->went_down(node, Workload::Down::crashed);
}

void ProgramWorld::note_down(NodeId node) {
  service_links_.forget(node);
  clients_.forget(node);
  if (!is_up(node)) return;  // it was still starting
  links_.lose(node, now());
  ledger_.down(node);
  events_.add({.at = now(), .kind = measure::Event::Kind::down, .to = node});
}

// ---- What the workload does.

void ProgramWorld::ask(const workload::Request& request) {
  if (request.what == workload::Request::What::read) ++reads_[request.node];
  clients_.ask(request);
}

void ProgramWorld::publish(Version version) {
  const Tick due = now();
  ledger_.open(version, due);
  network_.faults().unsettled();
  observer_.published(version);
  events_.add({.at = due, .kind = measure::Event::Kind::publish, .version = version});
}

/// Notes only the first mistake of a node. Kills a node that makes thousands of them.
void ProgramWorld::blame(NodeId node, const std::string& what, const measure::Flaw& flaw) {
  constexpr std::uint32_t kMost = 10'000;
  if (++mistakes_[node] == kMost && !has_begun_) throw CannotRun(fmt::format("node {} {}", node, what));
  if (mistakes_[node] == kMost) kill(node, false);
  if (mistakes_[node] == 1)
    found_.crashes.push_back({.text = fmt::format("node {} {}", node, what),
                              .flaw = flaw,
                              .node = node,
                              .at = has_begun_ ? now() : 0});
}

std::string ProgramWorld::logged(NodeId node, Tick from, Tick to) const {
  const Duration late = transcript_ == nullptr ? 20 * kMillisecond : 0;  // real work takes time
  const std::string line = log_marks_.line(node, from, to + late);
  return line.empty() ? "" : fmt::format("; node {} logged then: {}", node, workload::shown(line));
}

// ---- What faults do.

bool ProgramWorld::kill(NodeId node, bool wipe) {
  wipe |= busy_kills_.take(node).value_or(false);
  if (processes_.is_down(node)) return false;
  note_down(node);
  processes_.kill(node, wipe);
  workload_->went_down(node, wipe ? Workload::Down::wiped : Workload::Down::killed);
  return true;
}

bool ProgramWorld::kill_busy(NodeId node, bool wipe) {
  return transcript_ != nullptr && is_up(node) ? busy_kills_.add(node, wipe) : kill(node, wipe);
}

bool ProgramWorld::restart(NodeId node) {
  if (const std::optional<bool> wipe = busy_kills_.take(node)) kill(node, *wipe);
  if (!processes_.is_down(node)) return false;
  start(node, 0);
  return true;
}

void ProgramWorld::set_command(NodeId node, const std::string& command) {
  processes_.set_command(node, next_command(scenario_, node, command));
}

void ProgramWorld::pause(NodeId node) {
  processes_.pause(node);
  links_.attention_changed(node, now());
}

void ProgramWorld::resume(NodeId node) {
  processes_.resume(node);
  links_.attention_changed(node, now());
}

void ProgramWorld::slow(NodeId node, faults::Slowness& by) {
  processes_.slow(node, by);
  links_.attention_changed(node, now());
}

void ProgramWorld::unslow(NodeId node, faults::Slowness& by) {
  processes_.unslow(node, by);
  links_.attention_changed(node, now());
}

// ---- The end.

measure::Outcome ProgramWorld::finish(bool interrupted, bool judge) {
  const Tick end = now();
  const workload::Spread spread = workload_->spread();
  if (judge) workload_->conclude(found_);
  if (const std::optional<measure::Finding>& malformed = clients_.malformed())
    found_.warnings.push_back(*malformed);
  if (endless_retries_ && !found_.fails()) found_.warnings.push_back(*endless_retries_);
  found_.service_messages = service_links_.sent();
  found_.maelstrom = workload_->figures();
  found_.maelstrom.messages = counted_;
  for (NodeId node = 0; inspector_.is_on() && node < processes_.count(); ++node)
    log_marks_.for_each_line(node, end, [&](Tick at, std::string text) {
      inspector_.add({at, node, std::move(text)});
    });
  found_.journal = inspector_.finish();
  if (!interrupted && !found_.cut_short) processes_.finish(scenario_.programs.stop_within);
  measure::Outcome outcome = outcome_of(scenario_, spread, {network_, ledger_, observer_, events_}, end,
                                        interrupted, std::move(found_));
  outcome.world = transcript_ == nullptr ? "processes" : "processes in virtual time";
  if (transcript_ == nullptr) outcome.lag = links_.lag();
  return outcome;
}

}  // namespace hearsay::programs
