// The two promises of SECURITY.md, and private paths at their edges. The folder "machine" stands for the real
// machine. No node changes anything outside of the test's folder.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;
using ::testing::Not;

/// The parameter has the capabilities that root gives up. Other users have none.
class Harmless : public WithServers, public ::testing::WithParamInterface<const char*> {
 protected:
  static constexpr const char* kAgain = "nodes = 0\nat = '1s'\nrestart_after = '1s'\n";

  /// Node 0 goes down in this way, and starts again. A kill also wipes its folder.
  static std::string down(const std::string& kind) {
    return fault("down", kind, std::string(kAgain) + (kind == "kill" ? "state = 'wipe'" : ""));
  }

  Harmless() {
    for (const char* name : {"machine/tmp", "machine/real"}) fs::create_directories(directory_.path(name));
    directory_.write("machine/real/file", "real");
  }

  void SetUp() override {
    if (geteuid() != 0 && *GetParam() != 0) GTEST_SKIP() << "only root has capabilities";
  }

  void TearDown() override {
    EXPECT_EQ(text_of(machine_ + "/real/file"), "real");
    EXPECT_EQ(std::distance(fs::directory_iterator(machine_ + "/real"), {}), 1);
    EXPECT_TRUE(fs::is_empty(machine_ + "/tmp"));
  }

  /// Runs two nodes with this script, in which $M is the machine. `more` continues [nodes].
  Ended run(const std::string& script, const std::string& more, const std::string& from = "") const {
    directory_.write("script", script + "\necho up; exec sleep infinity\n");
    const std::string file = directory_.write(
        "it.toml",
        "cluster.nodes = 2\nrun.length = '4s'\nclients.quiet = '2s'\n[nodes]\nport = 1\npass_env = 'M'\n"
        "ready = { log = '^up' }\ninvariants.up = { run = 'true' }\nlogs = '" +
            directory_.path("logs") + "'\ncommand = 'sh -eu " + directory_.path("script") + " {id}'\n" +
            more);
    return hearsay({"run", file, "--repeat=1"},
                   {.environment = {"TMPDIR=" + machine_ + "/tmp", "M=" + machine_, "COLUMNS=1000"},
                    .directory = directory_.path(from),
                    .without_capabilities = geteuid() == 0 ? GetParam() : ""});
  }

  /// The log of node 0, after a run that passes.
  std::string log_of(const std::string& script, const std::string& more, const std::string& from = "") const {
    const Ended ended = run(script, more, from);
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return text_of(directory_.path("logs/n0.log"));
  }

  std::string machine_ = fs::canonical(directory_.path("")) / "machine";
};

TEST_P(Harmless, ARestartWritesThroughNoLink) {
  const std::string said = log_of(
      "cd $NODE_DIR; echo $(cat a b); chmod u+w .; ln -sf $M/real/file a; ln -f $M/real/file b; chmod a-w .",
      "shared = '/'\nfiles = { a = 'a {address} ', b = 'b {address}' }\n" +
          fault("move", "stop", std::string(kAgain) + "address = 'new'"));
  EXPECT_THAT(said, HasSubstr("a 127.0.2.1 b 127.0.2.1"));
}

TEST_P(Harmless, NoLinkBesideTheFolderOfANodeLeadsHearsayAway) {
  const std::string script =
      R"(ln -sf $M/real/file $ANTITHESIS_SDK_LOCAL_OUTPUT; ln -sf $M/real/file logs/n1.log
for each in $M/tmp/*; do ln -sfn $M/real $each/real; done
rm -rf $NODE_DIR; ln -sfn $M/real $NODE_DIR.synced; ln -s $M/real $NODE_DIR)";
  const std::string any_assertions = "[[expect]]\nthat = 'violations == 0'\nseverity = 'warn'\n";
  for (const char* kind : {"stop", "kill", "power-off"})
    EXPECT_THAT(log_of(script, "shared = '/'\nfiles.file = 'own'\n" + any_assertions + down(kind)),
                HasSubstr("up"))
        << kind;
}

TEST_P(Harmless, AWipeAndALossOfPowerTakeReadOnlyFolders) {
  const std::string script =
      "cd $NODE_DIR; echo finds $(ls).; mkdir -p a/b; touch a/b/c; chmod 0 a/b; chmod a-w a .";
  for (const char* kind : {"kill", "power-off"})
    EXPECT_THAT(log_of(script, down(kind)), Not(HasSubstr("finds a"))) << kind;
}

class PrivatePath : public Harmless {
 protected:
  void SetUp() override {
    Harmless::SetUp();
    if (!IsSkipped() && run("", own("data")).err.contains("needs a mount namespace"))
      GTEST_SKIP() << "this machine allows no mount namespace";
  }

  std::string own(const std::string& name) const { return "private = ['" + machine_ + '/' + name + "']\n"; }
};

TEST_P(PrivatePath, ShowsNoRealFileInTheTemporaryFolder) {
  for (const std::string& paths :
       {own("data"), own("tmp/data"), own("tmp"), std::string("private = ['/hearsay-test']\n")})
    EXPECT_THAT(
        log_of("echo finds $(find $M/tmp -maxdepth 6 -mindepth 1 \\( -samefile /usr -o -samefile $M/real \\) "
               "-print -quit || true).",
               paths),
        HasSubstr("finds ."))
        << paths;
}

TEST_P(PrivatePath, ShowsNoRealFolderThatTheNodeHasLinked) {
  const std::string script =
      "echo finds $(ls $M/data).; rm -rf $NODE_DIR/old; mv $NODE_DIR/private $NODE_DIR/old\n"
      "mkdir -p $NODE_DIR/private$M; ln -s $M/real $NODE_DIR/private$M/data";
  EXPECT_THAT(log_of(script, own("data") + fault("down", "stop", kAgain)), Not(HasSubstr("finds file")));
}

TEST_P(PrivatePath, HidesTheRealFolderAlsoBelowProc) {
  EXPECT_THAT(
      log_of(
          "touch $M/real/file; cd $NODE_DIR; ln -s $M/real/file link; echo own >/proc/$$/cwd/link; cat link",
          own("real")),
      HasSubstr("own"));
}

TEST_P(PrivatePath, ThatHidesTheCurrentFolderIsTheCurrentFolder) {
  fs::create_directories(machine_ + "/data/project");
  EXPECT_THAT(log_of("echo in $(pwd -P).", own("data"), "machine/data/project"),
              HasSubstr("in " + machine_ + "/data."));
}

TEST_P(PrivatePath, ThatIsMissingHidesNothingBesideIt) {
  directory_.write("machine/old", "old");
  for (const std::string shared : {"", "shared = 'machine'\n"})
    EXPECT_THAT(log_of("touch $M/data/new; echo finds $(cat $M/old $M/real/file).", own("data") + shared),
                HasSubstr("finds oldreal."));
  EXPECT_FALSE(fs::exists(machine_ + "/data"));
}

TEST_P(PrivatePath, SaysWhyItCannotBeRemoved) {
  EXPECT_THAT(run("rmdir $M/data", own("data")).err, HasSubstr("is a mount. No node can remove"));
}

TEST_P(PrivatePath, AsTheTemporaryFolderCanBeEmptiedAndLosesOnlyWhatIsNotSynced) {
  const std::string script =
      "TMPDIR=$M/tmp; echo finds $(ls $TMPDIR) $(cat $NODE_DIR/file).; rm -f $TMPDIR/*; touch "
      "$TMPDIR/synced; "
      "sync $TMPDIR/synced; touch $TMPDIR/lost";
  const std::string said =
      log_of(script, own("tmp") + "files.file = 'kept'\n" + fault("off", "power-off", kAgain));
  EXPECT_THAT(said, HasSubstr("finds kept."));
  EXPECT_THAT(said, HasSubstr("finds synced kept."));
}

TEST_P(PrivatePath, LetsRootBecomeAnotherUserAlsoAfterALossOfPower) {
  if (geteuid() != 0 || std::string(GetParam()).ends_with("dac_override"))
    GTEST_SKIP() << "Hearsay cannot run a program of another user";
  const std::string script =
      "echo owner $(stat -c %u $M/data); chown 65534 $M/data; cd $M/data\n"
      "setpriv --reuid 65534 --regid 65534 --clear-groups mktemp -p .";
  EXPECT_THAT(log_of(script, own("data") + fault("off", "power-off", kAgain)), HasSubstr("owner 65534"));
}

TEST_P(PrivatePath, GivesANodeNoCapabilityThatHearsayLacks) {
  directory_.write("machine/locked", "");
  fs::permissions(machine_ + "/locked", fs::perms::owner_read);
  const std::string script = "if test -w $M/locked; then echo may write; fi";
  const auto may_write = [&](const std::string& more) { return log_of(script, more).contains("may write"); };
  EXPECT_EQ(may_write(own("data")), may_write(""));
}

INSTANTIATE_TEST_SUITE_P(Capabilities, Harmless, ::testing::Values("", "-dac_override,-dac_read_search"));
INSTANTIATE_TEST_SUITE_P(Capabilities, PrivatePath,
                         ::testing::Values("", "-sys_admin,-sys_ptrace", "-sys_admin,-dac_override"));

TEST_F(WithServers, AVolumeOfComposeIsNoPrivatePath) {
  for (const std::string volume : {"/srv/volume:/data", "./here:/data:ro", "named:/data"}) {
    const Ended ended = command("run", server("", "private = ['" + volume + "']\n"));
    EXPECT_EQ(ended.exit_code, 64);
    EXPECT_THAT(ended.err, HasSubstr("Write only the path that the program uses: \"/data\""));
  }
}

}  // namespace
}  // namespace hearsay::cli
