#include "programs/servers/identifier.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "scenario/filter.hpp"

namespace hearsay::programs {

void Identifier::hear(NodeId node, std::string_view line) {
  if (!cluster_.identities().is_awaited(node)) return;
  const scenario::Ask& own = cluster_.server(node).identity.value();
  if (own.form != scenario::Ask::Form::log) return;
  if (own.jq.empty()) return take(node, line);
  const scenario::Filtered results = scenario::filtered_line(own.jq, line);
  if (!results.error.empty()) nodes_[node].failure = "the jq filter fails: " + results.error;
  for (const std::string& result : results.lines) take(node, result);
}

void Identifier::ask(NodeId node) {
  if (!cluster_.identities().is_awaited(node) || nodes_[node].again > cluster_.now()) return;
  const scenario::Ask& own = cluster_.server(node).identity.value();
  if (own.form == scenario::Ask::Form::log) return;
  const Duration pause = (own.form == scenario::Ask::Form::run ? 500 : 100) * kMillisecond;
  nodes_[node].again = kNever;
  requests_.inquire("identity", own, node, Requests::kTimeout,
                    [this, node, pause](const Requests::Answer& answer) {
                      nodes_[node] = {cluster_.now() + pause, answer.failure};
                      std::istringstream lines(answer.failure.empty() ? answer.text : "");
                      for (std::string line; std::getline(lines, line);) take(node, line);
                    });
}

Tick Identifier::next() const {
  Tick next = kNever;
  for (const auto& [node, asked] : nodes_)
    if (cluster_.identities().is_awaited(node) && asked.again > cluster_.now())
      next = std::min(next, asked.again);
  return next;
}

void Identifier::take(NodeId node, std::string_view line) {
  constexpr std::size_t kMostBytes = 4'096;  // "members" finds no more.
  Identities& identities = cluster_.identities();
  const std::string& match = cluster_.server(node).identity.value().match;
  const scenario::Pattern& pattern = patterns_.try_emplace(match, match).first->second;
  const std::string identity(pattern.first_in(nodes_[node].window.add(pattern, line)).substr(0, kMostBytes));
  if (identity.empty() || !identities.is_awaited(node)) return;
  if (const std::optional<NodeId> other = identities.owner_of(identity);
      other && other != node && !history_.has_begun())
    throw CannotRun(
        fmt::format("\"identity\" in [nodes] gives {} for both node {} and node {}. It must find a name that "
                    "only one node has",
                    shown(identity), *other, node));
  identities.add(node, identity);
  history_.add(history::Identified{node});
}

std::string Identifier::why_unknown(NodeId node) const {
  const scenario::Ask& own = cluster_.server(node).identity.value();
  const std::string failure = nodes_.contains(node) ? nodes_.at(node).failure : "";
  if (!failure.empty()) return "\"identity\" in [nodes] failed: " + failure;
  return own.form == scenario::Ask::Form::log
             ? fmt::format("no line of its log gives its \"identity\", by the pattern '{}'",
                           shortened(own.match))
             : "\"identity\" in [nodes] got no answer";
}

}  // namespace hearsay::programs
