// Commands and requests get the identities and the values of other nodes.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/cli/catalogue.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class NamesOfPeers : public WithCatalogues {
 protected:
  static constexpr const char* kTold = " told (.*)";

  static std::string quick_restart(const std::string& state) {
    return fault("quick", "kill", "nodes = 1\nat = '2s'\nrestart_after = '1s'\nstate = '" + state + "'");
  }
};

using SlowNamesOfPeers = NamesOfPeers;

TEST_F(NamesOfPeers, AKillIsJudgedByTheKeyOfItsNode) {
  const std::string death = kByKeys + fault("death", "kill", "nodes = 1\nat = '1s'");
  EXPECT_EQ(one_run(catalogue("", death + expect("detection <= 6s")))["verdict"], "pass");
  EXPECT_EQ(one_run(catalogue("trusts", death))["programs"]["findings"][0]["kind"], "never-seen-dead");
}

TEST_F(SlowNamesOfPeers, AKeyThatOutlastsARestartIsNoDeadMember) {
  EXPECT_EQ(one_run(catalogue("keeps trusts", kByKeys + quick_restart("keep")))["verdict"], "pass");
  EXPECT_GT(
      one_run(catalogue("keeps trusts", kByKeys + quick_restart("wipe")))["programs"]["figures"]["mistaken"],
      0);
}

TEST_F(NamesOfPeers, JoinersWaitForTheIdentityOfTheFirstNode) {
  EXPECT_EQ(one_run(catalogue("late", kByKeys, "{joiner:{first:{identity}}@{first}}"))["verdict"], "pass");
  for (const int node : {1, 2}) EXPECT_THAT(logged(node, kTold), ElementsAre(key_of(0) + "@127.0.1.1"));
}

TEST_F(NamesOfPeers, AListHasThePeersWhoseIdentitiesAreKnown) {
  const std::string scenario =
      catalogue("keeps", kByKeys + quick_restart("keep"), "{peers:{identity}@{address}}");
  ASSERT_EQ(one_run(scenario)["verdict"], "pass");
  const std::vector<std::string> peers = {key_of(0) + "@127.0.1.1", key_of(2) + "@127.0.1.3"};
  EXPECT_THAT(logged(1, R"([ ,](\w*@[\d.]+))"), ::testing::Each(::testing::AnyOfArray(peers)));
  EXPECT_THAT(logged(1, kTold), ::testing::Contains(peers[0] + ',' + peers[1]));
}

TEST_F(NamesOfPeers, RemoveGetsTheIdentityOfItsDeadTarget) {
  const std::string steps = "remove = { http = 'DELETE /members/{target:{identity}}' }\n" +
                            fault("death", "kill", "nodes = 1\nat = '1s'") +
                            fault("tidy", "action", "do = 'remove'\ntarget = 1\nat = '3s'");
  EXPECT_EQ(one_run(catalogue("trusts", kByKeys + steps))["verdict"], "pass");
  EXPECT_THAT(logged(0, R"(DELETE /members/(\S+))"), ElementsAre(key_of(1)));
}

TEST_F(NamesOfPeers, NodesThatWaitForEachOtherAreAnError) {
  const std::string groups =
      "group = [{ name = 'seed', nodes = 0, after = 'second' }, { name = 'second', nodes = 1 }]\n";
  const Ended ended = command("run", catalogue("", kByKeys + groups, "{joiner:{first:{identity}}}"));
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("identity"));
}

TEST_F(NamesOfPeers, WithoutTheRequestAValueMayBeCalledIdentity) {
  const std::string keys = "agree = { http = 'GET /' }\nvalues.identity = 'green'\n";
  EXPECT_EQ(one_run(catalogue("", keys, "{identity}"))["verdict"], "pass");
  EXPECT_THAT(logged(1, kTold), ElementsAre("green"));
}

TEST_F(NamesOfPeers, EachNodeInAListHasTheValuesOfItsOwnGroup) {
  std::string keys = "agree = { http = 'GET /' }\n";
  for (const std::string node : {"0", "1", "2"})
    keys.append("[[nodes.group]]\nnodes = ").append(node).append("\nvalues.zone = 'z").append(node) += "'\n";
  EXPECT_EQ(one_run(catalogue("", keys, "{zone} {peers:{zone}/{name}}"))["verdict"], "pass");
  EXPECT_THAT(logged(1, kTold), ElementsAre("z1 z0/n0,z2/n2"));
}

}  // namespace
}  // namespace hearsay::cli
