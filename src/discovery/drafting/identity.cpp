#include "discovery/drafting/identity.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "base/text.hpp"
#include "discovery/drafting/line_patterns.hpp"
#include "harness/servers/names.hpp"
#include "history/json_log.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::drafting {
namespace {

/// The words that a candidate request returns, by (node, incarnation).
using NamesByIncarnation = std::map<std::pair<NodeId, int>, std::set<std::string>>;

constexpr int kLastIncarnation = 2;

std::pair<NodeId, int> incarnation_of(const NodeOutput& output) {
  return {output.node, output.node != kVictim || output.when <= ObservationPhase::down ? 0
                       : output.when == ObservationPhase::after                        ? 1
                                                                                       : kLastIncarnation};
}

class IdentityFinder {
 public:
  IdentityFinder(const ServerObservations& observed, const NodeNaming& plain)
      : observed_(observed), plain_(plain) {
    const auto add = [this](const std::vector<NodeOutput>& all) {
      for (const NodeOutput& output : all)
        for (const std::string_view word : harness::words_for_nodes(output.text))
          users_[word].insert(output.node);
    };
    add(observed.lines);
    for (const PolledRequest& polled : observed.polled) add(polled.answers);
  }

  std::optional<IdentityRequest> in_responses() const {
    for (const PolledRequest& polled : observed_.polled) {
      std::map<std::string, NamesByIncarnation> by_filter;
      for (const NodeOutput& response : polled.answers) {
        by_filter[""][incarnation_of(response)].emplace(trimmed(response.text));
        for (const auto& [path, field] : history::fields_of_line(response.text))
          by_filter[path][incarnation_of(response)].insert(field.text);
      }
      for (const auto& [filter, names] : by_filter) {
        scenario::RequestSpec request = polled.request;
        request.jq = filter;
        if (std::optional<IdentityRequest> found = checked(request, names)) return found;
      }
    }
    return {};
  }

  std::optional<IdentityRequest> in_lines() const {
    const auto has_one = [this](std::string_view text) {
      return std::ranges::any_of(harness::words_for_nodes(text),
                                 [this](auto word) { return may_be_identity(word); });
    };
    for (const LogProjection& projection : projections_of(observed_.lines, has_one))
      for (const auto& [size, text] : patterns_of(projection.lines)) {
        const scenario::Pattern pattern(text);
        if (pattern.syntax_error()) continue;
        NamesByIncarnation names;
        for (const NodeOutput& line : projection.lines)
          for (const std::string_view word : pattern.all_in(line.text))
            names[incarnation_of(line)].emplace(word);
        if (std::optional<IdentityRequest> found = checked({.match = text, .jq = projection.jq}, names))
          return found;
      }
    return {};
  }

 private:
  // Whether `word` may be an identity: it has a digit, several nodes use it, and it is not an ordinary name
  // or address.
  bool may_be_identity(std::string_view word) const {
    constexpr std::size_t kMinLetters = 4;
    const auto users = users_.find(word);
    return word.size() >= kMinLetters && word.find_first_of("0123456789") != std::string_view::npos &&
           users != users_.end() && users->second.size() > 1 && !plain_.node_of(word);
  }

  /// Returns candidate patterns that capture a node's identity in a log line, as (length, pattern), shortest
  /// first. They come from the lines that node 0 logged before any node was killed, since a node logs its
  /// identity at startup.
  std::set<std::pair<std::size_t, std::string>> patterns_of(const std::vector<NodeOutput>& lines) const {
    constexpr std::size_t kMaxPatterns = 2'000;
    std::set<std::pair<std::size_t, std::string>> all;
    for (const NodeOutput& line : lines)
      for (const std::string_view word : harness::words_for_nodes(line.text))
        if (line.node == 0 && line.when == ObservationPhase::before && all.size() < kMaxPatterns &&
            may_be_identity(word))
          for (const std::string& pattern : patterns_around(line.text, word, group_for(line.text, word)))
            if (has_plain_word(pattern)) all.emplace(pattern.size(), pattern);
    return all;
  }

  /// Accepts `request` if it returns exactly one name for each incarnation, and no two nodes share a name.
  std::optional<IdentityRequest> checked(const scenario::RequestSpec& request,
                                         const NamesByIncarnation& lifecycles) const {
    std::map<std::string, NodeId, std::less<>> owners;
    for (const auto& [incarnation, names] : lifecycles)
      if (names.size() != 1 ||
          owners.emplace(*names.begin(), incarnation.first).first->second != incarnation.first ||
          (incarnation.second == 0 && !may_be_identity(*names.begin())))
        return {};
    if (lifecycles.size() != kNodes + kLastIncarnation) return {};
    IdentityRequest found = {request, {[owners](std::string_view word) {
                               const auto owner = owners.find(word);
                               return owner == owners.end() ? std::nullopt : std::optional(owner->second);
                             }}};
    for (const auto& [name, owner] : owners)
      if (owner == kVictim && !lifecycles.at({kVictim, kLastIncarnation}).contains(name))
        found.naming.earlier.insert(name);
    return found;
  }

  const ServerObservations& observed_;
  const NodeNaming& plain_;
  std::map<std::string_view, std::set<NodeId>> users_;  // For each word, the nodes whose output contains it.
};

}  // namespace

std::optional<IdentityRequest> find_identity_request(const ServerObservations& observed,
                                                     const NodeNaming& plain) {
  const IdentityFinder finder(observed, plain);
  std::optional<IdentityRequest> found = finder.in_responses();
  return found ? found : finder.in_lines();
}

}  // namespace hearsay::drafting
