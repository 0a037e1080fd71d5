// The file of a search on many machines.

#include <fmt/format.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/errors.hpp"
#include "base/shard.hpp"
#include "results/report/read_json.hpp"
#include "results/report/result_object.hpp"
#include "results/report/search.hpp"

namespace hearsay::report {
namespace {

using SearchJson = nlohmann::ordered_json;

constexpr std::array<std::string_view, 3> kSchemasOfSearch = {"hearsay/search/1", "hearsay/search/2",
                                                              "hearsay/search/3"};

/// The place of a word in a list of words. Throws InputError.
template <typename Words>
std::size_t place_in(const Words& words, const SearchJson& word) {
  const auto found = std::ranges::find(words, word.get<std::string>());
  if (found == words.end()) throw InputError("it has an unknown result");
  return static_cast<std::size_t>(found - words.begin());
}

std::string text_or_empty(const SearchJson& object, const char* key) {
  return object.contains(key) && !object.at(key).is_null() ? object.at(key).get<std::string>() : "";
}

Tried::Failure failure_in(const SearchJson& json) {
  Tried::Failure failure = {
      text_or_empty(json, "signature"), json.at("kind").get<std::string>(),    text_or_empty(json, "row"),
      text_or_empty(json, "text"),      json.value("count", std::uint64_t{1}), text_or_empty(json, "known")};
  json.at("thresholds").get_to(failure.thresholds);
  json.at("story").get_to(failure.story);
  json.at("log").get_to(failure.log);
  json.at("repeat").get_to(failure.repeat);
  failure.folder = text_or_empty(json, "folder");
  failure.scenario = text_or_empty(json, "scenario");
  return failure;
}

Tried::Coverage coverage_in(const SearchJson& json) {
  Tried::Coverage coverage;

  json.at("checks").get_to(coverage.checks);
  json.at("undecided").get_to(coverage.undecided);
  for (const SearchJson& gap : json.at("not_tested"))
    coverage.gaps.push_back({gap.at("what").get<std::string>(), gap.at("needs").get<std::string>()});
  return coverage;
}

/// Reads what `to_json` writes for a Tried. The first schema has one failure, whose kind is its signature.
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
    tried.rows.push_back({static_cast<Tried::Row::End>(place_in(kEnds, row.at("result"))),
                          row.at("name").get<std::string>(), row.at("text").get<std::string>(),
                          text_or_empty(row, "signature"),
                          row.contains("brief") ? text_or_empty(row, "brief") : text_or_empty(row, "text"),
                          text_or_empty(row, "scenario"), text_or_empty(row, "repeat")});
  if (!json.value("coverage", SearchJson()).is_null()) tried.coverage = coverage_in(json.at("coverage"));
  if (json.contains("tested")) {
    tried.tested = {json.at("tested").at("faults"), json.at("tested").at("actions"),
                    json.at("tested").at("checks")};
    json.at("first_runs").get_to(tried.first_runs);
  }
  if (json.contains("failures")) {
    for (const SearchJson& failure : json.at("failures")) tried.failures.push_back(failure_in(failure));
    json.at("warnings").get_to(tried.warnings);
  } else if (tried.verdict == Verdict::fail) {
    Tried::Failure& failure = tried.failures.emplace_back(failure_in(json.at("failure")));
    failure.signature = failure.kind;
    if (const auto row = std::ranges::find(tried.rows, Tried::Row::End::failed, &Tried::Row::end);
        row != tried.rows.end()) {
      row->signature = failure.signature;
      failure.row = row->name;
      failure.text = row->text;
    }
  }
  return tried;
}

/// What `try --json` writes is a search of one shard.
Search whole_search_in(const SearchJson& json) {
  const Tried tried = tried_in(json);
  return {tried.program,
          text_or_empty(json, "options"),
          tried.seed,
          text_or_empty(json, "build"),
          1,
          {{1, {.is_finished = true, .tried = tried}}}};
}

Search search_in(const SearchJson& json) {
  const auto schema = json.at("schema").get<std::string>();
  if (schema == "hearsay/try/1") return whole_search_in(json);
  if (std::ranges::count(kSchemasOfSearch, schema) == 0)
    throw InputError(fmt::format("its schema is not {}", kSchemasOfSearch.back()));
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

    part.is_finished = !each.at("result").is_null();
    if (part.is_finished || schema == kSchemasOfSearch.back())
      part.tried = tried_in(each.at(part.is_finished ? "result" : "so_far"));
    else
      part.tried.runs = part.survived;
    for (std::size_t i = 0; i < part.tried.failures.size(); ++i)
      (schema == kSchemasOfSearch.front() ? each.at("scenario") : each.at("scenarios").at(i))
          .get_to(part.tried.failures[i].scenario);
  }
  return search;
}

}  // namespace

std::string to_json(const Search& search) {
  SearchJson parts = SearchJson::array();
  for (const auto& [shard, part] : search.parts) {
    std::vector<std::string> scenarios;
    scenarios.reserve(part.tried.failures.size());
    for (const Tried::Failure& failure : part.tried.failures) scenarios.push_back(failure.scenario);
    const Tried::Failure* const first = part.tried.first_new();
    const SearchJson result = SearchJson::parse(to_json(part.tried));
    parts.push_back({{"shard", shard},
                     {"rounds", part.rounds},
                     {"survived", part.survived},
                     {"spent_us", part.spent},
                     {"result", part.is_finished ? result : SearchJson()},
                     {"so_far", part.is_finished ? SearchJson() : result},
                     {"scenario", first == nullptr ? "" : first->scenario},
                     {"scenarios", scenarios}});
  }
  return json_text({{"schema", kSchemasOfSearch.back()},
                    {"program", search.program},
                    {"options", search.options},
                    {"seed", search.seed},
                    {"maker", search.maker},
                    {"shards", search.shards},
                    {"parts", parts}});
}

Search parse_search(const std::string& json, const std::string& file) {
  return read_json(json, file + ": is not a part of a search", search_in);
}

}  // namespace hearsay::report
