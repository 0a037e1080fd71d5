// `hearsay merge` loses no part, and knows its files whatever their layout.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <deque>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "store/record/files.hpp"
#include "store/record/nights.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

class MergedFiles : public ::testing::Test {
 protected:
  /// It logs one line, and does nothing else.
  static constexpr const char* kIdleServer =
      "cluster.nodes = 1\n[nodes]\ncommand = 'echo up; exec sleep infinity'\nport = 1\n"
      "ready = { log = '^up' }\ninvariants.well = { run = 'true' }\n";

  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.directory = directory_.path("")});
  }

  nlohmann::json json_in(const std::string& name) const {
    return nlohmann::json::parse(text_of(directory_.path(name)));
  }

  /// Writes a part with ten runs, and returns its name.
  std::string write_part(std::uint32_t shard, std::uint32_t shards, bool fails = false) const {
    record::SearchRecord search = {{"it.toml", "", 1, "build", shards}, "same"};
    record::ShardRecord& part = search.parts[shard];
    part.is_finished = true;
    part.generated = {.runs = 10, .passed = fails ? 9U : 10U, .clean = fails ? 9U : 10U};
    if (fails) {
      const record::CoverageItem bug = {record::CoverageItem::Category::failure, "crash"};
      part.generated.bugs[bug] = {};
      search.examples[bug] = {.signature = "crash", .test = "search", .scenario = kIdleServer};
    }
    search.count_own_runs();
    std::string name = fmt::format("{}-of-{}.json", shard, shards);
    directory_.write(name, record::to_json(search));
    return name;
  }

  Folder directory_;
};

TEST_F(MergedFiles, EightMergesAtOnceLoseNoPart) {
  std::vector<std::string> parts;
  for (std::uint32_t shard = 1; shard <= 8; ++shard) parts.push_back(write_part(shard, 8));
  for (const char* store : {"a.json", "b.json"}) {
    std::deque<Process> merges;
    for (const std::string& part : parts)
      merges.emplace_back(std::vector<std::string>{"merge", part, "--store", store},
                          Surroundings{.directory = directory_.path("")});
    for (Process& merge : merges) EXPECT_LE(merge.wait().exit_code, 2);
    EXPECT_EQ(record::parse_record(text_of(directory_.path(store)), store).parts.size(), 8U);
  }
}

TEST_F(MergedFiles, PartsMakeOneNightWithTheirFailureTogetherOrOneByOne) {
  const std::string passing = write_part(1, 2);
  const std::string failing = write_part(2, 2, true);
  EXPECT_EQ(here({"merge", passing, failing, "--nights", "together.json"}).exit_code, 1);
  EXPECT_EQ(here({"merge", passing, "--nights", "in-turn.json"}).exit_code, 2);
  EXPECT_EQ(here({"merge", failing, "--nights", "in-turn.json"}).exit_code, 1);
  for (const char* file : {"together.json", "in-turn.json"}) {
    const record::Nights nights = record::parse_nights(text_of(directory_.path(file)), file);
    EXPECT_EQ(nights.all.size(), 1U) << file;
    EXPECT_EQ(record::histories_of(nights).at(0).trends.at(0).reproducer.signature, "crash") << file;
  }
}

TEST_F(MergedFiles, NightsWithoutBlanksStillGiveTheirScenarios_AndNoOutputReplacesThem) {
  const std::string part = write_part(1, 1, true);
  here({"merge", part, "--store", "all.json", "--nights", "nights.json", "--json", "merged.json"});
  const std::string repeat = json_in("merged.json")["failure"]["repeat"];
  const std::string compact = json_in("nights.json").dump();
  directory_.write("nights.json", compact);
  EXPECT_EQ(here({"run", "nights.json" + repeat.substr(repeat.find('#'), 9), "--dry-run"}).exit_code, 0);
  EXPECT_EQ(here({"merge", part, "--store", "all.json", "--json", "nights.json"}).exit_code, 64);
  EXPECT_EQ(text_of(directory_.path("nights.json")), compact);
}

/// Only nights with the same conditions speak for the absence of a bug.
TEST_F(MergedFiles, ACheckIsAmongTheConditionsOfANightButAKnownEntryIsNot) {
  const auto conditions_with = [this](const std::string& more) {
    directory_.write("it.toml", kIdleServer + more);
    EXPECT_EQ(here({"try", "--only", "calm", "--json", "night.json", "it.toml"}).exit_code, 0);
    return record::parse_record(text_of(directory_.path("night.json")), "night.json").conditions;
  };
  const std::string plain = conditions_with("");
  EXPECT_NE(conditions_with("forbid = '^ERROR'"), plain);
  EXPECT_EQ(conditions_with("[[known]]\nsignature = 'crash'\nwhy = 'reported'"), plain);
}

}  // namespace
}  // namespace hearsay::cli
