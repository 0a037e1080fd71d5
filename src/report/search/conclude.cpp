// Builds the `Conclusion` of a search, for `try`, `test` and `merge`.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "base/formatting.hpp"
#include "report/search/result.hpp"

namespace hearsay::report {
namespace {

std::string sentence_of_verdict(const record::Summary& summary) {
  const auto count =
      static_cast<std::uint64_t>(std::ranges::count_if(summary.bugs, &record::Bug::is_distinct));
  const bool has_known = std::ranges::contains(summary.bugs, record::CoverageItem::Category::known_failure,
                                               &record::Bug::category);
  const std::string_view noun = has_known ? "new failure" : "failure";
  const std::string found = count == 0 ? fmt::format("No {} was", noun)
                                       : format_count(count, noun) + (count == 1 ? " was" : " were");
  std::vector<std::string> open = summary.has_stopped ? std::vector<std::string>() : summary.undecided;
  if (!summary.unfinished.empty()) open.push_back(summary.unfinished);
  return fmt::format("{} found{}{}{}", found,
                     summary.runs == 0 ? "" : " in " + format_count(summary.runs, "run"),
                     open.empty() ? "" : ", but not everything was tested: ", fmt::join(open, ", "));
}

/// Adds notes on what the search did not test. Items that would need the same thing to be tested
/// (`Gap::needs`) share one note.
void add_gaps(const record::Summary& summary, Notes& notes) {
  std::map<std::string, std::size_t> indices;
  for (const record::Gap& gap : summary.gaps)
    if (const auto [place, is_new] = indices.try_emplace(gap.needs, notes.size()); is_new)
      notes.push_back({Level::not_checked, "needs " + gap.needs, gap.what});
    else
      notes[place->second].subject += "; " + gap.what;
}

/// Adds a note for each test result that is not a pass. Tests that were skipped for the same reason share one
/// note.
void add_tests(const record::Summary& summary, Notes& notes) {
  std::map<std::string, std::size_t> indices;
  for (const record::TestSummary& line : summary.lines) {
    if (line.end == LineEnd::passed) continue;
    const Level level = line.end == LineEnd::failed                           ? Level::failure
                        : line.end == LineEnd::warning                        ? Level::warning
                        : std::ranges::contains(summary.undecided, line.test) ? Level::inconclusive
                                                                              : Level::not_checked;
    if (level == Level::not_checked && !indices.try_emplace(line.text, notes.size()).second)
      notes[indices.at(line.text)].subject += ", " + line.test;
    else
      notes.push_back({.level = level, .text = line.text, .subject = line.test, .has_case = true});
  }
}

}  // namespace

Conclusion conclude(const record::Summary& summary) {
  Notes notes;
  if (!summary.has_stopped) add_gaps(summary, notes);
  add_tests(summary, notes);
  for (const std::string& test : summary.undecided)
    if (std::ranges::none_of(notes, [&](const Note& each) {
          return each.level == Level::inconclusive && each.subject == test;
        }))
      notes.push_back({Level::inconclusive, "no run came to a verdict", test});
  if (!summary.unfinished.empty())
    notes.push_back({Level::inconclusive, "not finished: " + summary.unfinished});
  for (const std::string& caveat : summary.caveats) notes.push_back({Level::warning, caveat});
  return {summary.verdict, sentence_of_verdict(summary), merge_notes({}, std::move(notes))};
}

}  // namespace hearsay::report
