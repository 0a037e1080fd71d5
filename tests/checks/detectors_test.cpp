#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

#include "checks/evaluation/signature.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* kWrite = R"(  runtime.mapassign_faststr()
      /usr/lib/go/src/runtime/map_faststr.go:203 +0x0
  example.org/ring/table.(*Table).Put()
      /src/table/table.go:31 +0x44
  main.serve()
      /src/main.go:70 +0x19
)";
constexpr const char* kRead = R"(  main.report.func1()
      /src/main.go:12 +0x30
)";

std::string race_of_go(const std::string& first, const std::string& second) {
  return "==================\nWARNING: DATA RACE\nWrite at 0x00c000124180 by goroutine 7:\n" + first +
         "\nPrevious read at 0x00c000124180 by main goroutine:\n" + second +
         "\nGoroutine 7 (running) created at:\n  main.main()\n      /src/main.go:90 "
         "+0x2c\n==================\n";
}

constexpr const char* kAfterFree = R"(=================================================================
==41==ERROR: AddressSanitizer: heap-use-after-free on address 0x602000000010 at pc 0x5581 bp 0x7ffc sp 0x7ffc
READ of size 8 at 0x602000000010 thread T0
    #0 0x7f01 in __interceptor_strlen ../../../../src/libsanitizer/sanitizer_common/interceptors.inc:389
    #1 0x7f02 in fputs (/lib/x86_64-linux-gnu/libc.so.6+0x75fa8)
    #2 0x5503 in Ring::name(int) const /src/ring.cpp:40:7
    #3 0x5504 in main /src/main.cpp:9

0x602000000010 is located 0 bytes inside of 8-byte region
freed by thread T0 here:
    #0 0x7f05 in drop /src/ring.cpp:20

SUMMARY: AddressSanitizer: heap-use-after-free in __interceptor_strlen
Shadow bytes around the buggy address:
==41==ABORTING
)";

void log(Written& run, NodeId node, const std::string& text, Tick at = kSecond) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) run.add(history::LogLine{at, node, line});
}

void exit_with(Written& run, NodeId node, int status) {
  run.add(history::NodeChange{
      kSecond, node, history::NodeChange::Type::crashed, kNoFault, true,
      ProcessExit{ProcessExit::Cause::status, "exited with status " + std::to_string(status), status}});
}

/// Those of the findings that have this standing.
std::vector<std::string> signatures(const scenario::Scenario& scenario, const metrics::ProgramResult& found,
                                    FindingStatus standing = FindingStatus::fails) {
  std::vector<std::string> all;
  for (const EvaluatedFinding& ruling : evaluate(scenario, found.findings).all)
    if (ruling.status == standing) all.push_back(signature_of(ruling.finding));
  return all;
}

std::vector<std::string> signatures_in(const std::string& text) {
  Written run;
  log(run, 0, text);
  return signatures(written_scenario(), run.end());
}

TEST(Detectors, NameARaceByBothStacksInEitherOrder) {
  const std::string name = "data-race: main.report.func1 and table.(*Table).Put";
  EXPECT_THAT(signatures_in(race_of_go(kWrite, kRead)), ElementsAre(name));
  EXPECT_THAT(signatures_in(race_of_go(kRead, kWrite)), ElementsAre(name));
}

TEST(Detectors, NameARaceAlikeIfAnotherThreadHasBegunItsLine) {
  std::string report = race_of_go(kWrite, kRead);
  report.insert(report.find('\n', report.find("DATA RACE")) + 1, "  Encrypted: false");
  EXPECT_EQ(signatures_in(report), signatures_in(race_of_go(kWrite, kRead)));
}

TEST(Detectors, TakeNoOtherStackForOneThatIsLost) {
  EXPECT_THAT(signatures_in(race_of_go(kWrite, "  [failed to restore the stack]\n")),
              ElementsAre("data-race: table.(*Table).Put"));
}

TEST(Detectors, CountEachReportOnceAndKeepItsLines) {
  Written run;
  log(run, 0, race_of_go(kWrite, kRead) + race_of_go(kWrite, kWrite));
  log(run, 2, race_of_go(kRead, kWrite));
  const metrics::ProgramResult found = run.end();
  EXPECT_EQ(found.stats_of("reports").value().sum, 2);
  EXPECT_THAT(found.findings.at(0).text,
              HasSubstr("table.(*Table).Put at table.go:31 and main.report.func1 at main.go:12"));
  EXPECT_THAT(found.findings.at(0).log, ::testing::Contains("  main.serve()"));
}

TEST(Detectors, ReadTheSanitizers) {
  EXPECT_THAT(signatures_in(kAfterFree), ElementsAre("memory-error: heap-use-after-free in Ring::name"));
  EXPECT_THAT(signatures_in(R"(WARNING: ThreadSanitizer: data race (pid=7)
  Write of size 4 at 0x55 by thread T1:
    #0 memcpy ../../../../src/libsanitizer/tsan/interceptors.cpp:10 (libtsan.so.2+0x4a)
a line of another thread
    #1 gossip /src/node.c:61 (node+0x1a2b)

  Previous atomic read of size 4 at 0x55 by main thread (mutexes: write M1):
    #0 <null> <null> (node+0x2c)

SUMMARY: ThreadSanitizer: data race /src/node.c:61 in gossip
)"),
              ElementsAre("data-race: gossip and node+0x2c"));
  EXPECT_THAT(
      signatures_in(
          "src/clock.c:8:14: runtime error: signed integer overflow: 2147483647 + 1 cannot be represented\n"
          "    #0 0x55 in tick src/clock.c:8\n\n"),
      ElementsAre("undefined-behaviour: signed integer overflow in tick"));
  EXPECT_THAT(signatures_in(
                  "src/clock.c:8:14: runtime error: index 5 out of bounds for type 'int [4]'\nall is well\n"),
              ElementsAre("undefined-behaviour: index # out of bounds for type # in clock.c"));
}

TEST(Detectors, PassOverLinesThatOnlyLookAlike) {
  EXPECT_THAT(signatures_in("recovered: panic: runtime error: index out of range\n"
                            "node.go:12: runtime error: none\n"
                            "WARNING: ThreadSanitizer: memory layout is incompatible\n"
                            "we print WARNING: DATA RACE\n"),
              IsEmpty());
}

TEST(Detectors, AreJudgedOnlyInABuildThatHasOne) {
  EXPECT_FALSE(Written().end().stats_of("reports"));
  Written run;
  run.found().builds = {SanitizerBuild::with_detector};
  EXPECT_EQ(run.end().stats_of("reports").value().sum, 0);
}

TEST(Detectors, TakeInTheEndThatAReportCausesButNoLaterOne) {
  Written run;
  log(run, 0, kAfterFree);
  exit_with(run, 0, 1);
  log(run, 1, race_of_go(kWrite, kRead) + "the port is taken\n");
  exit_with(run, 1, 3);
  EXPECT_THAT(signatures(written_scenario(), run.end()),
              ElementsAre(HasSubstr("memory-error"), HasSubstr("data-race"), "crash: exited with status 3"));
}

TEST(Detectors, AreNotAcceptedByAnEntryForTheirLineOrTheirExit) {
  scenario::Scenario scenario = written_scenario();
  scenario.programs.checks.parameters["forbid"] = std::string("DATA RACE");
  scenario.search.known = {{"forbidden-line: WARNING: DATA RACE", "another bug"},
                           {"crash: exited with status 1", "another bug"}};
  Written run(scenario);
  log(run, 0, kAfterFree);
  exit_with(run, 0, 1);
  log(run, 1, race_of_go(kWrite, kRead));
  const metrics::ProgramResult found = run.end();
  EXPECT_THAT(signatures(scenario, found), ElementsAre(HasSubstr("memory-error"), HasSubstr("data-race")));
  EXPECT_THAT(signatures(scenario, found, FindingStatus::known), IsEmpty());
}

}  // namespace
}  // namespace hearsay::checks
