#include "store/record/nights.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cmath>
#include <filesystem>
#include <limits>
#include <set>
#include <span>
#include <tuple>
#include <utility>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::record {
namespace {

/// Whether two records could be snapshots of the same execution of a shard. Two finished snapshots must be
/// equal. Otherwise, the later one must have all signatures of the earlier, unfinished one.
bool may_be_one_part(const ShardRecord& one, const ShardRecord& other) {
  if (one.is_finished && other.is_finished)
    return std::tie(one.all_runs, one.found) == std::tie(other.all_runs, other.found);
  const auto has_all_of = [](const ShardRecord& later, const ShardRecord& earlier) {
    return std::ranges::all_of(earlier.found,
                               [&](const auto& each) { return later.found.contains(each.first); });
  };
  return (!other.is_finished && has_all_of(one, other)) || (!one.is_finished && has_all_of(other, one));
}

bool is_same_night(const Night& one, const Night& other) {
  return !one.record.identity.difference(other.record.identity) &&
         (one.label.empty() || other.label.empty() || one.label == other.label) &&
         std::ranges::all_of(other.record.parts, [&](const auto& each) {
           const auto same = one.record.parts.find(each.first);
           return same == one.record.parts.end() || may_be_one_part(same->second, each.second);
         });
}

/// Whether `night` already contains the sharded search `search`, where both come from release 0.6. That
/// release stored a night as the sum of its shards, so the comparison is with that sum.
bool is_in_old_night(const SearchRecord& search, const SearchRecord& night) {
  SearchRecord sum = {search.identity};
  sum.identity.shards = 1;
  if (search.identity.shards == 1 || !search.conditions.empty() ||
      night.identity.difference(sum.identity).has_value() || !night.has_finished(1))
    return false;
  sum.parts[1] = {.is_finished = search.missing().empty(), .generated = search.total()};
  sum.count_own_runs();
  return may_be_one_part(night.parts.at(1), sum.parts[1]);
}

/// A night with its totals, which are computed once and used for all signatures.
struct NightTotals {
  std::size_t index;
  const SearchRecord* record;
  RunCounts generated = record->generated();
  RunCounts total = record->total();
  std::uint64_t runs_before = 0;

  const RunCounts* counts_of_test(const std::string& test) const {
    if (test == kGenerated) return &generated;
    return record->tests.contains(test) ? &record->tests.at(test).counts : nullptr;
  }
};

/// Sums the occurrences of a signature as a failure, a known failure and a warning.
Occurrences occurrences_of(const std::string& signature, const RunCounts& counts) {
  Occurrences all = {.runs = 0, .drawn_before = std::numeric_limits<std::uint64_t>::max()};
  for (const CoverageItem::Category category :
       {CoverageItem::Category::failure, CoverageItem::Category::known_failure,
        CoverageItem::Category::warning})
    if (const auto found = counts.bugs.find({category, signature}); found != counts.bugs.end()) {
      all.runs += found->second.runs;
      all.drawn_before = std::min(all.drawn_before, found->second.drawn_before);
    }
  return all;
}

/// Whether another failure may have ended the runs that would have shown `signature`. `then` and `now` are
/// the counts of one test in an earlier and a later night. The answer is yes if the signature occurred then,
/// and some failure is new, or its share of runs has grown by at least half of the signature's earlier share.
bool may_hide(const std::string& signature, const RunCounts& then, const RunCounts& now) {
  const auto share_of = [](const std::string& name, const RunCounts& counts) {
    return static_cast<double>(occurrences_of(name, counts).runs) /
           static_cast<double>(std::max<std::uint64_t>(counts.runs, 1));
  };
  return share_of(signature, then) > 0 && std::ranges::any_of(now.bugs, [&](const auto& each) {
           const double before = share_of(each.first.name, then);
           return each.first.of != CoverageItem::Category::warning &&
                  (before == 0 || share_of(each.first.name, now) >= before + share_of(signature, then) / 2);
         });
}

bool may_hide(const std::string& signature, const NightTotals& then, const NightTotals& now) {
  return may_hide(signature, then.generated, now.generated) ||
         std::ranges::any_of(then.record->tests, [&](const auto& test) {
           const RunCounts* const counts = now.counts_of_test(test.first);
           return counts != nullptr && may_hide(signature, test.second.counts, *counts);
         });
}

/// The evidence that a signature is gone, from the nights after its last occurrence.
struct Absence {
  std::uint64_t runs = 0;  ///< The number of later runs that could have shown the signature.
  /// The p-value: an upper bound on the probability that none of those runs shows the bug if it still exists.
  double chance = 1;
};

/// Adds to `absence` the evidence from the runs of `test` that `bug` is gone. `last` is the index of the last
/// night with the bug's signature.
///
/// If the bug still existed, each run would be equally likely to show it. So the probability that all
/// occurrences fall among the runs up to night `last` is (those runs / all runs) ^ occurrences. A later run
/// counts only if it could have shown the bug:
///
///  - It belongs to a test that has shown the signature, has the same `SearchRecord::conditions` as night
///    `last`, and was evaluated by the check that found the bug.
///  - It does not come earlier in its search than the bug ever did, since the first runs of a search have
///    shorter faults.
///  - It does not repeat another run. A seed always generates the same runs, so each seed counts once, and
///    runs of a seed that missed the signature before do not count.
void add_absence_evidence(const Reproducer& bug, const std::string& test, std::span<const NightTotals> nights,
                          std::size_t last, Absence& absence) {
  struct OfSeed {
    std::uint64_t sightings = 0, before = 0, since = 0;
  };
  std::map<std::uint64_t, OfSeed> seeds;
  bool has_come = false;
  // Find the first night with the signature. Earlier nights count only if they have the same build as that
  // night, since only then must the bug have existed already.
  const auto first = std::ranges::find_if(nights, [&](const NightTotals& night) {
    return &night == &nights[last] || occurrences_of(bug.signature, night.total).runs > 0;
  });
  std::uint64_t too_early = std::numeric_limits<std::uint64_t>::max();
  OfSeed all;
  for (std::size_t i = 0; i < nights.size(); ++i) {
    const RunCounts* const counts = nights[i].counts_of_test(test);
    if (counts == nullptr || nights[i].record->conditions != nights[last].record->conditions) continue;
    OfSeed& own = seeds[nights[i].record->identity.seed];
    has_come |= occurrences_of(bug.signature, nights[i].total).runs > 0;
    const Occurrences seen = occurrences_of(bug.signature, *counts);
    own.sightings = std::max(own.sightings, seen.runs);
    too_early = std::min(too_early, seen.drawn_before);
    const CoverageItem check = {CoverageItem::Category::check, bug.check};
    const std::uint64_t evaluated = bug.check.empty()                ? counts->runs
                                    : counts->counts.contains(check) ? counts->counts.at(check)
                                                                     : 0;
    if (i > last && !may_hide(bug.signature, nights[last], nights[i]))
      own.since = std::max(own.since, std::min({counts->clean, counts->runs, evaluated}));
    if (i <= last && (has_come || nights[i].record->identity.maker_and_build() ==
                                      first->record->identity.maker_and_build()))
      own.before = std::max(own.before, counts->runs);
  }
  for (const auto& [seed, own] : seeds) {
    all.sightings += own.sightings;
    all.before += own.before;
    all.since += own.since - std::min(own.since, std::max(too_early, own.sightings > 0 ? 0 : own.before));
  }
  if (all.sightings == 0 || all.since == 0) return;
  absence.runs += all.since;
  absence.chance *= std::pow(static_cast<double>(all.before) / static_cast<double>(all.before + all.since),
                             static_cast<double>(all.sightings));
}

/// Describes the evidence that a signature that is no longer seen is gone. Also sets `trend.may_be_hidden`.
std::string text_of_absence(Trend& trend, std::span<const NightTotals> nights, std::size_t last) {
  constexpr double kUnlikely = 0.05;
  const SearchRecord& then = *nights[last].record;
  const SearchRecord& now = *nights.back().record;
  Absence absence;
  if (!then.conditions.empty()) {
    add_absence_evidence(trend.reproducer, std::string(kGenerated), nights, last, absence);
    for (const auto& [name, test] : then.tests)
      if (name != kGenerated) add_absence_evidence(trend.reproducer, name, nights, last, absence);
  }
  std::string text = fmt::format(
      "{} made since night {}{}. Until then it came in {} of {}",
      trend.runs_since == 1 ? "1 run was" : fmt::format("{} runs were", trend.runs_since), trend.last_night,
      absence.runs == trend.runs_since ? ""
                                       : fmt::format(", and {} of them could have shown it", absence.runs),
      trend.count, format_count(trend.runs, "run"));
  trend.may_be_hidden = absence.chance >= kUnlikely &&
                        std::ranges::any_of(nights.subspan(last + 1), [&](const NightTotals& night) {
                          return may_hide(trend.reproducer.signature, nights[last], night);
                        });
  if (trend.may_be_hidden)
    return text + ". It is unknown whether it still exists, since another failure may have hidden it";
  if (absence.runs == 0)
    return text + ". Only a new run of the same description that passes speaks for its absence";
  text += absence.chance < kUnlikely ? ", so it is probably gone" : ", so that may be chance";
  const auto test = now.tests.find(trend.reproducer.test);
  if (now.conditions == then.conditions && test != now.tests.end() &&
      test->second.end == TestRecord::End::passed)
    text += fmt::format(". Its test \"{}\" passes now", printable(test->first));
  return text;
}

std::vector<Trend> trends_in(std::span<const NightTotals> nights) {
  struct Seen {
    Trend trend;
    std::size_t first = 0, last = 0;
  };
  std::map<std::string, Seen> by_signature;
  for (std::size_t i = 0; i < nights.size(); ++i)
    for (const auto& [item, occurrences] : nights[i].total.bugs) {
      // An earlier night may have the same signature with a secret unmasked. Continue that trend under the
      // masked name.
      const auto unmasked = std::ranges::find_if(by_signature, [&](const auto& each) {
        return scenario::is_masked_form(item.name, each.first) &&
               occurrences_of(each.first, nights[i].total).runs == 0;
      });
      if (unmasked != by_signature.end() && !by_signature.contains(item.name)) {
        by_signature.emplace(item.name, unmasked->second);
        by_signature.erase(unmasked);
      }
      const auto [each, is_first] = by_signature.try_emplace(item.name, Seen{.trend = {}, .first = i});
      auto& [trend, first, last] = each->second;
      if (is_first)
        trend.first_run =
            nights[i].runs_before + nights[i].record->first_run(item, nights[i].generated, nights[i].total);
      trend.count += occurrences.runs;
      // A night counts once, with its most severe category, which sorts first.
      if (!is_first && last == i) continue;
      ++trend.nights;
      last = i;
      trend.category = item.of;
      if (const auto example = nights[i].record->examples.find(item);
          example != nights[i].record->examples.end())
        trend.reproducer = example->second;
    }

  std::vector<Trend> trends;
  const auto runs_until = [&](std::size_t i) { return nights[i].runs_before + nights[i].total.runs; };
  for (auto& [signature, seen] : by_signature) {
    auto& [trend, first, last] = seen;
    using Status = Trend::Status;
    trend.is = last + 1 < nights.size() ? Status::not_seen
               : trend.nights > 1       ? Status::seen_again
                                        : Status::fresh;
    trend.key = trend.reproducer.signature = signature;
    trend.first_night = nights[first].index + 1;
    trend.last_night = nights[last].index + 1;
    trend.runs = runs_until(last) - nights[first].runs_before;
    trend.runs_since = runs_until(nights.size() - 1) - runs_until(last);
    trend.text = fmt::format("it came in {} of {}", trend.count, format_count(trend.runs, "run"));
    if (trend.is == Status::seen_again)
      trend.text += fmt::format(", in {} of the {} nights since night {}", trend.nights, last - first + 1,
                                trend.first_night);
    if (trend.is == Status::not_seen)
      trend.reproducer.directory.clear(), trend.text = text_of_absence(trend, nights, last);
    trends.push_back(std::move(trend));
  }
  std::ranges::stable_sort(
      trends, {}, [](const Trend& each) { return std::tuple(each.is, each.category, each.first_run); });
  return trends;
}

/// Counts the distinct runs that have passed since the last new signature appeared. A seed always generates
/// the same runs, so a night adds only the passed runs beyond those of earlier nights with the same seed.
std::uint64_t runs_without_news(std::span<const NightTotals> nights, const std::vector<Trend>& trends) {
  const std::uint64_t newest = trends.empty() ? 0 : std::ranges::max(trends, {}, &Trend::first_run).first_run;
  std::map<std::uint64_t, std::uint64_t> passed;
  std::uint64_t runs = 0;
  for (const NightTotals& night : nights) {
    if (night.record->conditions != nights.back().record->conditions) continue;
    std::uint64_t& of_seed = passed[night.record->identity.seed];
    const std::uint64_t added = night.total.passed - std::min(night.total.passed, of_seed);
    of_seed += added;
    const std::uint64_t before_news =
        std::min(newest - std::min(newest, night.runs_before), night.total.runs);
    if (added > 0 && before_news < night.total.runs)
      runs +=
          added - static_cast<std::uint64_t>(static_cast<double>(added) * static_cast<double>(before_news) /
                                             static_cast<double>(night.total.runs));
  }
  return runs;
}

}  // namespace

std::size_t Nights::add(Night night) {
  for (std::size_t i = all.size(); i-- > 0;) {
    if (is_in_old_night(night.record, all[i].record)) return i;
    if (!is_same_night(all[i], night)) continue;
    join(night.record, all[i].record);
    all[i] = {std::move(night.record), all[i].record.missing().empty() ? all[i].date : night.date,
              std::max(all[i].label, night.label)};
    return i;
  }
  all.push_back(std::move(night));
  return all.size() - 1;
}

void Nights::forget_details() {
  std::map<std::string, std::set<CoverageItem>> later_reproducers;
  for (auto night = all.rbegin(); night != all.rend(); ++night) {
    SearchRecord& record = night->record;
    const auto [later, is_last] = later_reproducers.try_emplace(history_of(record.identity.program));
    std::set<CoverageItem>& explained = later->second;
    if (!is_last && record.missing().empty()) {
      std::erase_if(record.examples, [&](const auto& each) { return explained.contains(each.first); });
      record.wanted.clear();
      for (auto& [name, test] : record.tests) {
        test.text = test.brief = "";
        for (auto& [item, occurrences] : test.counts.bugs) occurrences.text = "";
      }
    }
    for (const auto& [item, example] : record.examples) explained.insert(item);
  }
}

std::string_view Trend::word() const {
  return is == Status::fresh ? "new" : is == Status::seen_again ? "seen again" : "not seen";
}

std::string history_of(const std::string& program) {
  std::vector<std::string> files;
  for (const scenario::PrintedWord& each : scenario::printed_words(program)) {
    const std::string& word = each.text;
    const std::filesystem::path path = word;
    const std::string ending = path.extension().string();
    const bool is_setting = word.starts_with('-') || word.find('=') < word.find('/');
    const bool has_ending = ending.size() > 1 && std::isalpha(static_cast<unsigned char>(ending[1])) != 0;
    if (!is_setting && (files.empty() || has_ending)) files.push_back(path.filename().string());
  }
  return fmt::format("{}", fmt::join(files, " "));
}

std::vector<NightHistory> histories_of(const Nights& nights) {
  std::map<std::string, std::vector<NightTotals>> by_name;
  for (std::size_t i = 0; i < nights.all.size(); ++i) {
    std::vector<NightTotals>& own = by_name[history_of(nights.all[i].record.identity.program)];
    own.push_back({.index = i,
                   .record = &nights.all[i].record,
                   .runs_before = own.empty() ? 0 : own.back().runs_before + own.back().total.runs});
  }
  std::vector<NightHistory> histories;
  std::map<std::string, std::uint64_t> first_nights;
  for (const auto& [name, own] : by_name) {
    NightHistory& history = histories.emplace_back(NightHistory{.name = name, .trends = trends_in(own)});
    for (const NightTotals& night : own) {
      history.nights.push_back(night.index);
      history.runs += night.total.runs;
      for (const auto& [item, count] : night.total.counts) history.counts[item] += count;
    }
    history.runs_without_news = runs_without_news(own, history.trends);
    for (const Trend& trend : history.trends) {
      std::uint64_t& first = first_nights.try_emplace(trend.key, trend.first_night).first->second;
      first = std::min(first, trend.first_night);
    }
  }
  for (NightHistory& history : histories)
    for (Trend& trend : history.trends)
      if (trend.first_night > first_nights.at(trend.key)) trend.key += '\n' + history.name;
  std::ranges::sort(histories, std::greater(), [](const NightHistory& each) { return each.nights.back(); });
  return histories;
}

}  // namespace hearsay::record
