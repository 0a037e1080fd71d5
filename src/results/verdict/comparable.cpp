#include "results/verdict/comparable.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace hearsay::verdict {
namespace {

/// Whether the text of an expectation begins with one of these metrics.
bool is_about(std::string_view that, std::initializer_list<std::string_view> metrics) {
  that.remove_prefix(std::min(that.size(), that.find_first_not_of(" \t")));
  return std::ranges::any_of(metrics, [&](std::string_view metric) { return that.starts_with(metric); });
}

}  // namespace

std::vector<std::string> keep_comparable(Figures& figures, const Measuring& measuring) {
  if (measuring.method >= measure::Method::fourth) return {};
  if (measuring.method == measure::Method::third) {
    if (!measuring.of_programs) return {};
    figures = {.seed = figures.seed,
               .nodes = figures.nodes,
               .versions = figures.versions,
               .committed = figures.committed,
               .acknowledged = figures.acknowledged,
               .facts = figures.facts,
               .named = figures.named,
               .paired = false,
               .has_commits = !measuring.kills};
    std::erase_if(figures.facts, [&](const auto& fact) {
      return is_about(fact.first, {"commit", "coverage", "recovery", "messages"}) ||
             (measuring.kills && is_about(fact.first, {"lost"}));
    });
    if (figures.versions == 0) return {};
    std::vector<std::string> names = {"nodes reached", "latency", "recovery", "messages"};
    if (measuring.kills) names.insert(names.begin(), "commit rate");
    return names;
  }
  if (measuring.of_programs) {
    figures = {.seed = figures.seed,
               .nodes = figures.nodes,
               .versions = figures.versions,
               .committed = figures.committed,
               .facts = figures.facts,
               .paired = false};
    std::erase_if(figures.facts, [](const auto& fact) {
      return !is_about(fact.first, {"gone", "missing", "crashes", "lost", "converged"});
    });
    return {"nodes reached", "latency", "messages"};
  }
  if (measuring.kills || measuring.loses) {
    figures.reached.clear();
    std::erase_if(figures.facts, [](const auto& fact) { return is_about(fact.first, {"coverage"}); });
  }
  std::vector<std::string> names;
  if (figures.reached.empty()) names.emplace_back("nodes reached");
  if (measuring.method == measure::Method::first)
    names.insert(names.end(), {"latency", "expectations that are not on a rate"});
  return names;
}

}  // namespace hearsay::verdict
