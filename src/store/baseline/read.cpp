#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/ids.hpp"
#include "base/read_file.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "store/baseline/baseline.hpp"
#include "store/baseline/first_schema.hpp"
#include "store/baseline/rows.hpp"
#include "store/record/fields.hpp"

namespace hearsay::baseline {
namespace {

namespace fs = std::filesystem;
using Json = nlohmann::json;
using record::allow_only, record::field_in, record::for_each_member, record::read_at, record::refuse_key;

constexpr int kDeepest = 16;

/// Returns the line and column of the byte with the 1-based position `byte` in `text`.
Location location(std::string_view text, const std::string& file, std::size_t byte) {
  const std::string_view before = text.substr(0, std::min(text.size(), byte == 0 ? 0 : byte - 1));
  const auto lines = std::count(before.begin(), before.end(), '\n');
  const std::size_t start = !before.contains('\n') ? 0 : before.rfind('\n') + 1;
  const auto column =
      std::count_if(before.begin() + static_cast<std::ptrdiff_t>(start), before.end(), starts_character);
  return {file, static_cast<unsigned>(lines + 1), static_cast<unsigned>(column + 1)};
}

/// Returns the JSON library's error message without its prefix (the error number and the position). The input
/// that the message quotes is shortened.
std::string reason(const Json::parse_error& error) {
  std::string_view what = error.what();
  const std::size_t colon = what.find(": ");
  if (colon != std::string_view::npos) what.remove_prefix(colon + 2);
  const std::size_t quoted = std::min(what.find('\''), what.size());
  return printable(what.substr(0, quoted)) + shortened(what.substr(quoted));
}

Json parse_json(std::string_view text, const std::string& file) {
  std::vector<std::set<std::string>> keys;  // The keys seen so far in each open object.
  // A parser callback that rejects duplicate keys and deep nesting.
  const auto see = [&](int depth, Json::parse_event_t event, Json& parsed) {
    if (depth > kDeepest) throw InputError(file + ": is not a baseline: values are nested too deep");
    if (event == Json::parse_event_t::object_start) keys.emplace_back();
    if (event == Json::parse_event_t::object_end) keys.pop_back();
    if (event != Json::parse_event_t::key) return true;
    const std::string& key = parsed.get_ref<const std::string&>();
    if (keys.back().insert(key).second) return true;
    throw InputError(fmt::format("{}: the key {} appears twice in one object", file, quote(key)));
  };
  try {
    return Json::parse(text, see);
  } catch (const Json::parse_error& error) {
    const bool is_merge = text.contains("<<<<<<< ");
    fail(location(text, file, error.byte),
         "is not valid JSON: " + (is_merge
                                      ? "it has merge conflict markers; keep one side, then run with --update"
                                      : reason(error)));
  } catch (const Json::out_of_range&) {
    fail({file}, "is not a baseline: it has a number that is too large");
  }
}

int schema_of(const Json& object) {
  const auto schema = field_in<std::string>(object, "schema");
  for (int known = 1; known <= kNewestSchema; ++known)
    if (schema == fmt::format("{}{}", kSchemaPrefix, known)) return known;
  const std::string number = schema.starts_with(kSchemaPrefix) ? schema.substr(kSchemaPrefix.size()) : "";
  if (!number.empty() && number[0] != '0' && number.find_first_not_of("0123456789") == std::string::npos)
    refuse_key(
        "schema",
        fmt::format("{} is of a newer release of Hearsay; this release reads up to \"{}\"; upgrade Hearsay",
                    quote(shortened(schema)), fmt::format("{}{}", kSchemaPrefix, kNewestSchema)));
  refuse_key("schema", fmt::format("must be \"{}{}\", not {}; measure again with --update into another file",
                                   kSchemaPrefix, kNewestSchema, quote(shortened(schema))));
}

/// Decides whether a block (the results of one scenario) of an earlier schema is still comparable, and
/// otherwise keeps its JSON in `entry.as_read`. Only blocks of simulated built-in nodes from schema 3 onwards
/// are comparable.
///
/// The key `gossip.like` selects a preset that imitates a real program. In earlier schemas, a block with it
/// also lists the key `gossip.protocol`, which is dropped here. If that key is missing, the block dates from
/// when the preset selected the protocol `swim`, so it is not comparable.
void note_earlier_schema(const Json& object, int schema, BaselineEntry& entry) {
  const bool is_simulated =
      entry.world != "live" && !object.contains("time") && !object.contains("acknowledged");
  const bool has_other_preset =
      entry.keys.contains("gossip.like") && entry.keys.erase("gossip.protocol") == 0;
  entry.has_other_method = schema < 3 || !is_simulated || has_other_preset;
  if (!entry.has_other_method) return;
  Json block = object;
  block["schema"] = fmt::format("{}{}", kSchemaPrefix, schema);
  entry.as_read = block.dump();
}

/// Releases up to 0.14 delayed each packet of an HTTP connection, and recorded no key `per` for such a fault.
/// Adds that key, so that a comparison shows whether the scenario still means the same.
void add_unit_of_http_delays(std::map<std::string, std::string>& keys) {
  for (const auto& [key, value] : std::map(keys)) {
    if (!key.starts_with("fault.") || !key.ends_with(".kind") || value != "delay") continue;
    const std::string fault = key.substr(0, key.rfind('.') + 1);
    if (const auto protocol = keys.find(fault + "protocol");
        protocol != keys.end() && (protocol->second == "http" || protocol->second == "any"))
      keys.try_emplace(fault + "per", "packet");
  }
}

/// Reads the results in one scenario's `object`. Each "row" here is a string with one number per run. `left`
/// is how many more numbers may be decoded from the file (see `kMaxNumbers`), and is decreased.
void read_rows(const Json& object, std::uint64_t runs, std::uint64_t& left, regression::Samples& samples) {
  const auto row = [&](const Json& line, bool may_have_gaps = false) {
    if (runs > left)
      throw record::DamagedRecord("it is one row too many: the baseline holds too many numbers");
    left -= runs;
    auto found = decoded(record::value_in<std::string>(line), runs, may_have_gaps);
    if (!found)
      throw record::DamagedRecord(
          fmt::format("must be {0} numbers, one for each run, such as \"{0}*20\"", runs));
    return *std::move(found);
  };
  const auto for_each_at = [&](const char* key, auto act) {
    read_at(object, key, [&](const Json& all) { for_each_member(all, act); });
  };
  const auto read_all = [&](const char* key, auto& all, bool may_have_gaps = false) {
    for_each_at(key,
                [&](const std::string& name, const Json& line) { all[name] = row(line, may_have_gaps); });
  };
  samples.committed = read_at(object, "committed", row);
  samples.learned = read_at(object, "learned", row);
  samples.reached = read_at(object, "reached", row);
  samples.sent = read_at(object, "sent", row);
  if (object.contains("acknowledged")) samples.acknowledged = read_at(object, "acknowledged", row);
  read_at(object, "latency", [](const Json& latency) { allow_only(latency, {"p50", "p90", "p99"}); });
  for_each_at("latency", [&](const std::string& name, const Json& pace) {
    allow_only(pace, {"time", "committed"});
    const Duration time = record::duration_in(field_in<std::string>(pace, "time"));
    samples.pace[name] = {time, read_at(pace, "committed", row)};
  });
  for_each_at("within", [&](const std::string& time, const Json& line) {
    samples.within[record::duration_in(time)] = row(line);
  });
  read_all("expected", samples.held_bounds);
  for (const char* key : {"members", "figures"})
    if (object.contains(key)) read_all(key, samples.named, true);
  if (object.contains("rates")) read_all("rates", samples.rates, true);
  if (object.contains("findings")) {
    read_all("findings", samples.findings.emplace());
    samples.slowest = read_at(object, "slowest", row);
  }
  if (!object.contains("signatures")) return;
  std::map<std::string, std::uint64_t>& counts = samples.signatures.emplace();
  for_each_at("signatures", [&](const std::string& signature, const Json& count) {
    counts[signature] = record::number_in(count, 1, runs);
  });
}

std::string one_of(const Json& object, const std::string& key, std::string_view one, std::string_view other) {
  auto text = field_in<std::string>(object, key);
  if (text != one && text != other)
    refuse_key(key, fmt::format("must be {}, not {}", listed({one, other}, "or"), quote(shortened(text))));
  return text;
}

BaselineEntry read_entry(const Json& object, int schema, std::uint64_t& numbers_left) {
  if (schema == 1)
    allow_only(object, {"schema", "program", "world", "commit", "nodes", "versions", "runs", "seed", "keys",
                        "unit", "first", "fresh"});
  else
    allow_only(object,
               {"schema",     "program",  "world",     "commit",  "nodes",   "versions", "runs",
                "seed",       "keys",     "committed", "learned", "reached", "sent",     "acknowledged",
                "latency",    "within",   "expected",  "sum",     "time",    "members",  "figures",
                "signatures", "findings", "slowest",   "clock",   "rates",   "about"});
  const auto number = [&](const char* key, std::uint64_t min = 0, std::uint64_t max = record::kAnyNumber) {
    return read_at(object, key, [&](const Json& json) { return record::number_in(json, min, max); });
  };
  BaselineEntry entry{.program = field_in<std::string>(object, "program"),
                      .world = field_in<std::string>(object, "world"),
                      .commit = one_of(object, "commit", "all", "alive"),
                      .keys = field_in<std::map<std::string, std::string>>(object, "keys")};
  add_unit_of_http_delays(entry.keys);
  if (object.contains("time")) entry.time = one_of(object, "time", "virtual", "real");
  entry.samples = {
      .seed = number("seed"),
      .nodes = static_cast<std::uint32_t>(number("nodes", 1, kMaxNodes)),
      .versions =
          number("versions", object.contains("members") || object.contains("figures") ? 0 : 1, kMaxVersions)};
  const std::uint64_t runs = number("runs", 1, kMaxRuns);
  if (schema == 1) {
    read_at(object, "first",
            [&](const Json& first) { read_first_schema(first, runs, numbers_left, entry.samples); });
    return entry;
  }
  read_rows(object, runs, numbers_left, entry.samples);
  const std::uint64_t sum = sum_of(entry.samples);
  if (number("sum") != sum)
    refuse_key(
        "sum",
        fmt::format(
            "does not match the numbers, whose sum is {}: delete the block of this scenario, and measure "
            "again with --update",
            sum));
  return entry;
}

}  // namespace

Baseline read_text(std::string_view text, const std::string& file) try {
  const Json json = parse_json(text, file);
  if (!json.contains("schema"))
    throw InputError(fmt::format("{}: is not a baseline: it has no \"schema\", which must be \"{}{}\"", file,
                                 kSchemaPrefix, kNewestSchema));
  const int schema_of_file = schema_of(json);
  allow_only(json, {"schema", "scenarios"});
  Baseline baseline;
  std::uint64_t numbers_left = kMaxNumbers;
  const auto add = [&](const std::string& name, const Json& block) {
    const int schema = block.contains("schema") ? schema_of(block) : schema_of_file;
    BaselineEntry entry = read_entry(block, schema, numbers_left);
    if (schema < kNewestSchema) note_earlier_schema(block, schema, entry);
    baseline.emplace(name, std::move(entry));
  };
  read_at(json, "scenarios", [&](const Json& scenarios) { for_each_member(scenarios, add); });
  return baseline;
} catch (const record::DamagedRecord& damage) {
  throw InputError(file + ": " + printable(damage.path_and_cause()));
}

Baseline read(const std::string& path) {
  std::error_code error;
  if (const std::optional<std::string> why = why_not_readable(path))
    fail({path}, fs::exists(path, error) || error ? *why : *why + "; --update writes it");
  if (fs::file_size(path, error) > kMaxBytes && !error)
    fail({path}, fmt::format("is larger than {} MiB", kMaxBytes >> 20));
  const std::string text = read_file(path, error, kMaxBytes);
  if (error) fail({path}, "cannot be read: " + error.message());
  return read_text(text, path);
}

}  // namespace hearsay::baseline
