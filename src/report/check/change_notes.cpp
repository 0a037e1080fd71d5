#include "report/check/change_notes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "checks/evaluation/signature.hpp"
#include "checks/kinds.hpp"
#include "regression/decide.hpp"
#include "regression/samples.hpp"

namespace hearsay::report {
namespace {

using regression::Change;
using regression::Status;

constexpr int kBeforeOtherNotes = 100;

bool has_signature_note(const Change& change) {
  return change.kind == regression::Kind::signature && change.status >= Status::undecided;
}

/// Adds a note with the finding from the worst run of a signature that is new or has become more frequent.
void add_signature_note(const Change& change, const metrics::Outcome& outcome, Notes& notes) {
  if (!outcome.programs) return;
  for (const metrics::Finding& finding : outcome.programs->findings)
    if (outcome.seed + finding.run == change.seeds.front() && checks::signature_of(finding) == change.name)
      return notes.push_back(
          {.level = change.is_worse() ? Level::failure : Level::inconclusive,
           .text = fmt::format("{}: {} (seed {})", change.before > 0 ? "more frequent" : "new", finding.text,
                               change.seeds.front()),
           .topic = change.name,
           .priority = kBeforeOtherNotes + (change.spec != nullptr ? change.spec->priority : 0)});
}

bool was_in_baseline(const Change& change) {
  if (change.status > Status::better) return false;
  if (change.kind == regression::Kind::signature) return change.before > 0;
  return change.before < 1 &&
         (change.spec != nullptr || change.now >= change.before - regression::kRateMargin);
}

/// Takes a `note` as `hearsay run` would show it for the new runs, rewords it for `hearsay check`, and adds
/// it to `notes` unless it is redundant. That command fails only on a change from the baseline, so a failed
/// expectation becomes a warning.
void add_note_of_runs(Note note, const CheckResult& check, bool is_update, Notes& notes) {
  std::vector<Change> own;
  std::ranges::copy_if(check.changes, std::back_inserter(own), [&](const Change& each) {
    return (each.kind == regression::Kind::signature || each.kind == regression::Kind::bound) &&
           std::ranges::contains(note.metrics, each.name);
  });
  // Skip the note if it would repeat one of `check.reasons`, or a note from `add_signature_note`.
  if (note.level == Level::inconclusive || std::ranges::any_of(own, has_signature_note)) return;
  if (is_update && note.level == Level::not_checked) return;
  if (note.has_case && note.level == Level::not_checked && !note.topic.empty())
    note.text += ". Use `hearsay run` to decide that; check only compares";
  if (!check.is_alone && std::exchange(note.has_case, false) && note.level == Level::failure) {
    note.level = Level::warning;
    if (is_update) note.text.insert(0, "this baseline fails its own expectation: ");
  }
  if (!own.empty() && std::ranges::all_of(own, was_in_baseline)) {
    note.text.insert(0, "old, as in the baseline: ");
    note.topic += " (old)";
    note.is_old = true;
    note.priority -= kBeforeOtherNotes;
  }
  notes.push_back(std::move(note));
}

}  // namespace

Notes notes_of_compared(const Result& result) {
  Notes notes = notes_of(result);
  for (Note& note : notes)
    if (note.has_case && note.level == Level::inconclusive) note.level = Level::not_checked;
  return notes;
}

void add_changes(const std::vector<regression::Change>& changes, std::string_view other,
                 const std::string& show, Notes& notes) {
  for (std::string& text : sentences_on(regression::Status::tolerated, changes))
    notes.push_back({.level = Level::warning, .text = std::move(text), .is_in_table = true});
  for (std::string& text : sentences_on(regression::Status::not_compared, changes))
    notes.push_back({.level = Level::not_checked, .text = std::move(text), .priority = kBeforeOtherNotes});
  const regression::Change* const worst = regression::most_informative(changes);
  if (worst == nullptr) return;
  std::vector<std::string> texts = {change_text(*worst)};
  for (const regression::Change& change : changes)
    if (change.name != worst->name && (worst->is_worse() ? change.is_worse() : change.is_undecided()))
      texts.push_back(change_text(change));
  // Name only a few metrics, since a single cause often changes all traffic metrics.
  constexpr std::size_t kMaxNamed = 3;
  if (const std::size_t all = texts.size(); all > kMaxNamed + 1) {
    texts.resize(kMaxNamed);
    texts.push_back(fmt::format("and {} more metrics, which --details shows", all - kMaxNamed));
  }
  notes.push_back({.level = worst->is_worse() ? Level::failure : Level::inconclusive,
                   .text = fmt::format("it {} worse than {}: {}. {}", worst->is_worse() ? "is" : "may be",
                                       other, fmt::join(texts, "; "), worst_runs(*worst)),
                   .command = show.empty() ? "" : command_for(*worst, show),
                   .has_case = worst->is_worse(),
                   .is_in_table = true});
}

Notes notes_of(const CheckResult& check, bool is_update) {
  Notes notes;
  add_changes(check.changes, "before", check.show, notes);
  for (const Change& change : check.changes) {
    if (has_signature_note(change)) add_signature_note(change, check.result.outcome, notes);
    if (!is_update && !check.is_against_build && check.verdict == verdict::Verdict::pass &&
        change.status == Status::better && !is_restated(change, check.changes))
      notes.push_back({.level = Level::not_checked,
                       .text = "the baseline does not guard this improvement: " + change_text(change),
                       .is_in_table = true});
  }
  for (Note& note : notes)
    if (is_update && note.level < Level::warning) {
      note.level = Level::warning;
      note.has_case = false;
    }
  for (const std::string& reason : check.reasons) notes.push_back({Level::inconclusive, reason});
  for (const std::string& warning : check.warnings)
    notes.push_back({.level = Level::warning, .text = warning, .priority = kBeforeOtherNotes});
  if (checks::storm_in(check.result.outcome) == nullptr)
    for (Note& note : notes_of_compared(check.result))
      add_note_of_runs(std::move(note), check, is_update, notes);
  for (const std::string& gap : check.gaps)
    notes.push_back({.level = Level::not_checked, .text = gap, .priority = kBeforeOtherNotes});
  return notes;
}

}  // namespace hearsay::report
