#pragma once

#include <CLI/CLI.hpp>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "cli/print.hpp"
#include "report/report.hpp"

namespace hearsay::cli {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

/// The description of `--trace`, for the help and `hearsay list formats`.
inline constexpr std::string_view kTraceSummary =
    "every event of every run of one scenario, as JSON lines sorted by time";

/// The destinations of a command's results. There is one option for each format (`--json FILE`, `--csv FILE`,
/// …), and perhaps `--trace`. `-` means stdout. Human-readable text goes to stdout, or to stderr if a result
/// file goes to stdout.
class Outputs {
 public:
  /// Adds the option `--FORMAT FILE`. If the option is repeated, each file gets a copy, so that a CI job can
  /// add its own file to the user's.
  void add_to(CLI::App& command, std::string_view format, std::string_view summary);

  /// Adds `--trace FILE`.
  void add_trace_to(CLI::App& command);

  /// Adds `--details`.
  void add_details_to(CLI::App& command, const std::string& meaning);

  /// Whether any output file was requested.
  bool any() const { return !asked_for().empty(); }

  /// Whether a format was requested. `format` is its index, in the order of the `add_to` calls.
  bool wants(std::size_t format) const { return !files_[format].empty(); }

  const std::string& file_of(std::size_t format) const { return files_[format]; }

  /// Whether the format goes to a regular file, which can be overwritten later.
  bool is_regular(std::size_t format) const;

  /// Validates the output files without changing existing ones. Call this before the work starts. Throws
  /// `InputError` if a file cannot be written, is one of `inputs`, is named twice, or is protected (see
  /// protected_files.hpp).
  void check(const std::vector<std::string>& inputs) const;

  /// Prints human-readable text.
  void say(const std::string& text) const;
  void say(const VerbatimText& verbatim) const;

  /// Prints a sentence, wrapped to the width of the output.
  void say_line(const std::string& sentence) const;

  bool has_trace() const { return !trace_.empty(); }

  /// Returns the name of the trace's destination, for error messages.
  std::string trace_name() const;

  /// Opens and truncates the trace file. Throws `CannotRun`.
  File open_trace() const;

  /// Renders `subject` in the format with this index. Returns an empty string if `table` does not have that
  /// format.
  template <typename Subject>
  std::string text_of(std::size_t format, const std::vector<report::FormatOf<Subject>>& table,
                      const Subject& subject, const report::Conclusion& conclusion) const {
    const auto found = std::ranges::find(table, formats_[format], &report::FormatOf<Subject>::name);
    return found == table.end() ? "" : found->write(subject, {conclusion, style(), files_[format]});
  }

  /// Writes all requested formats, with secrets masked. `text` returns the text of a format, given its index.
  /// If a file cannot be written, prints an error, writes the others, and returns `kCannotRun`.
  int write(const std::function<std::string(std::size_t)>& text) const;

  template <typename Subject>
  int write(const std::vector<report::FormatOf<Subject>>& table, const Subject& subject,
            const report::Conclusion& conclusion) const {
    return write([&](std::size_t format) { return text_of(format, table, subject, conclusion); });
  }

  /// Calls `command`, and returns its exit code. If it throws before writing any result, writes the error to
  /// the requested formats, so that a stale report is not mistaken for this command's. Usage errors and
  /// signals write nothing. The exception is always rethrown. `inputs` are the files or words that the user
  /// gave.
  int reporting_errors(const std::vector<std::string>& inputs, const std::function<int()>& command) const;

  /// Returns the colours and the width for human-readable text.
  report::TextStyle style() const;

 private:
  std::vector<std::string> asked_for() const;
  bool to_stdout() const;
  int text_descriptor() const;

  std::vector<std::string> files_;                  // The file of each format; empty if not requested.
  std::multimap<std::size_t, std::string> copies_;  // The further files of a repeated option, by format.
  std::vector<std::string> formats_;
  mutable bool has_written_ = false;
  std::string trace_;  // The file of --trace; empty if not requested.
  bool has_details_ = false;
};

}  // namespace hearsay::cli
