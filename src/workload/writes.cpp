#include "workload/writes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {
namespace {

/// What is wrong with the result of a read. Empty if nothing is.
std::string wrong_in(const Json& result, bool is_readable) {
  const auto is_other = [](const Json& item) { return !item.is_number(); };
  const Json* number = &result;
  if (is_readable && result.is_array())
    if (const auto other = std::ranges::find_if(result, is_other); other != result.end()) number = &*other;
  if (number->is_string()) return "with a text where a number should be";
  return is_readable ? "" : "without saying what it holds";
}

}  // namespace

Writes::Writes(const Context& context)
    : context_(context),
      nodes_(context.scenario.cluster.nodes),
      is_timed_(is_timed(context.kind, context.scenario)),
      history_(nodes_),
      schedule_(context.scenario, context.cluster),
      sampler_(context.scenario, context.is_virtual),
      last_messages_(context.is_virtual ? 1 : 500 * kMillisecond),
      readers_(nodes_) {}

void Writes::came_up(NodeId node) {
  readers_[node] = {};
  if (requests_ > 0) sampler_.reset(node, cluster().now());
}

void Writes::went_down(NodeId node, Down how) {
  std::erase_if(open_, [&](const auto& open) {
    if (open.second.node == node) schedule_.close(open.first);
    return open.second.node == node;
  });
  if (how != Down::crashed) history_.killed(node, how == Down::wiped, cluster().now());
}

// ---- Clients ask.

bool Writes::wants_sample(NodeId node) const {
  return is_timed_ && !is_last_read_ && history_.life(node).held < history_.versions() &&
         cluster().is_up(node);
}

Tick Writes::next() const {
  Tick next = schedule_.next();
  for (NodeId node = 0; is_timed_ && node < nodes_; ++node)
    if (wants_sample(node)) next = std::min(next, sampler_.due(node));
  return next;
}

void Writes::act() {
  const Tick now = cluster().now();
  for (NodeId node = 0; is_timed_ && node < nodes_; ++node)
    if (wants_sample(node) && sampler_.due(node) <= now)
      ask({Request::What::read, node, node}, Read::By::sampler);
  while (const std::optional<Request> request = schedule_.take(requests_ + 1))
    ask(*request, Read::By::client);
}

void Writes::ask_last() {
  is_last_read_ = true;
  for (NodeId node = 0; node < nodes_; ++node) {
    if (!owes_state(node)) continue;
    readers_[node].refusal.clear();
    ask({Request::What::read, node, node}, Read::By::last);
  }
}

void Writes::ask(Request request, Read::By by) {
  const Tick now = cluster().now();
  request.number = ++requests_;
  Open& open = open_[request.number] = {request.node, now, by};
  if (by == Read::By::client) ++operations_;
  if (request.what == Request::What::read) {
    sampler_.asked(request.node, request.number, now);
  } else {
    open.writes = history_.versions();
    const Version version = Version{history_.versions()} + 1;
    request.value = value_of(context_.kind, context_.scenario, version);
    cluster().publish(version);
    history_.asked(request.node, now);
    sampler_.wrote(now);
    sampler_.stirred(request.node, now);
  }
  if (context_.is_virtual) last_messages_.forget(request.node);
  cluster().ask(request);
}

// ---- Nodes answer.

void Writes::hear(const Answer& answer) {
  const auto closed = open_.extract(answer.request.number);
  if (!closed || (is_last_read_ && closed.mapped().writes))
    return;  // the last reads may have come before that write
  const Open& open = closed.mapped();
  schedule_.close(answer.request.number);
  if (open.by == Read::By::client && !answer.is_error && answer.refusal.empty() &&
      cluster().now() - open.asked <= kClientWaits)
    ++succeeded_;
  if (!open.writes)
    hear_read(answer, open);
  else if (answer.refusal.empty())
    history_.acknowledged(*open.writes, cluster().now());
  else if (refusal_.empty())
    refusal_ = fmt::format("node {} {}", open.node, answer.refusal);
}

void Writes::hear_read(const Answer& answer, const Open& open) {
  const NodeId node = open.node;
  const std::uint64_t number = answer.request.number;
  const bool is_last = open.by == Read::By::last;
  Reader& reader = readers_[node];
  if (reader.is_final) return;
  const bool says_nothing = is_last && history_.acknowledged() > 0 && !context_.kind.is_sum() &&
                            !answer.whole.contains(context_.kind.words.result);
  const std::string wrong = wrong_in(answer.result, !says_nothing && is_readable(answer.result));
  if (answer.is_error || !wrong.empty()) {
    sampler_.refused(node, number);
    if (is_last) reader.refusal = shown(answer.whole.dump());
    if (!answer.is_error)
      cluster().blame(node, fmt::format("answered \"read\" {}: {}", wrong, shown(answer.whole.dump())),
                      kUnreadable);
    return;
  }
  const Read read = {node, open.asked, open.by, number > reader.answered_at, number < reader.newest};
  const std::vector<bool> held = shown_by(read, answer.result);
  if (read.is_late) return;
  reader = {.newest = number, .answered_at = requests_, .is_final = is_last};
  const Tick now = cluster().now();
  const History::Change change =
      history_.read(node, held, sampler_.unchanged_until(node, open.asked, now), open.asked, now);
  sampler_.answered(node, number, open.asked, change.is_news);
  if (change.lost && read.follows) went_back(read, *change.lost);
}

void Writes::warn(measure::Finding warning) {
  const auto is_same = [&](const measure::Finding& each) { return each.flaw.kind == warning.flaw.kind; };
  if (std::ranges::none_of(warnings_, is_same)) warnings_.push_back(std::move(warning));
}

// ---- Hints.

void Writes::delivered(const Message& message) {
  last_messages_.note(message, history_, cluster().now());
  for (const Slot slot : message.told) history_.told(slot, message.from, message.to, cluster().now());
}

void Writes::dropped(const Message& message, Fate by) {
  history_.missed(message.to, cluster().now());
  for (const Slot slot : message.told) history_.dropped(slot, message.from, message.to, by, cluster().now());
}

void Writes::refused(const Message& message) {
  history_.missed(message.to, cluster().now());
  for (const Slot slot : message.told) history_.refused(slot, message.from, message.to, cluster().now());
}

// ---- The end.

std::vector<NodeId> Writes::judged() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < nodes_; ++node)
    if (cluster().is_up(node) && (is_last_read_ ? readers_[node].is_final : readers_[node].newest > 0))
      nodes.push_back(node);
  return nodes;
}

std::vector<NodeId> Writes::lacking(Slot slot, std::vector<NodeId> nodes) const {
  std::erase_if(nodes, [&](NodeId node) { return history_.trail(slot, node).held; });
  return nodes;
}

bool Writes::has_settled() const {
  if (!is_timed_ || !is_done() || history_.acknowledged() == 0) return false;
  for (NodeId node = 0; node < nodes_; ++node)
    if (cluster().is_up(node) && history_.life(node).acknowledged < history_.acknowledged()) return false;
  return true;
}

void Writes::conclude(measure::Programs& found) const {
  found.unanswered = context_.scenario.publish.versions - history_.acknowledged();
  found.warnings.insert(found.warnings.end(), warnings_.begin(), warnings_.end());
  find_unanswered(found);
  for (NodeId node = 0; is_last_read_ && node < nodes_; ++node)
    if (owes_state(node) && !awaits(node) && found.crashes.empty())
      found.crashes.push_back({.text = fmt::format("node {} answered the last read, again and again, with {}",
                                                   node, readers_[node].refusal),
                               .flaw = kUnreadable,
                               .node = node,
                               .at = cluster().now()});
  if (const std::vector<NodeId> nodes = judged(); !nodes.empty()) find_lacks(nodes, found);
}

/// A request without an answer may or may not have happened, so it only warns. But a program that accepts no
/// write at all, though no fault hinders it, fails.
void Writes::find_unanswered(measure::Programs& found) const {
  const bool is_useless =
      history_.acknowledged() == 0 && context_.scenario.faults.empty() && found.crashes.empty();
  for (const bool writes : {true, false}) {
    const auto is_unanswered = [&](const auto& each) {
      const Open& open = each.second;
      return open.by == Read::By::client && open.writes.has_value() == writes &&
             cluster().now() - open.asked >= kClientWaits;
    };
    const auto count = static_cast<std::uint64_t>(std::ranges::count_if(open_, is_unanswered));
    if (count == 0) continue;
    const Open& first = std::ranges::find_if(open_, is_unanswered)->second;
    const std::string stray = writes ? cluster().stray(first.node) : "";
    const measure::Flaw& flaw = writes ? kWriteUnanswered : kReadUnanswered;
    (writes && is_useless ? found.crashes : found.warnings)
        .push_back({.text = fmt::format("{} never got an answer, first one to node {} at {}{}{}",
                                        shown_count(count, writes ? "write" : "read"), first.node,
                                        shown_time(first.asked), stray,
                                        cluster().logged(first.node, first.asked, first.asked)),
                    .flaw = stray.empty() ? flaw : kWrongReplyId,
                    .node = first.node,
                    .at = first.asked});
  }
  if (history_.acknowledged() == 0 && !refusal_.empty() && found.crashes.empty())
    (is_useless ? found.crashes : found.warnings)
        .push_back({.text = "no node accepted any version: " + refusal_, .flaw = kWritesRefused});
}

/// In Maelstrom each client has a last read. Here one read of each node stands for those of its clients.
measure::MaelstromFigures Writes::figures() const {
  measure::MaelstromFigures figures = {.operations = operations_, .answered = succeeded_};
  for (std::uint32_t client = 0; is_last_read_ && client < schedule_.clients(); ++client) {
    ++figures.operations;
    if (readers_[client % nodes_].is_final) ++figures.answered;
  }
  return figures;
}

/// Only versions that a node serves in the end count as learned.
Spread Writes::spread() const {
  Spread spread;
  const std::vector<NodeId> nodes = judged();
  for (Slot slot = 0; slot < history_.versions(); ++slot) {
    const History::Write& write = history_.write(slot);
    spread.acknowledged.push_back(history_.is_acknowledged(slot));
    spread.entries.push_back(write.node);
    for (const NodeId node : nodes)
      if (const History::Trail& own = history_.trail(slot, node); own.held)
        spread.learnings.push_back({own.seen, slot, node, history_.teller(slot, node), own.unseen});
  }
  std::ranges::sort(spread.learnings);
  return spread;
}

}  // namespace hearsay::workload
