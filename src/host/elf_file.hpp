#pragma once

#include <elf.h>
#include <sys/types.h>

#include <map>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/file_status.hpp"
#include "host/descriptor.hpp"

namespace hearsay::host {

/// Reads the ELF sections of the executable that a process runs. An unreadable file has no sections.
class ElfFile {
 public:
  explicit ElfFile(pid_t process);

  std::uint64_t entry() const { return header_.e_entry; }

  /// Returns the header of a section, or null if there is no such section.
  const Elf64_Shdr* section(std::string_view name) const;

  /// Returns the first megabyte of a section, or an empty string if there is no such section.
  std::string contents(std::string_view name) const { return contents(section(name)); }

 private:
  std::string contents(const Elf64_Shdr* section) const;

  Descriptor file_;
  Elf64_Ehdr header_ = {};
  std::vector<Elf64_Shdr> sections_;
  std::string names_;
};

/// Applies `kRead` to the executable of `process`. The result is cached, so each executable is read only
/// once.
template <typename Result, Result (*kRead)(const ElfFile&)>
Result read_once(pid_t process) {
  static std::mutex mutex;
  static std::map<FileStamp, Result> known;
  const struct stat is = status_of_file("/proc/" + std::to_string(process) + "/exe");
  if (is.st_ino == 0) return {};
  const std::scoped_lock lock(mutex);
  const auto [found, is_new] = known.try_emplace(stamp_of(is));
  if (is_new) found->second = kRead(ElfFile(process));
  return found->second;
}

}  // namespace hearsay::host
