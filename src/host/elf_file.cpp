#include "host/elf_file.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

namespace hearsay::host {

ElfFile::ElfFile(pid_t process)
    : file_(open(fmt::format("/proc/{}/exe", process).c_str(), O_RDONLY | O_CLOEXEC)) {
  if (pread(file_.number(), &header_, sizeof header_, 0) != sizeof header_) return;
  sections_.resize(header_.e_shnum);
  const auto size = static_cast<ssize_t>(sections_.size() * sizeof(Elf64_Shdr));
  if (header_.e_shstrndx < sections_.size() &&
      pread(file_.number(), sections_.data(), static_cast<std::size_t>(size),
            static_cast<off_t>(header_.e_shoff)) == size)
    names_ = contents(&sections_[header_.e_shstrndx]);
}

const Elf64_Shdr* ElfFile::section(std::string_view name) const {
  const auto found = std::ranges::find_if(sections_, [&](const Elf64_Shdr& each) {
    return each.sh_name < names_.size() && name == names_.c_str() + each.sh_name;
  });
  return found == sections_.end() ? nullptr : &*found;
}

std::string ElfFile::contents(const Elf64_Shdr* section) const {
  constexpr std::uint64_t kMax = 1 << 20;
  if (section == nullptr) return "";
  std::string bytes(std::min(section->sh_size, kMax), '\0');
  const ssize_t count =
      pread(file_.number(), bytes.data(), bytes.size(), static_cast<off_t>(section->sh_offset));
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
  return bytes;
}

}  // namespace hearsay::host
