#include "discovery/drafting/views.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <tuple>
#include <utility>

#include "base/json_text.hpp"
#include "discovery/drafting/line_patterns.hpp"
#include "history/json_log.hpp"
#include "scenario/filter.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

constexpr std::string_view kWordOfView = R"(\w[\w.:-]*)";

/// The nodes that each node lists at the end of each phase.
using ViewsOfPhases = std::map<std::pair<ObservationPhase, NodeId>, std::set<NodeId>>;

template <typename Words>
std::set<NodeId> nodes_among(const Words& words, const NodeNaming& naming) {
  std::set<NodeId> nodes;
  for (const auto& word : words)
    if (const std::optional<NodeId> node = naming.node_of(word)) nodes.insert(*node);
  return nodes;
}

/// Whether nodes 0 and 1 both list the killed node (`kVictim`) before its kill but not while it is down, and
/// list each other throughout. The phases after its restart are ignored, since it may fail to rejoin.
bool follows_the_kill(ViewsOfPhases views) {
  return std::ranges::all_of(std::array<NodeId, 2>{0, 1}, [&](NodeId node) {
    const std::set<NodeId>& before = views[{ObservationPhase::before, node}];
    const std::set<NodeId>& down = views[{ObservationPhase::down, node}];
    return before.contains(1 - node) && before.contains(kVictim) && down.contains(1 - node) &&
           !down.contains(kVictim);
  });
}

/// Returns candidate patterns that capture a list of nodes in a log line. A list that starts with a bracket
/// ends at the closing bracket. Any other list extends to the end of the line.
std::set<std::string> list_patterns_of(const std::vector<NodeOutput>& lines, const NodeNaming& naming) {
  constexpr std::size_t kMaxPatterns = 500;
  constexpr std::string_view kOpening = "[({";
  constexpr std::array<std::string_view, 3> kInside = {R"(([^\]]*))", "([^)]*)", "([^}]*)"};
  static const scenario::Pattern word_of_view{std::string(kWordOfView)};
  std::set<std::string> all;
  for (const NodeOutput& line : lines) {
    const std::vector<std::string_view> words = word_of_view.all_in(line.text);
    if (line.when != ObservationPhase::before || nodes_among(words, naming).size() < 2) continue;
    for (const std::string_view word : words) {
      if (!naming.node_of(word) || all.size() >= kMaxPatterns) continue;
      const std::string_view before(line.text.data(), word.data());
      const std::size_t last = before.find_last_not_of("\"' ");
      const std::size_t bracket = last == std::string_view::npos ? last : kOpening.find(before[last]);
      const bool is_closed = bracket != std::string_view::npos;
      const std::string_view list = std::string_view(line.text).substr(is_closed ? last + 1 : before.size());
      for (std::string& pattern :
           patterns_around(line.text, list, std::string(is_closed ? kInside.at(bracket) : "(.*)")))
        if (has_plain_word(pattern)) all.insert(std::move(pattern));
    }
  }
  return all;
}

/// Candidate jq filters as (rank, length, filter), in the order in which to try them.
using RankedFilters = std::set<std::tuple<int, std::size_t, std::string>>;

/// Adds filters that extract node names from a list. The filter `each` yields the list's elements, and `name`
/// is the path from an element to its name. Each short field in `states` gives a further filter that selects
/// by that field. A state such as "alive" ranks best, since many servers keep listing dead members for a
/// while.
void add_filters_for(const std::string& each, const std::string& name, const history::LogFields& states,
                     RankedFilters& filters) {
  static const scenario::Pattern usual(R"((?i)alive|\bup\b|active|online|healthy|\bconnected|\breachable)");
  const auto add = [&](int rank, const std::string& filter) { filters.emplace(rank, filter.size(), filter); };
  add(1, name.empty() ? each : fmt::format("{} | {}", each, name));
  for (const auto& [path, state] : states)
    if (path != name && state.text.size() < 20)
      add(usual.is_in(state.text) || (usual.is_in(path) && state.text == "true") ? 0 : 2,
          fmt::format("{} | select({} == {}) | {}", each, path, state.json, name));
}

void add_filters_below(const nlohmann::json& value, const std::string& path, const NodeNaming& naming,
                       RankedFilters& filters) {
  if (!value.is_structured()) return;
  const std::string elements = (path.empty() ? "." : path) + "[]";
  const auto fields_of = [](const nlohmann::json& object) {
    return history::fields_of_line(object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace));
  };
  for (const auto& [key, element] : value.items()) {
    if (value.is_object() && naming.node_of(key))
      add_filters_for(path.empty() ? "to_entries[]" : path + " | to_entries[]", ".key",
                      fields_of({{"value", element}}), filters);
    if (element.is_string() && naming.node_of(element.get<std::string>()))
      add_filters_for(elements, "", {}, filters);
    const history::LogFields fields = fields_of(element);
    for (const auto& [name, field] : fields)
      if (naming.node_of(field.text)) add_filters_for(elements, name, fields, filters);
    if (value.is_object()) add_filters_below(element, path + history::step_to_key(key), naming, filters);
  }
}

}  // namespace

std::optional<scenario::RequestSpec> view_in_lines(const std::vector<NodeOutput>& lines,
                                                   const NodeNaming& naming) {
  static const scenario::Pattern word_of_view{std::string(kWordOfView)};
  std::optional<scenario::RequestSpec> best;
  for (const std::string& text : list_patterns_of(lines, naming)) {
    const scenario::Pattern list(text);
    if (list.syntax_error() || (best && best->list.size() <= text.size())) continue;
    ViewsOfPhases views;
    for (const NodeOutput& line : lines)
      for (const std::string_view part : list.all_in(line.text))
        views[{line.when, line.node}] = nodes_among(word_of_view.all_in(part), naming);
    if (follows_the_kill(std::move(views))) best = {.match = std::string(kWordOfView), .list = text};
  }
  return best;
}

std::optional<scenario::RequestSpec> view_in_responses(const PolledRequest& polled,
                                                       const NodeNaming& naming) {
  constexpr std::size_t kMaxDepth = 20;
  constexpr std::size_t kMaxTries = 60;
  const std::string& first = polled.answers.at(0).text;
  if (extent_of_json(first).depth > kMaxDepth) return {};
  RankedFilters filters;
  add_filters_below(nlohmann::json::parse(first, nullptr, false), "", naming, filters);
  std::size_t tries = 0;
  for (const auto& [rank, size, filter] : filters) {
    if (++tries > kMaxTries) break;
    if (scenario::syntax_error_in_filter(filter)) continue;
    ViewsOfPhases views;
    bool has_failed = false;
    for (const NodeOutput& response : polled.answers) {
      const scenario::FilterOutput results = scenario::filtered(filter, response.text);
      has_failed |= !results.error.empty();
      views[{response.when, response.node}] = nodes_among(results.lines, naming);
    }
    if (has_failed || !follows_the_kill(std::move(views))) continue;
    scenario::RequestSpec request = polled.request;
    request.jq = filter;
    request.every = kSecond;
    return request;
  }
  return {};
}

}  // namespace hearsay::drafting
