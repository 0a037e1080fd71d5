// Each node has a disk, clocks and an identity of its own, and a run changes no file of the user.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <filesystem>

#include <string>
#include <vector>

#include "host/isolation.hpp"
#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// Two nodes run a script of Python at each start, and then idle. Node 1 may go down at 5 s for 2 s.
class OwnMachine : public ::testing::Test {
 protected:
  OwnMachine() {
    std::filesystem::create_directory(directory_.path("mine"));
    directory_.write("mine/work", "a year");
  }

  Ended run(const std::string& script, const std::string& more = "", const Surroundings& base = {}) const {
    directory_.write("node.py", R"(import ctypes, fcntl, mmap, os, sys, time
D = os.environ['NODE_DIR']
def say(*words): print('says', *words)
def text(path): return open(path).read() if os.path.exists(path) else None
def save(path, content, syncs=False):
    with open(path, 'w') as file:
        file.write(content)
        file.flush()
        if syncs: os.fsync(file.fileno())
)" + script + "\nprint('up n0\\nup n1')\ntime.sleep(100000)\n");
    Surroundings surroundings = base;
    surroundings.directory = directory_.path("");
    return hearsay({"run", directory_.write("it.toml", R"(cluster.nodes = 2
run.length = "10s"
clients.quiet = "2s"
[nodes]
command = "python3 -S node.py {name}"
port = 7000
ready.log = '^up'
members = { log = '^up (\S+)', gone = '^down (\S+)' }
logs = "logs"
)" + more),
                    "--repeat=1"},
                   surroundings);
  }

  static std::string down(const std::string& kind, const std::string& more = "") {
    return fmt::format("[[fault]]\nkind = '{}'\nnodes = 1\nat = '5s'\nrestart_after = '2s'\n{}\n", kind,
                       more);
  }

  std::vector<std::string> said_by(int node) const {
    std::vector<std::string> said;
    for (const std::string& line : lines_of(text_of(directory_.path(fmt::format("logs/n{}.log", node)))))
      if (const std::size_t at = line.find("says "); at != line.npos) said.push_back(line.substr(at + 5));
    return said;
  }

  /// What node 1 says in its two lives.
  std::vector<std::string> lives(const std::string& script, const std::string& fault) const {
    const Ended ended = run(script, fault);
    EXPECT_LE(ended.exit_code, 2) << ended.err;
    return said_by(1);
  }

  void TearDown() override {
    EXPECT_EQ(text_of(directory_.path("mine/work")), "a year");
    EXPECT_FALSE(std::filesystem::exists(directory_.path("new")));
  }

  Folder directory_;
};

class OwnLayer : public OwnMachine {
 protected:
  void SetUp() override {
    if (host::supported_isolation_level() < host::IsolationLevel::layers)
      GTEST_SKIP() << "this machine allows no layer";
  }
};

/// As in Docker's default profile.
const Surroundings kWithoutNamespaces = {.launcher = "exec '" HEARSAY_HOST_CONFINED "' docker \"$@\""};

TEST_F(OwnLayer, AKillKeepsItAndAWipeEmptiesIt) {
  const std::string script = R"(
say(text('mine/work'), text('new'), text('/dev/shm/new'), text(os.environ['TMPDIR'] + '/new'))
for path in 'mine/work', 'new', '/dev/shm/new', os.environ['TMPDIR'] + '/new': save(path, sys.argv[1]))";
  EXPECT_THAT(lives(script, down("kill")), ElementsAre("a year None None None", "n1 n1 n1 n1"));
  EXPECT_THAT(lives(script, down("kill", "state = 'wipe'")),
              ElementsAre("a year None None None", "a year None None None"));
}

TEST_F(OwnLayer, WorksWithoutTheRightToMount) {
  const Ended ended = run("os.remove('mine/work'); save('new', 'x'); say(os.listdir('mine'), text('new'))",
                          "", {.without_capabilities = geteuid() == 0 ? "-sys_admin" : ""});
  EXPECT_THAT(said_by(1), ElementsAre("[] x")) << ended.err;
}

TEST_F(OwnLayer, ALossOfPowerLeavesWhatIsSynced) {
  EXPECT_THAT(lives(R"(
say(text('mine/work'), text('new'), text('synced'), text('/dev/shm/synced'))
with open('mine/work', 'r+') as file: file.write('A')
save('new', 'x'); save('synced', 'x', True); save('/dev/shm/synced', 'x', True)
os.fsync(os.open('mine', os.O_RDONLY)))",
                    down("power-off")),
              ElementsAre("a year None None None", "a year None x None"));
}

TEST_F(OwnLayer, ARemovalSurvivesALossOfPowerOnlyIfItIsSynced) {
  const std::string look = "say(os.listdir('mine'))\nif os.listdir('mine'): os.remove('mine/work')\n";
  EXPECT_THAT(lives(look, down("power-off")), ElementsAre("['work']", "['work']"));
  EXPECT_THAT(
      lives(look + "os.rmdir('mine'); os.mkdir('mine'); os.sync(); save('new', 'x')", down("power-off")),
      ElementsAre("['work']", "[]"));
}

TEST_F(OwnMachine, ALossOfPowerTakesWhatAMappingHasNotSynced) {
  EXPECT_THAT(lives(R"(
if not text(D + '/table'): save(D + '/table', '.' * 3 * mmap.PAGESIZE, True)
table = mmap.mmap(os.open(D + '/table', os.O_RDWR), 0)
say(table[::mmap.PAGESIZE].decode())
table[::mmap.PAGESIZE] = b'abc'
table.flush(mmap.PAGESIZE, mmap.PAGESIZE))",
                    down("power-off")),
              ElementsAre("...", ".b."));
}

TEST_F(OwnMachine, AWriteWithDsyncSavesOnlyItsOwnBytes) {
  EXPECT_THAT(lives(R"(
if not text(D + '/table'): save(D + '/table', '...', True)
say(text(D + '/table'))
os.pwrite(os.open(D + '/table', os.O_WRONLY), b'a', 0)
os.pwrite(os.open(D + '/table', os.O_WRONLY | os.O_DSYNC), b'c', 2))",
                    down("power-off")),
              ElementsAre("...", "..c"));
}

TEST_F(OwnMachine, WithoutNamespacesTheFirstChangeOfARealFileIsRefused) {
  for (const std::string change :
       {"save('mine/work', '')", "os.remove('mine/work')", "os.rename('mine/work', D + '/a')",
        "os.chmod('mine/work', 0)", "os.truncate('mine/work', 0)", "os.link('mine/work', D + '/a')",
        "os.symlink(os.getcwd() + '/mine', D + '/a'); save(D + '/a/work', '')",
        "save('/proc/self/cwd/mine/work', '')", "save('/dev/fd/%d' % os.open('mine/work', 0), '')",
        "fcntl.flock(open('mine/work'), fcntl.LOCK_EX)"}) {
    const Ended ended = run(change, "", kWithoutNamespaces);
    EXPECT_EQ(ended.exit_code, 69) << change;
    for (const char* const words : {"./mine/work", "shared = [\"./mine\"]", "seccomp=unconfined"})
      EXPECT_THAT(ended.err, HasSubstr(words)) << change;
  }
}

TEST_F(OwnMachine, WithoutNamespacesWhatChangesNothingIsNotRefused) {
  directory_.write("helper.py", "");
  const Ended ended = run(R"(import helper, tempfile
os.makedirs('mine', exist_ok=True)
save('/dev/null', 'x')
os.rename(tempfile.mkstemp()[1], D + '/a')
try: os.remove('missing')
except FileNotFoundError: say('fine'))",
                          "", kWithoutNamespaces);
  EXPECT_THAT(said_by(1), ElementsAre("fine")) << ended.err;
}

TEST_F(OwnMachine, ASharedFolderIsTheRealOneAndSurvivesAWipe) {
  std::filesystem::create_directory(directory_.path("peers"));
  for (const Surroundings& surroundings : {Surroundings(), kWithoutNamespaces}) {
    std::filesystem::remove(directory_.path("peers/n1"));
    run("say(text('peers/' + sys.argv[1])); save('peers/' + sys.argv[1], 'x')",
        "shared = 'peers'\n" + down("kill", "state = 'wipe'"), surroundings);
    EXPECT_THAT(said_by(1), ElementsAre("None", "x"));
    EXPECT_EQ(text_of(directory_.path("peers/n1")), "x");
  }
  EXPECT_THAT(run("", "shared = 'nowhere'").err, HasSubstr("\"nowhere\": No such file"));
}

TEST_F(OwnMachine, InitTakesTheAdvisedSettingBeforeThereIsADescription) {
  Surroundings surroundings = kWithoutNamespaces;
  surroundings.directory = directory_.path("");
  directory_.write("start", ": >>mine/log && exec " HEARSAY_EXAMPLE_NODE);
  EXPECT_THAT(hearsay({"init", "--node=sh start", "-"}, surroundings).err, HasSubstr("nodes.shared=./mine"));
  const Ended ended = hearsay({"init", "--set=nodes.shared=./mine", "--node=sh start", "-"}, surroundings);
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("\"./mine\""));
}

TEST_F(OwnLayer, AMaelstromProgramReachesASocketOfTheRealMachine) {
  const host::Descriptor listener(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  if (!listener) FAIL() << "there is no socket";
  sockaddr_un address = {AF_UNIX, {}};
  directory_.path("socket").copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(bind(listener.number(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  ASSERT_EQ(listen(listener.number(), 100), 0);
  directory_.write(
      "start",
      "python3 -Sc 'import socket; socket.socket(1).connect(\"socket\")' && exec " HEARSAY_EXAMPLE_NODE);
  directory_.write(
      "real.toml",
      "cluster.nodes = 2\npublish = { versions = 1, interval = '10ms' }\nnodes = { time = 'real', "
      "command = 'sh start' }");
  const Ended ended = hearsay({"run", "real.toml", "--repeat=1"}, {.directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
}

TEST_F(OwnLayer, AFileMovesBetweenAllAreasAndKeepsItsDescriptors) {
  std::filesystem::create_directory(directory_.path("peers"));
  const Ended ended = run(R"(
log, at = open('mine/work', 'a'), 'mine/work'
for to in D + '/a', 'new', '/var/tmp/hearsay-moved', 'peers/' + sys.argv[1], 'mine/work':
    assert not os.path.exists(to)
    os.rename(at, to)
    assert not os.path.exists(at) and os.path.basename(to) in os.listdir(os.path.dirname(to) or '.')
    at = to
    if 'peers' not in to and 'mine' not in to: log.write('+'); log.flush()
say(text(at))
save(D + '/c', 'swapped'); ctypes.CDLL(None).renameat2(-100, at.encode(), -100, (D + '/c').encode(), 2)
say(text(at), text(D + '/c')))",
                          "shared = 'peers'\n");
  EXPECT_THAT(said_by(1), ElementsAre("a year+++", "swapped a year+++")) << ended.err;
}

TEST_F(OwnLayer, ARenameFailsAsOnLinuxAndThenChangesNothing) {
  const Ended ended = run(R"(import errno
save(D + '/file', 'x'); os.makedirs(D + '/full/inner')
for old, new in ((D + '/none', 'new'), (D + '/file', 'none/new'), (D + '/file', 'mine'), (D + '/full', 'mine'),
                 (D + '/full', 'mine/work'), ('mine', D + '/full'), ('mine', 'mine/inner')):
    try: os.rename(old, new)
    except OSError as error: say(errno.errorcode[error.errno])
say(text('mine/work'), text(D + '/file'), os.listdir(D + '/full')))");
  EXPECT_THAT(said_by(1), ElementsAre("ENOENT", "ENOENT", "EISDIR", "ENOTEMPTY", "ENOTDIR", "ENOTEMPTY",
                                      "EINVAL", "a year x ['inner']"))
      << ended.err;
}

TEST_F(OwnLayer, ARenameOfAnOldFolderIsAtomicAtALossOfPower) {
  const std::string script = R"(
say(text('mine/work'), text('new/work'), text('new/more'))
if not os.path.exists('new'):
    save('mine/more', 'x', True)
    os.rename('mine', 'new')
)";
  EXPECT_THAT(lives(script, down("kill")), ElementsAre("a year None None", "None a year x"));
  EXPECT_THAT(lives(script, down("power-off")), ElementsAre("a year None None", "a year None None"));
  for (const char* const synced : {".", "new/more"})
    EXPECT_THAT(lives(script + fmt::format("    os.fsync(os.open('{}', 0))", synced), down("power-off")),
                ElementsAre("a year None None", "None a year x"))
        << synced;
}

TEST_F(OwnLayer, ALossOfPowerFollowsADescriptorWhoseFileHasMoved) {
  EXPECT_THAT(lives(R"(
say(text('new/work'), text(D + '/a'), text(D + '/b'))
if not os.path.exists('new'):
    save('a', 'old', True)
    one, other = os.open('mine/work', os.O_WRONLY), os.open('a', os.O_WRONLY)
    os.rename('mine', 'new'); os.rename('a', D + '/a'); os.sync()
    os.write(one, b'A'); os.fsync(one); os.write(other, b'new')
    late = os.open('b', os.O_CREAT | os.O_WRONLY); os.rename('b', D + '/b'); os.write(late, b'b'); os.fsync(late)
    assert os.path.samestat(os.fstat(late), os.stat(D + '/b')))",
                    down("power-off")),
              ElementsAre("None None None", "A year old b"));
}

TEST_F(OwnLayer, AnUnsyncedRenameBringsNoRemovedFileBack) {
  EXPECT_THAT(lives(R"(
say(os.listdir('mine'))
if os.listdir('mine'):
    os.remove('mine/work'); os.rmdir('mine'); os.mkdir('mine'); os.sync(); os.rename('mine', D + '/a'))",
                    down("power-off")),
              ElementsAre("['work']", "[]"));
}

TEST_F(OwnLayer, ARenameThatWouldLeaveAUseBehindIsRefused) {
  for (const std::string use : {"os.chdir('mine')", "os.open('mine', 0)",
                                "fcntl.flock(os.open('mine/work', os.O_RDWR), fcntl.LOCK_EX)"}) {
    const Ended ended = run("top = os.getcwd(); " + use + "; os.rename(top + '/mine', top + '/new')");
    EXPECT_EQ(ended.exit_code, 69) << use;
    EXPECT_THAT(ended.err, HasSubstr("tried to rename ./mine while it")) << use;
  }
}

TEST_F(OwnLayer, NodesThatMeetThroughAFileAreToldOfTheKey) {
  const Ended ended = run(R"(save('mine/' + sys.argv[1], 'x')
while not os.path.exists('mine/n0'): time.sleep(1))");
  EXPECT_EQ(ended.exit_code, 69);
  EXPECT_THAT(ended.err, HasSubstr("node 1 looks for ./mine/n0"));
  EXPECT_THAT(ended.err, HasSubstr("shared = [\"./mine\"]"));
}

TEST_F(OwnLayer, AFailureListsWhatEachNodeHasChanged) {
  run("os.remove('mine/work'); save('new', 'x'); save(D + '/data', 'xy')");
  hearsay({"run", "it.toml", "--repeat=1", "--set=nodes.forbid='up n1'", "--keep=kept"},
          {.directory = directory_.path("")});
  EXPECT_EQ(text_of(directory_.path("kept/n0.files")),
            "./mine/work (removed)\n./new (1 byte)\n{dir}/data (2 bytes)\n");
}

TEST_F(OwnMachine, FilesHaveTheTimesOfTheirNode) {
  const std::string script = R"(
def ages(path):
    status = os.stat(path)
    return [round(time.time() - each) for each in (status.st_mtime, status.st_ctime)]
if not os.path.exists(D + '/a'):
    os.mkdir(D + '/folder')
    file = os.open(D + '/a', os.O_CREAT | os.O_WRONLY)
    save(D + '/b', 'x')
    time.sleep(1)
    os.pwrite(file, b'x', 0)
    os.utime(D + '/b', (0, time.time() - 100))
    time.sleep(1)
    os.rename(D + '/a', D + '/folder/a')
    os.link(D + '/folder/a', D + '/a')
    os.sync()
    save(D + '/unsynced', 'x')
    time.sleep(1)
say(ages(D + '/a'), ages(D + '/b'), ages(D + '/folder')))";
  for (const char* const kind : {"kill", "power-off"})
    EXPECT_THAT(lives(script, down(kind)), ElementsAre("[2, 1] [102, 2] [1, 1]", "[9, 8] [109, 9] [8, 8]"))
        << kind;
}

TEST_F(OwnMachine, OnlyALossOfPowerIsABoot) {
  const std::string ids =
      "say(text('/etc/machine-id').strip()); say(text('/proc/sys/kernel/random/boot_id').strip())\n";
  const std::string script = ids + "say(round(time.monotonic(), -1))";
  const std::vector<std::string> killed = lives(script, down("kill"));
  const std::vector<std::string> booted = lives(script, down("power-off"));
  ASSERT_EQ(booted.size(), 6U);
  EXPECT_THAT(killed, ElementsAre(booted[0], booted[1], "1000.0", booted[0], booted[1], "1010.0"));
  EXPECT_THAT(booted,
              ElementsAre(killed[0], killed[1], "1000.0", killed[0], ::testing::Ne(killed[1]), "10.0"));
  EXPECT_THAT(said_by(0), ElementsAre(::testing::Ne(killed[0]), ::testing::Ne(killed[1]), "1000.0"));
}

TEST_F(OwnLayer, ObjectsOfSystemVLastUntilALossOfPower) {
  const std::string script = "say(ctypes.CDLL(None).shmget(4711, 10, 0o3600) >= 0)";  // only a new one
  EXPECT_THAT(lives(script, down("kill")), ElementsAre("True", "False"));
  EXPECT_THAT(said_by(0), ElementsAre("True"));
  EXPECT_THAT(lives(script, down("power-off")), ElementsAre("True", "True"));
}

TEST_F(OwnMachine, AProcessWaitsForALockOfItsOwnNode) {
  for (const std::string lock : {"fcntl.flock", "fcntl.lockf"})
    EXPECT_THAT(lives("lock = " + lock + R"(
file = open(D + '/lock', 'w+')
lock(file, fcntl.LOCK_SH)
if os.fork() == 0:
    other = open(D + '/lock', 'w+')
    lock(other, fcntl.LOCK_SH)
    time.sleep(3)
    os._exit(0)
time.sleep(1)
began = time.time()
lock(file, fcntl.LOCK_EX)
lock(file, fcntl.LOCK_EX)
say(round(time.time() - began)))",
                      ""),
                ElementsAre("2"))
        << lock;
}

TEST_F(OwnMachine, InRealTimeAProgramChangesNoRealFileEither) {
  const std::string scenario = directory_.write("real.toml", R"(cluster.nodes = 2
publish = { versions = 1, interval = "10ms" }
[nodes]
time = "real"
command = 'rm mine/work; touch "$NODE_DIR/own" && exec )" HEARSAY_EXAMPLE_NODE "'\n");
  for (Surroundings surroundings : {Surroundings(), kWithoutNamespaces}) {
    surroundings.directory = directory_.path("");
    const Ended ended = hearsay({"run", scenario, "--repeat=1"}, surroundings);
    EXPECT_TRUE(ended.exit_code == 0 || ended.err.contains("Landlock")) << ended.err;
  }
}

TEST_F(OwnMachine, InRealTimeALossOfPowerGivesNoPass) {
  const Ended ended = hearsay({"run", directory_.write("real.toml", R"(cluster.nodes = 2
publish = { versions = 1, interval = "500ms" }
nodes = { time = "real", command = ')" HEARSAY_EXAMPLE_NODE R"(' }
fault = [{ kind = "power-off", nodes = 1, at = "10ms", restart_after = "10ms" }])"),
                               "--repeat=1"},
                              {.directory = directory_.path("")});
  EXPECT_EQ(ended.exit_code, 2) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("node 1 has lost power, but kept all"));
}

}  // namespace
}  // namespace hearsay::cli
