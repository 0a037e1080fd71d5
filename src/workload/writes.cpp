#include "workload/writes.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "workload/blame.hpp"
#include "workload/flaws.hpp"
#include "workload/shown.hpp"

namespace hearsay::workload {
namespace {

constexpr Duration kBetweenReads = 50 * kMillisecond;

/// What is wrong with the result of a read. Empty if nothing is.
std::string wrong_in(const Json& result, bool is_readable) {
  const auto is_other = [](const Json& item) { return !item.is_number(); };
  const Json* number = &result;
  if (is_readable && result.is_array())
    if (const auto other = std::ranges::find_if(result, is_other); other != result.end()) number = &*other;
  if (number->is_string()) return fmt::format("with the text {} where a number should be", number->dump());
  return is_readable ? "" : "without saying what it holds";
}

}  // namespace

Writes::Writes(const Context& context)
    : context_(context),
      nodes_(context.scenario.cluster.nodes),
      entries_(context.scenario.seed, "entries"),
      history_(nodes_),
      last_messages_(context.is_virtual ? 1 : 500 * kMillisecond),
      answered_(nodes_, true) {}

void Writes::came_up(NodeId node) {
  is_complete_.reset();
  answered_[node] = true;
  was_read_ = false;  // what the node held before says nothing now
}

void Writes::went_down(NodeId node, Down how) {
  is_complete_.reset();
  std::erase_if(open_writes_, [node](const auto& write) { return write.second == node; });
  if (how != Down::crashed) history_.killed(node, how == Down::wiped, cluster().now());
}

// ---- Clients ask.

Tick Writes::next_write() const {
  const scenario::Publish& publish = context_.scenario.publish;
  return history_.versions() < publish.versions ? (history_.versions() + Tick{1}) * publish.interval : kNever;
}

bool Writes::awaits_any() const {
  for (NodeId node = 0; node < nodes_; ++node)
    if (awaits(node)) return true;
  return false;
}

bool Writes::may_read() const { return (next_write() == kNever || reads_early()) && !awaits_any(); }

Tick Writes::next() const { return std::min(next_write(), may_read() ? next_read_ : kNever); }

void Writes::act() {
  while (next_write() <= cluster().now()) write();
  if (next_read_ > cluster().now() || !may_read()) return;
  read_all();
  if (context_.is_virtual) last_messages_.clear();  // earlier messages caused no crash
  was_read_ = true;
  next_read_ = cluster().now() + kBetweenReads;
}

void Writes::write() {
  const Slot slot = history_.versions();
  const Version version = Version{slot} + 1;
  NodeId node = entries_.block(slot + 1, 0, 0, 0)[0] % nodes_;
  for (NodeId tried = 0; tried < nodes_ && !cluster().is_up(node); ++tried) node = (node + 1) % nodes_;
  cluster().publish(version, next_write());
  history_.asked(node);
  if (!cluster().is_up(node)) return;
  open_writes_[slot] = node;
  cluster().ask({Request::What::write, node, slot, value_of(version)});
}

void Writes::read_all() {
  for (NodeId node = 0; node < nodes_; ++node) {
    if (!cluster().is_up(node)) continue;
    answered_[node] = false;
    cluster().ask({Request::What::read, node});
  }
}

void Writes::ask_last() {
  is_last_read_ = true;
  read_all();
}

// ---- Nodes answer.

void Writes::hear(const Answer& answer) {
  is_complete_.reset();
  const Request& request = answer.request;
  if (request.what == Request::What::read) return hear_read(answer);
  open_writes_.erase(request.number);
  if (answer.refusal.empty())
    history_.acknowledged(request.number, cluster().now());
  else if (refusal_.empty())
    refusal_ = fmt::format("node {} {}", request.node, answer.refusal);
}

/// A node may answer with an error, except to the last read.
void Writes::hear_read(const Answer& answer) {
  const NodeId node = answer.request.node;
  answered_[node] = true;
  const std::string wrong = wrong_in(answer.result, is_readable(answer.result));
  if (wrong.empty()) return read(node, answer.result);
  if (is_last_read_ || !answer.is_error)
    cluster().blame(node, fmt::format("answered \"read\" {}: {}", wrong, shown(answer.whole.dump())),
                    kUnreadable);
}

// ---- Hints.

void Writes::delivered(const Message& message) {
  last_messages_.note(message, history_, cluster().now());
  for (const Slot slot : message.told) history_.told(slot, message.from, message.to, cluster().now());
}

void Writes::dropped(const Message& message, Fate by) {
  for (const Slot slot : message.told) history_.dropped(slot, message.from, message.to, by);
}

void Writes::refused(const Message& message) {
  for (const Slot slot : message.told) history_.refused(slot, message.from, message.to);
}

// ---- The end.

/// The nodes that are up and answered the latest read.
std::vector<NodeId> Writes::answering() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < nodes_; ++node)
    if (cluster().is_up(node) && answered_[node]) nodes.push_back(node);
  return nodes;
}

bool Writes::has_settled(Tick healed) const {
  if (next_write() != kNever || !was_read_ || awaits_any()) return false;
  const scenario::Publish& publish = context_.scenario.publish;
  const Tick last_write = history_.versions() * publish.interval;
  const bool waits =
      !open_writes_.empty() && cluster().now() < std::max(last_write, healed) + publish.deadline;
  if (waits) return false;
  if (!is_complete_) is_complete_ = history_.complete(answering());
  return *is_complete_;
}

void Writes::conclude(measure::Programs& found) const {
  if (found.crashes.empty()) find_unwritten(found.crashes);
  const std::vector<NodeId> nodes = answering();
  for (Slot slot = 0; slot < history_.versions(); ++slot) {
    if (!history_.is_acknowledged(slot)) {
      ++found.unanswered;
      continue;
    }
    std::vector<NodeId> lacking = nodes;
    std::erase_if(lacking, [&](NodeId node) { return history_.trail(slot, node).held; });
    if (lacking.empty()) continue;
    const bool is_gone = lacking.size() == nodes.size();
    measure::Finding finding = is_gone ? find_gone(slot, nodes) : find_missing(slot, lacking);
    finding.version = Version{slot} + 1;
    (is_gone ? found.gone : found.missing).push_back(std::move(finding));
  }
}

/// Adds a finding if nodes never answered a write, or refused all writes.
void Writes::find_unwritten(std::vector<measure::Finding>& findings) const {
  if (open_writes_.empty()) {
    if (!refusal_.empty() && history_.none_acknowledged())
      findings.push_back({.text = "no node accepted any version: " + refusal_, .flaw = kWritesRefused});
    return;
  }
  const auto [slot, node] = *open_writes_.begin();
  const std::size_t more = open_writes_.size() - 1;
  const std::string stray = cluster().stray(node);
  findings.push_back(
      {.text = fmt::format("node {} never answered the client that sent it version {}{}{}", node, slot + 1,
                           stray, more == 0 ? "" : fmt::format("; {} more like this", more)),
       .flaw = stray.empty() ? kWriteUnanswered : kWrongReplyId});
}

measure::Finding Writes::find_gone(Slot slot, const std::vector<NodeId>& nodes) const {
  const NodeId writer = history_.write(slot).node;
  const NodeId node = std::ranges::count(nodes, writer) > 0 ? writer : nodes.front();
  const std::optional<measure::Finding> own = explain(slot, node);
  measure::Finding finding = own ? *own : why_gone(history_, slot);
  finding.text += cluster().log_end(own ? node : writer);
  return finding;
}

measure::Finding Writes::find_missing(Slot slot, const std::vector<NodeId>& lacking) const {
  const NodeId node = first_to_lack(history_, slot, lacking);
  const std::optional<measure::Finding> own = explain(slot, node);
  measure::Finding finding =
      own ? *own : why_missing(history_, slot, node, context_.scenario.faults, cluster().now());
  if (!own && lacking.size() == 2) finding.text += "; another node lacks it, too";
  if (!own && lacking.size() > 2)
    finding.text += fmt::format("; {} other nodes lack it, too", lacking.size() - 1);
  finding.text += cluster().log_end(witness(history_, slot, node));
  return finding;
}

/// Only versions that a node holds in the end count as learned.
Spread Writes::spread() const {
  Spread spread;
  const std::vector<NodeId> nodes = answering();
  for (Slot slot = 0; slot < history_.versions(); ++slot) {
    spread.acknowledged.push_back(history_.is_acknowledged(slot));
    for (const NodeId node : nodes)
      if (const Tick at = history_.learned(slot, node); at != kNever)
        spread.learnings.push_back({at, slot, node, history_.teller(slot, node)});
    const History::Write& write = history_.write(slot);
    if (write.acknowledged != kNever && history_.learned(slot, write.node) == kNever)
      spread.learnings.push_back({write.acknowledged, slot, write.node, kInitiator, false});
  }
  std::ranges::sort(spread.learnings);
  return spread;
}

}  // namespace hearsay::workload
