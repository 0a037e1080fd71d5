#include "checks/kinds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>

#include "base/text.hpp"
#include "checks/flaws.hpp"
#include "workload/kinds.hpp"

namespace hearsay::checks {

const std::vector<Kind>& kinds() {
// Declares the function of a check, and calls it. A new row goes last: stores keep facts by their places.
#define ROW(name)       \
  [] {                  \
    extern Kind name(); \
    return name();      \
  }()
  static const std::vector<Kind> table = {ROW(delivery),
                                          ROW(sum),
                                          ROW(monotonic),
                                          ROW(crashes),
                                          ROW(answers),
                                          ROW(membership),
                                          ROW(retries),
                                          ROW(maelstrom),
                                          ROW(forbid),
                                          ROW(writes),
                                          ROW(changes),
                                          ROW(maps),
                                          ROW(agreement),
                                          ROW(assertions),
                                          ROW(checker),
                                          ROW(rest),
                                          ROW(growth),
                                          ROW(duplicates),
                                          ROW(progress),
                                          ROW(invariants),
                                          ROW(lasting_invariants),
                                          ROW(bystanders),
                                          ROW(restarts),
                                          ROW(detectors),
                                          ROW(owners),
                                          ROW(actions),
                                          ROW(warning_actions),
                                          ROW(load),
                                          ROW(panics),
                                          ROW(new_writes),
                                          ROW(islands),
                                          ROW(data_recovery),
                                          ROW(durable_owners),
                                          ROW(timed_invariants),
                                          ROW(warning_timed_invariants),
                                          ROW(warning_lasting_invariants),
                                          ROW(after_load),
                                          ROW(since_fault),
                                          ROW(startup),
                                          ROW(waivers),
                                          ROW(traffic_parts),
                                          ROW(slowest_write)};
#undef ROW
  return table;
}

bool applies(const Kind& kind, const scenario::Scenario& scenario) {
  if (scenario.programs.command.empty()) return false;
  return kind.applies != nullptr ? kind.applies(scenario)
                                 : std::ranges::count(workload::kind_of(scenario).checks, kind.name) > 0;
}

const std::vector<const Figure*>& figures() {
  static const std::vector<const Figure*> all = [] {
    std::vector<const Figure*> named;
    for (const Kind& kind : kinds())
      for (const Figure& figure : kind.figures)
        if (!figure.meaning.empty()) named.push_back(&figure);
    return named;
  }();
  return all;
}

const Figure* figure_named(std::string_view name) {
  const auto found = std::ranges::find(figures(), name, &Figure::name);
  return found == figures().end() ? nullptr : *found;
}

Tick shows_at(const metrics::Finding& finding, Tick end) {
  const Figure* const figure = figure_named(finding.figure);
  return finding.at == kNever || (figure != nullptr && figure->may_mend) ? std::min(end, finding.scope.until)
                                                                         : finding.at;
}

std::string title_of(const metrics::Finding& finding) {
  const Figure* const figure = figure_named(finding.figure);
  if (figure == nullptr) return "A warning: " + finding.flaw.kind;
  if (finding.flaw.kind == kNeverJoins.kind) return fmt::format("Node {} never joins", finding.node);
  if (finding.flaw.kind == kNeverMerges.kind) return "The cluster stays split after the faults";
  if (finding.flaw.kind == kCrash.kind) return fmt::format("Node {} crashes", finding.node);
  if (finding.flaw.kind == kHang.kind) return fmt::format("Node {} hangs", finding.node);
  if (finding.flaw.kind == kFlood.kind && finding.node == kInitiator) return "The nodes flood each other";
  const bool lacks_version = figure->story == Figure::Story::version && finding.version == 0;
  const std::string title =
      fmt::format(fmt::runtime(lacks_version ? "Node {node} ends with a wrong result" : figure->title),
                  fmt::arg("node", finding.node), fmt::arg("version", finding.version));
  const std::string nobody = fmt::format("Node {}", kInitiator);
  return title.starts_with(nobody) ? "The cluster" + title.substr(nobody.size()) : title;
}

std::string_view why_not(const Figure& figure, const scenario::Scenario& scenario) {
  for (const Kind& kind : kinds())
    if (std::ranges::count(kind.figures, figure.name, &Figure::name) > 0 && !applies(kind, scenario))
      return figure.is_loss && scenario::is_map(scenario)
                 ? "a map overwrites its values; \"converged\" and \"undone == 0\" say that none is lost"
                 : kind.needs;
  return "";
}

std::vector<const Figure*> figures_that_are(Figure::Zero zero, const scenario::Scenario& scenario) {
  std::vector<const Figure*> all;
  for (const Kind& kind : kinds())
    for (const Figure& figure : kind.figures)
      if (figure.zero == zero && applies(kind, scenario)) all.push_back(&figure);
  return all;
}

const metrics::Finding* storm_in(const metrics::Outcome& outcome) {
  if (!outcome.programs || !outcome.programs->cut_short) return nullptr;
  for (const metrics::Finding& each : outcome.programs->findings)
    if (each.flaw.kind == kTrafficStorm.kind) return &each;
  return nullptr;
}

std::int64_t size_of_storm(const metrics::Programs& found) {
  if (found.figures.empty()) return 0;
  const auto packets = found.figures.back().find(kStormPackets);
  return packets == found.figures.back().end() ? 0 : packets->second.greatest;
}

const char* why_cut_short(const metrics::Programs& found) {
  const auto is_storm = [](const metrics::Finding& each) { return each.flaw.kind == kTrafficStorm.kind; };
  return std::ranges::any_of(found.findings, is_storm) ? "a traffic storm has ended the run"
                                                       : metrics::kCutShort;
}

std::uint64_t losses_in(const metrics::Programs& found) {
  std::uint64_t count = 0;
  for (const Figure* figure : figures()) count += figure->is_loss ? found.count_of(figure->name) : 0;
  return count;
}

}  // namespace hearsay::checks
