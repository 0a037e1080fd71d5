#pragma once

#include <unistd.h>

#include <mutex>
#include <string>
#include <utility>

#include "base/new_process.hpp"
#include "host/file_limit.hpp"

namespace hearsay::host {

/// An owned file descriptor of the Hearsay process. The destructor closes it.
class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(long number) : number_(static_cast<int>(number)) { count_open_file(number_); }
  Descriptor(Descriptor&& other) noexcept : number_(std::exchange(other.number_, -1)) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(number_, other.number_);
    return *this;
  }
  ~Descriptor() {
    if (number_ < 0) return;
    const std::scoped_lock lock(new_process_mutex());
    close(number_);
  }

  /// The descriptor's number. It is negative if no file is open.
  int number() const { return number_; }
  explicit operator bool() const { return number_ >= 0; }

  /// Returns a path in /proc that leads to the open file, even after a rename.
  std::string path() const { return "/proc/self/fd/" + std::to_string(number_); }

 private:
  int number_ = -1;
};

}  // namespace hearsay::host
