#include "report/masking.hpp"

#include <algorithm>
#include <set>

#include "base/text.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::report {

/// A sentence may quote a secret as TOML or a shell does. Longer spellings come first.
Masking::Masking(const std::vector<std::string>& secrets, Reader reader) : reader_(reader) {
  std::set<std::string> all(secrets.begin(), secrets.end());
  for (const std::string& secret : secrets)
    for (const std::string& quoted : {scenario::toml_string(secret), shell_word(secret)})
      if (quoted != secret) all.insert(quoted.substr(1, quoted.size() - 2));
  spellings_.assign(all.begin(), all.end());
  std::ranges::stable_sort(spellings_, std::greater(), &std::string::size);
}

void Masking::mask(std::string& sentence) const {
  sentence = scenario::without_secrets(std::move(sentence), spellings_);
}

void Masking::mask_command(std::string& command) const {
  command = reader_ == Reader::people ? scenario::command_without_secrets(command, spellings_)
                                      : scenario::concealed_options(command);
}

void Masking::mask(Note& note) const {
  mask_all(note.subject, note.text);
  note.command = scenario::command_without_secrets(note.command, spellings_);
}

void Masking::mask(WriteContext& context) const { mask(context.conclusion.notes); }

void Masking::mask(metrics::Finding& finding) const {
  mask_all(finding.text, finding.log, finding.flaw.should, finding.counts_as);
}

void Masking::mask(metrics::Programs& programs) const {
  mask_all(programs.findings, programs.repeats, programs.unjudged, programs.inapplicable, programs.bounds,
           programs.filter_error);
}

void Masking::mask(verdict::Judged& judged) const {
  mask(judged.why);
  mask_names(judged.that);
}

void Masking::mask(regression::Change& change) const {
  if (change.kind == regression::Kind::signature) mask_names(change.subject);
}

void Masking::mask(Result& result) const {
  if (result.outcome.programs) mask(*result.outcome.programs);
  mask_all(result.judgement.expectations, result.judgement.reasons, result.scenario.caveats);
  mask_names(result.program);
  mask_command(result.command);
}

void Masking::mask(Missing& missing) const {
  mask(missing.why);
  mask_names(missing.scenario.name);
  mask_command(missing.scenario.file);
  mask_command(missing.command);
}

void Masking::mask(Results& results) const { mask_all(results.results, results.missing); }

void Masking::mask(Check& check) const {
  mask_all(check.result, check.changes, check.told, check.reasons, check.gaps, check.warnings);
  mask_command(check.against);
  mask_command(check.show);
}

void Masking::mask(Checks& checks) const {
  mask_all(checks.all, checks.missing);
  for (NextStep& step : checks.steps) mask_command(step.command);
}

void Masking::mask(Row& row) const {
  mask(row.result);
  for (Setting& setting : row.settings) mask_names(setting.value);
  if (row.standing) mask_names(row.standing->changes, row.standing->in);
  if (row.at_equal_loss) mask_names(row.at_equal_loss->in);
}

void Masking::mask(Comparison& comparison) const { mask_all(comparison.rows, comparison.missing); }

void Masking::mask(Limit& limit) const { mask(limit.loss.notes); }

void Masking::mask(record::Example& example) const {
  mask_all(example.text, example.thresholds, example.story, example.log);
  mask_names(example.signature, example.same_as, example.why_known);
  mask_command(example.repeat);
}

/// Masks the keys that quote a program.
template <typename Value>
void Masking::mask_items(std::map<record::Item, Value>& all) const {
  using Of = record::Item::Of;
  for (auto& [item, value] : std::exchange(all, {})) {
    record::Item key = item;
    if (key.of <= Of::warning || key.of == Of::assertion || key.of == Of::caveat || key.of == Of::entry)
      mask_names(key.name);
    all.emplace(std::move(key), std::move(value));
  }
}

void Masking::mask(record::Facts& facts) const {
  for (auto& [item, sighting] : facts.bugs) mask_all(sighting.text, sighting.brief);
  mask_items(facts.bugs);
  mask_items(facts.counts);
}

void Masking::mask(record::Record& record) const {
  for (auto& [name, test] : record.tests) mask_all(test.text, test.brief, test.facts);
  for (auto& [shard, part] : record.parts) mask(part.generated);
  for (auto& [item, wanted] : record.wanted) mask(wanted.what);
  mask(record.examples);
  mask_items(record.examples);
  mask_items(record.wanted);
  if (reader_ == Reader::people) mask_command(record.identity.program);
  mask_command(record.identity.options);
}

void Masking::mask(Tried& tried) const {
  record::Summary& summary = tried.summary;
  for (record::Line& line : summary.lines) {
    mask_all(line.text, line.brief);
    mask_names(line.signature);
  }
  for (record::Bug& bug : summary.bugs) mask_all(bug.example, bug.more_evidence);
  for (record::Gap& gap : summary.gaps) mask(gap.what);
  mask(summary.caveats);
  if (reader_ == Reader::people) mask_command(summary.identity.program);
  mask_command(summary.identity.options);
  if (tried.record) mask(*tried.record);
}

}  // namespace hearsay::report
