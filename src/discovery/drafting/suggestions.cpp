#include "discovery/drafting/suggestions.hpp"

#include <algorithm>

#include "discovery/drafting/line_patterns.hpp"
#include "discovery/drafting/member_lines.hpp"
#include "discovery/drafting/own_names.hpp"
#include "discovery/drafting/reads.hpp"
#include "discovery/drafting/views.hpp"
#include "harness/servers/names.hpp"

namespace hearsay::drafting {
namespace {

std::optional<scenario::Ask> changes_in_lines(const std::vector<Said>& lines, const Naming& naming) {
  const std::optional<MemberPatterns> patterns = member_patterns_in(lines, naming);
  if (!patterns) return {};
  return scenario::Ask{.match = patterns->alive, .gone = patterns->gone};
}

std::vector<std::string> lines_after_kill(const std::vector<Said>& lines) {
  constexpr std::size_t kMostLines = 10;
  constexpr std::size_t kMostBytes = 200;
  std::set<std::string> earlier;
  std::set<std::string> later;
  std::vector<std::string> all;
  for (const Said& line : lines) {
    if (line.when > When::down) break;
    std::string text = line.text.substr(0, kMostBytes);
    if (line.when == When::before)
      earlier.insert(pattern_for(text));
    else if (line.node != kVictim && !text.empty() && later.insert(pattern_for(text)).second)
      all.push_back(std::move(text));
  }
  std::ranges::stable_partition(
      all, [&](const std::string& text) { return !earlier.contains(pattern_for(text)); });
  all.resize(std::min(all.size(), kMostLines));
  return all;
}

/// Whole views come first, since a missed line cannot mislead them.
std::vector<scenario::Ask> requests_for_members(const Observed& observed, const Naming& naming) {
  std::vector<scenario::Ask> all;
  for (const Polled& polled : observed.polled)
    if (const std::optional<scenario::Ask> view =
            all.empty() ? view_in_answers(polled, naming) : std::nullopt)
      all.push_back(*view);
  const std::vector<Projection> projections = projections_of(observed.lines, [&](std::string_view text) {
    return std::ranges::any_of(harness::words_for_nodes(text),
                               [&](std::string_view word) { return naming.node_of(word).has_value(); });
  });
  for (const auto find : {view_in_lines, changes_in_lines})
    for (const Projection& projection : projections)
      if (std::optional<scenario::Ask> ask = find(projection.lines, naming)) {
        ask->jq = projection.jq;
        all.push_back(*ask);
        break;
      }
  return all;
}

}  // namespace

/// Identities come first, since they tell the lives of a node apart.
Suggestions suggestions_from(const Observed& observed, const Naming& plain) {
  Suggestions all = {.after_kill = lines_after_kill(observed.lines)};
  if (const std::optional<OwnNames> own = own_names_in(observed, plain))
    for (const scenario::Ask& members : requests_for_members(observed, own->naming))
      all.members.push_back({members, own->ask});
  for (const scenario::Ask& members : requests_for_members(observed, plain)) all.members.push_back({members});
  for (const Written& written : observed.writes)
    for (const scenario::Ask& read : reads_for(written, observed))
      all.versions.push_back({written.ask, read});
  return all;
}

}  // namespace hearsay::drafting
