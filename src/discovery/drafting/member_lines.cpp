#include "discovery/drafting/member_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "discovery/drafting/line_patterns.hpp"
#include "harness/servers/names.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

using scenario::Pattern;

/// The matches of one pattern in all logs, counted by (phase, node that logged the line, node that it names).
using Sightings = std::map<std::tuple<ObservationPhase, NodeId, NodeId>, int>;

bool is_informative(const Sightings& seen, ObservationPhase when, NodeId node, NodeId about) {
  return seen.contains({when, node, about});
}

bool do_survivors_report(const Sightings& seen, ObservationPhase when) {
  return is_informative(seen, when, 0, kVictim) && is_informative(seen, when, 1, kVictim);
}

bool is_silent_while_down(const Sightings& seen) {
  return !is_informative(seen, ObservationPhase::down, 0, kVictim) &&
         !is_informative(seen, ObservationPhase::down, 1, kVictim);
}

bool fits_alive(const Sightings& seen) {
  for (NodeId node = 0; node <= kVictim; ++node)
    for (NodeId about = 0; about <= kVictim; ++about)
      if (node != about && !is_informative(seen, ObservationPhase::before, node, about)) return false;
  return is_silent_while_down(seen);
}

bool fits_back(const Sightings& seen) {
  return do_survivors_report(seen, ObservationPhase::after) && is_silent_while_down(seen);
}

bool fits_gone(const Sightings& seen) {
  return do_survivors_report(seen, ObservationPhase::down) && std::ranges::all_of(seen, [](const auto& each) {
           return std::get<ObservationPhase>(each.first) == ObservationPhase::down &&
                  std::get<2>(each.first) == kVictim;
         });
}

/// Whether `line` only reports a failed network call. Such a line says nothing about the node's membership
/// view, unless it also has a word such as "dead".
bool is_error_message(std::string_view line) {
  static const Pattern error(
      R"((?i)refused|broken pipe|connection reset|no route|i/o timeout|deadline exceeded|errno|exception|(?:error|failed|unable|cannot|can't|could not|couldn't)(?: to| while)? (?:send|connect|dial|ping|reach|sync|gossip|writ|read|post|push|contact)|(?:send|connect|dial|ping|sync|gossip|write|request|push)\w* (?:to |with )?\S* ?(?:failed|error))");
  static const Pattern conclusion(R"((?i)\b(?:dead|down|offline|left|remov|evict|mark)(?:e|ed|ing)?\b)");
  return error.is_in(line) && !conclusion.is_in(line);
}

/// Generates candidate patterns from the log lines that name the *victim*, the one node that the observed run
/// killed and restarted. Records where each pattern matches.
class Candidates {
 public:
  Candidates(const std::vector<NodeOutput>& lines, const NodeNaming& naming) {
    const auto& named = naming.node_of;
    constexpr std::size_t kMaxPatterns = 5'000;
    constexpr std::size_t kMaxBytes = 400;  // Only this prefix of a line is used to generate patterns.
    constexpr int kMaxAlike = 3;            // The maximum number of similar lines used per node and phase.
    std::vector<const NodeOutput*> informative;
    // Counts similar lines, separately for each position at which a word names a node. Otherwise a word such
    // as the "01" of a date, which also seems to name a node, would use up the `kMaxAlike` lines.
    std::map<std::tuple<ObservationPhase, NodeId, NodeId, std::string, int>, int> alike;
    for (const NodeOutput& line : lines) {
      if (line.when > ObservationPhase::after) break;
      const std::string_view text = std::string_view(line.text).substr(0, kMaxBytes);
      if (is_error_message(text)) continue;
      int place = 0;
      for (const std::string_view word : harness::words_for_nodes(text)) {
        ++place;
        const std::optional<NodeId> about = named(word);
        if (!about || about == line.node ||
            ++alike[{line.when, line.node, *about, pattern_for(text), place}] > kMaxAlike)
          continue;
        if (informative.empty() || informative.back() != &line) informative.push_back(&line);
        if (about != kVictim || seen_.size() >= kMaxPatterns) continue;
        for (std::string& pattern : patterns_around(text, word, group_for(text, word)))
          seen_.try_emplace(std::move(pattern));
      }
    }
    for (auto& [text, seen] : seen_) {
      const Pattern pattern(text);
      if (pattern.syntax_error()) continue;
      for (const NodeOutput* line : informative)
        for (const std::string_view word : pattern.all_in(line->text))
          if (const std::optional<NodeId> about = named(word); about && about != line->node)
            ++seen[{line->when, line->node, *about}];
    }
  }

  const Sightings& occurrences_of(const std::string& pattern) const { return seen_.at(pattern); }

  /// Returns the best pattern whose matches satisfy `fits`, or an empty string if there is none. In order of
  /// priority, it prefers a pattern that contains a word of `usual`, starts as `like` does, has no word that
  /// suggests a mere suspicion or attempt, matches only once per event, and is short.
  std::string best(bool (*fits)(const Sightings&), const Pattern& usual, std::string_view like = "") const {
    constexpr std::size_t kAlike = 5;  // How many leading characters must equal those of `like`.

    static const Pattern suspicion_words(
        "(?i)suspect|ping|dial|refused|timeout|retry|error|attempt|reconnect|sync");
    std::vector<std::tuple<bool, bool, bool, bool, std::size_t, std::string>> ranked;
    for (const auto& [text, seen] : seen_)
      if (fits(seen) && has_plain_word(text))
        ranked.emplace_back(
            !usual.is_in(text), !text.starts_with(like.substr(0, kAlike)), suspicion_words.is_in(text),
            std::ranges::any_of(seen, [](const auto& each) { return each.second > 1; }), text.size(), text);
    return ranked.empty() ? "" : std::get<std::string>(std::ranges::min(ranked));
  }

 private:
  std::map<std::string, Sightings> seen_;
};

/// Whether, according to `patterns`, a survivor ends up seeing the victim as dead although it only restarted
/// quickly.
bool confuses_incarnations(const MemberPatterns& patterns, const std::vector<NodeOutput>& lines,
                           const NodeNaming& naming) {
  const Pattern alive(patterns.alive);
  const Pattern gone(patterns.gone);
  const auto names_victim = [&](const Pattern& pattern, const NodeOutput& line) {
    return std::ranges::any_of(pattern.all_in(line.text), [&](std::string_view word) {
      return naming.node_of(word) == kVictim && !naming.earlier.contains(word);
    });
  };
  std::set<NodeId> wrongly_reported;
  for (const NodeOutput& line : lines)
    if (line.when == ObservationPhase::again && line.node != kVictim && names_victim(gone, line))
      wrongly_reported.insert(line.node);
    else if (line.when == ObservationPhase::again && names_victim(alive, line))
      wrongly_reported.erase(line.node);
  return !wrongly_reported.empty();
}

/// Returns the last line of node 0 in phase `when` in which the pattern `text` captures the victim's name,
/// together with that name.
std::pair<std::string_view, std::string_view> last_about_victim(const std::string& text,
                                                                ObservationPhase when,
                                                                const std::vector<NodeOutput>& lines,
                                                                const NodeNaming& naming) {
  const Pattern pattern(text);
  std::pair<std::string_view, std::string_view> last;
  for (const NodeOutput& line : lines)
    for (const std::string_view word : pattern.all_in(line.text))
      if (line.node == 0 && line.when == when && naming.node_of(word) == kVictim) last = {line.text, word};
  return last;
}

/// Returns a pattern for the part of `line` that covers the node's `name`, its `incarnation` id, and the
/// match of the pattern `known`. The id is captured in the named group `scenario::kIncarnation`.
std::string with_incarnation(std::string_view line, std::string_view name, std::string_view incarnation,
                             const std::string& known) {
  const std::string_view matched = Pattern('(' + known + ')').first_in(line);
  const auto incarnation_group = [](const std::string& group) {
    return fmt::format("(?P<{}>{}", scenario::kIncarnation, group);
  };
  std::vector<std::pair<std::string_view, std::string>> groups = {{name, group_for(line, name)}};
  if (incarnation.begin() < name.end() && name.begin() < incarnation.end())
    groups.front().second = incarnation_group(groups.front().second + ')');
  else
    groups.emplace(incarnation.begin() < name.begin() ? groups.begin() : groups.end(), incarnation,
                   incarnation_group(group_for(line, incarnation).substr(1)));
  std::string pattern;
  const char* done = std::min(matched.begin(), incarnation.begin());
  if (const std::string_view before(line.begin(), done); done == incarnation.begin())
    done -= before.size() - (before.substr(0, before.size() - 1).rfind(' ') + 1);
  for (const auto& [word, group] : groups) {
    pattern += pattern_for({done, word.begin()}) + group;
    done = word.end();
  }
  return pattern + pattern_for({done, std::max(done, matched.end())});
}

/// Extends both patterns to capture an id that distinguishes the victim's incarnations, or returns nothing if
/// the lines have none. The victim was restarted twice. The id is a word in the line about its second death
/// that also occurs in the line about its first restart, but not in the line about its second restart.
std::optional<MemberPatterns> with_incarnations(const MemberPatterns& patterns,
                                                const std::vector<NodeOutput>& lines,
                                                const NodeNaming& naming) {
  static const Pattern words(R"(\w(?:[\w.:-]*\w)?)");
  const auto [earlier, earlier_name] =
      last_about_victim(patterns.alive, ObservationPhase::after, lines, naming);
  const auto [later, later_name] = last_about_victim(patterns.alive, ObservationPhase::again, lines, naming);
  const auto [death, dead_name] = last_about_victim(patterns.gone, ObservationPhase::again, lines, naming);
  const auto find_in = [](std::string_view line, std::string_view word) {
    const std::vector<std::string_view> all = words.all_in(line);
    const auto found = std::ranges::find(all, word);
    return found == all.end() ? std::string_view() : *found;
  };
  for (const std::string_view incarnation : words.all_in(death))
    if (!find_in(earlier, incarnation).empty() && !later.empty() && find_in(later, incarnation).empty())
      return MemberPatterns{
          with_incarnation(earlier, earlier_name, find_in(earlier, incarnation), patterns.alive),
          with_incarnation(death, dead_name, incarnation, patterns.gone)};
  return {};
}

}  // namespace

/// A rejoin may be logged differently from a first join. In that case, `alive` gets a second alternative.
std::optional<MemberPatterns> member_patterns_in(const std::vector<NodeOutput>& lines,
                                                 const NodeNaming& naming) {
  static const Pattern alive(
      R"((?i)join|alive|\bup\b|\badd|member|discover|\bnew\b|\bconnected|online|back|reachable)");
  static const Pattern gone(
      R"((?i)fail|dead|down|left|leave|remov|lost|gone|offline|unreachable|disconnect|expire|evict)");
  const Candidates candidates(lines, naming);
  MemberPatterns patterns = {candidates.best(fits_alive, alive), ""};
  patterns.gone = candidates.best(fits_gone, gone, patterns.alive);
  if (patterns.alive.empty() || patterns.gone.empty()) return {};
  if (const std::string back = candidates.best(fits_back, alive);
      !back.empty() && !fits_back(candidates.occurrences_of(patterns.alive)))
    patterns.alive += '|' + back;
  return confuses_incarnations(patterns, lines, naming) ? with_incarnations(patterns, lines, naming)
                                                        : patterns;
}

}  // namespace hearsay::drafting
