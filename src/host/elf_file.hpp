#pragma once

#include <elf.h>
#include <sys/stat.h>
#include <sys/types.h>

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "host/descriptor.hpp"
#include "host/virtual_clock.hpp"

namespace hearsay::host {

/// The sections of the program that a process runs. It has none if the file cannot be read.
class ElfFile {
 public:
  explicit ElfFile(pid_t process);

  std::uint64_t entry() const { return header_.e_entry; }

  /// Null if there is no such section.
  const Elf64_Shdr* section(std::string_view name) const;

  /// The first megabyte of a section. Empty if there is no such section.
  std::string contents(std::string_view name) const { return contents(section(name)); }

 private:
  std::string contents(const Elf64_Shdr* section) const;

  Descriptor file_;
  Elf64_Ehdr header_ = {};
  std::vector<Elf64_Shdr> sections_;
  std::string names_;
};

/// What `kRead` finds in the program that a process runs. Reads each file once.
template <typename Result, Result (*kRead)(const ElfFile&)>
Result read_once(pid_t process) {
  static std::mutex mutex;
  static std::map<std::tuple<dev_t, ino_t, Nanos>, Result> known;
  struct stat is = {};
  if (stat(("/proc/" + std::to_string(process) + "/exe").c_str(), &is) != 0) return {};
  const std::scoped_lock lock(mutex);
  const auto [found, is_new] = known.try_emplace({is.st_dev, is.st_ino, nanos(is.st_mtim)});
  if (is_new) found->second = kRead(ElfFile(process));
  return found->second;
}

}  // namespace hearsay::host
