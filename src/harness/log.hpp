#pragma once

// The log of one node. It keeps the most recent lines for error messages, and optionally copies all lines to
// a file for the user.

#include <deque>
#include <fstream>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/secret_mask.hpp"
#include "base/time.hpp"
#include "host/descriptor.hpp"

namespace hearsay::harness {

class Log {
 public:
  /// Size limit of the file `Files::kept`. Later lines are dropped.
  static constexpr std::size_t kMaxFile = std::size_t{64} << 20;

  struct Files {
    /// The file to which the program writes its log directly. If empty, the lines arrive through `add`.
    std::string source = {};
    /// The user's copy of the log, or empty for none. It gets the lines of `source` verbatim. Without a
    /// `source`, it gets each line with a timestamp.
    std::string kept = {};
  };

  /// Throws `CannotRun` if `files.kept` cannot be written. Secrets are masked in that file, but not in the
  /// lines that are kept in memory.
  explicit Log(Files files);
  ~Log();
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  const std::string& source() const { return source_; }

  /// Makes cluster time `now` the zero of the timestamps. Lines are buffered until this is called. If it
  /// never is, the destructor writes them with cluster times.
  void begin(Tick now);

  /// Adds a line that the program has logged.
  void add(Tick now, std::string_view line);
  /// Adds a note from Hearsay to the user's copy of the log. Does nothing if there is a `Files::source`,
  /// since that is copied verbatim.
  void remark(Tick now, std::string_view text);

  /// Calls `each` for every new line of `Files::source`. If `is_over`, a final line without a newline is
  /// passed too.
  void follow(bool is_over, const std::function<void(std::string_view line)>& each);

  /// Returns "; its log ends: …" with the line that most likely says why the program exited, to append to a
  /// message. Empty if there is no such line.
  std::string last_words() const;

  /// Returns the last lines of the log, including the stack trace of a crash.
  std::vector<std::string> end() const;

  /// Returns the last few lines to append to an error message, each formatted by `quoted_line`. The line that
  /// `last_words` would choose is always included, and is not shortened.
  std::string tail() const;

  /// Flushes the kept file. Returns false if a write to it has failed.
  bool flush();

 private:
  bool takes(std::string_view& line);
  void write(Tick at, std::string_view line);
  std::string kept() const;

  std::string source_;
  host::Descriptor reader_;
  std::string partial_;  // The incomplete last line of the source.
  std::ofstream file_;
  SecretMask mask_ = secret_mask();
  std::size_t bytes_ = 0;
  Tick began_ = kNever;
  std::vector<std::pair<Tick, std::string>> early_;
  std::deque<std::string> last_;
};

/// Formats a line of program output for an error message: on a new line, indented, with secrets masked,
/// printable, and cut to `max` bytes.
std::string quoted_line(std::string_view line, std::size_t max = 200);

}  // namespace hearsay::harness
