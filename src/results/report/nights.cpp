#include "results/report/nights.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <tuple>

#include "base/shown.hpp"
#include "base/unicode.hpp"
#include "results/report/table.hpp"

namespace hearsay::report {
namespace {

Night night_of(const Tried& tried, std::int64_t date) {
  Night night = {date,
                 tried.program,
                 tried.options,
                 tried.build,
                 tried.runs,
                 tried.spent,
                 tried.unfinished.empty(),
                 !tried.coverage && tried.first_new() != nullptr,
                 {},
                 tried.tested};
  const auto note = [&](const std::string& signature, std::uint64_t count) {
    const auto first = tried.first_runs.find(signature);
    night.seen[signature].count += count;
    night.seen[signature].first_run =
        first == tried.first_runs.end() ? tried.runs : std::min(first->second, tried.runs);
  };
  for (const Tried::Failure& failure : tried.failures) note(failure.signature, failure.count);
  for (const auto& [signature, count] : tried.warnings)
    if (!is_about_all_runs(signature)) note(signature, count);
  return night;
}

/// The seed is among the options.
bool is_same_search(const Night& one, const Night& other) {
  return std::tie(one.program, one.options, one.build) == std::tie(other.program, other.options, other.build);
}

bool is_same_result(const Night& one, const Night& other) {
  return is_same_search(one, other) && one.runs == other.runs && one.seen == other.seen;
}

/// If nothing had changed, each run would be as likely as any other to show the signature. So chance alone
/// puts all of them among the earlier runs with at most the probability (runs / all runs) ^ count.
std::string why_not_seen(const Tried::Trend& trend) {
  constexpr double kUnlikely = 0.05;
  const double share = static_cast<double>(trend.runs) /
                       static_cast<double>(std::max<std::uint64_t>(trend.runs + trend.runs_since, 1));
  return trend.runs_since > 0 && std::pow(share, static_cast<double>(trend.count)) < kUnlikely
             ? "so it is probably gone"
             : "so that may be chance";
}

std::string text_of_trend(const Tried::Trend& trend, const Nights& nights) {
  const std::string rate = fmt::format("in {} of {}", trend.count, shown_count(trend.runs, "run"));
  if (trend.is == Tried::Trend::Is::fresh) return "it came " + rate;
  if (trend.is == Tried::Trend::Is::seen_again)
    return fmt::format("it came {}, in {} of the {} nights since night {}", rate, trend.nights,
                       trend.last_night - trend.first_night + 1, trend.first_night);
  const std::string& row = nights.signatures.at(trend.signature).row;
  return fmt::format(
      "{} made since night {}. Until then it came {}, {}{}",
      trend.runs_since == 1 ? "1 run was" : fmt::format("{} runs were", trend.runs_since), trend.last_night,
      rate, why_not_seen(trend),
      nights.passed_rows.contains(row) ? fmt::format(". Its row \"{}\" passes now", printable(row)) : "");
}

}  // namespace

std::size_t Nights::add(const Tried& tried, std::int64_t date) {
  const Night night = night_of(tried, date);
  const auto same = std::ranges::find_if(
      all, [&](const Night& each) { return each.date == date && is_same_result(each, night); });
  if (same != all.end() && &*same != &all.back()) return static_cast<std::size_t>(same - all.begin()) + 1;
  if (!all.empty() && is_same_search(all.back(), night)) {
    const auto is_still_seen = [&](const auto& each) { return night.seen.contains(each.first); };
    if (!night.is_finished && night.runs < all.back().runs) return all.size();
    if (is_same_result(all.back(), night) ||
        (!all.back().is_finished && std::ranges::all_of(all.back().seen, is_still_seen)))
      all.pop_back();
  }
  all.push_back(night);

  passed_rows.clear();
  gaps = tried.coverage ? tried.coverage->gaps : decltype(gaps)();
  for (auto& [signature, about] : signatures) about.folder.clear();
  for (const auto& [signature, count] : tried.warnings)
    if (night.seen.contains(signature)) signatures[signature] = {"warns"};
  for (const Tried::Row& row : tried.rows) {
    if (row.end == Tried::Row::End::passed && row.name != kRowOfSearch) passed_rows.insert(row.name);
    if (tried.warnings.contains(row.signature) && night.seen.contains(row.signature))
      signatures[row.signature] = {"warns", row.name, row.text, row.scenario};
  }
  for (const Tried::Failure& each : tried.failures)
    signatures[each.signature] = {each.is_new() ? "fails" : "known", each.row, each.text, each.scenario,
                                  each.folder};
  return all.size();
}

std::uint64_t Nights::runs() const {
  std::uint64_t sum = 0;
  for (const Night& night : all) sum += night.runs;
  return sum;
}

std::vector<Tried::Trend> Nights::trends() const {
  std::map<std::string, Tried::Trend> by_signature;
  std::vector<std::uint64_t> runs_until = {0};  // the end of each night
  for (const Night& night : all) {
    for (const auto& [signature, seen] : night.seen) {
      Tried::Trend& trend =
          by_signature
              .try_emplace(signature, Tried::Trend{.signature = signature,
                                                   .first_night = runs_until.size(),
                                                   .first_run = runs_until.back() + seen.first_run})
              .first->second;
      trend.count += seen.count;
      ++trend.nights;
      trend.last_night = runs_until.size();
    }
    runs_until.push_back(runs_until.back() + night.runs);
  }
  std::vector<Tried::Trend> found;
  for (auto& [signature, trend] : by_signature) {
    using Is = Tried::Trend::Is;
    trend.is = trend.last_night < all.size() ? Is::not_seen : trend.nights > 1 ? Is::seen_again : Is::fresh;
    trend.runs = runs_until[trend.last_night] - runs_until[trend.first_night - 1];
    trend.runs_since = runs_until.back() - runs_until[trend.last_night];
    trend.text = text_of_trend(trend, *this);
    found.push_back(std::move(trend));
  }
  std::ranges::stable_sort(found, {}, [this](const Tried::Trend& each) {
    return std::tuple(each.is, signatures.at(each.signature).standing, each.first_run);
  });
  return found;
}

std::string to_text(const Nights& nights, std::size_t width) {
  constexpr std::size_t kIndent = 21;
  std::string text;
  for (const Tried::Trend& trend : nights.trends())
    text += fmt::format("  {:<10}  {:<5}  {}\n{:{}}{}\n", trend.word(),
                        nights.signatures.at(trend.signature).standing, printable(trend.signature), "",
                        kIndent, wrapped(trend.text, kIndent, width));
  return text;
}

}  // namespace hearsay::report
