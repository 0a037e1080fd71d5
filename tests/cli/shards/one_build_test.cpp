// A store, a part and a comparison each belong to one build: the files that nodes execute or read.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class OneBuild : public ::testing::Test {
 protected:
  /// The server takes in lib.sh, which no command names.
  OneBuild() {
    std::filesystem::create_directories(directory_.path("a/peers"));
    directory_.write("a/lib.sh", "");
    describe("");
  }

  void describe(const std::string& start, const std::string& more = "") const {
    directory_.write("a/main.sh", ". ./lib.sh\n" + start + "\necho up; exec sleep infinity\n");
    directory_.write("a/it.toml",
                     "cluster.nodes = 1\n[nodes]\ncommand = 'sh main.sh'\nport = 1\nready = { log = '^up' }\n"
                     "invariants.fine = { run = 'true', every = '1h' }\n" +
                         more);
  }

  Ended in(const std::string& checkout, const std::vector<std::string>& words) const {
    return hearsay(words, {.environment = {"COLUMNS=1000"}, .directory = directory_.path(checkout)});
  }

  Ended sweep(const std::string& seeds, const std::string& checkout = "a") const {
    return in(checkout, {"sweep", "it.toml", "--jobs=1", "--vary", "seed=" + seeds});
  }

  void copy_checkout() const {
    std::filesystem::copy(directory_.path("a"), directory_.path("b"),
                          std::filesystem::copy_options::recursive);
  }

  Folder directory_;
};

TEST_F(OneBuild, ContinuesASweepInAnotherCheckout_ButNotAfterAChange) {
  describe("cat it.db old.log; echo $$ >>old.log; echo $$ >peers/n; mv peers/n peers/m; cat peers/*",
           "shared = ['peers']\n");
  directory_.write("a/old.log", "");
  ASSERT_EQ(sweep("1").exit_code, 0);
  copy_checkout();
  directory_.write("a/lib.sh", "# changed\n");
  const Ended changed = sweep("1,2");
  EXPECT_EQ(changed.exit_code, 64);
  EXPECT_THAT(changed.err, HasSubstr("it.db is the store of another build: ./lib.sh has changed"));
  std::filesystem::remove(directory_.path("b/peers/m"));
  const Ended moved = sweep("1,2", "b");
  EXPECT_EQ(moved.exit_code, 0) << moved.err;
}

TEST_F(OneBuild, HasTheVariablesAndTheNamesThatNodesFind) {
  std::filesystem::create_directory(directory_.path("a/plugins"));
  describe("echo plugins/*; cat local.conf", "pass_env = ['FLAVOR_OF_BUILD']\n");
  ASSERT_EQ(sweep("1").exit_code, 0);
  for (const auto& [file, change] : {std::pair("a/plugins/b", "./plugins/ has changed"),
                                     std::pair("a/local.conf", "./local.conf has appeared")}) {
    directory_.write(file, "");
    EXPECT_THAT(sweep("1").err, HasSubstr(change));
    std::filesystem::remove(directory_.path(file));
  }
  EXPECT_THAT(
      hearsay({"sweep", "it.toml", "--vary=seed=1"},
              {.environment = {"COLUMNS=1000", "FLAVOR_OF_BUILD=b"}, .directory = directory_.path("a")})
          .err,
      HasSubstr("$FLAVOR_OF_BUILD has appeared"));
}

TEST_F(OneBuild, TakesTheSourceOfAModuleForItsCache) {
  std::filesystem::create_directory(directory_.path("a/__pycache__"));
  directory_.write("a/__pycache__/module.cpython-311.pyc", "");
  directory_.write("a/module.py", "");
  describe("read x <__pycache__/module.cpython-311.pyc");
  ASSERT_EQ(sweep("1").exit_code, 0);
  std::filesystem::remove_all(directory_.path("a/__pycache__"));
  EXPECT_EQ(sweep("1").exit_code, 0);
  directory_.write("a/module.py", "# changed\n");
  EXPECT_THAT(sweep("1").err, HasSubstr("./module.py has changed"));
}

TEST_F(OneBuild, MergesPartsThatReadOtherFiles_ButNoOtherBytes) {
  for (const char* file : {"a/x.sh", "a/y %\n.sh"}) directory_.write(file, "");
  describe("case $ROW in x) . ./x.sh;; *) . ./y*.sh;; esac");
  copy_checkout();
  const auto shard = [&](const std::string& checkout, const std::string& which) {
    return in(checkout, {"sweep", "it.toml", "--jobs=1", "--vary=nodes.env.ROW=x,y,z", "--shard", which});
  };
  const auto merge = [&](const std::string& third) {
    return in("a", {"merge", "it.1-of-3.db", "../b/it.2-of-3.db", third, "--store", "it.db"});
  };
  shard("a", "1/3");
  shard("b", "2/3");
  shard("a", "3/3");
  directory_.write("b/y %\n.sh", "# changed\n");
  shard("b", "3/3");
  EXPECT_THAT(merge("../b/it.3-of-3.db").err, HasSubstr("its nodes had another ./y %"));
  const Ended merged = merge("it.3-of-3.db");
  EXPECT_EQ(merged.exit_code, 0) << merged.err;
  directory_.write("a/x.sh", "# changed\n");
  EXPECT_THAT(in("a", {"sweep", "it.toml", "--vary=nodes.env.ROW=x,y,z"}).err,
              HasSubstr("./x.sh has changed"));
}

// The checker is no node, so it changes the real file, as a compiler would.
TEST_F(OneBuild, EndsACommandAfterAChange) {
  describe("", "check = 'touch lib.sh'\n");
  EXPECT_EQ(in("a", {"compare", "it.toml", "--vary=seed=1,2", "--repeat=1"}).exit_code, 0);
  describe("", "shared = '.'\ncheck = \"echo '#' >>lib.sh\"\n");
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"sweep", "it.toml", "--vary=seed=1,2"},
        {"compare", "it.toml", "--vary=seed=1,2"},
        {"check", "it.toml", "--update"},
        {"try", "--only=calm", "--shard=1/1", "it.toml"}}) {
    std::vector<std::string> all = words;
    all.insert(all.begin() + 1, "--jobs=1");
    const Ended ended = in("a", all);
    EXPECT_EQ(ended.exit_code, 69) << words[0];
    EXPECT_THAT(ended.err, HasSubstr("./lib.sh has changed while Hearsay was measuring it")) << words[0];
  }
}

TEST_F(OneBuild, IsSeenInRealTime) {
  directory_.write("a/lib.sh", R"(while read -r line; do
  id=${line##*'"msg_id":'} src=${line##*'"src":"'} type=${line##*'"type":"'}
  echo "{\"src\":\"n0\",\"dest\":\"${src%%\"*}\",\"body\":{\"type\":\"${type%%\"*}_ok\",\"in_reply_to\":${id%%[,\}]*},\"messages\":[]}}"
done
)");
  directory_.write("a/it.toml",
                   "cluster.nodes = 1\npublish = { versions = 1, deadline = '10ms' }\n"
                   "nodes = { command = 'sh main.sh', time = 'real' }\n");
  const Ended first = sweep("1");
  ASSERT_EQ(first.exit_code, 0) << first.err;
  directory_.write("a/lib.sh", "");
  EXPECT_THAT(sweep("1,2").err, HasSubstr("./lib.sh has changed"));
}

}  // namespace
}  // namespace hearsay::cli
