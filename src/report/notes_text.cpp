#include "report/notes_text.hpp"

#include <fmt/format.h>
#include <array>
#include <utility>

#include "report/layout.hpp"
#include "report/markdown.hpp"
#include "report/xml_text.hpp"

namespace hearsay::report {

std::string_view mark_of(Level level) {
  constexpr std::array kMarks = {"✗", "?", "!", "–"};
  return kMarks.at(static_cast<std::size_t>(level));
}

std::string text_of_notes(const Notes& notes, const TextStyle& style) {
  std::string text;
  for (const Note& note : notes)
    text +=
        marked_line(note.level == Level::failure ? verdict::Verdict::fail : verdict::Verdict::inconclusive,
                    mark_of(note.level), note.sentence(), style);
  return text;
}

std::string steps_for_notes(const Notes& notes, const TextStyle& style) {
  std::string text;
  for (const Note& note : notes)
    text += next_step(note.is_in_table ? "Worst run" : "Reproduce", note.command, style);
  return text;
}

std::string text_of_end(const Conclusion& conclusion, std::optional<Duration> spent, const TextStyle& style) {
  return line_of_counts(conclusion.counts, spent, style) +
         (conclusion.verdict ? line_of_verdict(*conclusion.verdict, style) : "");
}

std::string markdown_of(const Conclusion& conclusion) {
  std::string text =
      conclusion.verdict ? fmt::format("**verdict: {}**. ", verdict::to_string(*conclusion.verdict)) : "";
  return text + markdown_text(conclusion.counts) + ".\n" + markdown_of_notes(conclusion.notes);
}

std::string markdown_of_notes(const Notes& notes) {
  std::string text;
  bool is_in_list = false;
  bool has_gaps = false;
  for (const Note& note : notes) {
    const bool is_gap = note.level == Level::not_checked;
    text += is_gap && !std::exchange(has_gaps, true) ? "\nNot checked:\n\n" : is_in_list ? "" : "\n";
    text += fmt::format("- {}{}\n", is_gap ? "" : std::string(mark_of(note.level)) + ' ',
                        markdown_text(note.sentence()));
    is_in_list = note.command.empty();
    if (!is_in_list) text += markdown_code(note.command);
  }
  return text;
}

std::string html_of(const Notes& notes) {
  constexpr std::array kClasses = {"fails", "warns", "warns", "quiet"};
  std::string html;
  for (const Note& note : notes)
    html += fmt::format("<li><span class=\"{}\">{}</span> {}\n",
                        kClasses.at(static_cast<std::size_t>(note.level)), mark_of(note.level),
                        markup(note.sentence()));
  return html.empty() ? "" : "<ul class=\"notes\">\n" + html + "</ul>\n";
}

}  // namespace hearsay::report
