// Emulates epoll for virtual sockets. All other files are registered with the kernel's epoll instance.
//
// As in Linux, a call scans only a list of the files that may be ready, so idle sockets cost nothing.

#include <sys/epoll.h>

#include <algorithm>
#include <cerrno>
#include <set>
#include <string_view>
#include <vector>

#include "base/check.hpp"
#include "host/go_runtime.hpp"
#include "host/syscalls/network/network.hpp"

namespace hearsay::host {
namespace {

/// Returns the events that `watch` would report now.
std::uint32_t events_of_watch(const EpollFile::Watch& watch) {
  const std::shared_ptr<File> file = watch.file.lock();
  if (!file || watch.is_spent) return 0;
  if (file->is<EpollFile>()) return has_virtual_events(file->as<EpollFile>()) ? watch.events & EPOLLIN : 0;
  const net::Socket::Edges& edges = socket_of(*file).edges();
  const bool has_edge =
      watch.is_new ||
      (edges.in != watch.seen_in && (watch.events & ~std::uint32_t{EPOLLOUT | EPOLLET}) != 0) ||
      (edges.out != watch.seen_out && (watch.events & EPOLLOUT) != 0);
  if ((watch.events & EPOLLET) != 0 && !has_edge) return 0;
  return static_cast<std::uint16_t>(socket_of(*file).events()) & (watch.events | EPOLLERR | EPOLLHUP);
}

using ReadyEntry = std::set<int>::iterator;

/// Returns the events of an entry in the ready list, and advances `entry`. An entry without events is
/// removed, unless it is a nested epoll instance, which cannot add itself back when it changes.
std::uint32_t take_events(const EpollFile& epoll, ReadyEntry& entry) {
  const auto watch = epoll.watches.find(*entry);
  const std::shared_ptr<File> file = watch == epoll.watches.end() ? nullptr : watch->second.file.lock();
  const std::uint32_t events = file ? events_of_watch(watch->second) : 0;
  entry = events != 0 || (file && file->is<EpollFile>()) ? std::next(entry) : epoll.ready->erase(entry);
  return events;
}

void note_reported(EpollFile::Watch& watch) {
  watch.is_new = false;
  watch.is_spent = (watch.events & EPOLLONESHOT) != 0;
  const std::shared_ptr<File> file = watch.file.lock();
  HEARSAY_CHECK(file != nullptr, "epoll reports an event of a closed file");
  if (file->is<VirtualSocket>()) {
    watch.seen_in = socket_of(*file).edges().in;
    watch.seen_out = socket_of(*file).edges().out;
  }
}

/// Handles `epoll_ctl`. The host watches virtual sockets, and the kernel watches all other files. An epoll
/// instance that is added to another one may contain either kind, so both watch it. Deeper nesting could form
/// a cycle, so it is left to the kernel alone.
SyscallResult on_epoll_ctl(Syscall& call) {
  const std::shared_ptr<File> outer = call.process.files.known(call.integer(0));
  const std::shared_ptr<File> file = call.process.files.known(call.integer(2));
  auto* const epoll = file_as<EpollFile>(outer);
  if (epoll == nullptr) return SyscallResult::go_on();
  const bool is_socket = file && file->is<VirtualSocket>();
  const auto* const nested = file_as<EpollFile>(file);
  epoll->has_kernel_watches |= !is_socket;
  if (!is_socket && nested == nullptr) return SyscallResult::go_on();
  const auto is_inner_epoll = [](const auto& each) {
    const std::shared_ptr<File> inner = each.second.file.lock();
    return inner && inner->is<EpollFile>();
  };
  if (nested != nullptr && (nested == epoll || std::ranges::any_of(nested->watches, is_inner_epoll)))
    return SyscallResult::go_on();
  const auto known = epoll->watches.find(call.integer(2));
  const bool is_known = known != epoll->watches.end() && known->second.file.lock() == file;
  const int error = call.integer(1) == EPOLL_CTL_ADD ? (is_known ? -EEXIST : 0) : (is_known ? 0 : -ENOENT);
  if (error == 0 && call.integer(1) == EPOLL_CTL_DEL) {
    epoll->watches.erase(known);
  } else if (error == 0) {
    const auto wanted = call.get<epoll_event>(3);
    epoll->watches[call.integer(2)] = {.file = file, .events = wanted.events, .data = wanted.data.u64};
    if (!epoll->ready) epoll->ready = std::make_shared<std::set<int>>();
    epoll->ready->insert(call.integer(2));
    if (is_socket) socket_of(*file).add_watcher(epoll->ready, call.integer(2));
  }
  return is_socket ? SyscallResult::give(error) : SyscallResult::go_on();
}

}  // namespace

bool has_virtual_events(const EpollFile& epoll) {
  if (!epoll.ready) return false;
  for (auto entry = epoll.ready->begin(); entry != epoll.ready->end();)
    if (take_events(epoll, entry) != 0) return true;
  return false;
}

/// The scan starts after the descriptor that was reported last, so that no socket starves.
std::optional<SyscallResult> give_virtual_events(Syscall& call, File& file) {
  constexpr std::size_t kMaxEvents = 1'024;
  auto& epoll = file.as<EpollFile>();
  if (!epoll.ready) return {};
  const std::size_t max = std::min(static_cast<std::size_t>(call.integer(2)), kMaxEvents);
  std::vector<epoll_event> events;
  auto entry = epoll.ready->upper_bound(epoll.last_reported);
  for (std::size_t left = epoll.ready->size(); left > 0 && events.size() < max; --left) {
    if (entry == epoll.ready->end()) entry = epoll.ready->begin();
    const int descriptor = *entry;
    const std::uint32_t happened = take_events(epoll, entry);
    if (happened == 0) continue;
    EpollFile::Watch& watch = epoll.watches.at(descriptor);
    events.push_back({happened, {.u64 = watch.data}});
    note_reported(watch);
    if (events.size() == max) epoll.last_reported = descriptor;
  }
  if (events.empty()) return {};
  if (const std::size_t own = events.size(); own < max && epoll.has_kernel_watches) {
    constexpr std::size_t kMaxOfKernel = 16;
    events.resize(std::min(max, own + kMaxOfKernel));
    const int more = epoll_wait(file.ours.number(), &events[own], static_cast<int>(events.size() - own), 0);
    events.resize(own + static_cast<std::size_t>(std::max(more, 0)));
  }
  const std::string_view bytes(reinterpret_cast<const char*>(events.data()),
                               events.size() * sizeof(epoll_event));
  return SyscallResult::give(
      call.process.write_before(call.machine.now, call.argument(1), bytes) ? std::ssize(events) : -EFAULT);
}

SyscallFamily network_watch_calls() {
  TrappedCall wait = {HEARSAY_CALL(epoll_pwait), handle_without_network};
  wait.is_skipped_if = {{0, kEpollOfGo}, {2, kEventsOfGo}, {3, 0}};
  return {{HEARSAY_CALL(epoll_ctl), on_epoll_ctl}, wait};
}

}  // namespace hearsay::host
