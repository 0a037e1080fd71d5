// A search that is split, interrupted and merged concludes what one machine would.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <vector>

#include "store/record/files.hpp"
#include "tests/search/searching.hpp"

namespace hearsay::search {
namespace {

/// A program whose bugs, warnings and assertions follow from the seed of each run.
ScriptedRunner::Script program_number(std::uint64_t number) {
  return [number](const scenario::Scenario& scenario) {
    std::mt19937_64 random(number * 1'000'003 + scenario.seed * 31 + scenario.name.size());
    metrics::Outcome outcome = outcome_with(scenario);
    metrics::ProgramResult& found = outcome.programs.value();
    found.work = 1;
    for (metrics::FaultHits& fault : outcome.faults) fault.hit = random() % 4 == 0 ? 0 : 1;
    if (random() % 8 == 0)
      add_finding(outcome, "crashes", {.text = "it crashed", .kind = {"crash", ""}, .mark = "old"});
    if (random() % 20 == 0 && number % 2 == 0)
      add_finding(outcome, "crashes", {.text = "it crashed anew", .kind = {"crash", ""}, .mark = "new"});
    if (random() % 6 == 0) found.add("", {.text = "reads go back", .kind = {"back", ""}});
    found.sometimes = {{"often", random() % 2 == 0}, {"rarely", random() % 25 == 0}};
    found.cut_short = !scenario.faults.empty() && random() % 12 == 0;
    return outcome;
  };
}

/// Lists the verdict, the signatures, the counts, the warnings and the gaps.
std::multiset<std::string> conclusions_from(const record::SearchRecord& search) {
  const record::Summary summary = record::summarize(search);
  std::multiset<std::string> all = {
      fmt::format("{} in {}", verdict::to_string(summary.verdict), summary.runs)};
  for (const record::Bug& bug : summary.bugs)
    all.insert(
        fmt::format("bug {} {} {}", static_cast<int>(bug.category), bug.reproducer.signature, bug.runs));
  for (const auto& [item, runs] : summary.counts)
    all.insert(fmt::format("count {} {} {}", static_cast<int>(item.of), item.name, runs));
  for (const record::Gap& gap : summary.gaps) all.insert("gap " + gap.item.name);
  for (const std::string& test : summary.undecided) all.insert("undecided " + test);
  return all;
}

void garble(nlohmann::json& json, bool is_sentence = false) {
  static const std::set<std::string> sentences = {"text",  "brief",      "what", "needs",  "known",
                                                  "story", "thresholds", "log",  "repeat", "scenario"};
  if (json.is_string() && is_sentence && !json.get<std::string>().empty()) json = "garbled";
  if (!json.is_structured()) return;
  for (const auto& each : json.items())
    garble(each.value(), json.is_array() ? is_sentence : sentences.contains(each.key()));
}

class SplitSearch : public Searching {
 protected:
  SplitSearch() {
    plan_ = {.program = {"./node", "broadcast"}, .keeps_going = true};
    plan_.program.file.search.known = {{"crash: old", "reported"}, {"crash: mended", "reported"}};
  }

  /// Returns each file that the shards have saved: one after each interruption, and one in the end.
  std::vector<std::string> saves_of(std::uint64_t program, std::uint32_t shards, std::mt19937_64& random) {
    std::vector<std::string> saves;
    for (std::uint32_t shard = 1; shard <= shards; ++shard) {
      plan_.shard = Shard{shard, shards};
      record::SearchRecord own = {{.shards = shards}};
      for (int start = 0; !own.has_finished(shard); ++start) {
        ScriptedRunner runner(program_number(program));
        if (start < 2) runner.interrupt_after = 1 + random() % 20;
        saves.push_back(record::to_json(tried(runner, own).record));
        own = record::parse_record(saves.back(), "part");
      }
    }
    return saves;
  }

  static record::SearchRecord merged(const std::vector<std::string>& saves) {
    record::SearchRecord all = record::parse_record(saves.front(), "part");
    for (const std::string& save : saves) record::join(all, record::parse_record(save, "part"));
    return all;
  }
};

TEST_F(SplitSearch, EqualsOneMachineInAnyOrderAndWhateverItsSentencesSay) {
  std::set<verdict::Verdict> verdicts;
  for (std::uint64_t program = 1; program <= 10; ++program) {
    SCOPED_TRACE(program);
    std::mt19937_64 random(program);
    const auto shards = static_cast<std::uint32_t>(1 + program % 5);
    const std::uint64_t rounds = 2 + random() % 5;
    plan_.shard.reset();
    plan_.rounds = rounds * shards;
    const Searched alone = tried(program_number(program));
    verdicts.insert(alone.summary.verdict);

    plan_.rounds = rounds;
    std::vector<std::string> saves = saves_of(program, shards, random);
    std::ranges::shuffle(saves, random);
    const record::SearchRecord once = merged(saves);
    EXPECT_EQ(conclusions_from(once), conclusions_from(alone.record));

    record::SearchRecord twice = once;
    record::join(twice, merged(saves));
    EXPECT_EQ(record::to_json(twice), record::to_json(once));

    std::ranges::shuffle(saves, random);
    for (std::string& save : saves) {
      nlohmann::json json = nlohmann::json::parse(save);
      garble(json);
      save = json.dump();
    }
    EXPECT_EQ(conclusions_from(merged(saves)), conclusions_from(alone.record));
  }
  EXPECT_THAT(verdicts, ::testing::IsSupersetOf({verdict::Verdict::pass, verdict::Verdict::fail}));
}

TEST_F(SplitSearch, ListsTheTestsThatAnInterruptionHasCutOff) {
  ScriptedRunner runner([](const scenario::Scenario& scenario) { return outcome_with(scenario); });
  runner.interrupt_after = 3;
  const record::Summary summary = tried(runner).summary;
  EXPECT_EQ(summary.verdict, verdict::Verdict::inconclusive);
  EXPECT_EQ(std::ranges::count(summary.lines, record::TestSummary::End::passed, &record::TestSummary::end),
            2);
  EXPECT_EQ(std::ranges::count(summary.lines, record::TestSummary::End::not_run, &record::TestSummary::end),
            7);
  EXPECT_EQ(summary.warning(record::kUnusedEntry), nullptr);
}

TEST_F(SplitSearch, IsNoPassIfAKnownCrashLeavesNoClusterInAnyRun) {
  plan_.rounds = 5;
  const record::Summary summary =
      tried([](const scenario::Scenario& scenario) {
        metrics::Outcome outcome = outcome_with(scenario);
        add_finding(outcome, "crashes", {.text = "it crashed", .kind = {"crash", ""}, .mark = "old"});
        outcome.programs.value().too_many_nodes_crashed = true;
        return outcome;
      }).summary;
  EXPECT_EQ(summary.verdict, verdict::Verdict::inconclusive);
  EXPECT_THAT(record::counts_of(summary.counts, record::CoverageItem::Category::fault), ::testing::IsEmpty());
}

}  // namespace
}  // namespace hearsay::search
