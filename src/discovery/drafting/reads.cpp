#include "discovery/drafting/reads.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <tuple>

#include "base/json_text.hpp"
#include "discovery/drafting/line_patterns.hpp"
#include "history/json_log.hpp"
#include "scenario/filter.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

/// The numbers that a request finds on each node.
using NumbersOfNodes = std::array<std::set<std::string>, kNodes>;

const scenario::Pattern& any_number() {
  static const scenario::Pattern number(R"(\d+)");
  return number;
}

/// Returns `request` if it works as a read, given the numbers that it `found` on each node. Nodes 0 and 1
/// must each show the version that was written to the other, and no node may show a number that was never
/// written. The result's `shows_own` says whether node 0 also shows the version that was written to it.
std::optional<scenario::RequestSpec> if_it_reads(scenario::RequestSpec request, const NumbersOfNodes& found,
                                                 const AcknowledgedWrite& written,
                                                 const ServerObservations& observed) {
  const auto is_version = [&](const std::string& number) {
    return std::ranges::any_of(observed.writes, [&](const AcknowledgedWrite& each) {
      return std::ranges::contains(each.versions, number);
    });
  };
  if (!found[0].contains(written.versions[1]) || !found[1].contains(written.versions[0]) ||
      !std::ranges::all_of(found,
                           [&](const auto& numbers) { return std::ranges::all_of(numbers, is_version); }))
    return {};
  request.shows_own = found[0].contains(written.versions[0]);
  return request;
}

/// Adds the jq path of each scalar within `value` that contains `version`. An array index, or a key with a
/// digit, is generalized to all elements of its parent.
void add_paths_to(const std::string& version, const nlohmann::json& value, const std::string& path,
                  std::set<std::string>& paths) {
  if (!value.is_structured()) {
    if (value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace).contains(version))
      paths.insert(path.empty() ? "." : path);
    return;
  }
  for (const auto& [key, element] : value.items())
    add_paths_to(
        version, element,
        any_number().is_in(key) ? (path.empty() ? "." : path) + "[]?" : path + history::step_to_key(key),
        paths);
}

std::optional<scenario::RequestSpec> read_in_responses(const PolledRequest& polled,
                                                       const AcknowledgedWrite& written,
                                                       const ServerObservations& observed) {
  constexpr std::size_t kMaxDepth = 20;
  std::set<std::string> filters;
  for (const NodeOutput& response : polled.answers)
    if (response.text.contains(written.versions[0]) && extent_of_json(response.text).depth <= kMaxDepth) {
      const auto document = nlohmann::json::parse(response.text, nullptr, false);
      document.is_structured() ? add_paths_to(written.versions[0], document, "", filters)
                               : static_cast<void>(filters.emplace());
    }
  for (const std::string& filter : filters) {
    NumbersOfNodes found;
    for (const NodeOutput& response : polled.answers)
      for (const std::string& line :
           filter.empty() ? std::vector{response.text} : scenario::filtered(filter, response.text).lines)
        for (const std::string_view number : any_number().all_in(line))
          found.at(response.node).emplace(number);
    scenario::RequestSpec request = polled.request;
    request.jq = filter;
    request.match = R"(\d+)";
    request.every = 500 * kMillisecond;
    if (std::optional<scenario::RequestSpec> read = if_it_reads(request, found, written, observed))
      return read;
  }
  return {};
}

/// Returns the best log pattern that works as `read`. It prefers one that also shows a node's own writes, and
/// then the shortest.
std::optional<scenario::RequestSpec> read_in_lines(const LogProjection& projection,
                                                   const AcknowledgedWrite& written,
                                                   const ServerObservations& observed) {
  constexpr std::size_t kMaxPatterns = 500;
  std::set<std::string> patterns;
  for (const NodeOutput& line : projection.lines)
    for (const std::string_view number : any_number().all_in(line.text))
      if (number == written.versions[0] && patterns.size() < kMaxPatterns)
        for (const std::string& pattern : patterns_around(line.text, number, R"((\d+))"))
          if (has_plain_word(pattern)) patterns.insert(pattern);
  const auto rank = [](const scenario::RequestSpec& request) {
    return std::tuple(!request.shows_own, request.match.size());
  };
  std::optional<scenario::RequestSpec> best;
  for (const std::string& text : patterns) {
    const scenario::Pattern pattern(text);
    if (pattern.syntax_error()) continue;
    NumbersOfNodes found;
    for (const NodeOutput& line : projection.lines)
      for (const std::string_view number : pattern.all_in(line.text)) found.at(line.node).emplace(number);
    const std::optional<scenario::RequestSpec> read =
        if_it_reads({.match = text, .jq = projection.jq}, found, written, observed);
    if (read && (!best || rank(*read) < rank(*best))) best = read;
  }
  return best;
}

}  // namespace

std::vector<scenario::RequestSpec> reads_for(const AcknowledgedWrite& written,
                                             const ServerObservations& observed) {
  std::vector<scenario::RequestSpec> reads;
  for (const PolledRequest& polled : observed.polled)
    if (const std::optional<scenario::RequestSpec> read = read_in_responses(polled, written, observed))
      reads.push_back(*read);
  const auto has_it = [&](std::string_view text) { return text.contains(written.versions[0]); };
  for (const LogProjection& projection : projections_of(observed.lines, has_it))
    if (const std::optional<scenario::RequestSpec> read = read_in_lines(projection, written, observed)) {
      reads.push_back(*read);
      break;
    }
  return reads;
}

}  // namespace hearsay::drafting
