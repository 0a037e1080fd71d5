#pragma once

// What a command concludes from its results. It concludes once, before it writes anything. The exit code
// comes from that value, and each format for people shows its notes.

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "verdict/verdict.hpp"

namespace hearsay::report {

enum class Level : std::uint8_t { failure, inconclusive, warning, not_checked };

struct Note {
  Level level = Level::failure;
  std::string text = {};
  std::string subject = {};  ///< The scenarios, rows or test. Empty: the whole command.
  std::string command = {};  ///< Reproduces it. It may be empty.
  /// Notes with the same topic merge even if their texts differ. Empty: only equal texts merge.
  std::string topic = {};
  int priority = 0;  ///< Within a level, higher values come first.
  /// It is the result of an expectation, a compared metric or a test, which has its own line and test case.
  bool has_case = false;
  std::set<std::size_t> parts = {};  ///< The indices of its scenarios or rows. Empty: the whole command.
  std::vector<std::string> metrics =
      {};                    ///< A comparison knows its expectation and its signatures by these subjects.
  bool is_in_table = false;  ///< The table of changes says the same.
  bool is_old = false;       ///< The baseline had this failure, too.

  /// Returns "subject: text".
  std::string sentence() const;

  friend bool operator==(const Note&, const Note&) = default;
};

using Notes = std::vector<Note>;

struct Conclusion {
  std::optional<verdict::Verdict> verdict = {};  ///< Only a command that gates has one.
  std::string counts = {};                       ///< "1 of 3 scenarios failed"
  Notes notes = {};                              ///< The worst comes first.
  bool has_bug = false;                          ///< A result shows a bug in Hearsay.

  /// Returns the notes that concern one scenario or row. Those that concern only this one lose their subject.
  Notes notes_on(std::size_t part) const;

  friend bool operator==(const Conclusion&, const Conclusion&) = default;
};

/// The notes on one scenario or row.
struct NotedPart {
  std::string name;
  Notes notes;
};

/// Returns the notes of all parts and of the `whole` command, worst first. Like notes of several parts become
/// one. A note of `whole` without a text is left out.
Notes merge_notes(const std::vector<NotedPart>& parts, Notes whole = {});

}  // namespace hearsay::report
