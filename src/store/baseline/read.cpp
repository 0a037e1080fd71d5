#include <fmt/format.h>

#include <filesystem>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/ids.hpp"
#include "base/read_file.hpp"
#include "base/text.hpp"
#include "store/baseline/baseline.hpp"
#include "store/baseline/first_schema.hpp"
#include "store/baseline/json_object.hpp"
#include "store/baseline/rows.hpp"

namespace hearsay::baseline {
namespace {

namespace fs = std::filesystem;

int schema_of(const Object& object) {
  const std::string schema = object.text("schema");
  for (int known = 1; known <= kNewestSchema; ++known)
    if (schema == fmt::format("{}{}", kSchemaPrefix, known)) return known;
  const std::string number = schema.starts_with(kSchemaPrefix) ? schema.substr(kSchemaPrefix.size()) : "";
  if (!number.empty() && number[0] != '0' && number.find_first_not_of("0123456789") == std::string::npos)
    object.refuse(
        "schema",
        fmt::format("{} is of a newer release of Hearsay; this release reads up to \"{}\"; upgrade Hearsay",
                    quote(shortened(schema)), fmt::format("{}{}", kSchemaPrefix, kNewestSchema)));
  object.refuse("schema",
                fmt::format("must be \"{}{}\", not {}; measure again with --update into another file",
                            kSchemaPrefix, kNewestSchema, quote(shortened(schema))));
}

/// Simulated built-in nodes are measured alike since schema 3. In those schemas, the keys of a preset also
/// name its protocol, unless the preset still meant the protocol swim.
void note_earlier_schema(const Object& object, int schema, BaselineEntry& entry) {
  const bool is_simulated = entry.world != "live" && !object.has("time") && !object.has("acknowledged");
  const bool has_other_preset =
      entry.keys.contains("gossip.like") && entry.keys.erase("gossip.protocol") == 0;
  entry.has_other_method = schema < 3 || !is_simulated || has_other_preset;
  if (!entry.has_other_method) return;
  nlohmann::json block = object.json();
  block["schema"] = fmt::format("{}{}", kSchemaPrefix, schema);
  entry.as_read = block.dump();
}

/// Reads rows of one number a run.
class Rows {
 public:
  Rows(std::uint64_t runs, std::uint64_t& left) : runs_(runs), left_(left) {}

  regression::Samples::PerRun read(const Object& object, const std::string& key, bool may_have_gaps = false) {
    if (runs_ > left_) object.refuse(key, "is one row too many: the baseline holds too many numbers");
    left_ -= runs_;
    auto found = decoded(object.text(key), runs_, may_have_gaps);
    if (!found)
      object.refuse(key,
                    fmt::format("must be {} numbers, one for each run, such as \"{}*20\"", runs_, runs_));
    return *std::move(found);
  }

  /// Reads the row of each key of the object.
  void read_all(const Object& object, std::map<std::string, regression::Samples::PerRun>& all,
                bool may_have_gaps = false) {
    for (const std::string& key : object.keys()) all[key] = read(object, key, may_have_gaps);
  }

 private:
  std::uint64_t runs_;
  std::uint64_t& left_;  // numbers of the whole file
};

void read_rows(const Object& object, Rows rows, regression::Samples& samples) {
  samples.committed = rows.read(object, "committed");
  samples.learned = rows.read(object, "learned");
  samples.reached = rows.read(object, "reached");
  samples.sent = rows.read(object, "sent");
  if (object.has("acknowledged")) samples.acknowledged = rows.read(object, "acknowledged");
  const Object latency = object.object("latency");
  latency.allow({"p50", "p90", "p99"});
  for (const std::string& name : latency.keys()) {
    const Object pace = latency.object(name);
    pace.allow({"time", "committed"});
    samples.pace[name] = {latency.duration(pace.text("time"), name), rows.read(pace, "committed")};
  }
  const Object within = object.object("within");
  for (const std::string& time : within.keys())
    samples.within[within.duration(time, time)] = rows.read(within, time);
  rows.read_all(object.object("expected"), samples.held_bounds);
  for (const char* key : {"members", "figures"})
    if (object.has(key)) rows.read_all(object.object(key), samples.named, true);
  if (object.has("rates")) rows.read_all(object.object("rates"), samples.rates, true);
  if (object.has("findings")) {
    rows.read_all(object.object("findings"), samples.findings.emplace());
    samples.slowest = rows.read(object, "slowest");
  }
  if (!object.has("signatures")) return;
  const Object signatures = object.object("signatures");
  std::map<std::string, std::uint64_t>& counts = samples.signatures.emplace();
  for (const std::string& signature : signatures.keys())
    counts[signature] = signatures.number(signature, 1, samples.runs());
}

std::string one_of(const Object& object, const std::string& key, std::string_view one,
                   std::string_view other) {
  std::string text = object.text(key);
  if (text != one && text != other)
    object.refuse(key, fmt::format("must be {}, not {}", listed({one, other}, "or"), quote(shortened(text))));
  return text;
}

std::map<std::string, std::string> read_keys(const Object& keys) {
  std::map<std::string, std::string> all;
  for (const std::string& key : keys.keys()) all[key] = keys.text(key);
  return all;
}

BaselineEntry read_entry(const Object& object, int schema, std::uint64_t& numbers_left) {
  if (schema == 1)
    object.allow({"schema", "program", "world", "commit", "nodes", "versions", "runs", "seed", "keys", "unit",
                  "first", "fresh"});
  else
    object.allow({"schema",     "program",  "world",     "commit",  "nodes",   "versions", "runs",
                  "seed",       "keys",     "committed", "learned", "reached", "sent",     "acknowledged",
                  "latency",    "within",   "expected",  "sum",     "time",    "members",  "figures",
                  "signatures", "findings", "slowest",   "clock",   "rates",   "about"});
  constexpr std::uint64_t kAny = ~std::uint64_t{0};
  BaselineEntry entry{.program = object.text("program"),
                      .world = object.text("world"),
                      .commit = one_of(object, "commit", "all", "alive"),
                      .keys = read_keys(object.object("keys"))};
  if (object.has("time")) entry.time = one_of(object, "time", "virtual", "real");
  entry.samples = {.seed = object.number("seed", 0, kAny),
                   .nodes = static_cast<std::uint32_t>(object.number("nodes", 1, kMaxNodes)),
                   .versions = object.number(
                       "versions", object.has("members") || object.has("figures") ? 0 : 1, kMaxVersions)};
  const std::uint64_t runs = object.number("runs", 1, kMaxRuns);
  if (schema == 1) {
    read_first_schema(object.object("first"), runs, numbers_left, entry.samples);
    return entry;
  }
  read_rows(object, Rows(runs, numbers_left), entry.samples);
  const std::uint64_t sum = sum_of(entry.samples);
  if (object.number("sum", 0, kAny) != sum)
    object.refuse(
        "sum",
        fmt::format(
            "does not match the numbers, whose sum is {}: delete the block of this scenario, and measure "
            "again with --update",
            sum));
  return entry;
}

}  // namespace

Baseline read_text(std::string_view text, const std::string& file) {
  const nlohmann::json json = parse_json(text, file);
  const Object object(json, file);
  if (!json.contains("schema"))
    throw InputError(fmt::format("{}: is not a baseline: it has no \"schema\", which must be \"{}{}\"", file,
                                 kSchemaPrefix, kNewestSchema));
  const int schema_of_file = schema_of(object);
  object.allow({"schema", "scenarios"});
  Baseline baseline;
  std::uint64_t numbers_left = kMaxNumbers;
  const Object scenarios = object.object("scenarios");
  for (const std::string& name : scenarios.keys()) {
    const Object written = scenarios.object(name);
    const int schema = written.has("schema") ? schema_of(written) : schema_of_file;
    BaselineEntry entry = read_entry(written, schema, numbers_left);
    if (schema < kNewestSchema) note_earlier_schema(written, schema, entry);
    baseline.emplace(name, std::move(entry));
  }
  return baseline;
}

Baseline read(const std::string& path) {
  std::error_code error;
  if (const std::string why = why_not_readable(path); !why.empty())
    fail({path}, fs::exists(path, error) || error ? why : why + "; --update writes it");
  if (fs::file_size(path, error) > kMaxBytes && !error)
    fail({path}, fmt::format("is larger than {} MiB", kMaxBytes >> 20));
  const std::string text = read_file(path, error, kMaxBytes);
  if (error) fail({path}, "cannot be read: " + error.message());
  return read_text(text, path);
}

}  // namespace hearsay::baseline
