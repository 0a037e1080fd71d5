#pragma once

#include <stdlib.h>

#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <system_error>

#include "base/errors.hpp"
#include "base/time.hpp"
#include "host/guard.hpp"
#include "scenario/text.hpp"

namespace hearsay::processes {

/// The name of the client that sends requests to nodes.
inline constexpr const char* kClient = "c1";

/// How long to wait for the answer of a program. A program that uses the processor is only slow, for example
/// on a busy machine. It gets ten times as long.
class Patience {
 public:
  Patience(Duration most, Tick now) : ends_(now + most), gives_up_(now + 10 * most) {}

  /// `work` returns how much CPU time the program has used.
  bool is_over(Tick now, const std::function<Duration()>& work) {
    if (now >= next_look_) {
      const Duration used = work();
      works_ = used - used_ >= kWork;
      used_ = used;
      next_look_ = now + kLook;
    }
    return now >= gives_up_ || (now >= ends_ && !works_);
  }

 private:
  static constexpr Duration kLook = 2 * kSecond;
  static constexpr Duration kWork = 50 * kMillisecond;

  Tick ends_;
  Tick gives_up_;
  Tick next_look_ = -kHour;
  Duration used_ = 0;
  bool works_ = true;
};

/// A folder for the files of nodes. The destructor removes it.
class Folder {
 public:
  Folder() : path_(host::make_folder()) {}
  ~Folder() {
    std::error_code error;
    std::filesystem::remove_all(path_, error);
  }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

/// Its destructor ends all processes that nodes started and left behind.
struct NothingLeft {
  NothingLeft() = default;
  ~NothingLeft() { host::end_descendants(); }
  NothingLeft(const NothingLeft&) = delete;
  NothingLeft& operator=(const NothingLeft&) = delete;
};

/// What a program wrote, in quotes, and shortened to fit into a sentence.
inline std::string shown(std::string_view text) {
  constexpr std::size_t kMost = 200;
  return scenario::quote(text.substr(0, kMost)) + (text.size() > kMost ? " and so on" : "");
}

}  // namespace hearsay::processes
