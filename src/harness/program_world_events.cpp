// The part of `ProgramWorld` that turns the output and exits of programs into history events, and history
// events into trace events and run log entries.

#include <fmt/format.h>

#include <fmt/ranges.h>
#include <variant>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "checks/crashes.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/traces/crash_report.hpp"
#include "checks/traces/frames.hpp"
#include "checks/unobserved.hpp"
#include "harness/program_world.hpp"
#include "host/build.hpp"

namespace hearsay::harness {

using history::NodeChange;

/// Records with which sanitizer, if any, the node's executable was built. Each executable is inspected once.
void ProgramWorld::note_build(NodeId node) {
  const pid_t process = cluster_.program(node).main_process();
  if (const std::string path = host::program_of(process); programs_.insert(path).second)
    run_result_.builds.insert(checks::is_interpreter(path) ? SanitizerBuild::other : host::build_of(process));
}

void ProgramWorld::logged(NodeId node, std::string_view line, bool is_about_reads) {
  history_.add(history::LogLine{now(), node, line, is_about_reads});
}

void ProgramWorld::assertion_unobserved(NodeId node, const std::string& limit) {
  checks::note_unobserved(run_result_, scenario_, checks::kViolations,
                          fmt::format("some assertions of node {} were not read, since {}", node, limit));
}

void ProgramWorld::add_crash(const std::string& text, const metrics::FindingKind& kind, NodeId node,
                             std::vector<metrics::Symptom> symptoms) {
  history_.add(metrics::Finding{.text = text,
                                .kind = kind,
                                .node = node,
                                .at = now(),
                                .metric = std::string(checks::kCrashes),
                                .scope = {std::move(symptoms)},
                                .takes_out = node == kInitiator ? std::nullopt : std::optional(node)});
}

void ProgramWorld::looped(NodeId node, const host::BusyLoop& loop) {
  if (std::exchange(has_busy_loop_, true)) return;
  history_.add(metrics::Finding{
      .text =
          fmt::format("node {} was in a busy loop {}: a thread called {} again and again, and never waited. "
                      "That takes a whole processor, and makes this run slow",
                      node, history_.has_begun() ? "at " + format_time(now()) : "while it started",
                      fmt::join(loop.names, ", ")),
      .kind = checks::kBusyLoop,
      .node = node,
      .at = history_.has_begun() ? now() : 0});
}

/// Keeps an exit that follows a disk error until `verify_tolerated_exits`. `who` precedes the node's name.
void ProgramWorld::note_tolerated_exit(NodeId node, const ProcessExit& exit, FaultId fault,
                                       std::string_view who) {
  const Log& log = cluster_.log(node);
  metrics::Finding finding = checks::finding_of_end(
      history_, who,
      {now(), node, NodeChange::Type::crashed, kNoFault, history_.is_up(node), exit, "", log.end()});
  tolerated_exits_.try_emplace(checks::stem_of(finding), finding, log.last_words(), fault);
}

/// A disk error explains an exit only if the same seed does not have that exit without disk errors. Such an
/// exit becomes a warning, and any other one a crash.
void ProgramWorld::verify_tolerated_exits(const checks::RunWithout& run_without) {
  if (tolerated_exits_.empty()) return;
  history::Tolerance tolerance = {history::Tolerance::Cause::disk_error, {}, {}, "", 0};
  for (FaultId id = 1; const scenario::Fault& fault : scenario_.faults) {
    if (fault.traits().fails_calls) tolerance.faults.push_back(id);
    ++id;
  }
  const checks::ControlResult& control = run_without({&tolerance, 1});
  for (auto& [stem, exit] : tolerated_exits_) {
    auto& [finding, last_words, fault] = exit;
    if (std::ranges::contains(control.findings, stem, checks::stem_of)) {
      finding.text += ", as it does without disk errors" + last_words;
      run_result_.add(checks::kCrashes, finding);
      continue;
    }
    run_result_.add(
        checks::kWarning,
        {.text = fmt::format("{}, which is tolerated, since {} gave it a disk error{}", finding.text,
                             quote(scenario_.faults.at(fault - 1U).name), last_words),
         .kind = {"exits-on-disk-error", "a node may stop while its disk fails"},
         .node = finding.node});
  }
}

void ProgramWorld::ended(NodeId node, const ProcessExit& exit) {
  client().read_sent_responses(node);
  if (control_.has_left(node, exit)) return;
  cluster_.check_space();
  if (control_.has_exited(node, exit)) return;
  if (const FaultId fault = control_.disk_fault_tolerating(node, exit); fault != kNoFault) {
    note_tolerated_exit(node, exit, fault, "");
    return control_.restart_after_disk_errors(node, exit, fault);
  }
  const auto what = exit.by == ProcessExit::Cause::hang ? NodeChange::Type::hung : NodeChange::Type::crashed;
  const Log& log = cluster_.log(node);
  history_.add(
      NodeChange{now(), node, what, kNoFault, history_.is_up(node), exit, log.last_words(), log.end()});
  for (NodeId other = node + 1; other < cluster_.end_of_machine(node); ++other)
    history_.add(NodeChange{now(), other, what, kNoFault, history_.is_up(other)});
  has_lost_a_node_ = true;
  too_many_crashed_at_ = evaluate_so_far().collapsed_at;
}

/// Records the crash of a process other than the node's main one. A wrapper script may restart such a process
/// again and again. So all these crashes of a node count as one failure, and after the first `kMaxKept` only
/// those with a new signature are kept. Several are kept because the failure counts as known only if a
/// [[known]] entry matches each of them.
void ProgramWorld::crashed_inside(NodeId node, const ProcessExit& exit) {
  constexpr int kMaxKept = 10;
  if (const FaultId fault = control_.disk_fault_tolerating(node, exit); fault != kNoFault)
    return note_tolerated_exit(node, exit, fault, "a process of ");
  Log& log = cluster_.log(node);
  metrics::Finding finding = checks::finding_of_end(
      history_, "a process of ",
      {now(), node, NodeChange::Type::crashed, kNoFault, history_.is_up(node), exit, "", log.end()});
  finding.text += log.last_words();
  finding.counts_as = fmt::format("inside node {}", node);
  const bool is_new = inner_signatures_.insert(checks::signature_of(finding)).second;
  if (++crashes_inside_[node] <= kMaxKept || is_new)
    history_.add(finding);
  else if (finding.is_missing_frame() && !scenario_.search.known.empty())
    checks::note_unobserved(
        run_result_, fmt::format("processes of node {} crashed more than {} times, and Hearsay has taken "
                                 "no stack of the later crashes, so [[known]] cannot accept them",
                                 node, kMaxKept));
  log.remark(cluster_.now(), fmt::format("(a process of the server {})", exit.words));
}

/// A panic is an exit with a non-zero status and a panic report in the output. It counts only once the node
/// has been ready, since a start script may run tools that fail until a peer is up.
bool ProgramWorld::is_panic(NodeId node, const ProcessExit& exit, bool is_inside) const {
  if (exit.by != ProcessExit::Cause::status || exit.code == 0 ||
      !(is_inside ? history_.is_up(node) : history_.lifecycles().of(node).has_been_ready))
    return false;
  const auto report = checks::crash_report_of(exit, history_.last_lines(node).before(now()));
  return report && report->is_panic;
}

void ProgramWorld::note(const NodeChange& change) {
  if (change.is_killed()) note_cut_log(change.node);
  using Kind = metrics::Event::Kind;
  const bool is_first =
      change.what == NodeChange::Type::ready && history_.outages().absence(change.node, -1) == nullptr;
  if (change.was_up || change.what == NodeChange::Type::ready)
    events_.add({.at = change.at,
                 .kind = change.was_up ? Kind::down : Kind::up,
                 .to = change.node,
                 .type = is_first ? "is up" : ""});
  if (change.what == NodeChange::Type::starts && change.words.empty() && scenario_.programs.server)
    events_.add({.at = change.at, .kind = Kind::change, .to = change.node, .type = "starts again"});
  if (change.words.empty()) return;
  events_.add({.at = change.at, .kind = Kind::change, .to = change.node, .type = change.words});
  inspector_.add(metrics::RunLog::Change{change.at, change.node, change.words, change.by,
                                         change.what == NodeChange::Type::leaves});
  cluster_.log(change.node).remark(cluster_.now(), fmt::format("(the node {})", change.words));
}

void ProgramWorld::observe(const history::HistoryEvent& record) {
  using Kind = metrics::Event::Kind;
  if (const auto* line = std::get_if<history::LogLine>(&record); line != nullptr && inspector_.is_on())
    inspector_.add(metrics::RunLog::Line{line->at, line->node, std::string(line->text)});
  inspector_.follow(record);
  if (const auto* usage = std::get_if<metrics::ResourceUsage>(&record)) inspector_.add(*usage);
  const auto* change = std::get_if<NodeChange>(&record);
  if (change != nullptr && change->what == NodeChange::Type::starts && inspector_.is_on())
    inspector_.add(cluster_.start_of(change->node));
  if (change != nullptr && change->what == NodeChange::Type::ready) note_build(change->node);
  if (change != nullptr && change->goes_down()) take_stacks(change->node);
  if (!history_.has_begun()) return;
  if (const auto* line = std::get_if<history::LogLine>(&record)) triggers_.on_output(*line);
  if (const auto* peer_view = std::get_if<history::ViewChange>(&record))
    events_.add({.at = peer_view->at,
                 .kind = peer_view->is_alive ? Kind::sees_alive : Kind::sees_dead,
                 .from = peer_view->node,
                 .to = peer_view->about,
                 .is_outdated = peer_view->is_outdated});
  if (change != nullptr) note(*change);
  const auto* write = std::get_if<history::Operation>(&record);
  if (write == nullptr || !write->writes() || write->result != history::Operation::Result::open ||
      write->purpose != history::Purpose::load)
    return;
  commit_counter_.open(write->version, write->invoked);
  network_.faults().count_pending_hits();
  observer_.published(write->version);
  events_.add({.at = write->invoked,
               .kind = Kind::publish,
               .version = write->version,
               .key = write->key,
               .deletes = write->deletes});
}

}  // namespace hearsay::harness
