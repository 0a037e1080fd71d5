#include "search/one_bug.hpp"

#include <algorithm>

#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::search {
namespace {

checks::FaultKinds kinds_of_step(const Counterexample& failure) {
  return checks::kinds_in((failure.smallest ? failure.smallest->test : failure.test.test).steps);
}

/// Whether shrinking stopped early. The run may then still have the steps of several bugs.
bool may_shrink(const Counterexample& failure) { return failure.smallest && failure.smallest->may_shrink; }

/// Whether two findings describe the same split (running nodes do not see each other as alive) from opposite
/// sides. In such a finding, `scope.sides.front()` has the node that is reported dead or unknown, and
/// `scope.sides.back()` has the nodes that report it so.
bool are_two_sides(const metrics::Finding& one, const metrics::Finding& other) {
  const auto misses = [](const metrics::Finding& by, const metrics::Finding& of) {
    return std::ranges::contains(of.scope.sides.back(), by.scope.sides.front().front());
  };
  return is_split(one) && is_split(other) && misses(one, other) && misses(other, one);
}

}  // namespace

bool is_split(const metrics::Finding& finding) {
  const std::string& kind = finding.kind.name;
  return (kind == checks::kNeverMerges.name || kind == checks::kStaysDead.name ||
          kind == checks::kNeverJoins.name) &&
         finding.scope.sides.size() == 2;
}

bool shows(const Counterexample& shrunk, const std::string& signature) {
  return shrunk.smallest &&
         std::ranges::contains(shrunk.smallest->bugs, signature, &verdict::Failure::signature);
}

bool looks_alike(const metrics::Finding& one, const metrics::Finding& other) {
  return checks::signature_of(one) == checks::signature_of(other) || (is_split(one) && is_split(other));
}

bool is_symptom_of(const Counterexample& other, const Counterexample& shrunk) {
  if (!shrunk.names_a_symptom || !other.names_a_symptom || !other.is_new()) return false;
  if (may_shrink(shrunk) || may_shrink(other)) return false;
  const bool needs_the_same = other.mildest && other.mildest == shrunk.mildest;
  if (needs_the_same && looks_alike(other.finding, shrunk.finding)) return true;
  if (other.symptom() == shrunk.symptom()) return false;
  if (other.run == shrunk.run && are_two_sides(other.finding, shrunk.finding)) return true;
  if (!shrunk.smallest) return false;
  const bool are_splits = is_split(other.finding) && is_split(shrunk.finding);
  const bool has_same_steps = needs_the_same || kinds_of_step(other) == kinds_of_step(shrunk);
  const bool is_candidate = other.test.name == kShrinking;
  if (are_splits && has_same_steps && (other.smallest || is_candidate) &&
      (other.finding.kind.name == shrunk.finding.kind.name || shows(shrunk, other.symptom())))
    return true;
  if (other.smallest)
    return has_same_steps && shows(other, shrunk.symptom()) && shows(shrunk, other.symptom());
  return (other.run == shrunk.run || is_candidate) && shows(shrunk, other.symptom()) &&
         !shrunk.notes.without_target.contains(other.symptom());
}

}  // namespace hearsay::search
