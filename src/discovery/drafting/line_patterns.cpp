#include "discovery/drafting/line_patterns.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

#include "history/json_log.hpp"
#include "scenario/decode.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

using Paths = std::vector<std::string>;

/// Returns a jq filter that prints the fields at `paths`, separated by spaces. A nested path gets jq's `?`
/// operator, since another line may have a string in place of the enclosing object.
std::string filter_that_shows(const Paths& paths) {
  Paths safe;
  for (const std::string& path : paths) safe.push_back(path.rfind('.') > 0 ? path + '?' : path);
  return safe.size() == 1 ? safe.front()
                          : fmt::format(R"~(select({}) | "\({})")~", safe.back(), fmt::join(safe, R"() \()"));
}

/// Returns the combinations of fields that are worth projecting from one JSON line. Each ends with a field
/// for which `is_informative` is true.
std::set<Paths> fields_to_show(const history::LogFields& fields,
                               const std::function<bool(std::string_view)>& is_informative) {
  const std::string message = history::path_of_message(fields);
  const auto after_message = [&](Paths paths) {
    if (!message.empty() && paths.back() != message) paths.insert(paths.begin(), message);
    return paths;
  };
  std::set<Paths> all;
  for (const auto& [path, field] : fields) {
    if (!is_informative(field.text)) continue;
    all.insert(after_message({path}));
    for (const auto& [other, value] : fields)
      if (path != message && other != path && other != message) all.insert(after_message({other, path}));
  }
  return all;
}

}  // namespace

std::string pattern_for(std::string_view text) {
  static const scenario::Pattern number(R"([\w.:-]*\d[\w.:-]*)");
  std::string pattern;
  const std::string plain = number.replaced(text, "0");
  // If the text is not UTF-8, patterns match it byte by byte. Each non-ASCII byte then becomes a dot.
  const bool has_characters = scenario::is_utf8(plain);
  for (const char letter : plain) {
    const auto byte = static_cast<unsigned char>(letter);
    const bool is_written = byte >= 0x80 ? has_characters : byte >= ' ' && letter != '\'';
    if (std::string_view(R"(\^$.|?*+()[]{})").contains(letter)) pattern += '\\';
    pattern += letter == '0' ? R"(\S+)" : is_written ? std::string(1, letter) : ".";
  }
  return pattern;
}

std::string group_for(std::string_view line, std::string_view word) {
  const std::string_view after(word.end(), line.end());
  return after.empty() || after.front() == ' ' ? R"((\S+))" : R"((\w[\w.:-]*))";
}

std::vector<std::string> patterns_around(std::string_view line, std::string_view word,
                                         const std::string& group) {
  constexpr std::size_t kMaxWords = 4;
  static const scenario::Pattern words(R"([\w.:-]+)");
  const std::string_view after(word.end(), line.end());
  std::vector<std::string_view> lefts = words.all_in({line.begin(), word.begin()});
  const std::vector<std::string_view> rights = words.all_in(after);
  std::ranges::reverse(lefts);
  std::vector<std::string> all;
  for (std::size_t left = 0; left <= std::min(lefts.size(), kMaxWords); ++left)
    for (std::size_t right = left == 0 ? 1 : 0; right <= std::min(rights.size(), kMaxWords); ++right)
      all.push_back((left == 0 ? "" : pattern_for({lefts[left - 1].data(), word.data()})) + group +
                    (right == 0 ? "" : pattern_for({after.begin(), rights[right - 1].end()})));
  return all;
}

bool has_plain_word(std::string_view pattern) {
  static const scenario::Pattern word(R"((?:^|[^\\A-Za-z<])[A-Za-z]{2})");
  return word.is_in(pattern);
}

std::vector<LogProjection> projections_of(const std::vector<NodeOutput>& lines,
                                          const std::function<bool(std::string_view)>& is_informative) {
  constexpr std::size_t kMaxProjections = 60;
  std::vector<LogProjection> all(1);
  std::vector<std::pair<const NodeOutput*, history::LogFields>> parsed;
  std::set<Paths> found;
  for (const NodeOutput& line : lines)
    if (history::LogFields fields = history::fields_of_line(line.text); fields.empty()) {
      all.front().lines.push_back(line);
    } else {
      found.merge(fields_to_show(fields, is_informative));
      parsed.emplace_back(&line, std::move(fields));
    }
  std::vector<Paths> shown(found.begin(), found.end());
  std::ranges::stable_sort(shown, {}, &Paths::size);
  shown.resize(std::min(shown.size(), kMaxProjections));
  for (const Paths& paths : shown) {
    LogProjection& projection = all.emplace_back(LogProjection{filter_that_shows(paths)});
    for (const auto& [line, fields] : parsed) {
      if (!fields.contains(paths.back())) continue;
      Paths texts;
      for (const std::string& path : paths)
        texts.push_back(fields.contains(path) ? fields.at(path).text : "null");
      projection.lines.push_back({line->node, line->when, fmt::format("{}", fmt::join(texts, " "))});
    }
  }
  return all;
}

}  // namespace hearsay::drafting
