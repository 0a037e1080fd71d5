#include "store/record/old_formats.hpp"

#include <limits>
#include <utility>

#include "store/record/summary.hpp"

namespace hearsay::record {
namespace {

using Counts = std::map<std::string, std::uint64_t>;
using Texts = std::vector<std::string>;

/// Reads `object[key]`, or returns `otherwise` if the key is missing or null, as it may be in the oldest
/// schemas.
template <typename Value = std::string>
Value optional_in(const Json& object, const char* key, const Value& otherwise = {}) {
  return object.contains(key) && !object[key].is_null() ? field_in<Value>(object, key) : otherwise;
}

void add_tested(const Json& json, RunCounts& counts) {
  for (const auto& [key, of] : {std::pair("faults", CoverageItem::Category::fault),
                                {"actions", CoverageItem::Category::action},
                                {"checks", CoverageItem::Category::check}})
    for (const auto& [name, count] : field_in<Counts>(json, key)) counts.counts[{of, name}] = count;
}

/// Converts the old-format result of one shard, and adds it to a record that holds no other shard.
class OldResult {
 public:
  OldResult(SearchRecord& record, std::uint32_t shard)
      : record_(record), shard_(shard), counts_(record.parts[shard].generated) {}

  void read(const Json& json) {
    const auto verdict = field_in<std::string>(json, "verdict");
    counts_.runs = field_in<std::uint64_t>(json, "runs");
    first_runs_ = optional_in<Counts>(json, "first_runs");
    if (json.contains("tested")) add_tested(json["tested"], counts_);
    if (json.contains("failures"))
      for_each_in(json, "failures",
                  [&](const Json& each) { read_failure(each, optional_in(each, "signature")); });
    else if (verdict == "fail")
      read_failure(json.at("failure"), field_in<std::string>(json.at("failure"), "kind"));
    for (const auto& [signature, runs] : optional_in<Counts>(json, "warnings"))
      if (signature != kUnusedEntry && signature != kNeverHeld)
        add_bug({CoverageItem::Category::warning, signature}, runs, {signature});
    for_each_in(json, "rows", [&](const Json& row) { read_row(row); });

    const bool has_coverage = json.contains("coverage") && !json["coverage"].is_null();
    record_.parts[shard_].has_stopped = !has_coverage && verdict == "fail";
    if (has_coverage) read_coverage(json["coverage"]);
    for (auto& [name, test] : record_.tests)
      if (!has_coverage && verdict == "inconclusive" && test.end == TestRecord::End::untested)
        test.end = TestRecord::End::undecided;
    record_.count_own_runs();
  }

  void claim(CoverageItem::Category of, const std::string& what, const std::string& needs) {
    record_.wanted.try_emplace({of, what}, SearchGoal{what, needs, record_.wanted.size(), true});
    counts_.counts[{of, what}] = 1;
  }

  void read_gaps(const Json& json) {
    for_each_in(json, "not_tested", [&](const Json& gap) {
      claim(CoverageItem::Category::feature, field_in<std::string>(gap, "what"),
            field_in<std::string>(gap, "needs"));
    });
  }

  /// The failures that `read` found, in the order of the file.
  std::vector<CoverageItem> failures;

 private:
  void add_bug(const CoverageItem& item, std::uint64_t runs, Reproducer reproducer) {
    const std::uint64_t at = first_runs_.contains(item.name) ? first_runs_.at(item.name) : counts_.runs;
    counts_.bugs[item] = {runs, at, counts_.bugs.size(), false, reproducer.text};
    reproducer.shard = shard_;
    record_.examples[item] = std::move(reproducer);
  }

  void read_failure(const Json& json, const std::string& signature) {
    const Reproducer reproducer = {signature,
                                   field_in<std::string>(json, "kind"),
                                   optional_in(json, "row"),
                                   optional_in(json, "text"),
                                   optional_in(json, "known"),
                                   field_in<Texts>(json, "thresholds"),
                                   field_in<Texts>(json, "story"),
                                   field_in<Texts>(json, "log"),
                                   optional_in(json, "folder"),
                                   field_in<std::string>(json, "repeat"),
                                   optional_in(json, "scenario")};
    failures.push_back({reproducer.why_known.empty() ? CoverageItem::Category::failure
                                                     : CoverageItem::Category::known_failure,
                        signature});
    add_bug(failures.back(), optional_in<std::uint64_t>(json, "count", 1), reproducer);
  }

  /// Reads the result of one test, which is an element of the JSON array "rows". In the first schema, these
  /// elements have no signatures, and a failed test refers to the file's only failure.
  void read_row(const Json& row) {
    const auto result = field_in<std::string>(row, "result");
    const auto text = field_in<std::string>(row, "text");
    const auto name = field_in<std::string>(row, "name");
    std::string signature = optional_in(row, "signature");
    if (signature == kUnusedEntry || signature == kNeverHeld)
      return claim(
          signature == kNeverHeld ? CoverageItem::Category::assertion : CoverageItem::Category::entry, text,
          "");
    if (result == "passed" || result == "untested") {
      if (name == kGenerated && counts_.passed > 0) return;
      TestRecord test = {result == "passed" ? TestRecord::End::passed : TestRecord::End::untested, text,
                         optional_in(row, "brief", text)};
      test.place = record_.tests.size();
      record_.tests[name] = std::move(test);
      return;
    }
    if (result != "failed" && result != "warning")
      throw DamagedRecord(quoted_output(result) + " is no result");
    if (signature.empty()) signature = result == "failed" && !failures.empty() ? failures.front().name : text;
    const CoverageItem known = {CoverageItem::Category::known_failure, signature};
    const CoverageItem item = result == "failed" ? CoverageItem{CoverageItem::Category::failure, signature}
                              : counts_.bugs.contains(known)
                                  ? known
                                  : CoverageItem{CoverageItem::Category::warning, signature};
    if (!counts_.bugs.contains(item)) add_bug(item, 1, {signature});
    Reproducer& reproducer = record_.examples[item];
    if (reproducer.test.empty()) reproducer.test = name, reproducer.text = text;
    if (reproducer.scenario.empty()) reproducer.scenario = optional_in(row, "scenario");
    if (reproducer.repeat.empty()) reproducer.repeat = optional_in(row, "repeat");
    if (counts_.bugs[item].text.empty()) counts_.bugs[item].text = text;
    if (name == kGenerated) return;

    // Record the signature for the test with 0 runs, since the generated runs already count its occurrences.
    TestRecord& test =
        record_.tests
            .try_emplace(name, TestRecord{.end = TestRecord::End::flawed, .place = record_.tests.size()})
            .first->second;
    test.counts.bugs[item] = {0, counts_.bugs[item].at, counts_.bugs[item].place, true, text};
  }

  void read_coverage(const Json& json) {
    read_gaps(json);
    for (const std::string& check : field_in<Texts>(json, "checks")) {
      const CoverageItem item = {CoverageItem::Category::check, check.substr(0, check.find(", which"))};
      record_.wanted.try_emplace(item, SearchGoal{check, "", record_.wanted.size()});
      counts_.counts.try_emplace(item, 1);
    }
    for (const std::string& fault : optional_in<Texts>(json, "faults"))
      counts_.counts.try_emplace({CoverageItem::Category::fault, fault}, 1);
    for (const std::string& name : field_in<Texts>(json, "undecided"))
      record_.tests[name].end = TestRecord::End::undecided;
  }

  SearchRecord& record_;
  std::uint32_t shard_;
  RunCounts& counts_;
  Counts first_runs_;
};

CoverageItem::Category category_in(const Json& json) {
  const auto word = field_in<std::string>(json, "standing");
  if (word != "fails" && word != "known" && word != "warns")
    throw DamagedRecord(quoted_output(word) + " is no standing");
  return word == "fails"   ? CoverageItem::Category::failure
         : word == "known" ? CoverageItem::Category::known_failure
                           : CoverageItem::Category::warning;
}

}  // namespace

SearchRecord old_result_in(const Json& json) {
  SearchRecord record = {{field_in<std::string>(json, "program"), optional_in(json, "options"),
                          field_in<std::uint64_t>(json, "seed", std::numeric_limits<std::uint64_t>::max()),
                          optional_in(json, "build")}};
  OldResult(record, 1).read(json);
  record.parts[1].is_finished = !record.tests.contains("interrupted");
  return record;
}

SearchRecord old_search_in(const Json& json, int schema) {
  SearchRecord all = {identity_in(json)};
  for_each_in(json, "parts", [&](const Json& each) {
    const std::uint32_t shard = shard_in(each, all.identity);
    SearchRecord own;
    ShardRecord& part = own.parts[shard];
    part.is_finished = !each.at("result").is_null();
    part.rounds = field_in<std::uint64_t>(each, "rounds");
    part.spent = field_in<Duration>(each, "spent_us");
    part.generated.runs = part.generated.passed = field_in<std::uint64_t>(each, "survived");
    OldResult result(own, shard);
    if (part.is_finished || schema == 3) result.read(each.at(part.is_finished ? "result" : "so_far"));
    for (std::size_t i = 0; i < result.failures.size(); ++i)
      own.examples[result.failures[i]].scenario =
          value_in<std::string>(schema == 1 ? each.at("scenario") : each.at("scenarios").at(i));
    join(all, own);
  });
  return all;
}

/// The old file has one reproducer per signature. It is assigned to the last night that had the signature.
Nights old_nights_in(const Json& json) {
  std::map<std::string, std::pair<CoverageItem::Category, Reproducer>> signatures;
  for_each_in(json, "signatures", [&](const Json& each) {
    const auto text = [&](const char* key) { return field_in<std::string>(each, key); };
    signatures[text("signature")] = {category_in(each),
                                     {.signature = text("signature"),
                                      .test = text("row"),
                                      .text = text("text"),
                                      .directory = text("folder"),
                                      .scenario = text("scenario")}};
  });
  Nights nights;
  std::map<std::string, std::size_t> last_nights;
  for_each_in(json, "nights", [&](const Json& each) {
    const auto text = [&](const char* key) { return field_in<std::string>(each, key); };
    SearchRecord record = {{.program = text("program"), .options = text("options"), .maker = text("build")}};
    ShardRecord& part = record.parts[1];
    part.is_finished = field_in<bool>(each, "finished");
    part.has_stopped = field_in<bool>(each, "stopped");
    part.spent = field_in<Duration>(each, "spent_s", kMaxCount / kSecond) * kSecond;
    part.generated.runs = field_in<std::uint64_t>(each, "runs");
    add_tested(each, part.generated);
    for_each_in(each, "seen", [&](const Json& seen) {
      const auto about = signatures.find(field_in<std::string>(seen, "signature"));
      if (about == signatures.end()) throw DamagedRecord("the file lacks this signature");
      part.generated.bugs[{about->second.first, about->first}] = {field_in<std::uint64_t>(seen, "count"),
                                                                  field_in<std::uint64_t>(seen, "first_run")};
      last_nights[about->first] = nights.all.size();
    });
    record.count_own_runs();
    nights.all.push_back({std::move(record), field_in<std::int64_t>(each, "date")});
  });
  for (const auto& [signature, night] : last_nights)
    nights.all[night].record.examples[{signatures[signature].first, signature}] =
        signatures[signature].second;
  if (!nights.all.empty()) OldResult(nights.all.back().record, 1).read_gaps(json);
  return nights;
}

}  // namespace hearsay::record
