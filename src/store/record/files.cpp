#include "store/record/files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>
#include <limits>
#include <utility>

#include "base/errors.hpp"
#include "base/shard.hpp"
#include "base/unicode.hpp"
#include "store/record/fields.hpp"
#include "store/record/old_formats.hpp"

namespace hearsay::record {

template <>
struct Declared<Item::Of> {
  static constexpr std::array<std::string_view, 15> kWords = {
      "failure", "known", "warning",   "fault",    "action", "check",    "role",  "knob",
      "feature", "entry", "assertion", "survived", "pair",   "evidence", "caveat"};
};

template <>
struct Declared<Example::Urgency> {
  static constexpr std::array<std::string_view, 3> kWords = {"broken", "usual", "expected"};
};

template <>
struct Declared<Test::End> {
  static constexpr std::array<std::string_view, 5> kWords = {"not run", "untested", "undecided", "passed",
                                                             "flawed"};
};

template <>
struct Declared<Sighting> {
  static constexpr std::tuple kFields = {Field{"runs", &Sighting::runs},
                                         Field{"at", &Sighting::at},
                                         Field{"place", &Sighting::place},
                                         Field{"headline", &Sighting::is_headline},
                                         Field{"text", &Sighting::text},
                                         Field{"drawn_before", &Sighting::drawn_before},
                                         Field{"brief", &Sighting::brief}.optional()};
};

template <>
struct Declared<Reach> {
  static constexpr std::tuple kFields = {
      Field{"least_nodes", &Reach::least_nodes},        Field{"most_nodes", &Reach::most_nodes},
      Field{"most_writes", &Reach::most_writes},        Field{"steps", &Reach::steps},
      Field{"steps_that_hit", &Reach::steps_that_hit},  Field{"runs_with_losses", &Reach::runs_with_losses},
      Field{"longest_fault_us", &Reach::longest_fault}, Field{"agreed_after_us", &Reach::agreed_after},
      Field{"agreed_within_us", &Reach::agreed_within}, Field{"longest_waits_us", &Reach::longest_waits}};
};

template <>
struct Declared<Facts> {
  static constexpr std::tuple kFields = {Field{"runs", &Facts::runs},   Field{"passed", &Facts::passed},
                                         Field{"clean", &Facts::clean}, Field{"unjudged", &Facts::unjudged},
                                         Field{"bugs", &Facts::bugs},   Field{"counts", &Facts::counts},
                                         Field{"reach", &Facts::reach}, Field{"fallen", &Facts::fallen}};
};

template <>
struct Declared<Test> {
  static constexpr std::tuple kFields = {Field{"end", &Test::end},     Field{"text", &Test::text},
                                         Field{"brief", &Test::brief}, Field{"stands_for", &Test::stands_for},
                                         Field{"at", &Test::at},       Field{"place", &Test::place},
                                         Field{"facts", &Test::facts}};
};

template <>
struct Declared<Wanted> {
  static constexpr std::tuple kFields = {Field{"what", &Wanted::what}, Field{"needs", &Wanted::needs},
                                         Field{"place", &Wanted::place}, Field{"claim", &Wanted::is_claim}};
};

template <>
struct Declared<Example> {
  static constexpr std::tuple kFields = {Field{"signature", &Example::signature},
                                         Field{"kind", &Example::kind},
                                         Field{"test", &Example::test},
                                         Field{"text", &Example::text},
                                         Field{"known", &Example::why_known},
                                         Field{"thresholds", &Example::thresholds},
                                         Field{"story", &Example::story},
                                         Field{"log", &Example::log},
                                         Field{"folder", &Example::folder},
                                         Field{"repeat", &Example::repeat},
                                         Field{"scenario", &Example::scenario},
                                         Field{"shard", &Example::shard},
                                         Field{"check", &Example::check},
                                         Field{"may_shrink", &Example::may_shrink},
                                         Field{"same_as", &Example::same_as}.optional(),
                                         Field{"urgency", &Example::urgency}.optional(),
                                         Field{"names_a_symptom", &Example::names_a_symptom}.optional()};
};

template <>
struct Declared<Part> {
  static constexpr std::tuple kFields = {
      Field{"finished", &Part::is_finished}, Field{"stopped", &Part::has_stopped},
      Field{"rounds", &Part::rounds},        Field{"work", &Part::work},
      Field{"spent_us", &Part::spent},       Field{"generated", &Part::generated},
      Field{"all_runs", &Part::all_runs},    Field{"found", &Part::found}};
};

template <>
struct Declared<Identity> {
  static constexpr std::tuple kFields = {
      Field{"program", &Identity::program}, Field{"options", &Identity::options},
      Field{"seed", &Identity::seed, std::numeric_limits<std::uint64_t>::max()},
      Field{"maker", &Identity::maker}, Field{"shards", &Identity::shards, kMostShards}};
};

/// The identity and the parts stand beside these.
template <>
struct Declared<Record> {
  static constexpr std::tuple kFields = {Field{"conditions", &Record::conditions},
                                         Field{"tests", &Record::tests}, Field{"wanted", &Record::wanted},
                                         Field{"examples", &Record::examples},
                                         Field{"pairs", &Record::pairs}.optional()};
};

namespace {

constexpr std::string_view kSchemaOfSearch = "hearsay/search/5";
constexpr std::string_view kSchemaOfNights = "hearsay/nights/3";

/// Names of files and lines of logs may have invalid UTF-8, which is replaced.
std::string dumped(const Json& json, int indent) {
  return json.dump(indent, ' ', false, Json::error_handler_t::replace);
}

Record record_in(const Json& json) {
  auto record = value_in<Record>(json);
  record.identity = identity_in(json);
  for_each_in(json, "parts", [&](const Json& part) {
    record.parts[shard_in(part, record.identity)] = value_in<Part>(part);
  });
  return record;
}

Record search_in(const Json& json) {
  const auto schema = field_in<std::string>(json, "schema");
  if (schema == kSchemaOfSearch || schema == "hearsay/search/4") return record_in(json);
  if (schema == "hearsay/try/1")
    return json.contains("record") && !json["record"].is_null() ? record_in(json["record"])
                                                                : old_result_in(json);
  for (const int old : {1, 2, 3})
    if (schema == fmt::format("hearsay/search/{}", old)) return old_search_in(json, old);
  throw Damage(fmt::format("its schema is {}, not \"{}\"", shown(schema), kSchemaOfSearch));
}

Nights nights_in(const Json& json) {
  const auto schema = field_in<std::string>(json, "schema");
  Nights nights;
  if (schema == "hearsay/nights/1")
    nights = old_nights_in(json);
  else if (schema != kSchemaOfNights && schema != "hearsay/nights/2")
    throw Damage(fmt::format("its schema is {}, not \"{}\"", shown(schema), kSchemaOfNights));
  else
    for_each_in(json, "nights", [&](const Json& night) {
      nights.all.push_back(
          {record_in(night), field_in<std::int64_t>(night, "date"), field_in<std::string>(night, "label")});
    });
  if (nights.all.empty()) throw Damage("it has no night");
  return nights;
}

template <typename Read>
auto parsed(const std::string& text, const std::string& refusal, Read read) {
  const auto refused = [&](const std::string& why) {
    constexpr std::size_t kMostBytes = 300;
    return InputError(fmt::format("{}, or is damaged: {}", refusal, printable(why.substr(0, kMostBytes))));
  };
  if (const std::size_t last = text.find_last_not_of(" \t\r\n");
      last == std::string::npos || text[last] != '}')
    throw refused(
        fmt::format("it does not end with }}, so it may have been cut off after {} bytes", text.size()));
  try {
    return read(Json::parse(text));
  } catch (const Json::exception& error) {
    throw refused(error.what());
  } catch (const Damage& damage) {
    throw refused(damage.path + (damage.path.empty() ? "" : ": ") + damage.what());
  }
}

}  // namespace

std::string key_of(const Item& item) {
  return fmt::format("{} {}", Declared<Item::Of>::kWords.at(static_cast<std::size_t>(item.of)), item.name);
}

Item item_named(std::string_view key) {
  const std::size_t blank = std::min(key.find(' '), key.size());
  return {enum_named<Item::Of>(key.substr(0, blank)),
          std::string(key.substr(std::min(blank + 1, key.size())))};
}

Identity identity_in(const Json& json) {
  auto identity = value_in<Identity>(json);
  if (identity.shards == 0) throw Damage("it has no shard");
  return identity;
}

std::uint32_t shard_in(const Json& part, const Identity& identity) {
  const auto shard = field_in<std::uint32_t>(part, "shard", identity.shards);
  if (shard == 0) throw Damage("shards count from 1");
  return shard;
}

Json object_of(const Record& record) {
  Json json = written(record);
  json.update(written(record.identity));
  json["parts"] = Json::array();
  for (const auto& [shard, part] : record.parts) json["parts"].emplace_back(written(part))["shard"] = shard;
  return json;
}

std::string to_json(const Record& record) {
  Json json = object_of(record);
  json["schema"] = kSchemaOfSearch;
  return dumped(json, 2) + '\n';
}

/// Each night has a line of its own, so that a diff stays short.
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

Record parse_record(const std::string& json, const std::string& file) {
  return parsed(json, file + ": is not a part of a search", search_in);
}

Nights parse_nights(const std::string& json, const std::string& file) {
  return parsed(json, file + ": is not a file of nights", nights_in);
}

}  // namespace hearsay::record
