#include "programs/assertion_file.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>

namespace hearsay::programs {

std::string AssertionFile::follow(bool is_over, const std::function<void(std::string_view line)>& each) {
  struct stat file = {};
  if (bytes_ > kMostBytes || stat(path_.c_str(), &file) != 0 || !S_ISREG(file.st_mode)) return "";
  was_seen_ = true;
  const auto size = static_cast<std::size_t>(file.st_size);
  if (size < offset_) offset_ = 0;
  std::string bytes(std::min(size - offset_, kMostBytes + 1 - bytes_), '\0');
  if (!bytes.empty())
    std::ifstream(path_, std::ios::binary)
        .seekg(static_cast<std::streamoff>(offset_))
        .read(bytes.data(), std::ssize(bytes));
  offset_ += bytes.size();
  bytes_ += bytes.size();
  if (is_over && bytes_ <= kMostBytes && !(bytes.empty() ? partial_.empty() : bytes.ends_with('\n')))
    bytes += '\n';
  std::string limit;
  for (std::string_view rest = bytes; !rest.empty();) {
    const std::size_t end = std::min(rest.find('\n'), rest.size());
    if (!skips_ && partial_.append(rest.substr(0, end)).size() > kMostLine) {
      limit = "a line has more than 1 MiB";
      skips_ = true;
    }
    if (end == rest.size()) break;
    if (!std::exchange(skips_, false)) each(partial_);
    partial_.clear();
    rest.remove_prefix(end + 1);
  }
  return bytes_ > kMostBytes ? "they have more than 64 MiB" : limit;
}

void AssertionFile::remove() {
  unlink(path_.c_str());
  offset_ = 0;
  partial_.clear();
  skips_ = false;
}

}  // namespace hearsay::programs
