#pragma once

// What the program of a node logs, as timed lines.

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
  static constexpr std::size_t kMaxFile = std::size_t{64} << 20;  ///< later lines are not written

  struct Files {
    std::string source = {};  ///< to which the program itself writes its log; empty: its lines come by `add`
    /// It gets the lines of the source as they are, or else all lines with their times. Empty: no file does.
    std::string kept = {};
  };

  /// Throws CannotRun if `kept` cannot be written. Only that file is masked.
  explicit Log(Files files);
  ~Log();
  Log(const Log&) = delete;
  Log& operator=(const Log&) = delete;

  const std::string& source() const { return source_; }

  /// The timed file counts times from this instant. Until it is known, lines wait. If it never is, they count
  /// from the start.
  void begin(Tick now);

  /// A line of the program, and a remark of Hearsay, which only the timed file gets.
  void add(Tick now, std::string_view line);
  void remark(Tick now, std::string_view text);

  /// Calls `each` with the new lines of the source; if `is_over`, also with a last one that has no end.
  void follow(bool is_over, const std::function<void(std::string_view line)>& each);

  /// The line that may say why the program ended, as the end of a sentence. Empty if there is none.
  std::string last_words() const;

  /// The last lines, with the stack trace of a crash.
  std::vector<std::string> end() const;

  /// The last lines for an error, and the one with the reason whole: each on a new line, and indented.
  std::string tail() const;

  /// Returns whether the kept file has all its lines.
  bool flush();

 private:
  bool takes(std::string_view& line);
  void write(Tick at, std::string_view line);
  std::string kept() const;

  std::string source_;
  host::Descriptor reader_;
  std::string partial_;  // the last line of the source, without its end
  std::ofstream file_;
  SecretMask mask_ = secret_mask();
  std::size_t bytes_ = 0;
  Tick began_ = kNever;
  std::vector<std::pair<Tick, std::string>> early_;
  std::deque<std::string> last_;
};

/// A line of a program as an error shows it: on a new line, indented, printable and short.
std::string quoted_line(std::string_view line, std::size_t max = 200);

}  // namespace hearsay::harness
