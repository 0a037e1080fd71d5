#include "results/verdict/signatures.hpp"

#include <algorithm>
#include <set>

#include "programs/checks/flaws.hpp"
#include "programs/checks/judge.hpp"
#include "programs/checks/kinds.hpp"
#include "programs/checks/signature.hpp"
#include "results/verdict/sequential.hpp"

namespace hearsay::verdict {
namespace {

using RunsBySignature = std::map<std::string, std::set<std::uint32_t>>;

/// The figure `crashes` also counts nodes that are only late to answer.
bool needs_no_statistics(const measure::Finding& finding) {
  if (finding.figure == checks::kCrashes)
    return finding.ending || finding.flaw.kind == checks::kHang.kind ||
           finding.flaw.kind == checks::kDeadlock.kind;
  return finding.figure == checks::kReports || finding.figure == checks::kForbidden ||
         finding.figure == checks::kViolations;
}

bool had_none_of(const checks::Figure& figure, const Figures& before) {
  if (const auto counts = before.named.find(std::string(figure.name)); counts != before.named.end())
    return std::ranges::max(counts->second) == 0;
  const auto held = before.facts.find(figure.expectation());
  return held != before.facts.end() && std::ranges::min(held->second) == 1;
}

}  // namespace

std::map<std::string, std::uint64_t> count_signatures(const measure::Programs& found) {
  RunsBySignature runs;
  for (const measure::Finding& finding : found.findings)
    if (needs_no_statistics(finding)) runs[checks::signature_of(finding)].insert(finding.run);
  std::map<std::string, std::uint64_t> counts;
  for (const auto& [signature, own] : runs) counts[signature] = own.size();
  return counts;
}

void add_new_failures(const Figures& before, const scenario::Scenario& scenario, const measure::Outcome& now,
                      std::vector<Change>& all) {
  scenario::Search earlier;  // It accepts a signature as an entry of [[known]] does.
  if (before.signatures)
    for (const auto& [signature, runs] : *before.signatures) earlier.known[signature] = "";
  if (before.findings)
    for (const auto& [signature, row] : *before.findings) earlier.known[signature] = "";
  RunsBySignature runs;
  for (const checks::Ruling& ruling : checks::judge(scenario, now).all) {
    const measure::Finding& finding = ruling.finding;
    if (ruling.standing > checks::Standing::known ||
        !(before.signatures ? checks::entry_for(finding, earlier).empty()
                            : had_none_of(*ruling.figure, before)))
      continue;
    const std::string signature = checks::signature_of(finding);
    if (needs_no_statistics(finding)) {
      runs[signature].insert(finding.run);
    } else if (const auto change = std::ranges::find(all, signature, &Change::subject);
               change != all.end() && !change->worse) {
      constexpr double kEnoughFailures = 36;  // The rule needs about 20, and the rate is only an estimate.
      change->unsure = change->is_suspect = true;
      change->runs = std::max<std::uint64_t>(
          more_runs_than(std::min<std::size_t>(before.runs(), now.runs)),
          static_cast<std::uint64_t>(kEnoughFailures / std::max(change->now, 1.0 / now.runs)));
      change->seeds = {now.seed + finding.run};
    }
  }
  for (const auto& [signature, own] : runs) {
    Change& change = all.emplace_back(Change{.subject = signature,
                                             .of = Change::Of::signature,
                                             .now = static_cast<double>(own.size()),
                                             .worse = true});
    for (const std::uint32_t run : own)
      if (change.seeds.size() < Change::kMostSeeds) change.seeds.push_back(now.seed + run);
  }
}

}  // namespace hearsay::verdict
