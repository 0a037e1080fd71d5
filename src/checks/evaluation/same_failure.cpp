#include "checks/evaluation/same_failure.hpp"

#include <algorithm>

#include "checks/evaluation/fault_kinds.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"

namespace hearsay::checks {
namespace {

/// Whether `other`, from a control run in which no node was taken down, reproduces the missing data of
/// `finding`. Best-effort gossip loses some write in any run, so it must be the same write at the same node.
/// Also, no node may have gone down by itself in a way that explains `other`.
bool is_same_missing_data(const metrics::Finding& finding, const metrics::Finding& other) {
  if (!is_same_symptom(finding, other) || other.version != finding.version ||
      other.scope.may_need_node_down())
    return false;
  return !metric_named(finding.metric)->is_loss ||
         std::ranges::any_of(finding.scope.sides.back(), [&other](NodeId node) {
           return std::ranges::contains(other.scope.sides.back(), node);
         });
}

}  // namespace

bool is_same_event(const metrics::Finding& one, const metrics::Finding& other) {
  return one.node == other.node && one.kind.name == other.kind.name &&
         (one.kind.name == kHang.name ? one.at == other.at : one.mark == other.mark);
}

bool has_signature(const metrics::Finding& finding, std::string_view signature) {
  const std::string own = signature_of(finding);
  return is_signature(signature, own) ||
         (finding.is_missing_frame() && signature.starts_with(own + std::string(kBeforeFrame)));
}

const metrics::Finding* finding_with(std::string_view signature, std::span<const metrics::Finding> findings,
                                     std::optional<std::size_t> run) {
  for (const metrics::Finding& each : findings)
    if (run.value_or(each.run) == each.run && is_signature(signature, signature_of(each))) return &each;
  return nullptr;
}

bool is_same_symptom(const metrics::Finding& one, const metrics::Finding& other) {
  const MetricSpec* const first = metric_named(one.metric);
  const MetricSpec* const second = metric_named(other.metric);
  if (first == nullptr || second == nullptr) return first == second && one.kind.name == other.kind.name;
  return (first->is_loss && second->is_loss) ||
         (first == second && one.scope.symptoms.front() == other.scope.symptoms.front());
}

const metrics::Finding* ControlResult::counterpart_of(const metrics::Finding& finding) const {
  const metrics::Finding* found = nullptr;
  for (const metrics::Finding& other : findings)
    if (is_same_symptom(finding, other) &&
        (found == nullptr || (other.mark == finding.mark && found->mark != finding.mark)))
      found = &other;
  return found;
}

ControlResult::Reproduction ControlResult::reproduction_of(const metrics::Finding& finding) const {
  const bool is_repeated =
      finding.scope.may_need_node_down()
          ? std::ranges::any_of(findings,
                                [&](const auto& other) { return is_same_missing_data(finding, other); })
          : counterpart_of(finding) != nullptr;
  if (is_repeated) return Reproduction::same_failure;
  return has_run ? Reproduction::failure_gone : Reproduction::unknown;
}

}  // namespace hearsay::checks
