#include "report/conclusion.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

#include "base/unicode.hpp"

namespace hearsay::report {
namespace {

std::string names_of_parts(const std::set<std::size_t>& indices, const std::vector<NotedPart>& parts) {
  constexpr std::size_t kMaxNames = 4;
  std::vector<std::string> names;
  for (const std::size_t index : indices)
    if (names.size() < kMaxNames) names.push_back(parts[index].name);
  const std::size_t more = indices.size() - names.size();
  return fmt::format("{}{}", fmt::join(names, ", "), more == 0 ? "" : fmt::format(" and {} more", more));
}

}  // namespace

std::string Note::sentence() const { return printable(subject.empty() ? text : subject + ": " + text); }

Notes Conclusion::notes_on(std::size_t part) const {
  Notes own = notes;
  std::erase_if(own, [part](const Note& note) { return !note.parts.empty() && !note.parts.contains(part); });
  for (Note& note : own)
    if (note.parts.size() == 1) note.subject.clear();
  return own;
}

Notes merge_notes(const std::vector<NotedPart>& parts, Notes whole) {
  Notes all;
  std::map<std::pair<Level, std::string>, std::size_t> indices;
  // For each note in `all`: the parts with the same topic but a different text.
  std::map<std::size_t, std::set<std::size_t>> similar;
  for (std::size_t part = 0; part < parts.size(); ++part)
    for (const Note& note : parts[part].notes) {
      const auto [place, is_new] =
          indices.try_emplace({note.level, note.topic.empty() ? note.text : note.topic}, all.size());
      Note& first = is_new ? all.emplace_back(note) : all[place->second];
      if (!first.parts.contains(part))
        (first.text == note.text ? first.parts : similar[place->second]).insert(part);
    }
  for (Note& note : all)
    if (note.parts.size() < parts.size()) note.subject = names_of_parts(note.parts, parts);
  for (auto& [place, others] : similar) {
    all[place].text += ". Likewise: " + names_of_parts(others, parts);
    all[place].parts.merge(others);
  }
  std::erase_if(whole, [](const Note& note) { return note.text.empty(); });
  std::ranges::move(whole, std::back_inserter(all));
  std::ranges::stable_sort(all, {}, [](const Note& note) { return std::pair(note.level, -note.priority); });
  return all;
}

}  // namespace hearsay::report
