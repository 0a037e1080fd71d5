#include "report/check/change_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <tuple>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "regression/samples.hpp"
#include "report/characters.hpp"

namespace hearsay::report {
namespace {

using regression::Change;
using regression::Reason;
using regression::Status;

bool is_signature(const Change& change) { return change.kind == regression::Kind::signature; }

/// Whether the row shows reduced traffic in a scenario that regressed. The missing traffic may have caused
/// the regression, so it is not shown as an improvement.
bool is_suspicious_traffic_drop(const ChangeRow& row) {
  const auto has_regressed = [](const CheckResult* check) {
    return check->verdict == verdict::Verdict::fail;
  };
  return row.change->status == Status::better && row.change->is_any_traffic() &&
         (has_regressed(row.check) || std::ranges::any_of(row.others, has_regressed));
}

verdict::Verdict colour_of(const ChangeRow& row) {
  if (row.change->is_worse()) return verdict::Verdict::fail;
  return row.change->status <= Status::better && !is_suspicious_traffic_drop(row)
             ? verdict::Verdict::pass
             : verdict::Verdict::inconclusive;
}

/// Returns the coloured status mark of a row.
std::string mark_of(const ChangeRow& row, const TextStyle& style) {
  constexpr std::array kMarks = {" ", "✓", "!", "–", "?", "✗"};
  return coloured(
      colour_of(row),
      is_suspicious_traffic_drop(row) ? "!" : kMarks.at(static_cast<std::size_t>(row.change->status)), style);
}

/// Whether a change appears in the table without `--details`. Metrics that are not compared are listed in a
/// note, so they get a row only if they grew noticeably.
bool is_worth_a_row(const Change& change, const CheckResult& check) {
  if (change.status == Status::not_compared)
    return (change.reason == Reason::crashes || change.reason == Reason::other_load) &&
           change.now > regression::kTimeMargin * change.before;
  return change.status != Status::same && !is_restated(change, check.changes);
}

/// Returns the sort key of a row; smaller keys come first. Among rows of equal status, the metrics that say
/// most about the cause come first: times before traffic, and the counts of checks before latencies.
auto sort_key_of(const ChangeRow& row) {
  constexpr std::array kByKind = {2, 4, 3, 1, 1, 6, 0};
  const Change& change = *row.change;
  const bool is_new =
      is_signature(change) && change.status >= Status::undecided && change.reason != Reason::cut_short;
  return std::tuple(
      !change.is_worse(), change.is_consequence(), !is_new,
      -static_cast<int>(is_signature(change) ? std::max(change.status, Status::not_compared) : change.status),
      change.is_undecided() && change.statistics.loss == regression::Strength::hint,
      change.is_traffic() ? 5 : kByKind.at(static_cast<std::size_t>(change.kind)),
      is_new && change.spec != nullptr ? -change.spec->priority : 0);
}

/// If the first row only says that a metric is no longer measured, moves the failure that probably caused
/// this to the top. A missing metric counts as a regression without a statistical test, so `check` may stop
/// adding runs while the failure behind it is still undecided. Only failures are moved up, since an undecided
/// time or count may be just another effect of the same cause.
void move_cause_to_front(std::vector<ChangeRow>& rows) {
  if (rows.empty() || !rows.front().change->is_consequence()) return;
  const auto harm = std::ranges::find_if(rows, [](const ChangeRow& row) {
    const Change& change = *row.change;
    return change.is_undecided() && std::ranges::any_of(row.check->changes, &Change::is_consequence) &&
           (change.reason == Reason::new_failure || change.reason == Reason::no_longer_holds ||
            (is_signature(change) && change.statistics.loss >= regression::Strength::likely));
  });
  if (harm != rows.end()) std::rotate(rows.begin(), harm, harm + 1);
}

double relative_size(const Change& change) {
  const double difference = change.has_values() ? std::abs(change.now - change.before) : 0;
  return is_signature(change) || difference == 0 ? difference
                                                 : difference / std::max(change.now, change.before);
}

std::string value_cell(const Change& change, double value, std::size_t runs) {
  if (!is_signature(change) || std::isnan(value)) return format_value(change, value);
  return fmt::format("{} of {}", std::llround(value * static_cast<double>(runs)), runs);
}

std::string old_value_cell(const Change& change) {
  return shows_tail(change) ? rounded_share(change.tail->before)
                            : value_cell(change, change.before, change.runs_before);
}

std::string new_value_cell(const Change& change) {
  if (shows_tail(change)) return rounded_share(change.tail->now);
  const std::string cell =
      is_signature(change) ? value_cell(change, change.now, change.runs_now) : format_new_value(change);
  return has_same_formatted_values(change) && cell == old_value_cell(change) ? "as before" : cell;
}

std::string name_cell(const Change& change, bool has_key) {
  if (is_signature(change)) return change.name;
  return plain_name(change, has_key) + (shows_tail(change) ? ", runs " + range_of_tail(change) : "");
}

/// Truncates `text` to `columns` terminal columns, ending it with "…" if it was too long.
std::string cut_to(std::string text, std::size_t columns) {
  if (width(text) <= columns) return text;
  while (width(text) >= columns) {
    while (!starts_character(text.back())) text.pop_back();
    text.pop_back();
  }
  return text + "…";
}

std::string word_for_worse(const Change& change) {
  if (change.reason == Reason::new_expectation) return "new, and fails";
  if (change.reason == Reason::no_longer_measured) return "no longer checked";
  if (!is_signature(change) || change.before > 0) return "worse";
  if (change.reason != Reason::significant) return "new failure";
  return change.spec == nullptr ? "new warning" : "new";
}

std::string status_cell(const ChangeRow& row) {
  const Change& change = *row.change;
  switch (change.status) {
    case Status::worse:
      return word_for_worse(change);
    case Status::undecided:
      return change.reason == Reason::new_failure ? "new, but undecided"
             : change.reason == Reason::other_method
                 ? "undecided"
                 : "undecided in " + format_count(row.check->result.outcome.runs, "run");
    case Status::tolerated:
      return "tolerated: " + explanation_of(change);
    case Status::better:
      if (is_suspicious_traffic_drop(row)) return "less, which may be the cause";
      // Do not claim "fixed" if there is a new failure, which may hide the old one.
      return !is_signature(change) || change.now > 0 ? "better"
             : std::ranges::any_of(row.check->changes,
                                   [](const Change& each) { return is_signature(each) && each.is_worse(); })
                 ? "no longer seen"
                 : "fixed";
    default:
      return std::string(to_string(change.status));
  }
}

std::string short_change_cell(const ChangeRow& row) {
  const Change& change = *row.change;
  if (change.is_undecided()) return is_signature(change) && change.before == 0 ? "new" : "undecided";
  if (!change.is_worse()) return is_signature(change) ? status_cell(row) : size_of(change);
  if (change.reason == Reason::no_longer_measured) return "not checked";
  if (change.reason == Reason::new_expectation) return "new";
  if (is_signature(change)) return change.before > 0 ? "more" : "new";
  return size_of(change).empty() ? "worse" : size_of(change);
}

std::string scenario_cell(const ChangeRow& row, bool is_brief) {
  std::string text = row.check->result.scenario.name;
  if (is_brief && !row.others.empty()) return fmt::format("{} and {} more", text, row.others.size());
  for (const CheckResult* other : row.others) text += ", " + other->result.scenario.name;
  return text;
}

std::string metric_cell(const ChangeRow& row, bool has_key) {
  return name_cell(*row.change, has_key) +
         (row.more_traffic == 0 ? "" : " and " + format_count(row.more_traffic, "similar metric"));
}

/// Folds the traffic rows with `status` into the one that changed most, since a single cause usually changes
/// all traffic metrics.
void fold_traffic(Status status, std::vector<ChangeRow>& rows) {
  const auto size = [status](const ChangeRow& row) {
    return row.change->is_traffic() && row.change->status == status ? relative_size(*row.change) : -1;
  };
  const auto largest = std::ranges::max_element(rows, {}, size);
  if (largest == rows.end()) return;
  const auto is_covered = [&, kept = *largest](const ChangeRow& row) {
    const auto has = [&](const CheckResult* check) {
      return check == kept.check || std::ranges::contains(kept.others, check);
    };
    return size(row) >= 0 && row.change != kept.change && row.change->reason == kept.change->reason &&
           has(row.check) && std::ranges::all_of(row.others, has);
  };
  largest->more_traffic += static_cast<std::size_t>(std::ranges::count_if(rows, is_covered));
  std::erase_if(rows, is_covered);
}

}  // namespace

std::vector<ChangeRow> change_rows(const CheckResults& checks, bool has_details) {
  std::vector<ChangeRow> single;
  for (const CheckResult& check : checks.all)
    for (const Change& change : check.changes)
      if (has_details || is_worth_a_row(change, check)) single.push_back({&check, &change});
  std::ranges::stable_sort(single, {}, [has_details](const ChangeRow& row) {
    return std::pair(sort_key_of(row),
                     has_details && !row.change->is_worse() ? 0 : -relative_size(*row.change));
  });
  move_cause_to_front(single);
  if (has_details) return single;
  std::vector<ChangeRow> rows;
  for (ChangeRow& each : single) {
    const auto same = std::ranges::find_if(rows, [&](const ChangeRow& row) {
      const Change& first = *row.change;
      return first.name == each.change->name && first.kind == each.change->kind &&
             first.status == each.change->status && first.reason == each.change->reason &&
             first.is_lower_bound == each.change->is_lower_bound;
    });
    if (same == rows.end())
      rows.push_back(each);
    else
      same->others.push_back(each.check);
  }
  for (const Status status : {Status::better, Status::tolerated, Status::not_compared})
    fold_traffic(status, rows);
  return rows;
}

std::vector<ChangeRow> regression_rows(std::vector<ChangeRow> rows) {
  const bool may_be_a_trade = std::ranges::any_of(
      rows, [](const ChangeRow& row) { return row.change->is_worse() && row.change->is_any_traffic(); });
  std::erase_if(rows, [&, first = rows.front().change](const ChangeRow& row) {
    const Change& change = *row.change;
    return row.change != first && !change.is_worse() && !is_suspicious_traffic_drop(row) &&
           !(change.status == Status::better && (may_be_a_trade || is_signature(change)));
  });
  fold_traffic(Status::worse, rows);
  return rows;
}

std::string regression_table(const std::vector<ChangeRow>& rows, const TextStyle& style) {
  constexpr std::size_t kNarrowestName = 18;
  constexpr std::size_t kScenarioColumn = 1;
  constexpr std::size_t kMetricColumn = 2;
  std::vector<std::vector<std::string>> lines = {{" ", "scenario", "metric", "baseline", "now", "change"}};
  for (const ChangeRow& row : rows) {
    const Change& change = *row.change;
    lines.push_back({" ", printable(row.check->result.scenario.name), printable(name_cell(change, false)),
                     old_value_cell(change), new_value_cell(change), short_change_cell(row)});
  }
  const auto width_without = [&](std::size_t left_out) {
    std::size_t sum = 0;
    for (std::size_t column = 0; column < lines.front().size(); ++column) {
      std::size_t widest = 0;
      for (const auto& cells : lines) widest = std::max(widest, width(cells[column]));
      sum += 2 + (column == left_out ? 0 : widest);
    }
    return sum;
  };
  // To fit the width, truncate the names of scenarios first, and then those of metrics.
  const std::size_t for_scenario = style.width - std::min(style.width, width_without(kScenarioColumn));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    const std::string more = rows[i].others.empty() ? "" : fmt::format(" +{} more", rows[i].others.size());
    std::string& name = lines[i + 1][kScenarioColumn];
    name = cut_to(name, std::max(for_scenario, kNarrowestName) - more.size()).append(more);
  }
  const std::size_t others = width_without(kMetricColumn);
  const std::vector<std::string>& head = lines.front();
  Table table({{"", Align::left},
               {head[1], Align::left},
               {head[2], Align::left},
               {head[3], Align::right},
               {head[4], Align::right},
               {head[5], Align::right}});
  for (std::size_t i = 0; i < rows.size(); ++i) {
    std::vector<std::string>& cells = lines[i + 1];
    cells[0] = mark_of(rows[i], style);
    cells[kMetricColumn] =
        cut_to(cells[kMetricColumn], std::max(style.width, others + kNarrowestName) - others);
    table.add(std::move(cells));
  }
  return table.text("  ", std::max(style.width, others + kNarrowestName));
}

Table change_table(const std::vector<ChangeRow>& rows, const TextStyle& style, bool is_brief) {
  Table table({{"", Align::left},
               {"scenario", Align::left},
               {"metric", Align::left},
               {"baseline", Align::right},
               {"now", Align::right},
               {"change", Align::right, 1},
               {"", Align::left}});
  for (const ChangeRow& row : rows) {
    const Change& change = *row.change;
    table.add({mark_of(row, style), printable(scenario_cell(row, is_brief)),
               printable(metric_cell(row, style.has_details)), old_value_cell(change), new_value_cell(change),
               is_signature(change) ? "" : size_of(change),
               coloured(colour_of(row), status_cell(row), style)});
  }
  return table;
}

}  // namespace hearsay::report
