// The conclusion of each command that runs scenarios.

#include <fmt/format.h>

#include <algorithm>

#include "results/report/check.hpp"
#include "results/report/comparison.hpp"
#include "results/report/result_tables.hpp"

namespace hearsay::report {
namespace {

using verdict::Verdict;
using Level = Note::Level;

/// Gathers the verdicts and the notes of the scenarios or rows of a command.
class Concluding {
 public:
  void add(std::string name, const Result& result, Verdict verdict, Notes notes) {
    verdict_ = std::min(verdict_, verdict);
    has_bug_ |= !result.judgement.bugs.empty();
    parts_.push_back({std::move(name), std::move(notes)});
  }

  Conclusion finish(const std::vector<Missing>& missing, std::string counts, Notes whole = {}) {
    for (const Missing& each : missing) {
      verdict_ = std::min(verdict_, Verdict::inconclusive);
      parts_.push_back({each.name.empty() ? each.scenario.name : each.name,
                        {{.level = Level::inconclusive,
                          .text = each.why.empty() ? "not run" : "no result: " + each.why,
                          .gravity = each.why.empty() ? 0 : 1,
                          .has_case = true}}});
    }
    return {verdict_, std::move(counts), merge_notes(parts_, std::move(whole)), has_bug_};
  }

 private:
  std::vector<NotedPart> parts_;
  Verdict verdict_ = Verdict::pass;
  bool has_bug_ = false;
};

}  // namespace

Conclusion conclude(const Results& results) {
  Concluding all;
  for (const Result& result : results.results) {
    Notes notes = notes_of(result);
    for (Note& note : notes) note.topic.clear();  // Scenarios are unrelated, so each keeps its own text.
    all.add(result.scenario.file, result, result.judgement.verdict, std::move(notes));
  }
  const bool is_single = !results.several && results.results.size() == 1;
  return all.finish(results.missing,
                    is_single ? counts_in_words(results.results.front()) : counts_in_words(results));
}

Conclusion conclude(const Checks& checks) {
  Concluding all;
  for (const Check& check : checks.all)
    all.add(check.result.scenario.name, check.result, check.verdict, notes_of(check.result));
  return all.finish(checks.missing, counts_in_words(checks));
}

Conclusion conclude(const Comparison& comparison) {
  Concluding all;
  for (const Row& row : comparison.rows)
    all.add(row.result.scenario.name, row.result, verdict_on(row), notes_of(row.result));
  Conclusion conclusion = all.finish(comparison.missing, counts_in_words(comparison));
  if (comparison.may_be_worse && conclusion.verdict == Verdict::pass)
    conclusion.verdict = Verdict::inconclusive;
  if (!comparison.has_gate) conclusion.verdict.reset();
  return conclusion;
}

}  // namespace hearsay::report
