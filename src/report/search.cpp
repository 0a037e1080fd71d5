#include "report/search.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <exception>
#include <nlohmann/json.hpp>
#include <set>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "base/shard.hpp"
#include "report/result_object.hpp"

namespace hearsay::report {
namespace {

using SearchJson = nlohmann::ordered_json;
using SearchRow = Tried::Row;

constexpr std::string_view kSchemaOfSearch = "hearsay/search/1";
constexpr std::string_view kRowOfSearch = "search";

/// The place of a word in a list of words. Throws InputError.
template <typename Words>
std::size_t place_in(const Words& words, const SearchJson& word) {
  const auto found = std::ranges::find(words, word.get<std::string>());
  if (found == words.end()) throw InputError("it has an unknown result");
  return static_cast<std::size_t>(found - words.begin());
}

/// Reads what `to_json` writes for a Tried.
Tried tried_in(const SearchJson& json) {
  using verdict::Verdict;
  constexpr std::array<std::string_view, 3> kVerdictWords = {"pass", "fail", "inconclusive"};
  constexpr std::array kVerdicts = {Verdict::pass, Verdict::fail, Verdict::inconclusive};
  constexpr std::array<std::string_view, 4> kEnds = {"passed", "failed", "untested", "warning"};
  Tried tried = {"try", json.at("program").get<std::string>()};
  json.at("seed").get_to(tried.seed);
  json.at("runs").get_to(tried.runs);
  tried.verdict = kVerdicts.at(place_in(kVerdictWords, json.at("verdict")));
  for (const SearchJson& row : json.at("rows"))
    tried.rows.push_back({static_cast<SearchRow::End>(place_in(kEnds, row.at("result"))),
                          row.at("name").get<std::string>(), row.at("text").get<std::string>()});
  if (tried.verdict != Verdict::fail) return tried;
  const SearchJson& failure = json.at("failure");
  failure.at("kind").get_to(tried.kind);
  failure.at("thresholds").get_to(tried.thresholds);
  failure.at("story").get_to(tried.story);
  failure.at("log").get_to(tried.log);
  failure.at("repeat").get_to(tried.repeat);
  return tried;
}

Search search_in(const SearchJson& json) {
  if (json.at("schema").get<std::string>() != kSchemaOfSearch)
    throw InputError(fmt::format("its schema is not {}", kSchemaOfSearch));
  const auto shard_of = [&](const SearchJson& number) {
    const auto shard =
        parse_shard(fmt::format("{}/{}", number.get<std::int64_t>(), json.at("shards").get<std::int64_t>()));
    if (!shard) throw InputError("it has an impossible shard");
    return *shard;
  };
  Search search = {json.at("program").get<std::string>(), json.at("options").get<std::string>(),
                   json.at("seed").get<std::uint64_t>(), json.at("maker").get<std::string>(),
                   shard_of(1).count};
  for (const SearchJson& each : json.at("parts")) {
    SearchPart& part = search.parts[shard_of(each.at("shard")).number];
    each.at("rounds").get_to(part.rounds);
    each.at("survived").get_to(part.survived);
    part.spent = std::max<Duration>(0, each.at("spent_us").get<Duration>());
    each.at("scenario").get_to(part.scenario);
    part.is_finished = !each.at("result").is_null();
    if (part.is_finished) part.tried = tried_in(each.at("result"));
  }
  return search;
}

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

std::vector<const SearchPart*> Search::failures() const {
  std::vector<const SearchPart*> first;
  std::set<std::string> kinds;
  for (const auto& [shard, part] : parts)
    if (part.tried.verdict == verdict::Verdict::fail && kinds.insert(part.tried.kind).second)
      first.push_back(&part);
  return first;
}

// Each shard runs the same fixed scenarios. So their rows count once.
Tried Search::merged() const {
  const std::vector<const SearchPart*> failed = failures();
  Tried all = failed.empty() ? Tried{"try", program, seed} : failed.front()->tried;
  all.rows.clear();
  all.runs = 0;
  std::set<std::pair<std::string, SearchRow::End>> seen;
  std::uint64_t survived = 0;
  bool has_passed = false;
  for (const auto& [shard, part] : parts) {
    survived += part.survived;
    if (!part.is_finished) continue;
    all.runs += part.tried.runs;
    has_passed = has_passed || part.tried.verdict == verdict::Verdict::pass;
    const auto seen_before = seen;
    for (const SearchRow& row : part.tried.rows) {
      if (row.end == SearchRow::End::failed || seen_before.contains({row.name, row.end})) continue;
      seen.emplace(row.name, row.end);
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
  for (const SearchPart* part : failed) {
    const auto row = std::ranges::find(part->tried.rows, SearchRow::End::failed, &SearchRow::end);
    if (row == part->tried.rows.end()) continue;
    all.rows.push_back(*row);
    if (part != failed.front()) all.rows.back().text += kBeforeRepeat + part->tried.repeat;
  }
  if (failed.empty() && (!has_passed || !lacking.empty())) all.verdict = verdict::Verdict::inconclusive;
  return all;
}

std::string to_json(const Search& search) {
  SearchJson parts = SearchJson::array();
  for (const auto& [shard, part] : search.parts)
    parts.push_back({{"shard", shard},
                     {"rounds", part.rounds},
                     {"survived", part.survived},
                     {"spent_us", part.spent},
                     {"result", part.is_finished ? SearchJson::parse(to_json(part.tried)) : SearchJson()},
                     {"scenario", part.scenario}});
  return json_text({{"schema", kSchemaOfSearch},
                    {"program", search.program},
                    {"options", search.options},
                    {"seed", search.seed},
                    {"maker", search.maker},
                    {"shards", search.shards},
                    {"parts", parts}});
}

Search parse_search(const std::string& json, const std::string& file) {
  const auto refusal = [&](const std::exception& error) {
    return InputError(fmt::format("{}: is not a part of a search, or is damaged: {}", file, error.what()));
  };
  const auto is_shallow = [](int depth, SearchJson::parse_event_t, SearchJson&) {
    constexpr int kMostDepth = 16;
    if (depth > kMostDepth) throw InputError("it is nested too deeply");
    return true;
  };
  try {
    return search_in(SearchJson::parse(json, is_shallow));
  } catch (const SearchJson::exception& error) {
    throw refusal(error);
  } catch (const InputError& error) {
    throw refusal(error);
  }
}

}  // namespace hearsay::report
