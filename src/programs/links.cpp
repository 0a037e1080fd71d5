#include "programs/links.hpp"

#include <algorithm>
#include <string_view>

#include "base/digest.hpp"

namespace hearsay::programs {
namespace {

constexpr Slot kNoneOrSeveral = kMaxVersions;

}  // namespace

Links::Links(const scenario::Scenario& scenario, const run::Nodes& nodes, run::Network& network,
             measure::Ledger& ledger, workload::Workload& workload, EventLog& events)
    : scenario_(scenario),
      nodes_(nodes),
      network_(network),
      ledger_(ledger),
      workload_(workload),
      events_(events),
      waiting_(nodes) {}

void Links::send(Message message, Tick now) {
  const Content place = messages_.keep(std::move(message));
  name(messages_[place], place, now);
  network_.judge(batch_);
  note_sent(batch_, now);
  while (const Batch* copies = network_.next_copies()) note_sent(*copies, now);
  release(now);
  messages_.drop(place);
}

/// Gives a message its identity, which decides whether a fault drops it. The identity does not depend on
/// time. If the message tells a single version, it depends on that version. So the same messages are dropped
/// in every run, whatever else the program sends.
void Links::name(const Message& message, Content place, Tick now) {
  const Slot about = message.told.size() == 1 ? message.told[0] : kNoneOrSeveral;
  const std::uint64_t link = std::uint64_t{message.from} << 32 | message.to;
  const Round round = ++times_[{link, about}];
  batch_.start(place, about == kNoneOrSeveral ? 0 : Version{about} + 1, round, 1, message.from, 0, now);
  batch_.follow(static_cast<std::uint32_t>(hash_of(message.to, 0).low) | 1);
  batch_.weigh(message.line.size());
  batch_.to()[0] = message.to;
}

void Links::note_sent(const Batch& batch, Tick now) {
  const Message& message = messages_[batch.what()];
  ledger_.sent(batch, message.told);
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const Fate fate = batch.fate()[i];
    if (fate != kGoesOn) workload_.dropped(message, fate);
    events_.add_message({.at = now,
                         .kind = measure::Event::Kind::send,
                         .from = message.from,
                         .round = batch.round(),
                         .to = message.to,
                         .fate = fate,
                         .duration = fate == kGoesOn ? batch.delay()[i] : 0,
                         .copy = batch.copy(),
                         .marks = batch.marks(i),
                         .type = message.type},
                        message.told);
  }
  if (batch.marked()) network_.faults().holds().keep(batch);
  leave(batch, now);
}

void Links::leave(const Batch& batch, Tick now) {
  for (std::size_t i = 0; i < batch.size(); ++i) {
    if (batch.fate()[i] != kGoesOn) continue;
    messages_.use(batch.what());
    if ((batch.marks(i) & kHeldBack) == 0)
      due_.push({now + batch.delay()[i], ++numbers_, batch.what(), batch.marks(i)});
  }
}

void Links::release(Tick now) {
  network_.faults().holds().pass(now);
  while (network_.faults().holds().depart(held_back_)) {
    leave(held_back_, now);
    messages_.drop(held_back_.what());
  }
}

const Message* Links::deliver(Tick now, const std::function<bool(NodeId)>& is_up) {
  waiting_.serve(now, [this](NodeId, Tick at, const Due& due) { take_in(due, at); });
  while (!due_.empty() && due_.top().at <= now) {
    const Due due = due_.top();
    due_.pop();
    lag_.add(now - due.at);
    arrived_ = messages_[due.message];
    if (!due.waited && is_up(arrived_.to) && !nodes_.attends(arrived_.to)) {
      waiting_.put(arrived_.to, now, due);
      continue;
    }
    messages_.drop(due.message);
    if (arrives(due, arrived_, now, is_up(arrived_.to))) return &arrived_;
  }
  return nullptr;
}

bool Links::arrives(const Due& due, const Message& message, Tick now, bool up) {
  const bool is_cut = (due.marks & kCut) != 0;
  const bool is_garbled = (due.marks & kGarbled) != 0;
  const bool fails = !up || is_cut;
  ledger_.arrived({now, message.from, message.to, fails, is_garbled}, message.told);
  const auto end = fails ? measure::Event::Kind::fail : measure::Event::Kind::deliver;
  events_.add_message({.at = now, .kind = end, .from = message.from, .to = message.to}, message.told);
  if (is_cut || is_garbled)
    workload_.dropped(message, taker(due.marks));
  else if (fails)
    workload_.refused(message);
  else
    workload_.delivered(message);
  return !fails && !is_garbled;
}

/// The first fault of the kind that sets such marks.
Fate Links::taker(Marks marks) const {
  const std::string_view kind = (marks & kCut) != 0 ? "reset" : "corrupt";
  const auto fault = std::ranges::find(scenario_.faults, kind, &scenario::Fault::kind);
  return static_cast<Fate>(fault - scenario_.faults.begin() + 1);
}

}  // namespace hearsay::programs
