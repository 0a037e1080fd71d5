#include "search/one_bug.hpp"

#include <algorithm>
#include <set>

#include "checks/finding_kinds.hpp"

namespace hearsay::search {
namespace {

/// Each action is a kind of its own, and so is a restart at a new address or with an empty folder. An upgrade
/// is a stop or a kill.
std::string kind_of_step(const testgen::TestStep& step) {
  if (step.effect == scenario::Effect::asks) return scenario::action_of(step);
  const scenario::FaultTraits traits = step.traits();
  if (traits.moves) return "new address";
  if (!step.is_death() && traits.wipes) return "empty folder";
  return !traits.gap ? step.kind : traits.grace ? "stop" : "kill";
}

std::set<std::string> kinds_of_step(const Counterexample& failure) {
  std::set<std::string> kinds;
  for (const testgen::TestStep& step : (failure.smallest ? failure.smallest->test : failure.test.test).steps)
    if (step.effect != scenario::Effect::settles) kinds.insert(kind_of_step(step));
  return kinds;
}

/// A run that is not fully shrunk may still have the steps of several bugs.
bool may_shrink(const Counterexample& failure) { return failure.smallest && failure.smallest->may_shrink; }

/// Whether running nodes miss each other.
bool is_split(const metrics::Finding& finding) {
  const std::string& kind = finding.kind.name;
  return (kind == checks::kNeverMerges.name || kind == checks::kStaysDead.name ||
          kind == checks::kNeverJoins.name) &&
         finding.scope.sides.size() == 2;
}

/// The first side of a split has the node that is missed, and the second has those that miss it.
bool are_two_sides(const metrics::Finding& one, const metrics::Finding& other) {
  const auto misses = [](const metrics::Finding& by, const metrics::Finding& of) {
    return std::ranges::contains(of.scope.sides.back(), by.scope.sides.front().front());
  };
  return is_split(one) && is_split(other) && misses(one, other) && misses(other, one);
}

}  // namespace

bool shows(const Counterexample& shrunk, const std::string& signature) {
  return shrunk.smallest &&
         std::ranges::contains(shrunk.smallest->bugs, signature, &verdict::Failure::signature);
}

bool is_symptom_of(const Counterexample& other, const Counterexample& shrunk) {
  if (!shrunk.names_a_symptom || !other.names_a_symptom || !other.is_new()) return false;
  if (may_shrink(shrunk) || may_shrink(other)) return false;
  if (other.run == shrunk.run && are_two_sides(other.finding, shrunk.finding)) return true;
  if (!shrunk.smallest) return false;
  const bool are_splits = is_split(other.finding) && is_split(shrunk.finding);
  const bool has_same_steps = kinds_of_step(other) == kinds_of_step(shrunk);
  const bool is_candidate = other.test.name == kShrinking;
  if (are_splits && has_same_steps && (other.smallest || is_candidate) &&
      (other.finding.kind.name == shrunk.finding.kind.name || shows(shrunk, other.bug.name)))
    return true;
  if (other.smallest) return has_same_steps && shows(other, shrunk.bug.name) && shows(shrunk, other.bug.name);
  return (other.run == shrunk.run || is_candidate) && shows(shrunk, other.bug.name) &&
         !shrunk.notes.without_target.contains(other.bug.name);
}

bool has_evidence_for(const Counterexample& shrunk, const Counterexample& other) {
  return (shrunk.bug == other.bug || shrunk.symptoms.contains(other.bug.name) ||
          shows(shrunk, other.bug.name)) &&
         std::ranges::includes(kinds_of_step(other), kinds_of_step(shrunk));
}

}  // namespace hearsay::search
