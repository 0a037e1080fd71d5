#include "report/loss_words.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "faults/kinds.hpp"
#include "faults/traffic_filter.hpp"
#include "faults/wording.hpp"
#include "report/markdown.hpp"

namespace hearsay::report {
namespace {

using scenario::Fault;

std::string key_of_probability(const Fault& fault) { return fmt::format("fault.{}.probability", fault.name); }

bool loses_requests(const Fault& fault) {
  return faults::kind_of(fault).target == faults::TargetTraffic::messages &&
         faults::TrafficFilter(fault).takes_requests() && !fault.traits().spares_requests;
}

bool is_turned_off(const Fault& fault) { return fault.traits().probability == 0.0; }

std::vector<std::string> sentences_of(const LossLegend& legend) {
  std::vector<std::string> all;
  all.reserve(legend.units.size() + legend.notes.size());
  for (const LossName& name : legend.units)
    all.push_back(fmt::format("The {} is measured: the percentage of {} that faults dropped.", name.header,
                              name.plural));
  all.append_range(legend.notes);
  return all;
}

/// Whether a fault is limited to some links or times, or drops only responses. The overall measured loss then
/// understates its effect, so the legend describes the fault.
bool hits_part_of_traffic(const Fault& fault, const scenario::Scenario& scenario) {
  const scenario::Selector any;
  return fault.from != any || fault.to != any || fault.opened_by != any || fault.port != 0 ||
         fault.window.at > 0 || fault.window.length != kNever || fault.when || fault.limit ||
         fault.traits().spares_requests ||
         std::ranges::contains(scenario.faults, scenario::Effect::settles, &Fault::effect);
}

void add_aimed_faults(const scenario::Scenario& last, const std::vector<std::string>& keys,
                      LossLegend& legend) {
  for (const Fault& fault : last.faults)
    if (fault.may_drop() && std::ranges::contains(keys, key_of_probability(fault)) &&
        hits_part_of_traffic(fault, last)) {
      legend.notes.push_back(fmt::format(
          "The fault {} hits only a part of the traffic. With its last value, it acts as follows. {}",
          quote(fault.name), printable(faults::description_of(fault, last, false))));
    }
}

/// Adds the notes on one row's faults that affect the measured loss. `origin` is a suffix such as " of wifi"
/// if the rows have different scenarios, and otherwise empty.
void add_dropping_faults(const scenario::Scenario& scenario, const std::string& origin,
                         const std::vector<std::string>& keys, bool drops_requests, LossLegend& legend) {
  const bool adds_loss = std::ranges::contains(keys, "fault.loss.probability");
  for (const Fault& fault : scenario.faults) {
    if (is_turned_off(fault)) continue;
    if (fault.effect == scenario::Effect::copies)
      add_once(
          legend.notes,
          fmt::format(
              "The fault {}{} adds duplicates. They count as traffic, so they may lower the measured loss.",
              quote(fault.name), origin));
    if (fault.effect == scenario::Effect::damages)
      add_once(legend.notes,
               fmt::format(
                   "The fault {}{} corrupts messages. They do not count as loss, even if nodes reject them.",
                   quote(fault.name), origin));
    if (!fault.may_drop()) continue;
    if (fault.traits().drops_responses)
      add_once(
          legend.notes,
          fmt::format("The fault {} drops responses. They do not count as loss, since their messages arrive.",
                      quote(fault.name)));
    if (drops_requests && loses_requests(fault))
      add_once(legend.notes, fmt::format("The fault {} drops whole HTTP requests, which TCP does not "
                                         "retransmit. That is not a lossy network.",
                                         quote(fault.name)));
    const auto is_own = [&](const std::string& key) { return key.starts_with("fault." + fault.name + '.'); };
    if (std::ranges::any_of(keys, is_own)) continue;
    add_once(legend.other_faults, fault.name);
    add_once(
        legend.notes,
        fmt::format("The measured loss {} the fault {}{}. {}",
                    fault.effect == scenario::Effect::separates ? "leaves out" : "includes",
                    quote(fault.name), origin, printable(faults::description_of(fault, scenario, false))));
    if (adds_loss && fault.traits().probability)
      add_once(legend.advice,
               {fmt::format("To vary {} instead of adding a loss to it, give this option and no --loss:",
                            quote(fault.name)),
                "--vary " + shell_word(key_of_probability(fault) + "=0..60%:20%")});
  }
}

}  // namespace

metrics::Losses losses_of(const Result& result) {
  return metrics::losses_of(result.outcome, result.scenario.programs.server.has_value());
}

/// Estimates the share of traffic that would have been dropped without the partitions. Each fault sees only
/// the traffic that earlier faults let through, so the shares that they let through multiply. Partitions are
/// left out of that product. The estimate depends on the order of the faults if a dropping fault lasts for
/// only part of the run and overlaps a partition.
metrics::Losses losses_without_cuts(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  metrics::Losses losses = metrics::losses_of(outcome, scenario.programs.server.has_value());
  // Only the first entry, which counts messages or packets, needs correcting. The count of HTTP requests does
  // not, since a partition drops no whole requests.
  metrics::Loss& loss = losses.begin()->second;
  std::vector<std::pair<bool, double>> steps;
  double cut = 0;
  double other_hits = 0;
  for (std::size_t i = 0; i < std::min(scenario.faults.size(), outcome.faults.size()); ++i) {
    if (!scenario.faults[i].may_drop() ||
        (scenario.programs.server && scenario::names_initiator(scenario.faults[i])))
      continue;
    const metrics::FaultHits& fault = outcome.faults[i];
    const auto [is_cut, hits] =
        steps.emplace_back(scenario.faults[i].effect == scenario::Effect::separates,
                           static_cast<double>(fault.hit - fault.units.requests - fault.units.responses));
    (is_cut ? cut : other_hits) += hits;
  }
  if (cut == 0 || !loss.sent) return losses;
  const double drops_per_hit = other_hits == 0 ? 0 : (static_cast<double>(loss.dropped) - cut) / other_hits;
  auto left = static_cast<double>(*loss.sent);
  double survivors = left;
  for (const auto& [is_cut, hits] : steps) {
    if (!is_cut && left > 0) survivors *= 1 - hits * drops_per_hit / left;
    left -= is_cut ? hits : hits * drops_per_hit;
  }
  loss.dropped = *loss.sent - static_cast<std::uint64_t>(std::llround(std::max(survivors, 0.0)));
  return losses;
}

std::optional<double> loss_rate(const metrics::Losses& losses, const LossName& name) {
  const auto found = losses.find(name.unit);
  return found == losses.end() ? std::nullopt : found->second.rate();
}

std::string loss_cell(const metrics::Losses& losses, const LossName& name) {
  const std::optional<double> rate = loss_rate(losses, name);
  if (!rate) return "-";
  const bool is_near_an_end = *rate < 0.01 || *rate > 0.99;
  return is_near_an_end ? rounded_share(*rate) : fmt::format("{:.1f}%", 100 * *rate);
}

std::string loss_in_words(const metrics::Losses& losses, const std::vector<LossName>& units) {
  std::vector<std::string> parts;
  for (const LossName& name : units)
    if (loss_rate(losses, name))
      parts.push_back(fmt::format("{} of {}", loss_cell(losses, name), name.plural));
  return fmt::format("{}", fmt::join(parts, " and "));
}

std::vector<std::string> dropping_faults(const Result& result) {
  return loss_legend({&result.scenario}, {}, {}).other_faults;
}

bool is_loss_key(const std::string& key, const scenario::Scenario& scenario) {
  return std::ranges::any_of(scenario.faults, [&](const Fault& fault) {
    return fault.may_drop() && key == key_of_probability(fault);
  });
}

std::string LossLegend::text(const TextStyle& style) const {
  std::string all;
  for (const std::string& sentence : sentences_of(*this)) all += wrapped(sentence, 0, style.width) + '\n';
  for (const auto& [sentence, option] : advice)
    all += wrapped(sentence, 0, style.width) + "\n  " + printable(option) + '\n';
  return all;
}

std::string LossLegend::markdown() const {
  std::string all;
  for (const std::string& sentence : sentences_of(*this)) all += '\n' + markdown_text(sentence) + '\n';
  for (const auto& [sentence, option] : advice)
    all += '\n' + markdown_text(sentence) + "\n\n    " + printable(option) + '\n';
  return all;
}

LossLegend loss_legend(const std::vector<const scenario::Scenario*>& scenarios,
                       const std::vector<std::string>& keys, const metrics::Losses& total) {
  constexpr std::size_t kMaxNotes = 6;
  const auto drops = [&](metrics::LossUnit unit) {
    return total.contains(unit) && total.at(unit).dropped > 0;
  };
  const bool varies_loss = !scenarios.empty() && std::ranges::any_of(keys, [&](const std::string& key) {
    return is_loss_key(key, *scenarios.front());
  });
  const bool drops_any = std::ranges::any_of(kLossNames, drops, &LossName::unit);
  LossLegend legend;
  for (const LossName& name : kLossNames)
    if (drops_any ? drops(name.unit) : varies_loss && total.contains(name.unit)) legend.units.push_back(name);
  if (varies_loss) add_aimed_faults(*scenarios.back(), keys, legend);
  const bool has_one_file =
      std::ranges::all_of(scenarios, [&](const auto* each) { return each->file == scenarios.front()->file; });
  for (const scenario::Scenario* scenario : scenarios)
    add_dropping_faults(*scenario, has_one_file ? "" : " of " + printable(scenario->name), keys,
                        drops(metrics::LossUnit::requests), legend);
  if (legend.units.empty()) return {.other_faults = legend.other_faults};
  if (legend.notes.size() > kMaxNotes) {
    legend.notes.resize(kMaxNotes - 1);
    legend.notes.push_back(
        fmt::format("All these faults drop: {}.",
                    listed({legend.other_faults.begin(), legend.other_faults.end()}, "and")));
  }
  if (std::ranges::any_of(total, [](const auto& each) { return !each.second.sent; }))
    legend.notes.emplace_back("The loss is unknown in rows that an earlier release has stored.");
  return legend;
}

}  // namespace hearsay::report
