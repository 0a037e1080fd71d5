#include "checks/evaluation/fault_kinds.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <ranges>

#include "scenario/secrets.hpp"

namespace hearsay::checks {
namespace {

constexpr std::string_view kBeforeKinds = " (with ";
constexpr std::string_view kBetweenKinds = ", ";

}  // namespace

void add_kinds_of(const scenario::Fault& fault, FaultKinds& kinds) {
  if (fault.effect == scenario::Effect::settles) return;
  const scenario::FaultTraits traits = fault.traits();
  kinds.insert(fault.effect == scenario::Effect::requests ? scenario::action_of(fault)
               : !traits.gap                              ? fault.kind
               : traits.grace                             ? "stop"
                                                          : "kill");
  if (traits.moves) kinds.insert("new address");
  if (traits.wipes && traits.downtime) kinds.insert("empty folder");
}

std::string with_kinds(const std::string& symptom, const FaultKinds& kinds) {
  return kinds.empty() ? symptom
                       : fmt::format("{}{}{})", symptom, kBeforeKinds, fmt::join(kinds, kBetweenKinds));
}

std::string_view without_kinds(std::string_view signature) {
  return signature.ends_with(')') ? signature.substr(0, signature.rfind(kBeforeKinds)) : signature;
}

FaultKinds kinds_named_by(std::string_view signature) {
  const std::size_t begin = without_kinds(signature).size() + kBeforeKinds.size();
  if (begin >= signature.size()) return {};
  return signature.substr(begin, signature.size() - begin - 1) | std::views::split(kBetweenKinds) |
         std::ranges::to<std::vector<std::string>>() | std::ranges::to<FaultKinds>();
}

bool is_signature(std::string_view written, std::string_view own) {
  return scenario::is_masked_form(written, own) || scenario::is_masked_form(without_kinds(written), own);
}

}  // namespace hearsay::checks
