#include <fmt/format.h>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "report/chart/chart.hpp"
#include "report/chart/row_names.hpp"
#include "report/compare/cells.hpp"

namespace hearsay::report {
namespace {

BarPanel panel_of_search(const LimitResult& limit, const std::vector<LimitRow>& rows,
                         const std::string& setting) {
  const std::string time = time_limit_of(limit);
  BarPanel panel = {
      .title = limit.of_runs ? "Runs in which " + printable(limit.until) + " holds"
                             : fmt::format("{} that commit{}{}", limit.of_programs ? "Writes" : "Versions",
                                           time.empty() ? "" : " ", time),
      .caption = "✗ marks a value at which the condition fails, and ? one that is too close to tell.",
      .max = 1};
  panel.title += setting;
  if (!limit.of_runs && limit.goal) panel.lines = {{limit.goal->bound, printable(limit.until)}};
  for (const LimitRow& row : rows) {
    const auto [good, all] =
        limit.of_runs ? std::pair(row.held, row.runs) : std::pair(row.committed, row.versions);
    if (all == 0) continue;
    const double share = static_cast<double>(good) / static_cast<double>(all);
    panel.bars.push_back({std::string(verdict::word_for(row.verdict, "", "✗ ", "? ")) +
                              name_of_setting({limit.key, row.value}, row.losses,
                                              limit.varies_loss ? limit.loss.units : std::vector<LossName>()),
                          {share},
                          fmt::format("{} of {}: {}", good, all, rounded_share(share))});
  }
  return panel;
}

}  // namespace

Chart chart_of(const LimitResult& limit) {
  Chart chart = {
      fmt::format("{}{}: {}", printable(limit.scenario),
                  limit.key == "cluster.nodes" ? "" : ", " + format_count(limit.nodes, "node"),
                  limit.varies_loss && !limit.loss.units.empty() ? std::string(limit.loss.units.back().header)
                                                                 : short_key(limit.key)),
      fmt::format("{} {} {}", sentence_on_programs({limit.program}), answer(limit),
                  describe_next_fanout(limit))};
  const auto with_fanout = [](std::uint64_t fanout) { return fmt::format(", with fanout {}", fanout); };
  chart.panels.push_back(
      panel_of_search(limit, limit.rows, limit.next ? with_fanout(limit.next->fanout - 1) : ""));
  if (limit.next)
    chart.panels.push_back(panel_of_search(limit, limit.next->rows, with_fanout(limit.next->fanout)));
  for (const Note& note : conclude(limit).notes)
    if (note.level <= Level::warning) chart.warnings.push_back(note.sentence() + '.');
  return chart;
}

}  // namespace hearsay::report
