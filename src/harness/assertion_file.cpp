#include "harness/assertion_file.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace hearsay::harness {

std::optional<std::string> AssertionFile::follow(bool is_over, const Each& each) {
  if (bytes_ > kMaxBytes || (!was_seen_ && access(path_.c_str(), F_OK) != 0)) return std::nullopt;
  was_seen_ = true;
  while (parts_.size() <= kMaxParts && access(numbered(parts_.size()).c_str(), F_OK) == 0)
    parts_.emplace_back();
  if (parts_.size() > kMaxParts) return "it has begun their file anew more than 1,000 times";
  std::optional<std::string> limit;
  for (std::size_t i = 0; i < parts_.size(); ++i)
    if (std::optional<std::string> own =
            follow(i + 1 == parts_.size() ? path_ : numbered(i + 1), parts_[i], is_over, each))
      limit = std::move(own);
  return limit;
}

std::optional<std::string> AssertionFile::follow(const std::string& path, Part& part, bool is_over,
                                                 const Each& each) {
  struct stat file = {};
  if (bytes_ > kMaxBytes || stat(path.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return std::nullopt;
  const auto size = static_cast<std::size_t>(file.st_size);
  if (size < part.offset) part.offset = 0;
  std::string bytes(std::min(size - part.offset, kMaxBytes + 1 - bytes_), '\0');
  if (!bytes.empty())
    std::ifstream(path, std::ios::binary)
        .seekg(static_cast<std::streamoff>(part.offset))
        .read(bytes.data(), std::ssize(bytes));
  part.offset += bytes.size();
  bytes_ += bytes.size();
  if (is_over && bytes_ <= kMaxBytes && !(bytes.empty() ? part.partial.empty() : bytes.ends_with('\n')))
    bytes += '\n';
  std::optional<std::string> limit;
  for (std::string_view rest = bytes; !rest.empty();) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    if (!part.skips && part.partial.append(rest.substr(0, end)).size() > kMaxLine) {
      limit = "a line has more than 1 MiB";
      part.skips = true;
    }
    if (end == rest.size()) break;
    if (!std::exchange(part.skips, false)) each(part.partial);
    part.partial.clear();
    rest.remove_prefix(end + 1);
  }
  if (bytes_ > kMaxBytes) return "they have more than 64 MiB";
  return limit;
}

bool AssertionFile::is_empty() const {
  struct stat file = {};
  return stat(path_.c_str(), &file) == 0 && S_ISREG(file.st_mode) && file.st_size == 0;
}

void AssertionFile::remove() {
  mkdir(path_.substr(0, path_.rfind('/')).c_str(), ACCESSPERMS);
  unlink(path_.c_str());
  for (std::size_t number = 1; was_seen_ && unlink(numbered(number).c_str()) == 0;) ++number;
  parts_.assign(1, {});
}

}  // namespace hearsay::harness
