#include "programs/servers/member_lines.hpp"

#include <algorithm>
#include <map>
#include <tuple>

#include "programs/servers/names.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::programs {
namespace {

using scenario::Pattern;
using When = LineAroundKill::When;
using Named = std::function<std::optional<NodeId>(std::string_view)>;

constexpr NodeId kVictim = LineAroundKill::kVictim;

/// A text as a pattern. What has a digit differs between lines, so any word fits there.
std::string pattern_for(std::string_view text) {
  static const Pattern number(R"([\w.:-]*\d[\w.:-]*)");
  std::string pattern;
  for (const char letter : number.replaced(text, "0")) {
    if (std::string_view(R"(\^$.|?*+()[]{})").find(letter) != std::string_view::npos) pattern += '\\';
    pattern += letter == '0' ? R"(\S+)" : letter == '\'' || letter < ' ' ? "." : std::string(1, letter);
  }
  return pattern;
}

/// The patterns with up to four words of the line on each side of `word`, which is a view into the line.
std::vector<std::string> patterns_around(std::string_view line, std::string_view word) {
  constexpr std::size_t kMostWords = 4;
  static const Pattern words(R"([\w.:-]+)");
  const std::string_view before = line.substr(0, static_cast<std::size_t>(word.data() - line.data()));
  const std::string_view after = line.substr(before.size() + word.size());
  std::vector<std::string_view> lefts = words.all_in(before);
  std::vector<std::string_view> rights = words.all_in(after);
  std::ranges::reverse(lefts);
  const std::string group = after.empty() || after.front() == ' ' ? R"((\S+))" : R"((\w[\w.:-]*))";
  std::vector<std::string> all;
  for (std::size_t left = 0; left <= std::min(lefts.size(), kMostWords); ++left)
    for (std::size_t right = left == 0 ? 1 : 0; right <= std::min(rights.size(), kMostWords); ++right)
      all.push_back((left == 0 ? "" : pattern_for({lefts[left - 1].data(), word.data()})) + group +
                    (right == 0 ? "" : pattern_for({after.begin(), rights[right - 1].end()})));
  return all;
}

/// What a pattern finds in all logs: when which node named which other one.
using Sightings = std::map<std::tuple<When, NodeId, NodeId>, int>;

bool tells(const Sightings& seen, When when, NodeId node, NodeId about) {
  return seen.contains({when, node, about});
}

bool do_survivors_tell(const Sightings& seen, When when) {
  return tells(seen, when, 0, kVictim) && tells(seen, when, 1, kVictim);
}

bool is_quiet_while_down(const Sightings& seen) {
  return !tells(seen, When::down, 0, kVictim) && !tells(seen, When::down, 1, kVictim);
}

bool fits_alive(const Sightings& seen) {
  for (NodeId node = 0; node <= kVictim; ++node)
    for (NodeId about = 0; about <= kVictim; ++about)
      if (node != about && !tells(seen, When::before, node, about)) return false;
  return is_quiet_while_down(seen);
}

bool fits_back(const Sightings& seen) {
  return do_survivors_tell(seen, When::after) && is_quiet_while_down(seen);
}

bool fits_gone(const Sightings& seen) {
  return do_survivors_tell(seen, When::down) && std::ranges::all_of(seen, [](const auto& each) {
           return std::get<When>(each.first) == When::down && std::get<2>(each.first) == kVictim;
         });
}

class Candidates {
 public:
  Candidates(const std::vector<LineAroundKill>& lines, const Named& named) {
    constexpr std::size_t kMostPatterns = 5'000;
    constexpr std::size_t kMostBytes = 400;  // of a line
    constexpr int kMostAlike = 3;            // lines of one node that tell the same
    std::vector<const LineAroundKill*> telling;
    std::map<std::tuple<When, NodeId, NodeId, std::string>, int> alike;
    for (const LineAroundKill& line : lines) {
      const std::string_view text = std::string_view(line.text).substr(0, kMostBytes);
      for (const std::string_view word : words_for_nodes(text)) {
        const std::optional<NodeId> about = named(word);
        if (!about || about == line.node ||
            ++alike[{line.when, line.node, *about, pattern_for(text)}] > kMostAlike)
          continue;
        if (telling.empty() || telling.back() != &line) telling.push_back(&line);
        if (about != kVictim || seen_.size() >= kMostPatterns) continue;
        for (std::string& pattern : patterns_around(text, word)) seen_.try_emplace(std::move(pattern));
      }
    }
    for (auto& [text, seen] : seen_) {
      const Pattern pattern(text);
      if (!pattern.mistake().empty()) continue;
      for (const LineAroundKill* line : telling)
        for (const std::string_view word : pattern.all_in(line->text))
          if (const std::optional<NodeId> about = named(word); about && about != line->node)
            ++seen[{line->when, line->node, *about}];
    }
  }

  const Sightings& sightings_of(const std::string& pattern) const { return seen_.at(pattern); }

  /// The best pattern has a usual word, begins as `like` does, and has no word that tells of a mere attempt.
  /// It fits once for each event. Of those, the shortest wins. Empty if none fits.
  std::string best(bool (*fits)(const Sightings&), const Pattern& usual, std::string_view like = "") const {
    constexpr std::size_t kAlike = 5;  // letters

    static const Pattern doubtful("(?i)suspect|ping|dial|refused|timeout|retry|error|attempt|reconnect|sync");
    static const Pattern has_word("(?:^|[^\\\\A-Za-z])[A-Za-z]{2}");
    std::vector<std::tuple<bool, bool, bool, bool, std::size_t, std::string>> ranked;
    for (const auto& [text, seen] : seen_)
      if (fits(seen) && has_word.is_in(text))
        ranked.emplace_back(
            !usual.is_in(text), !text.starts_with(like.substr(0, kAlike)), doubtful.is_in(text),
            std::ranges::any_of(seen, [](const auto& each) { return each.second > 1; }), text.size(), text);
    return ranked.empty() ? "" : std::get<std::string>(std::ranges::min(ranked));
  }

 private:
  std::map<std::string, Sightings> seen_;
};

}  // namespace

/// A node that comes back may have another line than a new one.
std::optional<MemberPatterns> member_patterns_in(const std::vector<LineAroundKill>& lines,
                                                 const Named& named) {
  static const Pattern alive(
      R"((?i)join|alive|\bup\b|\badd|member|discover|\bnew\b|\bconnected|online|back|reachable)");
  static const Pattern gone(
      R"((?i)fail|dead|down|left|leave|remov|lost|gone|offline|unreachable|disconnect|expire|evict)");
  const Candidates candidates(lines, named);
  MemberPatterns patterns = {candidates.best(fits_alive, alive), ""};
  patterns.gone = candidates.best(fits_gone, gone, patterns.alive);
  if (patterns.alive.empty() || patterns.gone.empty()) return {};
  if (const std::string back = candidates.best(fits_back, alive);
      !back.empty() && !fits_back(candidates.sightings_of(patterns.alive)))
    patterns.alive += '|' + back;
  return patterns;
}

}  // namespace hearsay::programs
