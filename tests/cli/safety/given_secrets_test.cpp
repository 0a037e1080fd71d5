// A secret from --set reaches the nodes, but no file that users share.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "scenario/pattern.hpp"
#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class GivenSecret : public LoneServer {
 protected:
  static constexpr const char* kSet = "--set=nodes.env.API_TOKEN=made-up-Kq81";

  static auto has_only_references() { return AllOf(HasSubstr("<secret:API_TOKEN>"), Not(HasSubstr("Kq8"))); }

  /// Release 0.9 wrote the value.
  void spell_out(const std::string& name) const {
    directory_.write(name, scenario::Pattern("<secret:API_TOKEN>").replaced(file(name), "older-Kq80"));
  }
};

TEST_F(GivenSecret, StaysOutOfABaseline_AndIsNoChangeToAnOldOne) {
  ASSERT_EQ(here({"check", "lone.toml", "--repeat=2", kSet, "--update"}).exit_code, 0);
  EXPECT_THAT(file("baseline.json"), has_only_references());
  spell_out("baseline.json");
  EXPECT_THAT(here({"check", "lone.toml", "--repeat=2", kSet}).out,
              AllOf(HasSubstr("2 runs"), Not(HasSubstr("API_TOKEN was"))));
  EXPECT_THAT(here({"check", "lone.toml", "--repeat=2"}).out, HasSubstr("API_TOKEN was ***"));
}

TEST_F(GivenSecret, IsSuppliedToAWrittenTest) {
  here({"init", "--node=lone.toml", "--with=calm", "calm.toml", kSet, "--set=nodes.values.word=Kq82",
        "--set=nodes.command=sh lone.sh --password {word} db://me:Kq83@host"});
  EXPECT_THAT(file("calm.toml"), has_only_references());
  EXPECT_THAT(here({"run", "calm.toml"}).err, HasSubstr("COMMAND_SECRET is missing"));
  directory_.write("lone.sh",
                   "echo \"$* $API_TOKEN\" | tr a-z A-Z\n" + file("lone.sh"));  // No mask knows that.
  here({"run", "calm.toml", "--repeat=1", "--set=nodes.logs=logs", kSet},
       {"WORD=first", "COMMAND_SECRET=second"});
  EXPECT_THAT(file("logs/n0.log"), AllOf(HasSubstr("--PASSWORD FIRST DB://ME:SECOND@HOST MADE-UP-KQ81"),
                                         HasSubstr("has --password *** db://me:***@host ***")));
}

TEST_F(GivenSecret, IsFoundInAnotherSetting_AndIsNoRelativePath) {
  here({"init", "--node=lone.toml", "--with=calm", "calm.toml", "--set=nodes.env.API_TOKEN=made-Kq81",
        "--set=nodes.command=sh lone.sh -a made-Kq81", "--set=nodes.env.TLS_KEY=certs/node.key"});
  EXPECT_THAT(file("calm.toml"), AllOf(has_only_references(), HasSubstr("certs/node.key")));
}

TEST_F(GivenSecret, IsNotComparedByAResumedSweep_WhichSaysSo) {
  const auto sweep = [&] { return here({"sweep", "lone.toml", "--loss=0,10%", "--repeat=1", kSet}).out; };
  EXPECT_THAT(sweep(), Not(HasSubstr("does not keep the secret")));
  EXPECT_THAT(sweep(), HasSubstr("does not keep the secret API_TOKEN"));
}

TEST_F(GivenSecret, IsNoSwitchAndNoKeyOfData_ButAPlainPasswordIsOne) {
  here({"init", "--node=lone.toml", "--with=calm", "calm.toml", "--set=nodes.env.AUTH=optional",
        "--set=nodes.env.partition_key=region", "--set=nodes.env.REDISCLI_AUTH=swordfish",
        "--set=nodes.env.UNLOCK_KEY=sesame", "--set=nodes.env.DB_PASSWORD=insecure",
        "--set=nodes.env.PRIMARY_KEY=a8F3kL9qW2zX", "--set=nodes.env.CLIENT_AUTH=need",
        "--set=nodes.env.RING_KEY=1.10", "--set=nodes.command=sh lone.sh --routing-key orders.new"});
  EXPECT_THAT(file("calm.toml"),
              AllOf(HasSubstr("\"optional\""), HasSubstr("\"region\""), HasSubstr("orders.new"),
                    HasSubstr("<secret:REDISCLI_AUTH>"), HasSubstr("<secret:UNLOCK_KEY>")));
  EXPECT_THAT(file("calm.toml"), AllOf(HasSubstr("<secret:DB_PASSWORD>"), HasSubstr("<secret:PRIMARY_KEY>"),
                                       HasSubstr("\"need\""), HasSubstr("\"1.10\"")));
}

TEST_F(GivenSecret, IsNoSwitch_SoASweepOfAnotherValueRefusesTheStore) {
  const auto sweep = [&](const std::string& mode) {
    return here({"sweep", "lone.toml", "--loss=0", "--repeat=1", "--gate", "--set=nodes.env.AUTH=" + mode})
        .exit_code;
  };
  EXPECT_EQ(sweep("optional"), 0);
  EXPECT_EQ(sweep("required"), 64);
  EXPECT_EQ(sweep("made-up-Kq81"), 64);
}

TEST_F(GivenSecret, IsNamedBesideASavedFailure) {
  EXPECT_THAT(here({"try", kSet, "--set=nodes.forbid=has.*made", "--only=calm", "lone.toml"}).err,
              HasSubstr("set the environment variable API_TOKEN"));
}

TEST_F(GivenSecret, ThatWasASwitchStillContinuesItsNights) {
  const auto night = [&](const std::string& seed) {
    here({"try", "--set=nodes.env.AUTH=optional", "--only=calm", "--shard=1/1", "--seed=" + seed,
          "--store=part" + seed + ".json", "lone.toml"});
    return here({"merge", "part" + seed + ".json", "--nights=nights.json"});
  };
  ASSERT_EQ(night("1").exit_code, 0);
  directory_.write("nights.json", scenario::Pattern("nodes.env.AUTH=optional")
                                      .replaced(file("nights.json"), "'nodes.env.AUTH=<secret:AUTH>'"));
  const Ended next = night("2");
  EXPECT_EQ(next.exit_code, 0) << next.err;
}

TEST_F(GivenSecret, StaysOutOfNights_AlsoIfAnOldPartHasIt) {
  here({"try", kSet, "--set=nodes.forbid=has.*made", "--runs=1", "--shard=1/1", "--store=part.json",
        "lone.toml"});
  EXPECT_THAT(file("part.json"), has_only_references());
  spell_out("part.json");
  EXPECT_EQ(here({"merge", "part.json", "--nights=nights.json"}).exit_code, 1);
  EXPECT_THAT(file("nights.json"), has_only_references());
}

TEST_F(GivenSecret, IsMaskedInACommand_ButThePathOfTheScenarioIsNot) {
  directory_.write("gossip-service.toml", file("lone.toml"));
  here({"run", "gossip-service.toml", "--repeat=1", kSet, "--junit=r.xml"}, {"PROJECT_KEY=gossip-service"});
  EXPECT_THAT(file("r.xml"), AllOf(HasSubstr("run gossip-service.toml"), Not(HasSubstr("Kq8"))));
}

TEST_F(GivenSecret, FromAVariableIsNotOnTheTerminal_WhateverItsLength) {
  for (const std::string secret : {"made-up-Kq81", "Kq81", "fail"}) {
    const Ended ended = here(
        {"run", "lone.toml", "--repeat=1", "--set=nodes.pass_env=['API_TOKEN']", "--set=nodes.forbid=has n"},
        {"API_TOKEN=" + secret});
    EXPECT_THAT(ended.out + ended.err,
                AllOf(HasSubstr(" ***\""), Not(HasSubstr("Kq8")), HasSubstr("verdict: fail")));
  }
}

TEST_F(GivenSecret, OfPassEnvIsMaskedWhateverItsName_AlsoInBase64) {
  directory_.write("lone.sh", "echo \"has $PSK $PORT $(printf me:$PSK | base64)\"\n" + file("lone.sh"));
  here({"run", "lone.toml", "--repeat=1", "--set=nodes.pass_env=['PSK', 'PORT']", "--keep=out"},
       {"PSK=Kq81xy", "PORT=8080"});
  EXPECT_THAT(file("out/n0.log"), HasSubstr("has *** 8080 bWU6***\n"));
}

TEST_F(GivenSecret, ThatIsAWordOfHearsayIsMaskedOnlyInData) {
  const Ended ended = here({"run", "lone.toml", "--repeat=1", "--set=nodes.env.API_TOKEN=logged",
                            "--set=nodes.forbid=has n0 logged", "--keep=out", "--junit=r.xml"});
  EXPECT_EQ(ended.exit_code, 1);
  for (const std::string& text : {ended.out, file("r.xml"), file("out/result.json")})
    EXPECT_THAT(text, AllOf(HasSubstr("has n0 ***"), HasSubstr("node 0 logged a")));
}

TEST_F(GivenSecret, IsAReferenceInAPrintedCommand) {
  const Ended ended = here(
      {"run", "lone.toml", "--repeat=1", kSet, "--set=nodes.env.DB_PASSWORD=4711", "--set=nodes.pass_env=PSK",
       "--set=nodes.env.COPY=made-up-Kq82", "--set=nodes.forbid=has", "--keep=out"},
      {"PSK=made-up-Kq82"});
  for (const std::string& text : {ended.out, file("out/scenario.toml")})
    EXPECT_THAT(text,
                AllOf(has_only_references(), HasSubstr("<secret:DB_PASSWORD>"), HasSubstr("<secret:PSK>")));
}

TEST_F(GivenSecret, OfVaryIsNotInTheStore_WhichStillTellsRowsApart) {
  const auto sweep = [&](const std::string& values) {
    return here({"sweep", "lone.toml", "--vary=nodes.env.API_TOKEN=" + values, "--repeat=1", "--store=s.db",
                 "--reference=nodes.env.API_TOKEN=made-up-Kq82", "--csv=s.csv"});
  };
  const Ended first = sweep("made-up-Kq81,made-up-Kq82");
  EXPECT_EQ(first.exit_code, 0) << first.err;
  for (const std::string& text : {first.out, file("s.db"), file("s.csv"), here({"report", "s.db"}).out})
    EXPECT_FALSE(text.contains("Kq8"));
  EXPECT_THAT(sweep("made-up-Kq81,made-up-Kq82").out, HasSubstr("2 of 2 rows were measured before"));
  EXPECT_EQ(sweep("made-up-Kq83,made-up-Kq82").exit_code, 64);
}

TEST_F(GivenSecret, OfPassEnvStillCountsAsAChangedSetting) {
  const auto sweep = [&](const std::string& mode) {
    return here({"sweep", "lone.toml", "--loss=0", "--repeat=1", "--set=nodes.pass_env=MODE"},
                {"MODE=" + mode})
        .exit_code;
  };
  EXPECT_EQ(sweep("eager"), 0);
  EXPECT_EQ(sweep("lazy"), 64);
}

TEST_F(GivenSecret, ContinuesANightThatSpellsItOut) {
  const auto night = [&](const std::string& seed) {
    here({"try", kSet, "--set=nodes.forbid=has n0", "--only=calm", "--shard=1/1", "--seed=" + seed,
          "--store=part" + seed + ".json", "lone.toml"});
    return here({"merge", "part" + seed + ".json", "--nights=nights.json"}).out;
  };
  night("1");
  ASSERT_THAT(file("nights.json"), HasSubstr("has # ***"));
  directory_.write("nights.json", scenario::Pattern(R"(\*{3})").replaced(file("nights.json"), "made-up-#"));
  EXPECT_THAT(night("2"), AllOf(HasSubstr("seen again"), Not(HasSubstr("made-up"))));
}

TEST_F(GivenSecret, MatchesAStoredSignatureThatSpellsItOut) {
  directory_.write("lone.sh", "echo \"refused $PSK\"\n" + file("lone.sh"));
  directory_.write("it.toml", "extends = 'lone.toml'\nnodes.pass_env = 'PSK'\nnodes.forbid = 'refused'\n");
  directory_.write("known.toml",
                   "extends = 'it.toml'\n"
                   "known = [{ why = 'later', signature = 'forbidden-line: refused zuquok' }]\n");
  EXPECT_EQ(here({"try", "--only=calm", "known.toml"}, {"PSK=zuquok"}).exit_code, 0);
  EXPECT_EQ(here({"try", "--only=calm", "known.toml"}, {"PSK=other"}).exit_code, 1);

  here({"check", "it.toml", "--repeat=2", "--update"}, {"PSK=zuquok"});
  ASSERT_THAT(file("baseline.json"), HasSubstr("refused ***"));
  directory_.write("baseline.json", scenario::Pattern(R"(\*{3})").replaced(file("baseline.json"), "zuquok"));
  EXPECT_THAT(here({"check", "it.toml", "--repeat=2", "--json=-"}, {"PSK=zuquok"}).out,
              AllOf(HasSubstr("refused ***"), Not(HasSubstr("new_bug"))));
}

TEST_F(GivenSecret, OrAnyValueLikeOneStaysInAPrintedCommand) {
  const Ended ended = here({"run", "lone.toml", "--repeat=1", "--set=nodes.env.AUTH=anonymous",
                            "--set=nodes.env.CLUSTER=staging-cluster", "--set=nodes.forbid=has"},
                           {"API_TOKEN=staging-cluster-Kq81"});
  EXPECT_THAT(ended.out, HasSubstr("--set nodes.env.AUTH=anonymous --set nodes.env.CLUSTER=staging-cluster"));
}

TEST_F(GivenSecret, OrAnyValueLikeOneStaysInTheCommandOfAStoredSweep) {
  here({"sweep", "lone.toml", "--vary=nodes.env.AUTH=anonymous,certificate", "--repeat=1", "--store=s.db",
        "--set=nodes.forbid=has"});
  EXPECT_THAT(here({"report", "s.db"}).out, HasSubstr("--set nodes.env.AUTH=anonymous --repeat"));
}

TEST_F(GivenSecret, IsNotOnTheTerminal_IfTheCommandLineHasOnlyAPartOfIt) {
  const Ended ended = here({"run", "lone.toml", "--repeat=1", "--set=nodes.pass_env=['API_TOKEN']",
                            "--set=nodes.env.CLUSTER=staging-cluster", "--set=nodes.forbid=has n"},
                           {"API_TOKEN=staging-cluster-Kq81"});
  EXPECT_THAT(ended.out, AllOf(HasSubstr(" ***\""), Not(HasSubstr("Kq8"))));
}

TEST_F(GivenSecret, OfSeveralLinesIsMaskedLineByLine) {
  here({"run", "lone.toml", "--repeat=1", "--set=nodes.pass_env=['API_TOKEN']", "--set=nodes.logs=logs"},
       {"API_TOKEN=BEGIN MADE-UP KEY\nmiddle-Kq81\nEND MADE-UP KEY"});
  EXPECT_THAT(file("logs/n0.log"), AllOf(HasSubstr("has n0 ***"), Not(HasSubstr("Kq8"))));
}

TEST_F(GivenSecret, IsNotInTheErrorOfAProgramThatTestCannotStart) {
  directory_.write("m.sh", "echo \"refused $API_TOKEN\" >&2; exit 1\n");
  const Ended ended =
      here({"test", "-w", "broadcast", "--bin", "sh", "--", "-c", "API_TOKEN=$API_TOKEN exec sh m.sh"},
           {"API_TOKEN=made-up-Kq81"});
  EXPECT_THAT(ended.err, AllOf(HasSubstr("refused ***"), Not(HasSubstr("Kq8"))));
}

TEST_F(GivenSecret, IsNotInTheFolderThatTestSaves) {
  directory_.write("m.sh", "#!/bin/sh\necho \"has $2\" >&2\nexec python3 -S " HEARSAY_SOURCE_DIR
                           "/examples/flawed.py selfish\n");
  std::filesystem::permissions(directory_.path("m.sh"), std::filesystem::perms::owner_all);
  ASSERT_EQ(here({"test", "-w", "broadcast", "--bin", "./m.sh", "--node-count=2", "--time-limit=1", "--",
                  "--token", "made-up-Kq81"})
                .exit_code,
            1);
  EXPECT_THAT(file("hearsay-failure/n0.log"), ::testing::EndsWith(" has ***\n"));
}

TEST_F(GivenSecret, IsInNoSavedFile_ButTheCheckerGetsIt) {
  directory_.write("lone.sh", R"(touch "$1/$API_TOKEN"
bash -c 'printf "\0\377$API_TOKEN" >/dev/udp/n0/7001; printf "$API_TOKEN" >/dev/udp/n0/7001'
)" + file("lone.sh"));
  const Ended ended =
      here({"run", "lone.toml", "--repeat=1", "--keep=out", "--set=nodes.logs=logs", kSet,
            "--set=nodes.command=sh lone.sh {dir}", "--set=nodes.check=grep Kq8 | grep -q 81"});
  ASSERT_EQ(ended.exit_code, 0) << ended.out << ended.err;
  for (const char* const directory : {"out", "logs"})
    for (const auto& each : std::filesystem::directory_iterator(directory_.path(directory)))
      EXPECT_FALSE(text_of(each.path()).contains("up-Kq8")) << each.path();
  for (const char* const name : {"out/n1.log", "logs/n1.log", "out/n1.files", "out/history.jsonl"})
    EXPECT_THAT(file(name), HasSubstr("***")) << name;
  EXPECT_THAT(file("out/messages.jsonl"),
              AllOf(HasSubstr(R"("text":"************")"), HasSubstr(R"("hex":"00ff2a2a)")));
  EXPECT_TRUE(file("out/traffic.pcap").contains("\377************"));
}

TEST_F(GivenSecret, IsNotInTheLogOfAMaelstromProgram) {
  directory_.write("it.toml", "cluster.nodes = 2\nnodes.command = 'printf \"has $API_TOKEN\" >&2'\n");
  here({"run", "it.toml", "--repeat=1", "--set=nodes.logs=logs", kSet});
  EXPECT_EQ(file("logs/n1.log"), "has ***\n");  // It starts first, and its end ends the run.
}

}  // namespace
}  // namespace hearsay::cli
