#include "results/report/result_tables.hpp"

#include <fmt/format.h>

#include "base/shown.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::report {
namespace {

using measure::Outcome;
using measure::VersionRecord;

constexpr std::size_t kMostLostShown = 10;

/// Whether no node has the version any more, up or down.
bool wiped_out(const Outcome& outcome, const VersionRecord& version) {
  return !version.never_entered() && version.holding == 0 && version.required == outcome.nodes;
}

std::string reach(const Outcome& outcome, const VersionRecord& version) {
  if (version.never_entered()) return "never entered the cluster";
  if (wiped_out(outcome, version)) return "every node that held it was wiped";
  if (version.required > 0 && version.holding == version.required) return "reached every node, but too late";
  return fmt::format("reached {} of {} nodes", version.holding, version.required);
}

std::string obstacles(const Outcome& outcome, const VersionRecord& version) {
  if (wiped_out(outcome, version)) return "";
  std::string text;
  const std::uint32_t lacking = version.required - version.holding;
  if (version.down > 0 && version.down == lacking)
    return lacking == 1 ? "; the other is down" : "; the others are down";
  if (version.down > 0) text += fmt::format("; {} of the others down", version.down);
  for (const measure::Taken& taken : version.taken) {
    text += fmt::format("; {} dropped {} to the others", quote(outcome.faults.at(taken.fault).name),
                        shown_count(taken.messages, "message"));
  }
  if (version.refused > 0)
    text += fmt::format("; {} to the others failed", shown_count(version.refused, "message"));
  return text;
}

std::string lost_version(const Outcome& outcome, const VersionRecord& version) {
  const std::string run = outcome.runs == 1 ? "" : fmt::format(" of seed {}", outcome.seed + version.run);
  return fmt::format("lost version {}{}: {}{}", version.version, run, reach(outcome, version),
                     obstacles(outcome, version));
}

/// A warning does not fail, whatever it finds.
std::string mark_of(const verdict::Judged& judged, const TextStyle& style) {
  if (judged.is_waived) return "–";
  const bool warns = judged.severity == scenario::Severity::warn && judged.verdict == verdict::Verdict::fail;
  return warns ? coloured(verdict::Verdict::inconclusive, "!", style)
               : coloured(judged.verdict, word_for(judged.verdict, "✓", "✗", "?"), style);
}

}  // namespace

std::string in_full(const verdict::Judged& judged) {
  std::string text = printable(judged.that);
  if (!judged.during.empty()) text += " during " + quote(judged.during);
  if (judged.severity == scenario::Severity::warn) text += " (warn)";
  return text;
}

Table expectations_of(const verdict::Judgement& judgement, const TextStyle& style) {
  Table table({{"", Align::left}, {"", Align::left}, {"", Align::left}});
  for (const verdict::Judged& judged : judgement.expectations)
    table.add({mark_of(judged, style), in_full(judged), judged.why});
  return table;
}

std::vector<std::string> lost_versions(const Outcome& outcome) {
  std::vector<std::string> sentences;
  std::size_t lost = 0;
  std::size_t perhaps_late = 0;
  bool down = false;
  for (const VersionRecord& version : outcome.versions) {
    if (version.end != measure::End::lost) continue;
    if (version.unsure || version.earliest != kNever) ++perhaps_late;
    down = down || (version.down > 0 && !wiped_out(outcome, version));
    if (++lost <= kMostLostShown) sentences.push_back(lost_version(outcome, version));
  }
  if (lost > kMostLostShown)
    sentences.push_back(fmt::format("and {} more; --json and --csv list all", lost - kMostLostShown));
  if (outcome.lag && !outcome.programs && perhaps_late > 0)
    sentences.push_back(fmt::format(
        "{} of the lost versions may have committed on a faster machine; --world sim is never late",
        perhaps_late == lost ? "all" : std::to_string(perhaps_late)));
  if (down) sentences.emplace_back("nodes that are down must have a version, too, unless commit = \"alive\"");
  return sentences;
}

}  // namespace hearsay::report
