#include "results/report/notes_text.hpp"

#include <array>

#include "results/report/layout.hpp"

namespace hearsay::report {

std::string_view mark_of(Note::Level level) {
  constexpr std::array kMarks = {"✗", "?", "!", "–"};
  return kMarks.at(static_cast<std::size_t>(level));
}

std::string text_of_notes(const Notes& notes, const TextStyle& style) {
  std::string text;
  for (const Note& note : notes)
    text += marked_line(
        note.level == Note::Level::failure ? verdict::Verdict::fail : verdict::Verdict::inconclusive,
        mark_of(note.level), note.sentence(), style);
  return text;
}

std::string text_of_end(const Conclusion& conclusion, std::optional<Duration> spent, const TextStyle& style) {
  return line_of_counts(conclusion.counts, spent, style) +
         (conclusion.verdict ? line_of_verdict(*conclusion.verdict, style) : "");
}

}  // namespace hearsay::report
