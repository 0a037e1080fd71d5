#pragma once

// What a server writes to standard output and error, as timed lines.

#include <cstddef>
#include <deque>
#include <fstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace hearsay::programs {

class ServerLog {
 public:
  static constexpr std::size_t kMostFile = std::size_t{64} << 20;  ///< later lines are not written

  /// Writes the lines to `file`, unless that is empty. Throws CannotRun if it cannot be written.
  explicit ServerLog(const std::string& file);
  ~ServerLog();
  ServerLog(const ServerLog&) = delete;
  ServerLog& operator=(const ServerLog&) = delete;

  /// The file counts times from this instant. Until it is known, lines wait. If it never is, they count from
  /// the start.
  void begin(Tick now);

  /// A line of the server, and a remark of Hearsay, which only the file gets.
  void add(Tick now, std::string_view line);
  void remark(Tick now, std::string_view text);

  /// The line that may say why the server ended, as the end of a sentence. Empty if there is none.
  std::string last_words() const;

  /// The last lines, with the stack trace of a crash.
  std::vector<std::string> end() const;

  /// The last lines, for an error: each on a new line, and indented.
  std::string tail() const;

 private:
  void write(Tick at, std::string_view line);

  std::string kept() const;

  std::ofstream file_;
  std::size_t bytes_ = 0;
  Tick began_ = kNever;
  std::vector<std::pair<Tick, std::string>> early_;
  std::deque<std::string> last_;
};

/// A line of a program as an error shows it: on a new line, indented, printable and short.
std::string quoted_line(std::string_view line);

}  // namespace hearsay::programs
