#pragma once

#include <elf.h>
#include <sys/types.h>

#include <string>
#include <string_view>
#include <vector>

#include "host/descriptor.hpp"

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

}  // namespace hearsay::host
