#include "host/syscalls/table.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>

#include "base/check.hpp"
#include "base/row.hpp"
#include "host/syscalls/terminal.hpp"

namespace hearsay::host {
namespace {

constexpr std::size_t kCallNumbers = 512;

std::array<std::atomic<std::uint64_t>, kCallNumbers> call_counts;

const TrappedCall* row_of(const std::vector<TrappedCall>& table, int number) {
  const auto found = std::ranges::lower_bound(table, number, {}, &TrappedCall::number);
  return found != table.end() && found->number == number ? &*found : nullptr;
}

std::vector<TrappedCall> with_families(std::vector<TrappedCall> table,
                                       const std::vector<SyscallFamily>& families) {
  for (const SyscallFamily& family : families)
    for (const TrappedCall& row : family) {
      std::erase_if(table, [&](const TrappedCall& other) { return other.number == row.number; });
      if (row.number >= 0) table.push_back(row);
    }
  std::ranges::sort(table, {}, &TrappedCall::number);
  return table;
}

}  // namespace

const std::vector<TrappedCall>& trapped_calls(bool has_network) {
  using Kind = SyscallFamily;
  static const std::vector<TrappedCall> plain = with_families(
      {}, {ROW(time_calls), ROW(timer_calls), ROW(futex_calls), ROW(file_calls), ROW(disk_calls),
           ROW(path_calls), ROW(new_name_calls), ROW(status_calls), ROW(lock_calls), ROW(stream_calls),
           ROW(poll_calls), ROW(socket_calls), ROW(thread_calls), ROW(signal_calls), ROW(identity_calls),
           ROW(random_calls), ROW(terminal_calls), ROW(user_calls)});
  static const std::vector<TrappedCall> with_network =
      with_families(plain, {ROW(network_socket_calls), ROW(network_option_calls), ROW(network_byte_calls),
                            ROW(network_watch_calls), ROW(network_machine_calls), ROW(network_owner_calls)});
  return has_network ? with_network : plain;
}

const TrappedCall& trapped_call(int number, bool has_network) {
  const TrappedCall* row = row_of(trapped_calls(has_network), number);
  HEARSAY_CHECK(row != nullptr, "a trapped call has a handler");
  return *row;
}

bool is_immediate(const Machine& machine, const TrappedCall& row, const seccomp_data& call) {
  const bool has_network = machine.network != nullptr;
  const auto argument = [&](int which) { return static_cast<int>(call.args[which]); };
  if (call.nr == SYS_fcntl) return argument(1) == F_SETLKW || argument(1) == F_OFD_SETLKW;
  if (call.nr == SYS_ioctl) return is_terminal_query(argument(1));
  if (row.is_write && !has_network)
    return !machine.traps_files && argument(0) != STDOUT_FILENO && argument(0) != STDERR_FILENO;
  if (row.files == OnFiles::none || (row.files == OnFiles::names && has_network)) return false;
  return row.files == OnFiles::immediate || !machine.traps_files ||
         (row.files == OnFiles::inspects && !has_network);
}

SyscallResult handle_without_network(Syscall& call) {
  const TrappedCall* row = row_of(trapped_calls(false), call.number());
  return row != nullptr ? row->handle(call) : SyscallResult::go_on();
}

void count_call(int number) {
  call_counts.at(static_cast<std::size_t>(number)).fetch_add(1, std::memory_order_relaxed);
}

std::uint64_t count_of_call(int number) { return call_counts.at(static_cast<std::size_t>(number)); }

}  // namespace hearsay::host
