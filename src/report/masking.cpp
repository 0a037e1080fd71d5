#include "report/masking.hpp"

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::report {

/// A sentence may quote a secret as TOML or a shell does. Longer spellings come first.
SecretMasker::SecretMasker(const std::vector<std::string>& secrets, Audience reader) : reader_(reader) {
  std::set<std::string> all(secrets.begin(), secrets.end());
  for (const std::string& secret : secrets)
    for (const std::string& quoted : {scenario::toml_string(secret), shell_word(secret)})
      if (quoted != secret) all.insert(quoted.substr(1, quoted.size() - 2));
  spellings_.assign(all.begin(), all.end());
  std::ranges::stable_sort(spellings_, std::greater(), &std::string::size);
}

void SecretMasker::mask(std::string& sentence) const {
  sentence = scenario::without_secrets(std::move(sentence), spellings_);
}

void SecretMasker::mask_command(std::string& command) const {
  command = reader_ == Audience::people ? scenario::command_without_secrets(command, spellings_)
                                        : scenario::concealed_options(command);
}

void SecretMasker::mask(Note& note) const {
  mask_all(note.subject, note.text);
  note.command = scenario::command_without_secrets(note.command, spellings_);
}

void SecretMasker::mask(WriteContext& context) const { mask(context.conclusion.notes); }

void SecretMasker::mask(metrics::Finding& finding) const {
  mask_all(finding.text, finding.log, finding.kind.should, finding.counts_as);
}

void SecretMasker::mask(metrics::ProgramResult& programs) const {
  mask_all(programs.findings, programs.repeats, programs.unjudged, programs.inapplicable, programs.bounds,
           programs.description_error);
}

void SecretMasker::mask(verdict::ExpectationResult& judged) const {
  mask(judged.why);
  mask_names(judged.that);
}

void SecretMasker::mask(regression::Change& change) const {
  if (change.kind == regression::Kind::signature) mask_names(change.name);
}

void SecretMasker::mask(Result& result) const {
  if (result.outcome.programs) mask(*result.outcome.programs);
  mask_all(result.judgement.expectations, result.judgement.reasons, result.scenario.caveats);
  mask_names(result.program);
  mask_command(result.command);
}

void SecretMasker::mask(MissingResult& missing) const {
  mask(missing.why);
  mask_names(missing.scenario.name);
  mask_command(missing.scenario.file);
  mask_command(missing.command);
}

void SecretMasker::mask(Results& results) const { mask_all(results.results, results.missing); }

void SecretMasker::mask(CheckResult& check) const {
  mask_all(check.result, check.changes, check.notes, check.reasons, check.gaps, check.warnings);
  mask_command(check.against);
  mask_command(check.show);
}

void SecretMasker::mask(CheckResults& checks) const {
  mask_all(checks.all, checks.missing);
  for (NextStep& step : checks.steps) mask_command(step.command);
}

void SecretMasker::mask(VariantResult& row) const {
  mask(row.result);
  for (Setting& setting : row.settings) mask_names(setting.value);
  if (row.relative) mask_names(row.relative->changes, row.relative->in);
  if (row.at_equal_loss) mask_names(row.at_equal_loss->in);
}

void SecretMasker::mask(ComparisonResult& comparison) const { mask_all(comparison.rows, comparison.missing); }

void SecretMasker::mask(LimitResult& limit) const {
  mask(limit.loss.notes);
  for (LimitRow& row : limit.rows) mask(row.notes);
}

void SecretMasker::mask(record::Reproducer& reproducer) const {
  mask_all(reproducer.text, reproducer.thresholds, reproducer.timeline, reproducer.log);
  mask_names(reproducer.signature, reproducer.same_as, reproducer.why_known);
  mask_command(reproducer.repeat);
}

/// Masks the keys that quote a program.
template <typename Value>
void SecretMasker::mask_items(std::map<record::CoverageItem, Value>& all) const {
  using Category = record::CoverageItem::Category;
  for (auto& [item, value] : std::exchange(all, {})) {
    record::CoverageItem key = item;
    if (key.of <= Category::warning || key.of == Category::assertion || key.of == Category::caveat ||
        key.of == Category::entry)
      mask_names(key.name);
    all.emplace(std::move(key), std::move(value));
  }
}

void SecretMasker::mask(record::RunCounts& counts) const {
  for (auto& [item, occurrences] : counts.bugs) mask_all(occurrences.text, occurrences.brief);
  mask_items(counts.bugs);
  mask_items(counts.counts);
}

void SecretMasker::mask(record::SearchRecord& record) const {
  for (auto& [name, test] : record.tests) mask_all(test.text, test.brief, test.counts);
  for (auto& [shard, part] : record.parts) mask(part.generated);
  for (auto& [item, wanted] : record.wanted) mask(wanted.what);
  mask(record.examples);
  mask_items(record.examples);
  mask_items(record.wanted);
  if (reader_ == Audience::people) mask_command(record.identity.program);
  mask_command(record.identity.options);
}

void SecretMasker::mask(SearchResult& result) const {
  record::Summary& summary = result.summary;
  for (record::TestSummary& line : summary.lines) {
    mask_all(line.text, line.brief);
    mask_names(line.signature);
  }
  for (record::Bug& bug : summary.bugs) mask_all(bug.reproducer, bug.more_evidence);
  for (record::Gap& gap : summary.gaps) mask(gap.what);
  mask(summary.caveats);
  if (reader_ == Audience::people) mask_command(summary.identity.program);
  mask_command(summary.identity.options);
  if (result.record) mask(*result.record);
}

}  // namespace hearsay::report
