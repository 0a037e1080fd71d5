#include "programs/maelstrom/guess.hpp"

#include <algorithm>
#include <tuple>

#include "programs/maelstrom/protocol.hpp"

namespace hearsay::programs {

std::vector<Guess> guesses() {
  std::vector<Guess> all;
  for (const workload::Kind& kind : workload::kinds()) {
    const auto asks_the_same = [&kind](const Guess& guess) {
      return guess.kind->words.write == kind.words.write && guess.kind->words.value == kind.words.value;
    };
    if (!kind.words.write.empty() && std::ranges::none_of(all, asks_the_same)) all.push_back({&kind});
  }
  return all;
}

/// Some programs answer every request with "ok". So only a read proves what a program is.
Fit fit_of(const workload::Kind& kind, Candidate& candidate) {
  const workload::Words& words = kind.words;
  const NodeId nodes = candidate.nodes();
  const bool is_prepared = words.topology && !candidate.ask(topology("grid", nodes), nodes).is_null();
  if (candidate.ask({{"type", words.write}, {words.value, 1}}, 1).is_null())
    return is_prepared ? Fit::prepared : Fit::none;
  const Json read = candidate.ask({{"type", "read"}}, 1);
  const auto result = read.find(words.result);
  if (result == read.end()) return Fit::written;
  if (result->is_null()) return Fit::read_null;
  return (kind.is_sum() ? result->is_number() : result->is_array()) ? Fit::read_right : Fit::written;
}

std::vector<std::string> best_of(const std::vector<Guess>& guesses) {
  std::vector<std::string> names;
  for (const Guess& guess : guesses)
    if (guess.fit == Fit::read_right) names.emplace_back(guess.kind->name);
  // "add" without a read fits sets and counters alike. Gossip Glomers has only the counter.
  const Guess& furthest = *std::ranges::max_element(guesses, {}, [](const Guess& guess) {
    return std::tuple(guess.fit, guess.kind->words.topology, guess.kind->is_sum());
  });
  if (names.empty() && furthest.fit != Fit::none) names.emplace_back(furthest.kind->name);
  return names;
}

}  // namespace hearsay::programs
