#include "verdict/rates.hpp"

#include <vector>

#include "verdict/beta.hpp"

namespace hearsay::verdict {
namespace {

struct Stats {
  std::uint64_t versions = 0;
  std::uint64_t committed = 0;

  double share() const { return static_cast<double>(committed) / static_cast<double>(versions); }
};

}  // namespace

CommitRate::CommitRate(const metrics::Outcome& outcome, Duration within)
    : bets_(outcome.unit == metrics::SamplingUnit::run || outcome.sequential) {
  std::vector<Stats> runs(outcome.runs);
  for (const metrics::VersionRecord& version : outcome.versions) {
    if (version.end == metrics::VersionEnd::open) {
      ++open_;
      continue;
    }
    ++runs.at(version.run).versions;
    // If the time limit lies beyond the deadline, a late version also counts when it met the time limit.
    const bool is_late_but_within =
        within < kNever - 1 && version.arrived != kNever && version.arrived - version.published <= within;
    if (version.latency() <= within || is_late_but_within) ++runs[version.run].committed;
  }
  for (const Stats& run : runs) {
    versions_ += run.versions;
    committed_ += run.committed;
    if (outcome.unit == metrics::SamplingUnit::run && run.versions > 0) shares_.add(run.share());
  }
  if (outcome.unit == metrics::SamplingUnit::run) return;
  shares_.add(1, committed_);
  shares_.add(0, versions_ - committed_);
}

std::optional<double> CommitRate::value() const {
  return versions_ > 0 ? std::optional(Stats{versions_, committed_}.share()) : std::nullopt;
}

Interval CommitRate::interval(double confidence) const {
  if (bets_) return shares_.two_sided(confidence);
  const std::uint64_t all = versions_ + open_;
  return {two_sided(committed_, all, confidence).low, two_sided(committed_ + open_, all, confidence).high};
}

/// The sequential test is on the unweighted mean of the runs' shares. If runs differ in their number of
/// versions, the overall share may lie on the other side of the bound. The result is then false, so that it
/// cannot contradict the reported rate.
bool CommitRate::shows_at_least(double bound, double error) const {
  if (versions_ == 0 || bound <= 0 || bound >= 1) return versions_ > 0 && bound <= 0;
  return bets_ ? value() > bound && shares_.shows_above(bound, error)
               : binomial_at_least(committed_, versions_, bound) <= error;
}

bool CommitRate::shows_below(double bound, double error) const {
  if (versions_ == 0 || bound <= 0 || bound >= 1) return bound >= 1 && committed_ < versions_;
  return bets_ ? value() < bound && shares_.shows_below(bound, error)
               : binomial_at_most(committed_, versions_, bound) <= error;
}

CommitRate& CommitRate::operator+=(const CommitRate& more) {
  bets_ |= more.bets_;
  versions_ += more.versions_;
  committed_ += more.committed_;
  shares_.add(more.shares_);
  return *this;
}

CommitRate CommitRate::times(std::uint64_t factor) const {
  CommitRate more = *this;
  more.versions_ *= factor;
  more.committed_ *= factor;
  more.shares_ = shares_.times(factor);
  return more;
}

}  // namespace hearsay::verdict
