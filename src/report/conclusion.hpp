#pragma once

// What a command concludes from its results: a verdict, a summary and a list of notes. A command builds its
// `Conclusion` once, before it writes any output. The exit code and the notes in every format come from that
// value, so they cannot disagree.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "verdict/verdict.hpp"

namespace hearsay::report {

/// The severity of a note, from most to least severe.
enum class Level : std::uint8_t { failure, inconclusive, warning, not_checked };

/// One message for the user: a failure, a reason for an inconclusive verdict, a warning, or something that
/// was not checked.
struct Note {
  Level level = Level::failure;
  std::string text = {};
  std::string subject = {};  ///< The scenarios, rows or test concerned; empty for the whole command.
  std::string command = {};  ///< A command that reproduces the problem, or empty.
  /// The key by which `merge_notes` merges notes with different texts. If it is empty, only equal texts
  /// merge.
  std::string topic = {};
  int priority = 0;  ///< Within a level, higher values come first.
  /// Whether the note repeats the result of an expectation, a compared metric or a test. That result already
  /// has a line in the terminal and a JUnit test case, so formats may skip the note.
  bool has_case = false;
  /// The indices of the scenarios or rows concerned; empty for the whole command.
  std::set<std::size_t> parts = {};
  /// The expectation and the signatures that the note is about, spelled as in `regression::Change::name`, so
  /// that `check` can match the note with its comparisons.
  std::vector<std::string> metrics = {};
  /// Whether the table of metrics that `check` or `compare` prints already shows this information.
  bool is_in_table = false;
  bool is_old = false;  ///< Whether the baseline had the same failure.

  /// Returns "subject: text".
  std::string sentence() const;

  friend bool operator==(const Note&, const Note&) = default;
};

using Notes = std::vector<Note>;

struct Conclusion {
  std::optional<verdict::Verdict> verdict = {};  ///< Empty for a command that does not pass or fail.
  std::string counts = {};                       ///< A summary, such as "1 of 3 scenarios failed".
  Notes notes = {};                              ///< The most severe first.
  bool has_bug = false;                          ///< Whether a result revealed a bug in Hearsay.

  /// Returns the notes that concern the scenario or row with index `part`, or the whole command. The subject
  /// is cleared in notes that concern only this part.
  Notes notes_on(std::size_t part) const;

  friend bool operator==(const Conclusion&, const Conclusion&) = default;
};

/// The notes on one scenario or row.
struct NotedPart {
  std::string name;
  Notes notes;
};

/// Returns the notes of all `parts` and of the `whole` command, the most severe first. Notes with the same
/// level and the same topic or text merge into one. Notes in `whole` that have no text are dropped.
Notes merge_notes(const std::vector<NotedPart>& parts, Notes whole = {});

}  // namespace hearsay::report
