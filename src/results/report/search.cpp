#include "results/report/search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/shard.hpp"

namespace hearsay::report {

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
  const auto progress_of = [](const SearchPart& part) {
    return std::tuple(part.is_finished, part.rounds, part.tried.failures.size());
  };
  bool has_news = false;
  for (const auto& [shard, part] : other.parts) {
    SearchPart& own = parts[shard];
    if (own.is_finished || std::pair(progress_of(part), part.spent) <= std::pair(progress_of(own), own.spent))
      continue;
    has_news |= progress_of(part) > progress_of(own);
    own = part;
  }
  return has_news;
}

// Each shard runs the same fixed scenarios. So their rows count once.
namespace {

/// That no run showed something holds only if each part says so.
void drop_what_a_part_disproves(Tried& all, const Search& search) {
  const auto is_disproved = [&](const Tried::Row& row) {
    return is_about_all_runs(row.signature) && std::ranges::any_of(search.parts, [&](const auto& part) {
             return std::ranges::count(part.second.tried.rows, row.text, &Tried::Row::text) == 0;
           });
  };
  std::erase_if(all.rows, is_disproved);
  for (const std::string_view name : {kUnusedEntry, kNeverHeld}) {
    const std::string signature(name);
    if (const auto left = std::ranges::count(all.rows, signature, &Tried::Row::signature); left > 0) {
      all.warnings[signature] = static_cast<std::uint64_t>(left);
    } else {
      all.warnings.erase(signature);
      all.first_runs.erase(signature);
    }
  }
}

}  // namespace

Tried Search::merged() const {
  Tried all = {"try", program, seed};
  std::set<std::pair<std::string, Tried::Row::End>> seen;
  std::uint64_t survived = 0;
  bool has_passed = false;
  for (const auto& [shard, part] : parts) {
    survived += part.survived;
    all.add(part.tried);
    has_passed |= part.is_finished && part.tried.verdict == verdict::Verdict::pass;

    const auto seen_before = seen;
    for (const Tried::Row& row : part.tried.rows) {
      if (row.end == Tried::Row::End::failed || seen_before.contains({row.name + row.signature, row.end}))
        continue;
      seen.emplace(row.name + row.signature, row.end);
      if (row.name != kRowOfSearch || row.end == Tried::Row::End::warning) all.rows.push_back(row);
    }
  }
  all.options = options;
  all.build = maker;
  for (const auto& [shard, part] : parts) {  // shards run side by side
    all.spent = std::max(all.spent, part.spent);
    for (const auto& [signature, run] : part.tried.first_runs)
      all.first_runs[signature] =
          std::min(all.first_runs[signature], run * all.runs / std::max<std::uint64_t>(part.tried.runs, 1));
  }
  drop_what_a_part_disproves(all, *this);
  const std::vector<std::uint32_t> lacking = missing();
  if (survived > 0) {
    const std::string text = fmt::format("{} runs passed in {} of {} shards", survived, parts.size(), shards);
    all.rows.push_back({Tried::Row::End::passed, std::string(kRowOfSearch), text, "", text});
  }
  if (!lacking.empty()) {
    const std::string which =
        fmt::format("part{} {} of {}", lacking.size() > 1 ? "s" : "", as_ranges(lacking), shards);
    all.rows.push_back(
        {Tried::Row::End::untested, std::string(kRowOfSearch), "missing or unfinished: " + which});
    all.unfinished = which;
  }
  for (const Tried::Failure& failure : all.failures)
    if (failure.is_new())
      all.rows.push_back({Tried::Row::End::failed, failure.row, failure.text, failure.signature});
  if (!has_passed || !lacking.empty()) all.verdict = verdict::Verdict::inconclusive;
  if (all.first_new() != nullptr) all.verdict = verdict::Verdict::fail;
  return all;
}

}  // namespace hearsay::report
