#include "tools/study/verdicts.hpp"

#include <fmt/format.h>

#include <random>
#include <string_view>

#include "cli/print.hpp"
#include "verdict/beta.hpp"
#include "verdict/demand.hpp"

namespace hearsay::study {
namespace {

using verdict::Verdict;

constexpr double kRarest = 1e-5;  // errors rarer than this fail the study
constexpr double kWanted = 0.95;
constexpr std::uint32_t kVersions = 20;
constexpr std::uint32_t kMostRuns = 200;

/// If `shared`, either all versions of the run commit or none.
void add_run(metrics::Outcome& outcome, double chance, bool shared, std::mt19937_64& random) {
  std::bernoulli_distribution commits(chance);
  const bool all = commits(random);
  for (std::uint32_t i = 0; i < kVersions; ++i) {
    metrics::VersionRecord version{.run = outcome.runs - 1};
    const bool committed = shared ? all : commits(random);
    version.end = committed ? metrics::VersionEnd::committed : metrics::VersionEnd::lost;
    version.committed = committed ? 0 : kNever;
    outcome.versions.push_back(version);
  }
}

/// Adds runs until the verdict is sure, as `hearsay run` does.
Verdict command(double chance, bool shared, std::mt19937_64& random) {
  const verdict::Condition condition = scenario::parse_condition("commit_rate >= 95%", {}, {});
  metrics::Outcome outcome;
  outcome.unit = shared ? metrics::SamplingUnit::run : metrics::SamplingUnit::version;
  outcome.sequential = true;
  for (std::uint32_t next = 1; outcome.runs <= kMostRuns; ++outcome.runs) {
    add_run(outcome, chance, shared, random);
    if (outcome.runs < next) continue;
    next = outcome.runs + std::max(1U, outcome.runs / 20);
    const Verdict found = evaluate(verdict::demand(condition, outcome), verdict::kWrongFail);
    if (found != Verdict::inconclusive) return found;
  }
  return Verdict::inconclusive;
}

bool errs_no_more(std::string_view what, double chance, bool shared, Verdict wrong, double promised,
                  std::uint32_t commands) {
  std::mt19937_64 random(1);
  std::uint32_t errors = 0;
  for (std::uint32_t i = 0; i < commands; ++i) errors += command(chance, shared, random) == wrong ? 1 : 0;
  const double rarity = verdict::binomial_at_least(errors, commands, promised);
  cli::print(fmt::format("{}: {} of {} commands err, {:g} may; so many or more have chance {:.2g}\n", what,
                         errors, commands, promised * commands, rarity));
  return rarity >= kRarest;
}

}  // namespace

bool run_verdicts(const Verdicts& study) {
  const double just_below = kWanted - 1e-6;
  bool right = true;
  for (const bool shared : {false, true}) {
    const std::string_view unit = shared ? "versions that share their luck" : "independent versions";
    right &= errs_no_more(fmt::format("good by a hair, {}, fails", unit), kWanted, shared, Verdict::fail,
                          verdict::kWrongFail, study.commands);
    right &= errs_no_more(fmt::format("bad by a hair, {}, passes", unit), just_below, shared, Verdict::pass,
                          verdict::kWrongPass, study.commands);
  }
  return right;
}

}  // namespace hearsay::study
