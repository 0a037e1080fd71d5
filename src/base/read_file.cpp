#include "base/read_file.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>

#include "base/errors.hpp"

namespace hearsay {

std::string read_file(const std::string& path, std::size_t max) {
  std::error_code error;
  std::string bytes = read_file(path, error, max);
  if (error) throw CannotRun(path + ": cannot be read: " + error.message());
  return bytes;
}

std::string read_file(const std::string& path, std::error_code& error, std::size_t max) {
  const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  error.assign(file < 0 ? errno : 0, std::generic_category());
  std::string bytes;
  std::array<char, 16'384> piece;
  for (ssize_t count = 1; !error && count != 0 && bytes.size() < max;) {
    count = read(file, piece.data(), std::min(piece.size(), max - bytes.size()));
    if (count > 0) bytes.append(piece.data(), static_cast<std::size_t>(count));
    if (count < 0 && errno != EINTR) error.assign(errno, std::generic_category());
  }
  if (file >= 0) close(file);
  if (error) bytes.clear();
  return bytes;
}

std::optional<std::string> why_not_readable(const std::string& path) {
  std::error_code error;
  const std::filesystem::file_status status = std::filesystem::status(path, error);
  if (status.type() == std::filesystem::file_type::not_found) return "no such file";
  if (error) return "cannot be read: " + error.message();
  if (!is_regular_file(status)) return "is not a regular file";
  return std::nullopt;
}

}  // namespace hearsay
