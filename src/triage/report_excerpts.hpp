#pragma once

// The parts of report.md that quote what nodes answered and logged.

#include <optional>
#include <string>

#include "metrics/finding.hpp"
#include "report/masking.hpp"
#include "scenario/scenario.hpp"
#include "triage/passing_run.hpp"

namespace hearsay::triage {

/// Turns sentences and output into Markdown, without the secrets of a scenario.
class MarkdownQuoter {
 public:
  explicit MarkdownQuoter(const scenario::Scenario& scenario);

  std::string masked(const std::string& text) const;
  std::string text(const std::string& text) const;

  /// Returns a block of code, for any bytes.
  std::string block(const std::string& text) const;

  bool has_masked() const { return has_masked_; }

 private:
  report::SecretMasker masking_;
  mutable bool has_masked_ = false;
};

/// All references must outlive it.
struct ReportExcerpts {
  const MarkdownQuoter& quoter;
  const scenario::Scenario& scenario;
  const metrics::RunLog& run_log;
  const metrics::Finding& finding;
  const std::optional<PassingRun>& passing;
  Tick first_step;  ///< kNever: the run has none
  Tick shows;       ///< when the finding did

  /// Each returns a section of Markdown. It is empty if there is nothing to show.
  std::string answers() const;
  std::string operations() const;
  std::string lines() const;
};

}  // namespace hearsay::triage
