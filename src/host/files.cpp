#include "host/files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <cstdlib>
#include <ranges>

#include "host/errors.hpp"
#include "host/proc.hpp"

namespace hearsay::host {
namespace {

/// Classifies a descriptor that the host did not create: the process opened it by path, or received it from
/// another process. Returns null if it is not open.
std::shared_ptr<File> look_up_file(pid_t process, int number) {
  const std::string path = path_of_file(process, number);
  struct stat is = {};
  if (stat(path.c_str(), &is) != 0) return nullptr;
  auto file = std::make_shared<File>();
  if (S_ISCHR(is.st_mode) && (is.st_rdev == makedev(1, 8) || is.st_rdev == makedev(1, 9)))
    file->kind = RandomDevice{};
  if (!S_ISFIFO(is.st_mode) && !S_ISSOCK(is.st_mode) && (is.st_mode & S_IFMT) != 0) return file;
  if (S_ISSOCK(is.st_mode))
    file->kind = KernelSocket{};
  else
    file->kind = PollableFile{};
  file->ours = duplicate_of(process, number);
  if (!file->ours && S_ISFIFO(is.st_mode)) {
    const auto access = static_cast<int>(file_info(process, number, "flags:", 8) & O_ACCMODE);
    file->ours = Descriptor(open(path.c_str(), access | O_NONBLOCK | O_CLOEXEC));
    file->is_reopened = true;
  }
  if (!file->ours)
    throw NotVirtual(
        "it waits for a file from another process, and this machine, or its container, forbids "
        "pidfd_getfd");
  return file;
}

}  // namespace

std::shared_ptr<File> Files::known(int number) const {
  const auto found = files_.find(number);
  return found == files_.end() ? nullptr : found->second;
}

std::shared_ptr<File> Files::find(pid_t process, int number) {
  std::shared_ptr<File> file = known(number);
  if (!file) set(number, file = look_up_file(process, number));
  return file;
}

void Files::set(int number, std::shared_ptr<File> file) {
  if (file && file->is<SignalFile>()) signalfds_.insert(number);
  if (file)
    files_[number] = std::move(file);
  else
    files_.erase(number);
}

void Files::erase(std::uint32_t first, std::uint32_t last) {
  std::erase_if(files_, [&](const auto& each) {
    return static_cast<std::uint32_t>(each.first) >= first && static_cast<std::uint32_t>(each.first) <= last;
  });
}

void Files::after_exec(pid_t process) {
  std::erase_if(files_, [&](const auto& each) { return !is_open(process, each.first); });
}

std::size_t Files::sockets() const {
  const auto is_socket = [](const std::shared_ptr<File>& file) {
    return file->is<KernelSocket, VirtualSocket>();
  };
  return static_cast<std::size_t>(std::ranges::count_if(files_ | std::views::values, is_socket));
}

std::uint64_t Files::signals() const {
  std::uint64_t all = 0;
  for (const int number : signalfds_)
    if (const auto* file = file_as<SignalFile>(known(number))) all |= file->signals;
  return all;
}

std::string path_of_file(pid_t process, int number) { return fmt::format("/proc/{}/fd/{}", process, number); }

bool is_open(pid_t process, int number) {
  struct stat link = {};
  return lstat(path_of_file(process, number).c_str(), &link) == 0;
}

Descriptor duplicate_of(pid_t process, int number) {
  const Descriptor handle(syscall(SYS_pidfd_open, process, 0));
  return Descriptor(syscall(SYS_pidfd_getfd, handle.number(), number, 0));
}

long file_info(pid_t process, int number, const char* key, int base) {
  const std::string text = read_small_file(fmt::format("/proc/{}/fdinfo/{}", process, number));
  return std::strtol(value_in(text, key).c_str(), nullptr, base);
}

}  // namespace hearsay::host
