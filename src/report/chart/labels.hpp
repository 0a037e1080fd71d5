#pragma once

// The words with which a chart names the values of a key. For the probability of a dropping fault, they show
// the measured loss of all faults, since people share a chart without its scenario. An aimed loss keeps its
// own value, too.

#include <map>
#include <string>
#include <vector>

#include "report/loss_words.hpp"

namespace hearsay::report {

class AxisLabels {
 public:
  /// `loss` is empty unless the key sets a loss. An empty key stands for the names of scenarios.
  AxisLabels(std::string key, const LossLegend& loss)
      : key_(std::move(key)), units_(loss.units), is_aimed_(loss.is_aimed) {}

  /// Notes the loss of a row that has this value.
  void add(const std::string& value, const metrics::Losses& losses);

  /// "measured loss of messages", "gossip.fanout".
  std::string axis() const;

  /// "44.1%", "4". It is a range if the rows with this value differ in their loss.
  std::string tick(const std::string& value) const;

  /// Names one row: "a loss of 44.1% of messages", "gossip.fanout = 4".
  std::string place(const std::string& value, const metrics::Losses& losses) const;

  /// Names one row after another one: "68.0%", "5".
  std::string brief(const std::string& value, const metrics::Losses& losses) const;

  /// Maps each setting that the chart shows only by its measured loss to that loss: "loss=60%" to "68.0%".
  std::map<std::string, std::string> measured_losses() const;

 private:
  const LossName* unit_of_headline(const metrics::Losses& losses) const;

  std::string key_;
  std::vector<LossName> units_;
  bool is_aimed_;
  std::map<std::string, std::vector<metrics::Losses>> rows_;
};

/// "44.1%" for rows whose loss differs by less than a point, else "30.0%..44.1%".
std::string loss_range(const std::vector<metrics::Losses>& rows, const LossName& unit);

}  // namespace hearsay::report
