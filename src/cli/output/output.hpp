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

/// What `--trace` writes: one line for `hearsay list formats` and the help.
inline constexpr std::string_view kTraceSummary =
    "every event of every run of one scenario, as JSON lines sorted by time";

/// Where the results of a command go. There is one option for each format (`--json FILE`, `--csv FILE`, …),
/// and perhaps `--trace`. `-` means stdout. Text for people goes to stdout, or to stderr if a result goes to
/// stdout.
class Outputs {
 public:
  /// Adds the option `--FORMAT FILE`. If it is repeated, each file gets the text: a CI job adds its own to
  /// the user's.
  void add_to(CLI::App& command, std::string_view format, std::string_view summary);

  /// Adds `--trace FILE`.
  void add_trace_to(CLI::App& command);

  /// Adds `--details`.
  void add_details_to(CLI::App& command, const std::string& meaning);

  /// Whether any output was asked for.
  bool any() const { return !asked_for().empty(); }

  /// Whether a format was asked for. `format` is its index, in the order of `add_to`.
  bool wants(std::size_t format) const { return !files_[format].empty(); }

  const std::string& file_of(std::size_t format) const { return files_[format]; }

  /// Whether it goes to a regular file, which can be written again.
  bool is_regular(std::size_t format) const;

  /// Call this before anything starts. Throws InputError if a file cannot be written, is one of `inputs`, is
  /// named twice, or is any scenario, baseline or store. Does not change existing files.
  void check(const std::vector<std::string>& inputs) const;

  /// Prints a text for people.
  void say(const std::string& text) const;
  void say(const VerbatimText& verbatim) const;

  /// Prints a sentence, wrapped into lines.
  void say_line(const std::string& sentence) const;

  bool has_trace() const { return !trace_.empty(); }

  /// What the trace is called in errors.
  std::string trace_name() const;

  /// Opens the file of the trace, and empties it. Throws CannotRun.
  File open_trace() const;

  /// Returns the text of the format with this index. It is empty if `table` lacks that format.
  template <typename Subject>
  std::string text_of(std::size_t format, const std::vector<report::FormatOf<Subject>>& table,
                      const Subject& subject, const report::Conclusion& conclusion) const {
    const auto found = std::ranges::find(table, formats_[format], &report::FormatOf<Subject>::name);
    return found == table.end() ? "" : found->write(subject, {conclusion, style(), files_[format]});
  }

  /// Writes all formats that were asked for, without secrets. `text` returns the text of a format, given its
  /// index. If a file cannot be written, says so, writes the others, and returns kCannotRun.
  int write(const std::function<std::string(std::size_t)>& text) const;

  template <typename Subject>
  int write(const std::vector<report::FormatOf<Subject>>& table, const Subject& subject,
            const report::Conclusion& conclusion) const {
    return write([&](std::size_t format) { return text_of(format, table, subject, conclusion); });
  }

  /// Runs a command, and returns its exit code. If it cannot run, its summaries say so, and the exception
  /// goes on. So no older report stands in for it. `inputs` are the files or the words that the user has
  /// given.
  int reporting_errors(const std::vector<std::string>& inputs, const std::function<int()>& command) const;

  /// The colours and width of texts for people.
  report::TextStyle style() const;

 private:
  std::vector<std::string> asked_for() const;
  bool to_stdout() const;
  int for_people() const;

  std::vector<std::string> files_;                  // by format; empty: not asked for
  std::multimap<std::size_t, std::string> copies_;  // the further files of a format
  std::vector<std::string> formats_;
  mutable bool has_written_ = false;
  std::string trace_;  // empty: not asked for
  bool has_details_ = false;
};

}  // namespace hearsay::cli
