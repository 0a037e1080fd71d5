#pragma once

// Formats the measured loss: the share of traffic that faults actually dropped. All formats of `run`,
// `compare`, `sweep`, `report` and `limit` use these functions.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/loss.hpp"
#include "report/report.hpp"
#include "report/table.hpp"

namespace hearsay::report {

template <typename T>
void add_once(std::vector<T>& all, T item) {
  if (!std::ranges::contains(all, item)) all.push_back(std::move(item));
}

/// The names for loss in one unit: messages, packets or HTTP requests.
struct LossName {
  metrics::LossUnit unit;
  std::string_view key;     ///< The name in JSON, CSV and JUnit.
  std::string_view header;  ///< The column heading in tables.
  std::string_view plural;  ///< The unit in sentences.
};

inline constexpr LossName kLossNames[] = {
    {metrics::LossUnit::messages, "message_loss", "message loss", "messages"},
    {metrics::LossUnit::packets, "packet_loss", "packet loss", "packets"},
    {metrics::LossUnit::requests, "request_loss", "request loss", "HTTP requests"}};

metrics::Losses losses_of(const Result& result);

/// Returns the loss, excluding the traffic that partitions dropped. Tables and charts of loss rates show this
/// value.
metrics::Losses losses_without_cuts(const scenario::Scenario& scenario, const metrics::Outcome& outcome);
inline metrics::Losses losses_without_cuts(const Result& result) {
  return losses_without_cuts(result.scenario, result.outcome);
}

/// Returns the loss rate in the unit `name`, or nothing if it is unknown.
std::optional<double> loss_rate(const metrics::Losses& losses, const LossName& name);

/// Formats a loss rate, such as "44.1%", or "-" if it is unknown.
std::string loss_cell(const metrics::Losses& losses, const LossName& name);

/// Returns a phrase such as "8% of packets and 20% of HTTP requests", or "" if no rate is known.
std::string loss_in_words(const metrics::Losses& losses, const std::vector<LossName>& units);

/// The names of the faults that can drop traffic, unless they are turned off.
std::vector<std::string> dropping_faults(const Result& result);

/// Whether `key` sets the probability of a fault that drops traffic.
bool is_loss_key(const std::string& key, const scenario::Scenario& scenario);

/// The explanations that accompany the measured loss in a table or a chart.
struct LossLegend {
  std::vector<LossName> units = {};            ///< The units to show; empty if loss is irrelevant.
  std::vector<std::string> other_faults = {};  ///< The names of the dropping faults that do not vary.
  /// Sentences on what was dropped, and by which faults.
  std::vector<std::string> notes = {};
  /// Suggestions to vary the probability of a fault that the scenario already has, instead of adding another
  /// with `--loss`. Each is a sentence, and the option to pass.
  std::vector<std::pair<std::string, std::string>> advice = {};

  /// Returns a sentence that explains each loss column, followed by all notes and advice.
  std::string text(const TextStyle& style) const;
  std::string markdown() const;
};

/// Builds the legend for rows with these `scenarios`. `keys` are the keys that vary, and `total` is the loss
/// summed over all rows.
LossLegend loss_legend(const std::vector<const scenario::Scenario*>& scenarios,
                       const std::vector<std::string>& keys, const metrics::Losses& total);

}  // namespace hearsay::report
