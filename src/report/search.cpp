#include "report/search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "base/shard.hpp"

namespace hearsay::report {
namespace {

using SearchRow = Tried::Row;

constexpr std::string_view kRowOfSearch = "search";

}  // namespace

bool Search::has_finished(std::uint32_t shard) const {
  return parts.contains(shard) && parts.at(shard).is_finished;
}

std::vector<std::uint32_t> Search::missing() const {
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t shard = 1; shard <= shards; ++shard)
    if (!has_finished(shard)) numbers.push_back(shard);
  return numbers;
}

std::string Search::difference(const Search& other) const {
  if (other.program != program || other.options != options)
    return fmt::format("it is of `try{} {}`, not of `try{} {}`", other.options, other.program, options,
                       program);
  if (other.shards != shards) return fmt::format("its search has {} shards, not {}", other.shards, shards);
  if (other.maker != maker) return fmt::format("it was made by {}, not by {}", other.maker, maker);
  return "";
}

bool Search::take(const Search& other) {
  bool has_news = false;
  for (const auto& [shard, part] : other.parts) {
    const std::uint64_t rounds = parts.contains(shard) ? parts.at(shard).rounds : 0;
    if (has_finished(shard) || (!part.is_finished && part.rounds <= rounds)) continue;
    parts[shard] = part;
    has_news = true;
  }
  return has_news;
}

// Each shard runs the same fixed scenarios. So their rows count once.
Tried Search::merged() const {
  Tried all = {"try", program, seed};
  std::set<std::pair<std::string, SearchRow::End>> seen;
  std::uint64_t survived = 0;
  bool has_passed = false;
  for (const auto& [shard, part] : parts) {
    survived += part.survived;
    if (!part.is_finished) continue;
    all.runs += part.tried.runs;
    has_passed = has_passed || part.tried.verdict == verdict::Verdict::pass;
    for (const Tried::Failure& failure : part.tried.failures)
      if (const auto same = std::ranges::find(all.failures, failure.signature, &Tried::Failure::signature);
          same != all.failures.end())
        same->count += failure.count;
      else
        all.failures.push_back(failure);
    for (const auto& [signature, count] : part.tried.warnings) all.warnings[signature] += count;
    const auto seen_before = seen;
    for (const SearchRow& row : part.tried.rows) {
      if (row.end == SearchRow::End::failed || seen_before.contains({row.name + row.signature, row.end}))
        continue;
      seen.emplace(row.name + row.signature, row.end);
      if (row.name != kRowOfSearch || row.end == SearchRow::End::warning) all.rows.push_back(row);
    }
  }
  const std::vector<std::uint32_t> lacking = missing();
  if (survived > 0)
    all.rows.push_back({SearchRow::End::passed, std::string(kRowOfSearch),
                        fmt::format("{} runs passed in {} of {} shards", survived, parts.size(), shards)});
  if (!lacking.empty())
    all.rows.push_back({SearchRow::End::untested, std::string(kRowOfSearch),
                        fmt::format("missing or unfinished: part{} {} of {}", lacking.size() > 1 ? "s" : "",
                                    as_ranges(lacking), shards)});
  for (const Tried::Failure& failure : all.failures)
    if (failure.is_new())
      all.rows.push_back({SearchRow::End::failed, failure.row, failure.text, failure.signature});
  if (!has_passed || !lacking.empty()) all.verdict = verdict::Verdict::inconclusive;
  if (all.first_new() != nullptr) all.verdict = verdict::Verdict::fail;
  return all;
}

}  // namespace hearsay::report
