#include "harness/servers/identifier.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "scenario/filter.hpp"

namespace hearsay::harness {

void IdentityReader::on_output(NodeId node, std::string_view line) {
  if (!cluster_.server(node).identity) return;
  const scenario::RequestSpec& own = cluster_.server(node).identity.value();
  if (own.form != scenario::RequestSpec::Form::log) return;
  if (own.jq.empty()) return take_logged(node, line);
  const scenario::FilterOutput results = scenario::filtered_line(own.jq, line);
  if (!results.error.empty()) nodes_[node].failure = "the jq filter fails: " + results.error;
  for (const std::string& result : results.lines) take_logged(node, result);
}

void IdentityReader::ask(NodeId node) {
  if (cluster_.identities().is_awaited(node) && nodes_[node].again <= cluster_.now()) request(node);
}

void IdentityReader::look_up(const std::string& name) {
  if (cluster_.identities().owner_of(name)) return;
  looked_up_.insert(name);
  const auto logger =
      std::ranges::find_if(nodes_, [&](const auto& each) { return each.second.logged.contains(name); });
  if (logger != nodes_.end()) assign(logger->first, name);
  ask_again();
}

void IdentityReader::ask_again() {
  for (NodeId node = 0; node < cluster_.nodes(); ++node)
    if (cluster_.server(node).identity && history_.is_up(node) && nodes_[node].again != kNever) request(node);
}

bool IdentityReader::is_asking_again() const {
  return std::ranges::any_of(
      nodes_, [this](const auto& each) { return each.second.again == kNever && history_.is_up(each.first); });
}

void IdentityReader::request(NodeId node) {
  const scenario::RequestSpec& own = cluster_.server(node).identity.value();
  if (own.form == scenario::RequestSpec::Form::log) return;
  const Duration pause = (own.form == scenario::RequestSpec::Form::run ? 500 : 100) * kMillisecond;
  nodes_[node].again = kNever;
  requests_.inquire("identity", own, node, Requests::kTimeout,
                    [this, node, pause](const Requests::Response& response) {
                      nodes_[node] = {cluster_.now() + pause, response.failure};
                      std::istringstream lines(response.failure.empty() ? response.text : "");
                      std::string identity;
                      for (std::string line; identity.empty() && std::getline(lines, line);)
                        identity = find_in(node, line);
                      if (!identity.empty()) assign(node, identity);
                    });
}

Tick IdentityReader::next() const {
  Tick next = kNever;
  for (const auto& [node, asked] : nodes_)
    if (cluster_.identities().is_awaited(node) && asked.again > cluster_.now())
      next = std::min(next, asked.again);
  return next;
}

std::string IdentityReader::find_in(NodeId node, std::string_view line) {
  const std::string& match = cluster_.server(node).identity.value().match;
  const scenario::Pattern& pattern = patterns_.try_emplace(match, match).first->second;
  return std::string(pattern.first_in(nodes_[node].window.add(pattern, line)));
}

/// Handles a log line. The first match after a start is the node's identity. Later matches may be about
/// something else, such as a peer. So a later name becomes an identity only once some node lists it as a
/// member, and only for the node that logged it first.
void IdentityReader::take_logged(NodeId node, std::string_view line) {
  const std::string name = find_in(node, line);
  if (name.empty()) return;
  if (cluster_.identities().is_awaited(node)) return assign(node, name);
  const auto has_logged = [&](const auto& each) { return each.second.logged.contains(name); };
  if (cluster_.identities().owner_of(name) || std::ranges::any_of(nodes_, has_logged)) return;
  if (looked_up_.contains(name))
    assign(node, name);
  else
    nodes_[node].logged.insert(name);
}

void IdentityReader::assign(NodeId node, const std::string& identity) {
  Identities& identities = cluster_.identities();
  if (!identities.is_awaited(node) && identities.last_of(node) == identity) return;
  if (const std::optional<NodeId> other = identities.owner_of(identity);
      other && other != node && !history_.has_begun())
    throw CannotRun(
        fmt::format("\"identity\" in [nodes] gives {} for both node {} and node {}. It must find a name that "
                    "only one node has",
                    quoted_output(identity), *other, node));
  identities.add(node, identity);
  history_.add(history::Identified{node});
}

std::string IdentityReader::why_unknown(NodeId node) const {
  const scenario::RequestSpec& own = cluster_.server(node).identity.value();
  const std::string failure = nodes_.contains(node) ? nodes_.at(node).failure : "";
  if (!failure.empty()) return "\"identity\" in [nodes] failed: " + failure;
  return own.form == scenario::RequestSpec::Form::log
             ? fmt::format("no line of its log gives its \"identity\", by the pattern '{}'",
                           shortened(own.match))
             : "\"identity\" in [nodes] got no answer";
}

}  // namespace hearsay::harness
