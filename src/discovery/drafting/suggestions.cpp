#include "discovery/drafting/suggestions.hpp"

#include <algorithm>

#include "discovery/drafting/identity.hpp"
#include "discovery/drafting/line_patterns.hpp"
#include "discovery/drafting/member_lines.hpp"
#include "discovery/drafting/reads.hpp"
#include "discovery/drafting/views.hpp"
#include "harness/servers/names.hpp"

namespace hearsay::drafting {
namespace {

std::optional<scenario::RequestSpec> changes_in_lines(const std::vector<NodeOutput>& lines,
                                                      const NodeNaming& naming) {
  const std::optional<MemberPatterns> patterns = member_patterns_in(lines, naming);
  if (!patterns) return {};
  return scenario::RequestSpec{.match = patterns->alive, .gone = patterns->gone};
}

std::vector<std::string> lines_after_kill(const std::vector<NodeOutput>& lines) {
  constexpr std::size_t kMaxLines = 10;
  constexpr std::size_t kMaxBytes = 200;
  std::set<std::string> earlier;
  std::set<std::string> later;
  std::vector<std::string> all;
  for (const NodeOutput& line : lines) {
    if (line.when > ObservationPhase::down) break;
    std::string text = line.text.substr(0, kMaxBytes);
    if (line.when == ObservationPhase::before)
      earlier.insert(pattern_for(text));
    else if (line.node != kVictim && !text.empty() && later.insert(pattern_for(text)).second)
      all.push_back(std::move(text));
  }
  std::ranges::stable_partition(
      all, [&](const std::string& text) { return !earlier.contains(pattern_for(text)); });
  all.resize(std::min(all.size(), kMaxLines));
  return all;
}

/// Returns candidates for `members`. Requests that return a complete membership view come before patterns for
/// single changes, where one missed line would leave the view wrong.
std::vector<scenario::RequestSpec> requests_for_members(const ServerObservations& observed,
                                                        const NodeNaming& naming) {
  std::vector<scenario::RequestSpec> all;
  for (const PolledRequest& polled : observed.polled)
    if (const std::optional<scenario::RequestSpec> view =
            all.empty() ? view_in_responses(polled, naming) : std::nullopt)
      all.push_back(*view);
  const std::vector<LogProjection> projections = projections_of(observed.lines, [&](std::string_view text) {
    return std::ranges::any_of(harness::words_for_nodes(text),
                               [&](std::string_view word) { return naming.node_of(word).has_value(); });
  });
  for (const auto find : {view_in_lines, changes_in_lines})
    for (const LogProjection& projection : projections)
      if (std::optional<scenario::RequestSpec> request = find(projection.lines, naming)) {
        request->jq = projection.jq;
        all.push_back(*request);
        break;
      }
  return all;
}

}  // namespace

/// Candidates for `members` that come with an `identity` request (which returns the id that a node generated
/// for itself) are listed first, since they distinguish the incarnations of a node.
Suggestions suggestions_from(const ServerObservations& observed, const NodeNaming& plain) {
  Suggestions all = {.after_kill = lines_after_kill(observed.lines)};
  if (const std::optional<IdentityRequest> own = find_identity_request(observed, plain))
    for (const scenario::RequestSpec& members : requests_for_members(observed, own->naming))
      all.members.push_back({members, own->request});
  for (const scenario::RequestSpec& members : requests_for_members(observed, plain))
    all.members.push_back({members});
  for (const AcknowledgedWrite& written : observed.writes)
    for (const scenario::RequestSpec& read : reads_for(written, observed))
      all.versions.push_back({written.request, read});
  return all;
}

}  // namespace hearsay::drafting
