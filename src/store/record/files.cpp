#include "store/record/files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <limits>

#include "base/errors.hpp"
#include "base/shard.hpp"
#include "base/unicode.hpp"
#include "store/record/fields.hpp"
#include "store/record/old_formats.hpp"

namespace hearsay::record {

template <>
struct Declared<CoverageItem::Category> {
  static constexpr std::array<std::string_view, 15> kWords = {
      "failure", "known", "warning",   "fault",    "action", "check",    "role",  "knob",
      "feature", "entry", "assertion", "survived", "pair",   "evidence", "caveat"};
};

template <>
struct Declared<Reproducer::Urgency> {
  static constexpr std::array<std::string_view, 3> kWords = {"broken", "usual", "expected"};
};

template <>
struct Declared<TestRecord::End> {
  static constexpr std::array<std::string_view, 5> kWords = {"not run", "untested", "undecided", "passed",
                                                             "flawed"};
};

template <>
struct Declared<Occurrences> {
  static constexpr std::tuple kFields = {Field{"runs", &Occurrences::runs},
                                         Field{"at", &Occurrences::at},
                                         Field{"place", &Occurrences::place},
                                         Field{"headline", &Occurrences::is_headline},
                                         Field{"text", &Occurrences::text},
                                         Field{"drawn_before", &Occurrences::drawn_before},
                                         Field{"brief", &Occurrences::brief}.optional()};
};

template <>
struct Declared<SearchReach> {
  static constexpr std::tuple kFields = {Field{"least_nodes", &SearchReach::min_nodes},
                                         Field{"most_nodes", &SearchReach::max_nodes},
                                         Field{"most_writes", &SearchReach::max_writes},
                                         Field{"steps", &SearchReach::steps},
                                         Field{"steps_that_hit", &SearchReach::steps_that_hit},
                                         Field{"runs_with_losses", &SearchReach::runs_with_losses},
                                         Field{"longest_fault_us", &SearchReach::longest_fault},
                                         Field{"agreed_after_us", &SearchReach::agreed_after},
                                         Field{"agreed_within_us", &SearchReach::agreed_within},
                                         Field{"longest_waits_us", &SearchReach::longest_waits}};
};

template <>
struct Declared<RunCounts> {
  static constexpr std::tuple kFields = {
      Field{"runs", &RunCounts::runs},   Field{"passed", &RunCounts::passed},
      Field{"clean", &RunCounts::clean}, Field{"unjudged", &RunCounts::unevaluated},
      Field{"bugs", &RunCounts::bugs},   Field{"counts", &RunCounts::counts},
      Field{"reach", &RunCounts::reach}, Field{"fallen", &RunCounts::fallen}};
};

template <>
struct Declared<TestRecord> {
  static constexpr std::tuple kFields = {
      Field{"end", &TestRecord::end},     Field{"text", &TestRecord::text},
      Field{"brief", &TestRecord::brief}, Field{"stands_for", &TestRecord::stands_for},
      Field{"at", &TestRecord::at},       Field{"place", &TestRecord::place},
      Field{"facts", &TestRecord::counts}};
};

template <>
struct Declared<SearchGoal> {
  static constexpr std::tuple kFields = {Field{"what", &SearchGoal::what}, Field{"needs", &SearchGoal::needs},
                                         Field{"place", &SearchGoal::place},
                                         Field{"claim", &SearchGoal::is_claim}};
};

template <>
struct Declared<Reproducer> {
  static constexpr std::tuple kFields = {Field{"signature", &Reproducer::signature},
                                         Field{"kind", &Reproducer::kind},
                                         Field{"test", &Reproducer::test},
                                         Field{"text", &Reproducer::text},
                                         Field{"known", &Reproducer::why_known},
                                         Field{"thresholds", &Reproducer::thresholds},
                                         Field{"story", &Reproducer::timeline},
                                         Field{"log", &Reproducer::log},
                                         Field{"folder", &Reproducer::directory},
                                         Field{"repeat", &Reproducer::repeat},
                                         Field{"scenario", &Reproducer::scenario},
                                         Field{"shard", &Reproducer::shard},
                                         Field{"check", &Reproducer::check},
                                         Field{"may_shrink", &Reproducer::may_shrink},
                                         Field{"same_as", &Reproducer::same_as}.optional(),
                                         Field{"urgency", &Reproducer::urgency}.optional(),
                                         Field{"names_a_symptom", &Reproducer::names_a_symptom}.optional()};
};

template <>
struct Declared<ShardRecord> {
  static constexpr std::tuple kFields = {
      Field{"finished", &ShardRecord::is_finished}, Field{"stopped", &ShardRecord::has_stopped},
      Field{"rounds", &ShardRecord::rounds},        Field{"work", &ShardRecord::work},
      Field{"spent_us", &ShardRecord::spent},       Field{"generated", &ShardRecord::generated},
      Field{"all_runs", &ShardRecord::all_runs},    Field{"found", &ShardRecord::found}};
};

template <>
struct Declared<SearchIdentity> {
  static constexpr std::tuple kFields = {
      Field{"program", &SearchIdentity::program}, Field{"options", &SearchIdentity::options},
      Field{"seed", &SearchIdentity::seed, std::numeric_limits<std::uint64_t>::max()},
      Field{"maker", &SearchIdentity::maker}, Field{"shards", &SearchIdentity::shards, kMaxShards}};
};

/// `identity` and `parts` are not listed here: `object_of` and `record_in` handle them.
template <>
struct Declared<SearchRecord> {
  static constexpr std::tuple kFields = {
      Field{"conditions", &SearchRecord::conditions}, Field{"tests", &SearchRecord::tests},
      Field{"wanted", &SearchRecord::wanted}, Field{"examples", &SearchRecord::examples},
      Field{"pairs", &SearchRecord::pairs}.optional()};
};

namespace {

constexpr std::string_view kSchemaOfSearch = "hearsay/search/5";
constexpr std::string_view kSchemaOfNights = "hearsay/nights/3";

/// Serializes `json`, replacing invalid UTF-8, which file names and log lines may contain.
std::string dumped(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

SearchRecord record_in(const Json& json) {
  auto record = value_in<SearchRecord>(json);
  record.identity = identity_in(json);
  for_each_in(json, "parts", [&](const Json& part) {
    record.parts[shard_in(part, record.identity)] = value_in<ShardRecord>(part);
  });
  return record;
}

SearchRecord search_in(const Json& json) {
  const auto schema = field_in<std::string>(json, "schema");
  if (schema == kSchemaOfSearch || schema == "hearsay/search/4") return record_in(json);
  if (schema == "hearsay/try/1")
    return json.contains("record") && !json["record"].is_null() ? record_in(json["record"])
                                                                : old_result_in(json);
  for (const int old : {1, 2, 3})
    if (schema == fmt::format("hearsay/search/{}", old)) return old_search_in(json, old);
  throw DamagedRecord(fmt::format("its schema is {}, not \"{}\"", quoted_output(schema), kSchemaOfSearch));
}

Nights nights_in(const Json& json) {
  const auto schema = field_in<std::string>(json, "schema");
  Nights nights;
  if (schema == "hearsay/nights/1")
    nights = old_nights_in(json);
  else if (schema != kSchemaOfNights && schema != "hearsay/nights/2")
    throw DamagedRecord(fmt::format("its schema is {}, not \"{}\"", quoted_output(schema), kSchemaOfNights));
  else
    for_each_in(json, "nights", [&](const Json& night) {
      nights.all.push_back(
          {record_in(night), field_in<std::int64_t>(night, "date"), field_in<std::string>(night, "label")});
    });
  if (nights.all.empty()) throw DamagedRecord("it has no night");
  return nights;
}

template <typename Read>
auto parsed(const std::string& text, const std::string& refusal, Read read) {
  const auto refused = [&](const std::string& why) {
    constexpr std::size_t kMaxBytes = 300;
    return InputError(fmt::format("{}, or is damaged: {}", refusal, printable(why.substr(0, kMaxBytes))));
  };
  if (const std::size_t last = text.find_last_not_of(" \t\r\n");
      last == std::string::npos || text[last] != '}')
    throw refused(
        fmt::format("it does not end with }}, so it may have been cut off after {} bytes", text.size()));
  try {
    return read(Json::parse(text));
  } catch (const Json::exception& error) {
    throw refused(error.what());
  } catch (const DamagedRecord& damage) {
    throw refused(damage.path_and_cause());
  }
}

}  // namespace

std::string key_of(const CoverageItem& item) {
  return fmt::format("{} {}", Declared<CoverageItem::Category>::kWords.at(static_cast<std::size_t>(item.of)),
                     item.name);
}

CoverageItem item_named(std::string_view key) {
  const std::size_t blank = std::min(key.find(' '), key.size());
  return {enum_named<CoverageItem::Category>(key.substr(0, blank)),
          std::string(key.substr(std::min(blank + 1, key.size())))};
}

SearchIdentity identity_in(const Json& json) {
  auto identity = value_in<SearchIdentity>(json);
  if (identity.shards == 0) throw DamagedRecord("it has no shard");
  identity.build = take_build_trailer(identity.maker).value_or(BuildFiles());
  return identity;
}

std::uint32_t shard_in(const Json& part, const SearchIdentity& identity) {
  const auto shard = field_in<std::uint32_t>(part, "shard", identity.shards);
  if (shard == 0) throw DamagedRecord("shards count from 1");
  return shard;
}

Json object_of(const SearchRecord& record) {
  Json json = written(record);
  json.update(written(record.identity));
  if (!record.identity.build.empty())
    json["maker"] = record.identity.maker + build_trailer(record.identity.build);
  json["parts"] = Json::array();
  for (const auto& [shard, part] : record.parts) json["parts"].emplace_back(written(part))["shard"] = shard;
  return json;
}

std::string to_json(const SearchRecord& record) {
  Json json = object_of(record);
  json["schema"] = kSchemaOfSearch;
  return dumped(json, 2) + '\n';
}

/// Writes each night on one line, so that diffs stay short.
std::string to_json(const Nights& nights) {
  std::vector<std::string> lines;
  for (const Night& night : nights.all) {
    Json json = object_of(night.record);
    json.update({{"date", night.date}, {"label", night.label}});
    lines.push_back(dumped(json, -1));
  }
  return fmt::format("{{\"schema\": \"{}\",\n\"nights\": [\n{}\n]}}\n", kSchemaOfNights,
                     fmt::join(lines, ",\n"));
}

SearchRecord parse_record(const std::string& json, const std::string& file) {
  return parsed(json, file + ": is not a part of a search", search_in);
}

Nights parse_nights(const std::string& json, const std::string& file) {
  return parsed(json, file + ": is not a file of nights", nights_in);
}

}  // namespace hearsay::record
