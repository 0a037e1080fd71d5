#pragma once

// Shows the measured loss. All formats of `run`, `compare`, `sweep`, `report` and `limit` share these words.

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

/// The names of a unit of loss.
struct LossName {
  metrics::LossUnit unit;
  std::string_view key;     ///< in JSON, CSV and JUnit
  std::string_view header;  ///< in tables
  std::string_view plural;  ///< in sentences
};

inline constexpr LossName kLossNames[] = {
    {metrics::LossUnit::messages, "message_loss", "message loss", "messages"},
    {metrics::LossUnit::packets, "packet_loss", "packet loss", "packets"},
    {metrics::LossUnit::requests, "request_loss", "request loss", "HTTP requests"}};

metrics::Losses losses_of(const Result& result);

/// Returns the loss on the links that no partition has cut. Tables and charts of loss rates show this one.
metrics::Losses losses_without_cuts(const scenario::Scenario& scenario, const metrics::Outcome& outcome);
inline metrics::Losses losses_without_cuts(const Result& result) {
  return losses_without_cuts(result.scenario, result.outcome);
}

/// Returns nothing if the rate in this unit is unknown.
std::optional<double> loss_rate(const metrics::Losses& losses, const LossName& name);

/// "44.1%", or "-" for an unknown rate.
std::string loss_cell(const metrics::Losses& losses, const LossName& name);

/// "44.1% of messages", "8% of packets and 20% of HTTP requests". Empty if no rate is known.
std::string loss_in_words(const metrics::Losses& losses, const std::vector<LossName>& units);

/// The names of the faults that can drop traffic, unless they are turned off.
std::vector<std::string> dropping_faults(const Result& result);

/// Whether `key` sets the probability of a fault that drops traffic.
bool is_loss_key(const std::string& key, const scenario::Scenario& scenario);

/// What a reader needs to understand the loss in a table or a chart.
struct LossLegend {
  std::vector<LossName> units = {};            ///< The units to show. Empty: loss plays no part.
  std::vector<std::string> other_faults = {};  ///< The dropping faults that do not vary, by name.
  std::vector<std::string> notes =
      {};  ///< Sentences on what was dropped, and by which faults.
           /// How to vary another loss: a sentence, and the option that it leads to.
  std::vector<std::pair<std::string, std::string>> advice = {};

  /// All notes and advice, after a sentence that explains the columns.
  std::string text(const TextStyle& style) const;
  std::string markdown() const;
};

/// `scenarios` are those of the rows, `keys` vary between them, and `total` is the loss of all rows together.
LossLegend loss_legend(const std::vector<const scenario::Scenario*>& scenarios,
                       const std::vector<std::string>& keys, const metrics::Losses& total);

}  // namespace hearsay::report
