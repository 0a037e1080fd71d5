#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <memory>
#include <set>
#include <string>

#include "scenario/pattern.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/written.hpp"
#include "tests/scenario/known.hpp"

namespace hearsay::scenario {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

std::string described(const std::string& more, const std::string& command = "node") {
  return "[nodes]\nport = 80\ncommand = '" + command + "'\n" + more;
}

Scenario with_server(const std::string& more, const std::vector<std::string>& settings = {}) {
  return read_text(described(more), "t.toml", known(), settings);
}

TEST(Server, NeedsOnlyACommandAndAPort) {
  const Scenario scenario = with_server("");
  EXPECT_EQ(scenario.cluster.nodes, 5U);
  EXPECT_EQ(scenario.network.latency, (DurationModel{.low = kMillisecond, .high = 5 * kMillisecond}));
  EXPECT_EQ(scenario.programs.server.value().write.value().text, "PUT /gossip");
  EXPECT_THAT(
      Pattern(scenario.programs.server.value().read.value().match).all_in(R"({"node":3,"versions":[1,20]})"),
      ElementsAre("1", "20"));
}

TEST(Server, WithOnlyMembersHasNoVersions) {
  const Scenario scenario = with_server("members = { log = 'a', gone = 'b' }");
  EXPECT_EQ(scenario.publish.versions, 0U);
  EXPECT_EQ(last_deadline(scenario), 60 * kSecond);
}

TEST(Server, ABoundFollowsAKnob) {
  const std::string keys =
      "knobs.wait = [1500, 100]\ninvariants.up = { run = 'it', within = '2 * {wait}ms + 1s' }";
  EXPECT_EQ(with_server(keys).programs.server.value().invariants.at("up").within, 4 * kSecond);
  EXPECT_EQ(with_server(keys, {"nodes.values.wait=500"}).programs.server.value().invariants.at("up").within,
            2 * kSecond);
}

TEST(Server, RefusesBoundsAndExceptionsThatMeanNothing) {
  const std::vector<std::pair<std::string, std::string>> all = {
      {"within = '{wait}s' }\nknobs.wait = [1, 'long']", "which gives \"longs\""},
      {"within = '1s * 1s' }", "a sum with values"},
      {"within = '1s', always = true }", "cannot be combined with always"},
      {"severity = 'warn' }", "needs \"within\""},
      {"except = ['kill'] }", "needs always = true"},
      {"always = true, except = ['kil'] }", "neither a kind of fault nor an action"}};
  for (const auto& each : all)
    EXPECT_THAT([&] { with_server("invariants.up = { run = 'it', " + each.first); },
                ::testing::ThrowsMessage<InputError>(HasSubstr(each.second)));
}

TEST(Server, WaitsForItsFaults) {
  EXPECT_EQ(last_deadline(with_server(fault_x("kind = 'drop'\nprobability = 1\nat = '1m..2m'\nfor = '3m'"))),
            330 * kSecond);
}

TEST(Server, KeepsItsTextsWhenItIsWrittenAgain) {
  const Scenario first = with_server(R"(write = { send = "SET \"{version}\"\r\n", match = '\+OK' })");
  const RequestSpec again =
      read_text(to_toml(*first.written), "t.toml", known()).programs.server.value().write.value();
  EXPECT_EQ(again.text, "SET \"{version}\"\r\n");
  EXPECT_EQ(again.match, "\\+OK");
}

TEST(Server, KeepsItsDateWhenItIsWrittenAgain) {
  const Scenario first = with_server("date = 2000-01-01T01:00:30+01:00");
  EXPECT_EQ(first.programs.date, 946'684'830);
  EXPECT_EQ(read_text(to_toml(*first.written), "t.toml", known()).programs.date, first.programs.date);
}

TEST(Pattern, ReadsCharactersOnlyIfItAsksForThem) {
  EXPECT_THAT(Pattern("^[✓✗] (.)").all_in("✗ é"), ElementsAre("é"));
  EXPECT_THAT(Pattern(R"(\x{2713}(\d))").all_in("✓1"), ElementsAre("1"));
  EXPECT_THAT(Pattern("→ (.)").all_in("\xff→ \xfe"), ElementsAre("\xfe"));
  EXPECT_THAT(Pattern("^(.)").all_in("é"), ElementsAre("\xc3"));
  EXPECT_TRUE(Pattern(R"(^\xff)").is_in("\xff"));
}

TEST(Pattern, SpansLinesOnlyIfItNeedsALineEnd) {
  for (const char* text : {R"([^\n]+)", R"(a\n?)", R"(a(\n|$))", R"(a\\n)"})
    EXPECT_FALSE(Pattern(text).spans_lines()) << text;
  const Pattern pattern(R"(^ip\r\n(\S+)\n(?:.*\n)?up\n)");
  LineWindow window;
  std::vector<std::string> found;
  for (const char* line : {"ip", "a", "up", "up", "ip", "b", "port", "down", "ip", "c", "port", "up"})
    for (const std::string_view each : pattern.all_in(window.add(pattern, line))) found.emplace_back(each);
  EXPECT_THAT(found, ElementsAre("a", "c"));
}

TEST(Placeholders, HaveSeparatorsOffsetsBytesAndPortsOfOthers) {
  const Values values = {{"here", "mine"}};
  const Server server = {.port = 7000, .one_host = true};
  const PlaceholderValues with = {values, &server, 3, 1, {}, 42, [](NodeId) { return "lo"; }};
  EXPECT_EQ(filled("{nodes(\n):server.{id+1}={port+100}}", with),
            "server.1=7100\nserver.2=7101\nserver.3=7102");
  EXPECT_EQ(filled("{peers} -j={peer}:{port} {first}:{port} {first:{name}} {port}", with),
            "lo:7000,lo:7002 -j=lo:7000 -j=lo:7002 lo:7000 n0 7001");
  EXPECT_EQ(filled("{bytes:01 fF}{version:04} {here} {bytes:x} {id+} {peers(}", with),
            "\x01\xff"
            "0042 mine {bytes:x} {id+} {peers(}");
}

TEST(Server, ErrorsSayWhatIsAllowed) {
  for (const auto& [more, said] : std::vector<std::pair<std::string, std::string>>{
           {"date = '2026-12-01'", "without quotes"},
           {"date = 1970-01-01", "from 1980 to 2099"},
           {"one_host = true\none_process = true", "cannot be combined with \"one_process\""},
           {"ready = { http = 'GET /', headers = { a = \"b\\nc\" } }", "texts of one line"},
           {"ready = { http = 'GET /', json = 'items' }", "a JSON pointer"},
           {"members = { log = 'a', gone = 'b', names = 'x' }", "needs a placeholder"},
           {"read = { log = 'v(' }", "no regular expression of RE2: missing )"},
           {"read = { log = 'v{version}' }", "cannot have the placeholder {version}"},
           {"read = { log = 'v', http = 'GET /' }", "must have only one of"},
           {"read = {}", R"(must have one of "run", "http", "send", "stdin", "log" and "wire")"},
           {"read = 'GET /'", "must be a table"},
           {"read = { http = '/versions' }", "a method and a path"},
           {"read = { log = 'v', every = '1s' }", "followed all the time"},
           {"read = { run = 'get {version}' }", "only \"write\" has a version"},
           {"setup = { log = 'v' }", "unknown key \"log\""},
           {"write = { run = 'put' }", "must have the placeholder {version}"},
           {"write = { run = 'put {verison}' }", "did you mean {version}?"},
           {"members = { log = 'a' }", "needs \"gone\""},
           {"members = { run = 'who', every = '1s' }", "needs \"match\""},
           {"one_process = true\nread = { log = 'v' }", "all nodes share one log"},
           {"files = { '../up' = 'x' }", "must have a name of"},
           {"values = { timeout = 1 }", "no text in [nodes] uses the value \"timeout\""},
           {"values = { port = 1 }", "has the name of a placeholder"},
           {"workload = 'broadcast'", "only for programs that speak Maelstrom's protocol"},
           {"time = 'real'", "would open real ports"},
           {"[clients]\nreads = 3", "is not for servers"}})
    EXPECT_THAT(errors(described(more)), HasSubstr(said)) << more;
  EXPECT_THAT(errors(described("", "node {adress}")), HasSubstr("did you mean {address}?"));
  EXPECT_THAT(errors("[nodes]\ncommand = 'node'\nready = { log = 'up' }"), HasSubstr("missing key \"port\""));
  EXPECT_EQ(errors(described("", R"(node ${adress} {{ GetPrivateIP }} {print} {"a": {id}})")), "");
}

TEST(Server, ASettingChangesAValue) {
  const std::string more = "env.T = '{timeout}'\nvalues.timeout = '1s'";
  EXPECT_EQ(with_server(more, {"nodes.values.timeout=2m"}).programs.values.at("timeout"), "2m");
  EXPECT_THAT(errors(described(more), {"nodes.values.timout=2m"}), HasSubstr("uses the value \"timout\""));
}

TEST(Placeholders, ListPeersAndNodes) {
  const Server server = {.port = 80};
  const Values none;
  const PlaceholderValues with = {none,
                                  &server,
                                  3,
                                  1,
                                  [](NodeId node) { return "/d" + std::to_string(node); },
                                  7,
                                  [](NodeId node) { return "127.0.1." + std::to_string(node + 1); }};
  EXPECT_EQ(filled("{id} {name} {address}:{port} {dir} {count} {last} {first} v{version} {other}", with),
            "1 n1 127.0.1.2:80 /d1 3 2 127.0.1.1 v7 {other}");
  EXPECT_EQ(filled("{first:{dir}}/key {peers:{dir}/{name}.pem}", with), "/d0/key /d1/n0.pem,/d1/n2.pem");
  EXPECT_EQ(filled("{peers} {nodes:{name}=http://{address}}", with),
            "127.0.1.1,127.0.1.3 n0=http://127.0.1.1,n1=http://127.0.1.2,n2=http://127.0.1.3");
  EXPECT_EQ(filled(R"([{peers:{"id":{id}}}])", with), R"([{"id":0},{"id":2}])");
  EXPECT_EQ(filled_command("sh -c 'a -j={peer}'; b \"{peer}\"; ${id}", with),
            "sh -c 'a -j=127.0.1.1 -j=127.0.1.3'; b \"127.0.1.1\" \"127.0.1.3\"; ${id}");
}

TEST(Placeholders, AShellTakesAValueForText) {
  const std::string text = R"(a  b; echo $(echo no) `echo no` "c" 'd' \ * {v} }
END_ #)";
  const Values values = {{"v", text}};
  for (const std::string word :
       {"{v}", "'{v}'", "\"{v}\"", "\"$(printf %s {v})\"", "\"$(printf %s \"{v}\")\"", "''\"\"{v}",
        "${NONE:-{v}}", "\"${NONE:-{v}}\"", "\"${NONE:-\"{v}\"}\"", "\"${NONE:-${NONE:-{v}}}\"",
        "\"`printf %s {v}`\"", "\"$(case a in a) printf %s {v};; esac)\"",
        "\"$(: $((1 << 2)); printf %s {v})\"", "{v} # it's {v}"}) {
    const std::string command = filled_command("printf %s " + word, {values});
    // NOLINTNEXTLINE(bugprone-command-processor): the shell is what this tests
    const std::unique_ptr<FILE, int (*)(FILE*)> shell(popen(command.c_str(), "r"), pclose);
    std::string printed(200, '\0');
    printed.resize(std::fread(printed.data(), 1, printed.size(), shell.get()));
    EXPECT_EQ(printed, text) << command;
  }
}

TEST(Window, TheSeedDrawsItsTimesFromRanges) {
  Scenario scenario = good(fault_x("kind = 'drop'\nprobability = 1\nat = '1s..3s'\nuntil = '5s..6s'"));
  std::set<Tick> begins;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    set_seed(scenario, seed);
    const Window& window = scenario.faults[0].window;
    begins.insert(window.at);
    EXPECT_THAT(window.at + window.length,
                ::testing::AllOf(::testing::Ge(5 * kSecond), ::testing::Le(6 * kSecond)));
  }
  EXPECT_GT(begins.size(), 90U);
  EXPECT_GE(*begins.begin(), kSecond);
  EXPECT_LE(*begins.rbegin(), 3 * kSecond);
  EXPECT_THAT(fault_refusal("kind = 'drop'\nprobability = 1\nat = '1s..6s'\nuntil = '5s'"),
              HasSubstr("must be after the fault starts, at 6s"));
}

}  // namespace
}  // namespace hearsay::scenario
