#include "host/process.hpp"

#include <elf.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstring>
#include <map>
#include <utility>
#include <vector>

#include "host/clock_code.hpp"
#include "host/dotnet_runtime.hpp"
#include "host/errors.hpp"
#include "host/go_runtime.hpp"
#include "host/proc.hpp"

namespace hearsay::host {
namespace {

/// Returns the auxiliary vector that the kernel gave to the program of `process`, by entry type.
std::map<std::uint64_t, std::uint64_t> auxiliary_vector(pid_t process) {
  const std::string bytes = read_small_file(fmt::format("/proc/{}/auxv", process));
  std::map<std::uint64_t, std::uint64_t> values;
  std::array<std::uint64_t, 2> pair = {};
  for (std::size_t at = 0; at + sizeof pair <= bytes.size(); at += sizeof pair) {
    std::memcpy(pair.data(), bytes.data() + at, sizeof pair);
    values[pair[0]] = pair[1];
  }
  return values;
}

}  // namespace

Process::Process(pid_t id, const RandomKey& randomness)
    : local_id(status_of(id).local_id),
      shown_id(local_id),
      id_(id),
      handle_(syscall(SYS_pidfd_open, id, 0)),
      randomness_(randomness) {
  if (!handle_) check_open_files();
}

Process::Process(pid_t id, const RandomKey& randomness, const Process& parent) : Process(id, randomness) {
  files = parent.files;
  ids = parent.ids;
  has_asked_about_output = parent.has_asked_about_output;
  parent_ = parent.id_;
  vdso_ = parent.vdso_;
  clock_address_ = parent.clock_address_;
  clock_ = parent.clock_;
  may_be_later_ = true;
  may_be_new_ = false;
  open_memory();
}

void Process::open_memory() {
  memory_ = Descriptor(open(fmt::format("/proc/{}/mem", id_).c_str(), O_RDWR | O_CLOEXEC));
}

bool Process::read(std::uint64_t address, void* to, std::size_t size) const {
  return size == 0 ||
         pread(memory_.number(), to, size, static_cast<off_t>(address)) == static_cast<ssize_t>(size);
}

bool Process::write(std::uint64_t address, const void* from, std::size_t size) const {
  return size == 0 ||
         pwrite(memory_.number(), from, size, static_cast<off_t>(address)) == static_cast<ssize_t>(size);
}

std::string Process::text_at(std::uint64_t address) const {
  std::string all;
  for (std::array<char, 256> text = {}; all.size() < PATH_MAX; text = {}) {
    // A short read leaves zeros, which end the string.
    read(address + all.size(), text.data(), text.size() - 1);
    all += text.data();
    if (std::strlen(text.data()) < text.size() - 1) break;
  }
  return all;
}

bool Process::begin(Nanos date_of_boot) {
  may_be_new_ = false;
  open_memory();
  if (!memory_ && (errno == EACCES || errno == EPERM) && !has_ended())
    throw NotVirtual(
        "it has changed its user, and Hearsay may not read it without the capability CAP_SYS_PTRACE. Add "
        "--cap-add "
        "SYS_PTRACE to `docker run`, or start the program as its final user, or name its image in \"image\"");
  std::map<std::uint64_t, std::uint64_t> auxv = auxiliary_vector(id_);
  // The process's virtual clock is a 64-bit word in its own memory. It is stored in the unused last bytes of
  // the stack, which follow the AT_EXECFN string.
  std::uint64_t address = auxv[AT_EXECFN];
  while (const std::size_t size = text_at(address).size()) {
    address += size;
  }
  const bool is_dotnet = runs_dotnet(id_);
  to_read_clock_ = is_dotnet ? kDotnetClockReadTime : kClockReadTime;
  const std::vector<VdsoPatch> code = clock_code(++address, date_of_boot, to_read_clock_);
  const std::uint64_t vdso = auxv[AT_SYSINFO_EHDR];
  if (vdso != 0 && !code.empty()) {
    std::string old(code[0].code.size(), ' ');
    if (read(vdso + code[0].offset, old.data(), old.size()) && old == code[0].code) return false;
  }
  vdso_ = vdso;
  clock_address_ = address;
  set_date(date_of_boot);
  clock_ = 0;
  may_be_later_ = needs_sysmon = has_asked_about_output = false;
  drawn_ = 0;
  put(auxv[AT_RANDOM], draw());
  files.after_exec(id_);
  is_go = prepare_go(*this, auxv[AT_ENTRY]);
  if (is_dotnet) prepare_dotnet(*this, vdso);
  return true;
}

void Process::set_date(Nanos date_of_boot) const {
  if (vdso_ == 0 || may_be_new_) return;
  for (const auto& [offset, bytes] : clock_code(clock_address_, date_of_boot, to_read_clock_))
    if (!write(vdso_ + offset, bytes.data(), bytes.size()) && !has_ended())
      throw NotVirtual("this machine does not allow changing the clock of a program");
}

Nanos Process::clock() {
  constexpr std::uint64_t kTime = (std::uint64_t{1} << kClockBits) - 1;
  if (std::exchange(may_be_later_, false))
    clock_ = std::max(clock_, static_cast<Nanos>(at<std::uint64_t>(clock_address_) & kTime));
  return clock_;
}

bool Process::is_in_vdso(std::uint64_t address) const {
  constexpr std::uint64_t kSizeOfCode = 8'192;
  return vdso_ != 0 && address - vdso_ < kSizeOfCode;
}

/// Whether the process's clock shows less than `time`. Reads the clock from the process only if necessary.
bool Process::is_behind(Nanos time) {
  // Each clock read by the program advances its clock. After `kReadsToYield` reads, the program makes an
  // intercepted system call, at which the host refreshes `clock_`. So `clock_` lags by at most this much.
  const Nanos max_unseen = to_read_clock_ * kReadsToYield;
  return time > clock_ && (time - clock_ > max_unseen || time > clock());
}

void Process::resume_at(Nanos time) {
  if (is_behind(time)) put(clock_address_, clock_ = time);
  may_be_later_ = true;
}

/// Falls back on `write`, since some containers refuse `process_vm_writev`.
bool Process::write_before(Nanos time, std::uint64_t address, std::string_view bytes) {
  const std::array<iovec, 2> ours = {{{const_cast<char*>(bytes.data()), bytes.size()}, {&time, sizeof time}}};
  const std::array<std::uint64_t, 4> theirs = {address, bytes.size(), clock_address_, sizeof time};
  if (!is_behind(time) || syscall(SYS_process_vm_writev, id_, ours.data(), 2, theirs.data(), 2, 0) !=
                              static_cast<long>(bytes.size() + sizeof time))
    return write(address, bytes.data(), bytes.size());
  clock_ = time;
  return true;
}

bool Process::wait_for_end(int milliseconds) const {
  pollfd end = {handle(), POLLIN, 0};
  int ready = handle_ ? -1 : 1;  // Without a pidfd, the process had ended before it could be opened.
  while (ready < 0) ready = poll(&end, 1, milliseconds);
  return ready > 0;
}

void Process::kill() const { syscall(SYS_pidfd_send_signal, handle(), SIGKILL, nullptr, 0); }

Nanos Process::computed() const {
  clockid_t clock = 0;
  timespec time = {};
  if (clock_getcpuclockid(id_, &clock) == 0) clock_gettime(clock, &time);
  return nanos(time);
}

}  // namespace hearsay::host
