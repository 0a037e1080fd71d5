// Shards write every report, forget a result that is out of date, and pass known failures on to `merge`.

#include <gmock/gmock.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

class PartsOfASearch : public SingleRuns {
 protected:
  PartsOfASearch() {
    write_base("fine");
    directory_.write("it.toml", "extends = 'base.toml'\n");
  }

  /// One machine that logs this word when it starts. "ERROR" is forbidden.
  void write_base(const std::string& word) const {
    directory_.write("base.toml",
                     "cluster.nodes = 1\n[nodes]\nport = 1\nready = { log = '^up' }\nforbid = 'ERROR'\n"
                     "members = { log = '^sees (\\S+)', gone = '^misses (\\S+)' }\ncommand = 'echo " +
                         word + "; echo up; exec sleep infinity'\n");
  }

  Ended shard() const { return here({"try", "--only=calm", "--shard=1/1", "--store=part.json", "it.toml"}); }
};

TEST_F(PartsOfASearch, EachCommandOfAMatrixTakesTheOptionsForReports) {
  directory_.write("model.toml", "cluster.nodes = 5\npublish.versions = 2\n");
  const std::vector<std::string> reports = {"--junit=out.xml", "--json=out.json", "--markdown=out.md"};
  for (std::vector<std::string> words : std::vector<std::vector<std::string>>{
           {"sweep", "model.toml", "--loss=0,30%", "--repeat=2", "--shard=1/2"},
           {"sweep", "model.toml", "--loss=0,30%", "--repeat=2", "--shard=2/2"},
           {"merge", "model.1-of-2.db", "model.2-of-2.db", "--store=model.db"},
           {"try", "--only=calm", "--shard=1/2", "it.toml"}}) {
    words.insert_range(words.begin() + 1, reports);
    const Ended ended = here(words);
    EXPECT_EQ(ended.exit_code, 0) << words[0] << ended.err;
    for (const char* name : {"out.xml", "out.json", "out.md"})
      EXPECT_TRUE(std::filesystem::remove(directory_.path(name))) << words[0] << ' ' << name;
  }
}

TEST_F(PartsOfASearch, AShardGivesNoOldPassAfterTheExtendedFileHasChanged) {
  ASSERT_EQ(shard().exit_code, 0);
  EXPECT_EQ(shard().exit_code, 0);
  write_base("ERROR");
  EXPECT_THAT(shard().exit_code, ::testing::AnyOf(1, 64));
}

TEST_F(PartsOfASearch, MergeTellsOfAKnownFailure) {
  const std::string signature = "forbidden-line: ERROR of old";
  write_base("ERROR of old");
  directory_.write("it.toml",
                   "extends = 'base.toml'\nknown = [{ signature = '" + signature + "', why = 'later' }]\n");
  ASSERT_EQ(shard().exit_code, 0);
  const Ended merged = here({"merge", "part.json", "--store=all.json", "--json=merged.json"});
  EXPECT_EQ(merged.exit_code, 0);
  EXPECT_THAT(merged.out, ::testing::HasSubstr(signature));
  const Json failure = Json::parse(file("merged.json"))["failures"].at(0);
  EXPECT_EQ(failure["signature"], signature);
  EXPECT_EQ(failure["known"], "later");
}

}  // namespace
}  // namespace hearsay::cli
