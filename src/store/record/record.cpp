#include "store/record/record.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/secrets.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <xxhash.h>

#include <algorithm>
#include <ranges>
#include <tuple>
#include <utility>

namespace hearsay::record {
namespace {

using Combine = std::uint64_t (*)(std::uint64_t own, std::uint64_t other);

std::uint64_t sum_of(std::uint64_t own, std::uint64_t other) { return own + other; }
std::uint64_t greater_of(std::uint64_t own, std::uint64_t other) { return std::max(own, other); }

/// Merges the map `other` into `own`. For a key that is in both, calls `both` with the two values.
template <typename Map, typename Both>
void unite(Map& own, const Map& other, Both both) {
  for (const auto& [key, value] : other)
    if (const auto [same, is_new] = own.try_emplace(key, value); !is_new) both(same->second, value);
}

template <typename Number>
void raise(Number& own, const Number& other) {
  own = std::max(own, other);
}

void combine(SearchReach& own, const SearchReach& other, Combine counts) {
  own.min_nodes = std::min(own.min_nodes, other.min_nodes);
  raise(own.max_nodes, other.max_nodes);
  raise(own.max_writes, other.max_writes);
  raise(own.longest_fault, other.longest_fault);
  for (const auto count : {&SearchReach::steps, &SearchReach::steps_that_hit, &SearchReach::runs_with_losses})
    own.*count = counts(own.*count, other.*count);
  std::tie(own.agreed_within, own.agreed_after) = std::max(
      std::pair(own.agreed_within, own.agreed_after), std::pair(other.agreed_within, other.agreed_after));
  unite(own.longest_waits, other.longest_waits, raise<Duration>);
}

void combine(RunCounts& own, const RunCounts& other, Combine counts) {
  for (const auto count :
       {&RunCounts::runs, &RunCounts::passed, &RunCounts::clean, &RunCounts::unevaluated, &RunCounts::fallen})
    own.*count = counts(own.*count, other.*count);
  unite(own.counts, other.counts, [&](std::uint64_t& one, std::uint64_t two) { one = counts(one, two); });
  unite(own.bugs, other.bugs, [&](Occurrences& one, const Occurrences& two) {
    const Occurrences& first = std::tie(two.at, two.place) < std::tie(one.at, one.place) ? two : one;
    one = {counts(one.runs, two.runs),
           first.at,
           first.place,
           one.is_headline || two.is_headline,
           first.text,
           std::min(one.drawn_before, two.drawn_before),
           first.brief};
  });
  if (own.reach && other.reach) combine(*own.reach, *other.reach, counts);
  if (!own.reach) own.reach = other.reach;
}

void join_part(ShardRecord& own, const ShardRecord& other) {
  own.is_finished |= other.is_finished;
  own.has_stopped |= other.has_stopped;
  for (const auto count : {&ShardRecord::rounds, &ShardRecord::work, &ShardRecord::all_runs})
    raise(own.*count, other.*count);
  raise(own.spent, other.spent);
  combine(own.generated, other.generated, greater_of);
  unite(own.found, other.found, raise<std::uint64_t>);
}

/// Replaces `own` with `other` if that is the more informative example of the signature. Having a timeline,
/// as shrunk runs do, counts most. A fixed test is preferred to a generated run.
void join_reproducer(Reproducer& own, const Reproducer& other) {
  const auto rank_of = [](const Reproducer& each) {
    return std::tuple(each.timeline.empty(), each.same_as.empty(), each.test == kGenerated,
                      each.scenario.empty(), each.shard, each.log.empty());
  };
  if (rank_of(other) < rank_of(own)) own = other;
}

/// Whether two strings of command-line options are equal, apart from whether a value is written out or as a
/// reference to a secret. Release 0.10 also saved some ordinary settings as such references.
bool are_same_options(const std::string& one, const std::string& other) {
  return std::ranges::equal(scenario::printed_words(one), scenario::printed_words(other),
                            scenario::differ_only_in_secrets, &scenario::PrintedWord::text,
                            &scenario::PrintedWord::text);
}

}  // namespace

std::optional<std::string> SearchIdentity::difference(const SearchIdentity& other) const {
  const std::string ours = scenario::concealed_options(options);
  const std::string theirs = scenario::concealed_options(other.options);
  if (other.program != program || !are_same_options(ours, theirs))
    return fmt::format("it is of `try{} {}`, not of `try{} {}`", theirs, other.program, ours, program);
  if (other.shards != shards) return fmt::format("its search has {} shards, not {}", other.shards, shards);
  if (other.maker != maker) return fmt::format("it was made by {}, not by {}", other.maker, maker);
  if (const std::optional<std::string> file = differing_file(build, other.build))
    return "its nodes had another " + *file;
  return std::nullopt;
}

/// The checksum covers only the files' contents, since the program's directory may change from night to
/// night.
std::string SearchIdentity::maker_and_build() const {
  if (build.empty()) return maker;
  const std::string hashes =
      fmt::format("{}", fmt::join(std::ranges::to<std::set>(std::views::values(build)), ""));
  return fmt::format("{} with the program {:012x}", maker, XXH3_64bits(hashes.data(), hashes.size()) >> 16);
}

bool SearchRecord::has_finished(std::uint32_t shard) const {
  return parts.contains(shard) && parts.at(shard).is_finished;
}

std::vector<std::uint32_t> SearchRecord::missing() const {
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t shard = 1; shard <= identity.shards; ++shard)
    if (!has_finished(shard)) numbers.push_back(shard);
  return numbers;
}

RunCounts SearchRecord::generated() const {
  RunCounts all;
  for (const auto& [shard, part] : parts) add(all, part.generated);
  return all;
}

/// Shards run in parallel, so run n of one shard corresponds to about run (n * number of shards) of the whole
/// search.
std::uint64_t SearchRecord::first_run(const CoverageItem& bug, const RunCounts& generated,
                                      const RunCounts& total) const {
  const std::uint64_t at = total.bugs.at(bug).at;
  const auto drawn = generated.bugs.find(bug);
  if (drawn == generated.bugs.end() || drawn->second.at != at) return std::min(at, total.runs);
  const std::uint64_t of_one_shard =
      total.runs - generated.runs + generated.runs / std::max<std::size_t>(parts.size(), 1);
  return std::min(at * total.runs / std::max<std::uint64_t>(of_one_shard, 1), total.runs);
}

RunCounts SearchRecord::total() const {
  RunCounts all = generated();
  for (const auto& [name, test] : tests) add(all, test.counts);
  return all;
}

void SearchRecord::rename_failure(const std::string& from, const std::string& to) {
  const CoverageItem before = {CoverageItem::Category::failure, from};
  const CoverageItem after = {CoverageItem::Category::failure, to};
  const auto rename_in = [&](RunCounts& counts) {
    if (auto found = counts.bugs.extract(before)) add(counts, {.bugs = {{after, std::move(found.mapped())}}});
  };
  for (auto& [name, test] : tests) rename_in(test.counts);
  for (auto& [shard, part] : parts) rename_in(part.generated);
  if (auto example = examples.extract(before)) {
    example.mapped().signature = to;
    examples.try_emplace(after, std::move(example.mapped()));
  }
}

void SearchRecord::count_own_runs() {
  const RunCounts all = total();
  ShardRecord& part = parts.begin()->second;
  part.all_runs = all.runs;
  part.found.clear();
  for (const auto& [item, occurrences] : all.bugs) part.found[item.name] += occurrences.runs;
}

void add(RunCounts& own, const RunCounts& other) { combine(own, other, sum_of); }

void join(TestRecord& own, const TestRecord& other) {
  TestRecord joined = own.end < other.end ? other : own;
  if (own.end != TestRecord::End::not_run && other.end != TestRecord::End::not_run)
    joined.at = std::min(own.at, other.at);
  joined.place = std::max(own.place, other.place);
  joined.counts = own.counts;
  combine(joined.counts, other.counts, greater_of);
  own = std::move(joined);
}

void join(SearchGoal& own, const SearchGoal& other) {
  if (own.needs.empty()) own.needs = other.needs;
}

void join(SearchRecord& own, const SearchRecord& other) {
  own.identity.build.insert_range(other.identity.build);
  raise(own.conditions, other.conditions);
  raise(own.pairs, other.pairs);
  unite(own.tests, other.tests, [](TestRecord& one, const TestRecord& two) { join(one, two); });
  unite(own.parts, other.parts, join_part);
  unite(own.wanted, other.wanted, [](SearchGoal& one, const SearchGoal& two) { join(one, two); });
  unite(own.examples, other.examples, join_reproducer);
}

}  // namespace hearsay::record
