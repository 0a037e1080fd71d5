#include "results/regression/old_samples.hpp"

#include <algorithm>
#include <initializer_list>
#include <string_view>

namespace hearsay::regression {
namespace {

/// Whether the text of an expectation begins with one of these metrics.
bool is_about(std::string_view that, std::initializer_list<std::string_view> metrics) {
  that.remove_prefix(std::min(that.size(), that.find_first_not_of(" \t")));
  return std::ranges::any_of(metrics, [&](std::string_view metric) { return that.starts_with(metric); });
}

}  // namespace

void keep_comparable(Samples& figures, const Measuring& measuring) {
  const bool is_third = measuring.method == measure::Method::third;
  if (measuring.method >= measure::Method::fourth || (is_third && !measuring.of_programs)) return;
  if (measuring.of_programs) {
    figures = {.seed = figures.seed,
               .nodes = figures.nodes,
               .versions = figures.versions,
               .committed = figures.committed,
               .acknowledged = is_third ? figures.acknowledged : Samples::Row(),
               .facts = figures.facts,
               .named = is_third ? figures.named : decltype(figures.named)(),
               .paired = false,
               .has_commits = !is_third || !measuring.kills};
    std::erase_if(figures.facts, [&](const auto& fact) {
      return is_third ? is_about(fact.first, {"commit", "coverage", "recovery", "messages"}) ||
                            (measuring.kills && is_about(fact.first, {"lost"}))
                      : !is_about(fact.first, {"gone", "missing", "crashes", "lost", "converged"});
    });
  } else if (measuring.kills || measuring.loses) {
    figures.reached.clear();
    std::erase_if(figures.facts, [](const auto& fact) { return is_about(fact.first, {"coverage"}); });
  }
  figures.has_earlier_method = true;
}

}  // namespace hearsay::regression
