#include "programs/processes.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <system_error>
#include <utility>

#include "programs/time_modes.hpp"
#include "workload/maelstrom.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {
namespace fs = std::filesystem;

/// Lets a node run. If it cannot have virtual time, the error names the node.
template <class Act>
void Processes::let(NodeId node, Act act) {
  try {
    try {
      act();
    } catch (const host::NeverPauses&) {
      if (!time_modes().is_virtual(programs_)) throw;
      all_[node].process->hangs();
    }
  } catch (const host::NotVirtual& why) {
    throw host::NotVirtual(fmt::format("node {} cannot have virtual time, since {}", node, why.what()));
  }
}

Processes::Processes(const scenario::Programs& programs, NodeId count, const std::optional<Key>& randomness)
    : programs_(programs), is_virtual_(randomness.has_value()), faults_(count) {
  const std::string logs = programs.logs.empty() ? folder_.path() : programs.logs;
  const host::Command command = {programs.command, programs.folder, programs.environment};
  std::error_code error;
  fs::create_directories(logs, error);
  for (NodeId node = 0; node < count; ++node) {
    const std::string own = fmt::format("{}/{}", folder_.path(), workload::name_of(node));
    fs::create_directories(own, error);
    const std::string log = fmt::format("{}/{}.log", logs, workload::name_of(node));
    fs::remove(log, error);
    const std::optional<Key> its_randomness =
        randomness ? std::optional(randomness->with(node)) : std::nullopt;
    all_.push_back(
        {.process = std::make_unique<host::Node>(command, own, log, its_randomness), .folder = own});
  }
}

Tick Processes::now() const {
  if (is_virtual_) return virtual_now_;
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - made_)
      .count();
}

std::vector<NodeId> Processes::all_up() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < count(); ++node)
    if (is_up(node)) nodes.push_back(node);
  return nodes;
}

void Processes::start(NodeId node) {
  all_[node].state = State::starting;
  let(node, [&] { all_[node].process->start(clock_of(node)); });
  if (faults_.is_paused(node) && !is_virtual_) all_[node].process->pause();
}

void Processes::kill(NodeId node, bool wipe) {
  all_[node].process->kill();
  all_[node].state = State::down;
  if (!wipe) return;
  std::error_code error;
  fs::remove_all(all_[node].folder, error);
  fs::create_directories(all_[node].folder, error);
}

void Processes::pause(NodeId node) {
  if (!faults_.is_paused(node) && !is_virtual_) all_[node].process->pause();
  faults_.pause(node);
}

void Processes::resume(NodeId node) {
  faults_.resume(node);
  if (!faults_.is_paused(node) && !is_virtual_) all_[node].process->resume();
}

void Processes::run(const Heard& heard, const Ended& ended) {
  if (is_virtual_) run_due();
  for (const NodeId node : std::exchange(active_, {})) {
    if (!all_[node].process->runs()) continue;
    const std::string how =
        all_[node].process->serve([&](std::string_view line) { heard(node, std::string(line)); });
    if (how.empty()) continue;
    ended(node, how);
    all_[node].state = State::down;
  }
}

/// Waits for nodes that wrote something, or whose input has room again.
void Processes::wait_for_files(Duration most) {
  std::vector<pollfd> files;
  std::vector<NodeId> whose;
  for (NodeId node = 0; node < count(); ++node)
    for (const auto& [file, events] :
         {std::pair(all_[node].process->output(), POLLIN), {all_[node].process->input(), POLLOUT}})
      if (file >= 0) {
        files.push_back({file, static_cast<short>(events), 0});
        whose.push_back(node);
      }
  const timespec time = {most / kSecond, static_cast<long>(most % kSecond * 1000)};
  if (ppoll(files.data(), files.size(), &time, nullptr) <= 0) return;
  for (std::size_t i = 0; i < files.size(); ++i)
    if (files[i].revents != 0 && (active_.empty() || active_.back() != whose[i])) active_.push_back(whose[i]);
}

/// When the node next has something to do. kNever for a paused node.
Tick Processes::next(NodeId node) const {
  const Tick by_its_clock = all_[node].process->next();
  if (faults_.is_paused(node) || by_its_clock == kNever) return kNever;
  return faults_.when(node, static_cast<double>(by_its_clock));
}

/// The current time on the node's clock, which may be skewed. The program sees no other clock.
Tick Processes::clock_of(NodeId node) const { return std::llround(faults_.local_time(node, now())); }

void Processes::wait(Duration most) {
  if (!is_virtual_) return wait_for_files(std::min(most, 100 * kMillisecond));
  Tick soonest = virtual_now_ + most;
  for (NodeId node = 0; node < count(); ++node) soonest = std::min(soonest, next(node));
  // Services answer at once. A node that keeps asking them waits for something, so time must advance for it.
  constexpr int kMostAtOnce = 200;
  constexpr Duration kToAsk = 50;
  at_once_ = soonest > virtual_now_ ? 0 : at_once_ + 1;
  virtual_now_ = std::max(soonest, virtual_now_ + (at_once_ > kMostAtOnce ? kToAsk : 0));
}

void Processes::run_due() {
  for (NodeId node = 0; node < count(); ++node)
    if (next(node) <= virtual_now_) {
      host::Node& process = *all_[node].process;
      let(node,
          [&] { process.run(std::max(clock_of(node), process.next())); });  // never just before it is due
      active_.push_back(node);
    }
}

Duration Processes::work() const {
  Duration sum = 0;
  for (const Node& node : all_) sum += node.process->work();
  return sum;
}

/// What the nodes do now changes no result. So one that never pauses is killed.
void Processes::finish(Duration within) {
  for (const Node& node : all_) node.process->end_input();
  const auto runs = [](const Node& node) { return node.process->runs(); };
  for (const Tick end = now() + within; now() < end && std::ranges::any_of(all_, runs);) try {
      wait(end - now());
      run([](NodeId, const std::string&) {}, [](NodeId, const std::string&) {});
    } catch (const host::NotVirtual&) {
      for (const Node& node : all_) node.process->kill();
    }
}

std::string Processes::last_words(NodeId node, std::string_view whose) const {
  const std::string words = all_[node].process->last_words();
  return words.empty() ? "" : fmt::format("; {} log ends: {}", whose, workload::shown(words));
}

}  // namespace hearsay::programs
