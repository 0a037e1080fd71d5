// Clusters as they are deployed: groups, names, private addresses and paths, an order of starts, restarts.

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <tuple>

#include "host/isolation.hpp"
#include "tests/cli/servers.hpp"
#include "tests/support/build.hpp"
#include "tests/support/needs.hpp"

namespace hearsay::cli {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class Deployment : public WithServers {
 protected:
  static constexpr const char* kService =
      "[[nodes.group]]\nname = 'web'\nnodes = 3\ncommand = 'sleep infinity'\nport = false\nmember = false\n"
      "read = false\n";

  /// Three machines that run a script. `more` continues [nodes].
  static std::string machines(const std::string& script, const std::string& more = "") {
    return "cluster.nodes = 3\nclients.quiet = '2s'\n[nodes]\nport = 1\nready = { run = 'true' }\nsubnet = "
           "'10.1.2.0/24'\n"
           "invariants.up = { run = 'true' }\nlogs = 'logs'\ncommand = 'sh {dir}/script'\nfiles.script = "
           "'''" +
           script + "; exec sleep infinity'''\n" + more;
  }

  /// Three servers, and a fourth node that they do not know.
  static std::string with_service(const std::string& more) {
    return "cluster.nodes = 4\nclients.quiet = '10s'\npublish.versions = 3\n[nodes]\nport = 8000\ncommand = "
           "'python3 -S " HEARSAY_SOURCE_DIR
           "/tests/programs/server.py {address} 127.0.1.1,127.0.1.2,127.0.1.3'\n" +
           std::string(kMembers) + kFromLog + more;
  }

  /// Runs a scenario that passes, and gives the log of a node.
  std::string log_of(const std::string& scenario, int node = 0) const {
    const Ended ended = command("run", scenario, {"--repeat=1"});
    EXPECT_EQ(ended.exit_code, 0) << ended.out << ended.err;
    return log(node);
  }

  std::string log(int node) const {
    return text_of(directory_.path("logs/n" + std::to_string(node) + ".log"));
  }
};

TEST_F(Deployment, AServiceOwesNoVersionAndNobodyMissesIt) {
  const std::string kill = fault("dead", "kill", "nodes = 'web'\nat = '1s'");
  const nlohmann::json result = result_of(with_service(kService) + kill, {"--repeat=1"});
  EXPECT_EQ(result["verdict"], "pass");
  EXPECT_EQ(result["faults"][0]["hit"], 1);
  EXPECT_EQ(result["programs"]["figures"]["missing"], 0);
  EXPECT_EQ(result["programs"]["figures"]["mistaken"], 0);
}

TEST_F(Deployment, AnInvariantConcernsOnlyItsGroup) {
  const Ended ended =
      command("run", with_service(kService) + "invariants.ill = { run = 'false' }\n", {"--repeat=1"});
  EXPECT_EQ(ended.exit_code, 1);
  EXPECT_THAT(ended.out, HasSubstr("node 3"));
  EXPECT_THAT(ended.out, Not(HasSubstr("node 0")));
}

TEST_F(Deployment, TheFirstGroupCountsAndFurtherNodesHaveNone) {
  const std::string scenario = machines("echo I am $KIND at $(hostname)", R"(env.KIND = 'plain'
[[nodes.group]]
nodes = 0
env.KIND = 'first'
hostname = 'seed.example'
[[nodes.group]]
nodes = '0..1'
env.KIND = 'second'
)");
  EXPECT_THAT(log_of(scenario), HasSubstr("I am first at seed.example"));
  EXPECT_THAT(log(1), HasSubstr("I am second at n1"));
  EXPECT_THAT(log(2), HasSubstr("I am plain at n2"));
}

TEST_F(Deployment, NamesResolveOverUdpAndTcpAndInReverse) {
  const std::string script = R"sh(sleep 1; test {id} = 0 && {
echo own {address}
echo glibc $(getent hosts db-1.local)
echo old $(getent hosts n1)
echo brief $(dig +short db-0) $(dig +short localhost AAAA)
echo udp $(dig +short DB-2.local)
echo tcp $(dig +short +tcp all.local | sort)
echo reverse $(dig +short -x 10.1.2.2)
echo other $(dig db-1.local MX | grep -o 'status: [A-Z]*\|ANSWER: .')
echo outside $(dig example.org | grep -o 'status: [A-Z]*')
})sh";
  const std::string said = log_of(
      machines(script, "hostname = 'db-{id}.local'\nnames = { 'all.local' = '*' }\n[run]\nlength = '3s'\n"));
  for (const char* line :
       {"own 10.1.2.1\n", "glibc 10.1.2.2 db-1.local", "old 10.1.2.2 ", "brief 10.1.2.1 ::1\n",
        "udp 10.1.2.3\n", "tcp 10.1.2.1 10.1.2.2 10.1.2.3\n", "reverse db-1.local.\n",
        "other status: NOERROR ANSWER: 0\n", "outside status: NXDOMAIN\n"})
    EXPECT_THAT(said, HasSubstr(line));
}

TEST_F(Deployment, ANameForManyGivesThoseThatAreUp) {
  const std::string said =
      log_of(machines("sleep 12; echo all: $(dig +short all | sort) one: $(dig +short one).",
                      "names = { all = '*', one = 2 }\n[run]\nlength = '15s'\n" +
                          fault("dead", "kill", "nodes = 2\nat = '1s'")));
  EXPECT_THAT(said, HasSubstr("all: 10.1.2.1 10.1.2.2 one: .\n"));
}

TEST_F(Deployment, LookupsFailAsTheFaultSays) {
  const std::string script = R"sh(sleep 10; test {id} = 0 && for name in n1 n2; do
echo $name: $(dig +tries=1 +timeout=4 $name | grep -o 'status: [A-Z]*\|timed out\|10\.1\.2\.[0-9]*$\|time: [0-9]*'); done)sh";
  const auto lookups = [&](const std::string& how) {
    return log_of(machines(
        script, "[run]\nlength = '20s'\n" + fault("dns", "dns", "names = ['n1']\nfor = '19s'\n" + how) +
                    fault("move", "stop", "nodes = 1\nat = '1s'\nrestart_after = '1s'\naddress = 'new'")));
  };
  EXPECT_THAT(lookups("how = 'missing'\ndelay = '3s'"),
              ContainsRegex("n1: status: NXDOMAIN time: (2999|3000)\n"));
  EXPECT_THAT(log(0), HasSubstr("n2: status: NOERROR 10.1.2.3 time: 0\n"));
  EXPECT_THAT(lookups("how = 'timeout'"), HasSubstr("n1: timed out"));
  EXPECT_THAT(lookups("how = 'stale'"), HasSubstr("n1: status: NOERROR 10.1.2.2 "));
  EXPECT_THAT(lookups("delay = '1s'"), ContainsRegex("n1: status: NOERROR 10.1.2.5 time: (999|1000)\n"));
}

TEST_F(Deployment, TheFileOfHostsHasAllMachinesAlsoAfterAMove) {
  const std::string said = log_of(machines(
      "for each in 1 2; do stat -c 'time %Y' /etc/hosts; grep -v localhost /etc/hosts; sleep 3; done",
      "hostname = 'db-{id}.local'\n[run]\nlength = '5s'\n" +
          fault("move", "stop", "nodes = 1\nat = '1s'\nrestart_after = '1s'\naddress = 'new'")));
  for (const char* line : {" 10.1.2.1 db-0.local db-0 n0\n", " 10.1.2.2 db-1.local n1\n",
                           " 10.1.2.3 db-2.local n2\n", " 10.1.2.5 db-1.local n1\n"})
    EXPECT_THAT(said, HasSubstr(line));
  EXPECT_NE(said.substr(said.find("time "), 16), said.substr(said.rfind("time "), 16));
}

TEST_F(Deployment, TheFileOfHostsDoesNotGetRoundAFaultOnNames) {
  const std::string script = R"sh(for each in during after; do sleep 2
echo $each $(for name in n1 n0 localhost; do getent ahostsv4 $name | head -1 | cut -d' ' -f1; done) $(grep -c n1 /etc/hosts).
done)sh";
  const std::string said =
      log_of(machines(script, "[run]\nlength = '5s'\n" + fault("dns", "dns", "for = '3s'")));
  EXPECT_THAT(said, HasSubstr("during 10.1.2.1 127.0.0.1 0."));
  EXPECT_THAT(said, HasSubstr("after 10.1.2.2 10.1.2.1 127.0.0.1 1."));
}

TEST_F(Deployment, ALookupThatTimesOutIsATemporaryFailureInGlibcMuslAndGo) {
  HEARSAY_NEEDS("go");
  directory_.write("look.c", R"(#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
const char* word(int error) { return error == 0 ? "found" : error == EAI_AGAIN ? "temporary" : "missing"; }
int main(void) {
  struct addrinfo* found;
  struct sockaddr_in address = {AF_INET, 0, {inet_addr("10.1.2.2")}};
  char name[99];
  printf("%s", word(getaddrinfo("n1", 0, 0, &found)));
  printf(", in reverse %s\n", word(getnameinfo((void*)&address, sizeof address, name, 99, 0, 0, NI_NAMEREQD)));
})");
  directory_.write("look.go", R"(package main
import ("fmt"; "net")
func main() {
	_, err := net.LookupHost("n1")
	fmt.Println(map[bool]string{true: "temporary", false: "missing"}[err.(*net.DNSError).Temporary()])
})");
  const std::string build = "cd " + directory_.path("") +
                            " && cc -o glibc look.c && musl-gcc -static -o musl look.c && "
                            "HOME=$PWD CGO_ENABLED=0 go build -o go look.go";
  ASSERT_EQ(std::system(build.c_str()), 0);  // NOLINT(bugprone-command-processor)
  const auto lookups = [&](const std::string& how) {
    return log_of(
        machines("sleep 2; [ {id} != 0 ] || for each in glibc musl go; do echo $each $(./$each); done",
                 "[run]\nlength = '90s'\n" + fault("dns", "dns", "for = '80s'\nhow = '" + how + "'")));
  };
  EXPECT_THAT(lookups("timeout"),
              ContainsRegex("glibc temporary, in reverse temporary\n.*musl temporary.*go temporary\n"));
  EXPECT_THAT(lookups("missing"),
              ContainsRegex("glibc missing, in reverse missing\n.*musl missing.*go missing\n"));
}

TEST_F(Deployment, LookupsFindEachEntryOfTheFileOfHostsAlsoUnderAFault) {
  const std::string script = R"sh(sleep 2
for each in localhost ip6-localhost db-0 127.0.0.1 ::1 10.1.2.1; do echo $each is $(getent hosts $each); done)sh";
  const std::string said =
      log_of(machines(script, "hostname = 'db-{id}.local'\n[run]\nlength = '5s'\n" +
                                  fault("dns", "dns", "how = 'timeout'\noptional = true")));
  for (const char* line :
       {" localhost is ::1 ", "ip6-localhost is ::1 ", "db-0 is 10.1.2.1 ",
        "127.0.0.1 is 127.0.0.1 localhost", "::1 is ::1 localhost", "10.1.2.1 is 10.1.2.1 db-0.local"})
    EXPECT_THAT(said, HasSubstr(line));
}

TEST_F(Deployment, EachKeyOfNodesWorksBesideAGroup) {
  const std::string scenario = server("", R"(read = { http = 'GET /versions', every = '1s' }
owned = true
expires = '1m'
durable = false
date = 2030-01-01
time = 'virtual'
logs = 'logs'
forbid = 'ERROR'
check = 'true'
absent = '/none'
subnet = '10.0.0.0/24'
names.all = '*'
start_within = '9s'
stop_within = '1s'
hangs_after = '9s'
one_host = false
one_process = false
[[nodes.group]]
nodes = 0
env.ROLE = 'seed'
)");
  const Ended ended = command("run", scenario, {"--dry-run"});
  EXPECT_EQ(ended.exit_code, 0) << ended.err;
  EXPECT_THAT(command("run", scenario + "owned = false", {"--dry-run"}).err,
              HasSubstr("cannot differ between nodes"));
}

TEST_F(Deployment, EachNodeHasItsPrivatePathsAndTheMachineKeepsNothing) {
  const std::string path = "/hearsay-test-" + std::to_string(getpid());
  const std::string scenario = machines(
      "echo {id} >>" + path + "/data/lives; echo seen $(cat " + path + "/app.conf " + path + "/data/lives).",
      "private = ['" + path + "']\nfiles.'" + path + "/app.conf' = 'of {name} '\nfiles.'" + path +
          "/data/lives' = ''\n" + fault("kept", "stop", "nodes = 1\nat = '1s'\nrestart_after = '1s'") +
          fault("wiped", "kill", "nodes = 2\nat = '1s'\nrestart_after = '1s'\nstate = 'wipe'"));
  if (host::supported_isolation_level() == host::IsolationLevel::none) {
    const Ended refused = command("run", scenario);
    EXPECT_EQ(refused.exit_code, 69);
    EXPECT_THAT(refused.err, HasSubstr("--security-opt seccomp=unconfined"));
    return;
  }
  EXPECT_THAT(log_of(scenario), HasSubstr("seen of n0 0."));
  EXPECT_THAT(log(1), HasSubstr("seen of n1 1 1."));
  EXPECT_THAT(log(2), Not(HasSubstr(" 2 2.")));
  EXPECT_FALSE(std::filesystem::exists(path));
}

TEST_F(Deployment, AGroupStartsWhenTheOneBeforeIsReady) {
  const std::string scenario = machines("test -e up || exit 3", R"(after = 'first'
shared = '.'
[[nodes.group]]
name = 'first'
nodes = 2
command = 'sleep 5; touch up; exec sleep infinity'
ready = { run = 'test -e up' }
)");
  EXPECT_EQ(command("run", scenario, {"--repeat=1"}).exit_code, 0);
}

TEST_F(Deployment, ASupervisorStartsANodeAgainThatExited) {
  const std::string twice = "echo x >>{dir}/starts; test $(wc -l <{dir}/starts) -gt 2 || exit 3; echo stays";
  EXPECT_THAT(log_of(machines(twice, "restart = 'on-failure'\n")), HasSubstr("stays"));
}

TEST_F(Deployment, ASupervisorHidesNoCrashAndNoLoop) {
  const auto ends = [&](const std::string& how) {
    return command("run", machines("sleep 3; " + how, "restart = 'always'\n[run]\nlength = '5s'\n"),
                   {"--repeat=1", "--set=clients.quiet=1m"});
  };
  const Ended crash = ends("kill -SEGV $$");
  EXPECT_EQ(crash.exit_code, 1);
  EXPECT_THAT(crash.out, HasSubstr("Segmentation fault"));
  EXPECT_EQ(ends("exit 3").exit_code, 1);
}

TEST_F(Deployment, ASupervisorUndoesNoFault) {
  const std::string said = log_of(machines("echo starts", "restart = 'always'\n[run]\nlength = '30s'\n" +
                                                              fault("dead", "kill", "nodes = 0\nat = '1s'")));
  EXPECT_EQ(said.find("starts\n"), said.rfind("starts\n"));
}

TEST_F(Deployment, AFileChangesOneActionOfTheOneThatItExtends) {
  directory_.write("base.toml",
                   machines("true", "actions.a = { run = 'true' }\nactions.b = { run = 'true' }\n"));
  const std::string act = fault("a", "action", "do = 'a'\nnodes = 0\nat = '1s'");
  const std::string own = "extends = 'base.toml'\n[nodes.actions]\nb = { run = 'false' }\n";
  EXPECT_EQ(command("run", own + act, {"--dry-run"}).exit_code, 64);
  EXPECT_EQ(command("run", own + "inherit = true\n" + act, {"--dry-run"}).exit_code, 0);
}

TEST_F(Deployment, ErrorsSayWhatIsAllowed) {
  const std::string group = "[[nodes.group]]\nnodes = 0\n";
  for (const auto& [keys, said] : std::initializer_list<std::tuple<std::string, const char*>>{
           {"hostname = 'db'", "a placeholder such as {id} makes them differ"},
           {"hostname = 'a b{id}'", "a name that DNS allows"},
           {"names = { n1 = 2 }", "is the name of node 1"},
           {"names = { a.b = 2 }", "write a name with dots in quotes"},
           {"private = ['data']", "an absolute path"},
           {"private = ['/usr']", "Name a folder below it"},
           {"private = ['/proc/x']", "belongs to the kernel"},
           {"files.'/data/a' = ''", "private"},
           {"restart = 'sometimes'", "on-failure"},
           {"after = 'nobody'", "no [[nodes.group]] has that"},
           {group + "name = 'a'\nafter = 'a'", "a waits for a"},
           {group + "subnet = '10.0.0.0/8'", "cannot differ between nodes"},
           {group + "name = 'a'\n[[nodes.group]]\nnodes = 0\nname = 'b'", "the first group counts"},
           {fault("dns", "dns", "how = 'timeout'\ndelay = '1s'"), "no answer comes"}}) {
    const Ended ended = command("run", machines("true", keys + '\n'), {"--dry-run"});
    EXPECT_EQ(ended.exit_code, 64) << keys;
    EXPECT_THAT(ended.err, HasSubstr(said));
  }
  EXPECT_THAT(command("run", machines("true"), {"--set=nodes.subnet=8.8.8.0/24"}).err,
              HasSubstr("must lie in 10.0.0.0/8"));
  EXPECT_THAT(command("run", machines("true"), {"--set=nodes.subnet=10.0.0.0/30"}).err,
              HasSubstr("is too small"));
}

}  // namespace

}  // namespace hearsay::cli
