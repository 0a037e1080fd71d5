#include "processes/post.hpp"

#include <algorithm>
#include <string_view>

#include "base/digest.hpp"
#include "scenario/text.hpp"

namespace hearsay::processes {
namespace {

constexpr Slot kNoneOrSeveral = kMaxVersions;

}  // namespace

std::vector<std::string> names_to_blame(const std::vector<scenario::Fault>& faults) {
  std::vector<std::string> all;
  for (const scenario::Fault& fault : faults) {
    std::string& names = all.emplace_back(scenario::quote(fault.name));
    if (fault.kind != "corrupt" && fault.kind != "reset") continue;
    for (const scenario::Fault& other : faults)
      if (other.kind == fault.kind && &other != &fault) names += " or " + scenario::quote(other.name);
  }
  return all;
}

Post::Post(const scenario::Scenario& scenario, const run::Nodes& nodes, run::Network& network,
           measure::Ledger& ledger, History& history, EventLog& events)
    : scenario_(scenario),
      nodes_(nodes),
      network_(network),
      ledger_(ledger),
      history_(history),
      events_(events),
      waiting_(nodes) {}

void Post::send(Letter letter, Tick now) {
  told_several_ |= letter.told.size() > 1;
  const Content place = letters_.keep(std::move(letter));
  name(letters_[place], place, now);
  network_.judge(batch_);
  note_sent(batch_, now);
  while (const Batch* copies = network_.next_copies()) note_sent(*copies, now);
  release(now);
  letters_.drop(place);
}

/// Gives a letter its identity, which decides whether a fault drops it. The identity does not depend on time.
/// If the letter tells a single version, it depends on that version. So the same letters are dropped in every
/// run, whatever else the program sends.
void Post::name(const Letter& letter, Content place, Tick now) {
  const Slot about = letter.told.size() == 1 ? letter.told[0] : kNoneOrSeveral;
  const std::uint64_t link = std::uint64_t{letter.from} << 32 | letter.to;
  const Round round = ++times_[{link, about}];
  batch_.start(place, about == kNoneOrSeveral ? 0 : Version{about} + 1, round, 1, letter.from, 0, now);
  batch_.follow(static_cast<std::uint32_t>(hash_of(letter.to, 0).low) | 1);
  batch_.weigh(letter.line.size());
  batch_.to()[0] = letter.to;
}

void Post::note_sent(const Batch& batch, Tick now) {
  const Letter& letter = letters_[batch.what()];
  ledger_.sent(batch, letter.told);
  for (std::size_t i = 0; i < batch.size(); ++i) {
    const Fate fate = batch.fate()[i];
    if (fate != kGoesOn)
      for (const Slot slot : letter.told) history_.taken(slot, letter.from, letter.to, fate);
    events_.add_message({.at = now,
                         .kind = measure::Event::Kind::send,
                         .from = letter.from,
                         .round = batch.round(),
                         .to = letter.to,
                         .fate = fate,
                         .duration = fate == kGoesOn ? batch.delay()[i] : 0,
                         .copy = batch.copy(),
                         .marks = batch.marks(i),
                         .type = letter.type},
                        letter.told);
  }
  if (batch.marked()) network_.faults().holds().keep(batch);
  leave(batch, now);
}

void Post::leave(const Batch& batch, Tick now) {
  for (std::size_t i = 0; i < batch.size(); ++i) {
    if (batch.fate()[i] != kGoesOn) continue;
    letters_.use(batch.what());
    if ((batch.marks(i) & kHeldBack) == 0)
      due_.push({now + batch.delay()[i], ++numbers_, batch.what(), batch.marks(i)});
  }
}

void Post::release(Tick now) {
  network_.faults().holds().pass(now);
  while (network_.faults().holds().depart(held_back_)) {
    leave(held_back_, now);
    letters_.drop(held_back_.what());
  }
}

const Letter* Post::deliver(Tick now, const std::function<bool(NodeId)>& is_up) {
  waiting_.serve(now, [this](NodeId, Tick at, const Due& due) { take_in(due, at); });
  while (!due_.empty() && due_.top().at <= now) {
    const Due due = due_.top();
    due_.pop();
    lag_.add(now - due.at);
    arrived_ = letters_[due.letter];
    if (!due.waited && is_up(arrived_.to) && !nodes_.attends(arrived_.to)) {
      waiting_.put(arrived_.to, now, due);
      continue;
    }
    letters_.drop(due.letter);
    if (arrives(due, arrived_, now, is_up(arrived_.to))) return &arrived_;
  }
  return nullptr;
}

bool Post::arrives(const Due& due, const Letter& letter, Tick now, bool up) {
  const bool is_cut = (due.marks & kCut) != 0;
  const bool is_garbled = (due.marks & kGarbled) != 0;
  const bool fails = !up || is_cut;
  ledger_.arrived({now, letter.from, letter.to, fails, is_garbled}, letter.told);
  const auto end = fails ? measure::Event::Kind::fail : measure::Event::Kind::deliver;
  events_.add_message({.at = now, .kind = end, .from = letter.from, .to = letter.to}, letter.told);
  if (!fails && !is_garbled) return true;
  for (const Slot slot : letter.told) {
    if (is_cut || is_garbled)
      history_.taken(slot, letter.from, letter.to, taker(due.marks));
    else
      history_.refused(slot, letter.from, letter.to);
  }
  return false;
}

/// The first fault of the kind that sets such marks.
Fate Post::taker(Marks marks) const {
  const std::string_view kind = (marks & kCut) != 0 ? "reset" : "corrupt";
  const auto fault = std::ranges::find(scenario_.faults, kind, &scenario::Fault::kind);
  return static_cast<Fate>(fault - scenario_.faults.begin() + 1);
}

}  // namespace hearsay::processes
