// The files in crashes/ and reports/ are what small programs have really printed.

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <tuple>
#include <vector>

#include "checks/crashes.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/traces/crash_report.hpp"
#include "tests/checks/written.hpp"

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using Output = std::vector<std::string>;

constexpr int kStatus = 1 << 8;  // `wait` gives an exit status as a multiple of this.

Output printed(const std::string& name) {
  std::ifstream file(std::string(HEARSAY_SOURCE_DIR) + "/tests/checks/" + name + ".txt");
  Output lines;
  for (std::string line; std::getline(file, line);) lines.push_back(line);
  EXPECT_FALSE(lines.empty()) << name;
  return lines;
}

/// The output as it is, behind two kinds of prefix, and among the lines of another thread. Rust prints its
/// message in the same write as its heading, so no line comes between those.
std::vector<Output> forms_of(const Output& plain) {
  std::vector<Output> forms = {plain, {}, {}, {"INFO a peer has joined"}};
  for (std::size_t i = 0; i < plain.size(); ++i) {
    forms[1].push_back("gossip_1  |" + (plain[i].empty() ? "" : ' ' + plain[i]));
    forms[2].push_back(fmt::format("[12:00:{:02}.{:3}] n1: {}", i, 7 * i, plain[i]));
    forms[3].push_back(plain[i]);
    if (i % 4 == 3) forms[3].push_back(fmt::format("INFO: sent {} bytes", i));
  }
  return forms;
}

metrics::Finding crash_after(const Output& lines, ProcessExit ending,
                             scenario::Scenario scenario = written_server()) {
  Written run(std::move(scenario));
  run.add(history::LogLine{0, 1, "an old ValueError"});
  for (const std::string& line : lines) run.add(history::LogLine{9 * kSecond, 1, line});
  run.add(history::NodeChange{
      .at = 9 * kSecond, .node = 1, .what = history::NodeChange::Type::crashed, .exit = std::move(ending)});
  return violations_in(run.end()).at(0);
}
metrics::Finding crash_after(const Output& lines, int status) {
  return crash_after(lines, ProcessExit::of_wait(status));
}

bool is_panic_after(const Output& lines, const ProcessExit& ending) {
  const auto report = crash_report_of(ending, std::vector<std::string_view>(lines.begin(), lines.end()));
  return report && report->is_panic;
}

/// The signatures of a metric in a run whose node prints these lines, and goes on.
std::vector<std::string> signatures_after(const Output& lines, std::string_view figure,
                                          scenario::Scenario scenario = written_scenario()) {
  Written run(std::move(scenario));
  for (const std::string& line : lines) run.add(history::LogLine{kSecond, 0, line});
  std::vector<std::string> signatures;
  for (const metrics::Finding& finding : run.end().findings)
    if (finding.metric == figure) signatures.push_back(signature_of(finding));
  return signatures;
}

const std::string kUnwrap = "panic: called `Option::unwrap()` on a `None` value in ";
const std::string kIndex =
    "java.lang.IndexOutOfBoundsException: Index # out of bounds for length # in Ring.merge";
const std::string kNil =
    "panic: runtime error: invalid memory address or nil pointer dereference in main.(*Ring).merge";

TEST(Traces, NameACrashByItsKindAndTheFirstFrameOfTheProgram) {
  for (const auto& [name, status, mark] : std::vector<std::tuple<std::string, int, std::string>>{
           {"go-nil", 2, kNil},
           {"go-library", 2, "panic: sync: negative WaitGroup counter in main.(*Ring).leave"},
           {"go-closure", 2,
            "panic: runtime error: index out of range [#] with length # in main.(*Ring).pick.func1"},
           {"go-deadlock", 2, "fatal error: all goroutines are asleep - deadlock! in main.main"},
           {"rust-debug", 101, kUnwrap + "ring::owner_of"},
           {"rust-backtrace", 101, kUnwrap + "main::swim::pick at swim/mod.rs"},
           {"rust-unwrap", 101, kUnwrap + "swim/mod.rs:1"},
           {"rust-thread", 101, kUnwrap + "swim/mod.rs:1"},
           {"java-index", 1, kIndex},
           {"java-cause", 1, "java.lang.IllegalStateException: cannot merge in Ring.main, after " + kIndex},
           {"python-key", 1, "KeyError: # in ring.py:merge"},
           {"python-group", 1,
            "ExceptionGroup: unhandled errors in a TaskGroup (# sub-exception) in ring.py:serve, after "
            "KeyError: # in ring.py:merge"},
           {"python-chained", 1,
            "json.decoder.JSONDecodeError: Expecting property name enclosed in double quotes: line # column "
            "# (char #) in ring.py:parse, after KeyError: # in ring.py:merge"},
           {"node-type", 1, "TypeError: Cannot read properties of undefined (reading #) in merge"},
           {"node-promise", 1, "SyntaxError: Expected property name or # in JSON at position # in gossip"},
           {"ruby-key", 1, "KeyError: key not found: :leader in ring.rb:fetch"}})
    for (const Output& lines : forms_of(printed("crashes/" + name))) {
      SCOPED_TRACE(fmt::format("{}", fmt::join(lines, "\n")));
      EXPECT_EQ(signature_of(crash_after(lines, status * kStatus)), "crash: " + mark);
      EXPECT_TRUE(is_panic_after(lines, ProcessExit::of_wait(status * kStatus)));
      EXPECT_FALSE(is_panic_after(lines, ProcessExit::of_wait(3 * kStatus)));
    }
}

const std::string kNilMap = "panic: assignment to entry in nil map in main.(*Ring).merge";
const std::string kKey = "KeyError: # in ring.py:merge";
const std::string kLeader = "KeyError: key not found: :leader in ring.rb:Ring#merge";
const std::string kUndefinedInMerge = "TypeError: Cannot read properties of undefined (reading #) in merge";
const std::string kAfterParse =
    ", after SyntaxError: Expected property name or # in JSON at position # (line # column #) in parse";
const std::string kRoundOfJava =
    "java.lang.IllegalStateException: round failed in Ring.round, after " + kIndex;
const std::string kRoundOfPython = "RuntimeError: round failed in ring.py:cause, after " + kKey;
const std::string kRoundOfNode = "Error: round failed in wrap, after " + kUndefinedInMerge;
const std::string kRoundOfRuby = "RuntimeError: round failed in ring.rb:Ring#round, after " + kLeader;
const std::string kTaskGroup =
    "ExceptionGroup: unhandled errors in a TaskGroup (# sub-exceptions) in ring.py:serve, after ";

// These are of Go 1.26, Rust 1.96, Java 25, .NET 10, Python 3.15, Node.js 26 and Ruby 4.0.
TEST(Traces, NameACrashByEachErrorOfItsChain) {
  for (const auto& [names, status, mark] : std::vector<std::tuple<Output, int, std::string>>{
           {{"go-labels"}, 2 * kStatus, kNilMap},
           {{"go-again", "go-group", "go-system"},
            2 * kStatus,
            "panic: assignment to entry in nil map in main.again, after " + kNilMap},
           {{"go-logged"},
            2 * kStatus,
            "panic: assignment to entry in nil map in main.logged, after " + kNilMap},
           {{"go-wrapped", "go-twice"},
            2 * kStatus,
            "panic: round failed: assignment to entry in nil map in main.wrap, after " + kNilMap},
           {{"go-deferred"}, 2 * kStatus, "panic: cannot close in main.cleanup, after " + kNilMap},
           {{"rust-resumed", "rust-joined", "rust-scope", "rust-full"},
            101 * kStatus,
            kUnwrap + "ring::owner_of"},
           {{"rust-drop"}, SIGABRT, kUnwrap + "ring::owner_of"},
           {{"java-only-suppressed"}, kStatus, kIndex},
           {{"java-suppressed", "java-future"}, kStatus, kRoundOfJava},
           {{"dotnet-nested"},
            SIGABRT,
            "System.AggregateException: One or more errors occurred. (round failed in Gossip.Ring.Main, "
            "after System.InvalidOperationException: round failed in Gossip.Ring.Round, after "
            "System.Collections.Generic.KeyNotFoundException: The given key # was not present in the "
            "dictionary. in Gossip.Ring.Merge"},
           {{"python-interrupted"}, kStatus, kKey},
           {{"python-cause"}, kStatus, kRoundOfPython},
           {{"python-nested"},
            kStatus,
            "SystemError: tick failed in ring.py:nested, after " + kRoundOfPython},
           {{"python-group-cause"}, kStatus, kTaskGroup + kRoundOfPython},
           {{"python-group-wrapped"},
            kStatus,
            fmt::format("RuntimeError: round failed in ring.py:group_wrapped, after {}{}", kTaskGroup, kKey)},
           {{"python-unthrown"},
            kStatus,
            "RuntimeError: round failed in ring.py:unthrown, after TimeoutError: no quorum in "
            "ring.py:unthrown"},
           {{"python-group-unthrown"},
            kStatus,
            "ExceptionGroup: all failed (# sub-exceptions) in ring.py:group_unthrown, after TimeoutError: no "
            "quorum in ring.py:group_unthrown"},
           {{"python-timeout"}, kStatus, "TimeoutError in ring.py:wait"},
           {{"node-any"}, kStatus, kUndefinedInMerge + kAfterParse},
           {{"node-cause", "node-event"}, kStatus, kRoundOfNode},
           {{"node-nested"}, kStatus, "Error: tick failed in wrap, after " + kRoundOfNode},
           {{"node-group"},
            kStatus,
            fmt::format("AggregateError: all failed in group, after {}{}", kRoundOfNode, kAfterParse)},
           {{"node-suppressed"},
            kStatus,
            "SuppressedError: An error was suppressed during disposal in suppressed, after " +
                kUndefinedInMerge},
           {{"node-custom"}, kStatus, "Error: round failed in wrap, after Conflict: two owners in ring.js"},
           {{"node-text"}, kStatus, "Error: round failed in text, after no quorum in text"},
           {{"node-object"}, kStatus, "Error: round failed in object"},
           {{"node-deeper"},
            kStatus,
            "Error: a in wrap, after Error: b in wrap, after Error: c in wrap, after Error: d in wrap, after "
            "Error: e in wrap, after Error: f in wrap"},
           {{"ruby-quotes"}, kStatus, kLeader},
           {{"ruby-cause"}, kStatus, kRoundOfRuby},
           {{"ruby-nested"}, kStatus, "IOError: tick failed in ring.rb:Ring#lines, after " + kRoundOfRuby},
           {{"ruby-unthrown"},
            kStatus,
            "RuntimeError: round failed in ring.rb:<main>, after IOError: no quorum in ring.rb:<main>"},
           {{"ruby-handler"},
            kStatus,
            "KeyError: key not found: :leader in poll.rb:Object#tick, after IO::EAGAINWaitReadable: Resource "
            "temporarily unavailable - read would block in poll.rb:Object#poll"}})
    for (const std::string& name : names)
      for (const Output& lines : forms_of(printed("crashes/" + name)))
        EXPECT_EQ(signature_of(crash_after(lines, status)), "crash: " + mark)
            << name << ": " << lines.front();
}

TEST(Traces, OfNodeHaveNoCauseInAnotherProperty) {
  EXPECT_EQ(signature_of(crash_after(printed("crashes/node-property"), kStatus)),
            "crash: Conflict: two owners in property");
}

TEST(Traces, NameASurvivedPanicByEachErrorOfItsChain) {
  for (const auto& [name, mark] : std::vector<std::pair<std::string, std::string>>{
           {"go-handler-labels", kNilMap},
           {"go-handler-wrapped",
            "panic: round failed: assignment to entry in nil map in main.wrap, after panic in "
            "main.(*Ring).merge"},
           {"java-virtual", kRoundOfJava},
           {"python-thread-cause", kRoundOfPython},
           {"ruby-thread-cause", kRoundOfRuby}})
    for (const Output& lines : forms_of(printed("crashes/" + name)))
      EXPECT_THAT(signatures_after(lines, "panics"), ElementsAre("survived-panic: " + mark)) << lines.front();
  Output lines = printed("crashes/go-handler-labels");
  for (const char* heading :
       {"goroutine 9 [running] {request: \"PUT /panic\"}:", "goroutine 9 [running, locked to thread]:",
        "goroutine 9 gp=0xc000002380 m=0 mp=0x97bcc0 [running]:"}) {
    lines[1] = heading;
    EXPECT_THAT(signatures_after(lines, "panics"), ElementsAre("survived-panic: " + kNilMap)) << heading;
  }
}

TEST(Traces, OfRustNameACrashThatPassesOnAnOldPanic) {
  for (const auto& [name, beginning] : std::vector<std::pair<std::string, std::string>>{
           {"rust-joined", "crash: "}, {"rust-resumed", "crash: exited with status 101, after "}}) {
    Written run;
    Tick at = kSecond;
    for (const std::string& line : printed("crashes/" + name)) {
      if (line.starts_with("thread 'main'")) at = 9 * kSecond;
      run.add(history::LogLine{at, 1, line});
    }
    run.add(history::NodeChange{.at = 9 * kSecond,
                                .node = 1,
                                .what = history::NodeChange::Type::crashed,
                                .exit = ProcessExit::of_wait(101 * kStatus)});
    EXPECT_EQ(signature_of(run.end().findings_of(kCrashes).at(0)), beginning + kUnwrap + "ring::owner_of");
  }
}

TEST(Traces, KeepTheNameOfAWrapperInATestThatWasKeptForIt) {
  const auto guarding = [](const std::string& signature) {
    scenario::Scenario scenario = written_scenario();
    scenario::Condition& absent = scenario.expectations.emplace_back().condition;
    absent.metric = scenario::MetricId::signature;
    absent.field = signature;
    return scenario;
  };
  for (const auto& [name, status, kept] : std::vector<std::tuple<std::string, int, std::string>>{
           {"go-again", 2, "crash: panic: assignment to entry in nil map in main.again"},
           {"go-wrapped", 2, "crash: panic: assignment to entry in nil map in main.wrap"},
           {"java-cause", 1, "crash: " + kIndex},
           {"node-cause", 1, "crash: Error: round failed in wrap"},
           {"python-cause", 1, "crash: RuntimeError: round failed in ring.py:cause"},
           {"python-group-cause", 1, "crash: RuntimeError: round failed in ring.py:cause"},
           {"ruby-cause", 1, "crash: KeyError: key not found: :leader in ring.rb:Hash#fetch"}})
    EXPECT_EQ(signature_of(crash_after(printed("crashes/" + name), ProcessExit::of_wait(status * kStatus),
                                       guarding(kept))),
              kept);
  const std::string kept = "survived-panic: RuntimeError: round failed in ring.py:cause";
  EXPECT_THAT(signatures_after(printed("crashes/python-thread-cause"), "panics", guarding(kept)),
              ElementsAre(kept));
}

TEST(Traces, AreFoundBeforeManyCaughtOnes) {
  Output plain = printed("crashes/python-key");
  Output prefixed = forms_of(plain)[1];
  for (char letter = 'a'; letter <= 'z'; ++letter)
    for (const std::string& line : printed("crashes/python-caught")) {
      plain.push_back(line);
      prefixed.push_back(fmt::format("worker {}: {}", letter, line));
    }
  EXPECT_TRUE(is_panic_after(plain, ProcessExit::of_wait(kStatus)));
  EXPECT_TRUE(is_panic_after(prefixed, ProcessExit::of_wait(kStatus)));
}

TEST(Traces, AreFoundAmongManyLinesAndInLongOnes) {
  Output panic(1'000, "no panic so far");
  panic.append_range(printed("crashes/go-handler"));
  EXPECT_THAT(signatures_after(panic, "panics"), ElementsAre("survived-panic: " + kNil));

  Output race = printed("reports/go-race");
  race.insert(race.begin() + 2, 1'000, "sent a ping");
  EXPECT_THAT(signatures_after(race, kReports), ElementsAre("data-race: main.count and main.report"));

  EXPECT_THAT(
      signatures_after({std::string(5'000, '.') + " ring.c:3:5: runtime error: division by zero"}, kReports),
      ElementsAre("undefined-behaviour: division by zero in ring.c"));

  ProcessExit ending = ProcessExit::of_wait(kStatus);
  ending.output = std::make_shared<LastOutput>(
      LastOutput{{{"ring.rb:2:in 'Ring#merge': " + std::string(5'000, 'x') + " (KeyError)"}}, 0});
  EXPECT_TRUE(is_panic_after({}, ending));
}

TEST(Traces, OfTwoThreadsWithOneHeadingAreTwoReports) {
  Written run(written_server());
  for (const int thread : {1, 2, 3})
    for (std::string line : printed("reports/go-race")) {
      if (thread == 2 && line == "  main.count()") line = "  main.merge()";
      run.add(
          history::PrintedLine{.at = kSecond, .node = 0, .text = line, .thread = thread, .is_relayed = true});
    }
  EXPECT_EQ(run.end().findings_of(kReports).size(), 2U);
}

TEST(Traces, OfCAndCppNameAnAbort) {
  EXPECT_EQ(signature_of(crash_after(printed("crashes/c-assertion"), SIGABRT)),
            "crash: ring.c:#: merge_state: Assertion `epoch > #' failed.");
  for (const Output& lines : forms_of(printed("crashes/cpp-exception")))
    EXPECT_EQ(
        signature_of(crash_after(lines, SIGABRT)),
        "crash: std::out_of_range: vector::_M_range_check: __n (which is #) >= this->size() (which is #)");
}

TEST(Traces, OfDotnetNameAnAbortByItsExceptionsAndTheWrittenMethod) {
  const std::string key =
      "System.Collections.Generic.KeyNotFoundException: The given key # was not present in the dictionary. "
      "in ";
  for (const auto& [name, mark] : std::vector<std::pair<std::string, std::string>>{
           {"key", key + "Gossip.Ring.Merge"},
           {"inner", "System.InvalidOperationException: cannot merge in Gossip.Ring.Main, after " + key +
                         "Gossip.Ring.Merge"},
           {"group",
            "System.AggregateException: One or more errors occurred. (The given key # was not present in the "
            "dictionary.) (outer) in Gossip.Ring.Main, after " +
                key + "Gossip.Ring.Merge"},
           {"async", key + "Gossip.Ring.Push"},
           {"lambda", key + "Gossip.Ring.Main"},
           {"thread", key + "Gossip.Ring.Main"},
           {"local", "System.InvalidOperationException: no ring in Gossip.Table`1.Evict.Drop"},
           {"unthrown",
            "System.InvalidOperationException: cannot merge in Gossip.Ring.Main, after "
            "System.TimeoutException: The operation has timed out. in Gossip.Ring.Main"}})
    for (const Output& lines : forms_of(printed("crashes/dotnet-" + name)))
      for (const int status : {SIGABRT, (128 + SIGABRT) * kStatus})
        EXPECT_EQ(signature_of(crash_after(lines, status)), "crash: " + mark)
            << fmt::format("{}", fmt::join(lines, "\n"));
}

TEST(Traces, OfDotnetSkipTheFramesOfALibrary) {
  const Output lines = {"Unhandled exception. Json.ReaderException: bad text", "   at Json.Reader.Parse()",
                        "   at Gossip.Store.Load(String path) in /src/Store.cs:line 7"};
  EXPECT_EQ(signature_of(crash_after(lines, SIGABRT)),
            "crash: Json.ReaderException: bad text in Gossip.Store.Load");
}

TEST(Traces, ThatWereCaughtAreNoPanic) {
  for (const auto& [name, status] : std::vector<std::pair<std::string, int>>{{"go-caught", 2},
                                                                             {"go-handler", 2},
                                                                             {"rust-caught", 1},
                                                                             {"java-caught", 1},
                                                                             {"dotnet-caught", 1},
                                                                             {"python-caught", 1},
                                                                             {"python-thread", 1},
                                                                             {"node-caught", 1},
                                                                             {"ruby-caught", 1}})
    for (const Output& lines : forms_of(printed("crashes/" + name))) {
      EXPECT_FALSE(is_panic_after(lines, ProcessExit::of_wait(status * kStatus))) << name;
      EXPECT_THAT(signatures_after(lines, kReports), IsEmpty()) << name;
      EXPECT_THAT(signatures_after(lines, kCrashes), IsEmpty()) << name;
    }
}

TEST(Traces, InASharedLogAreNotThoseOfATool) {
  ProcessExit ending = ProcessExit::of_wait(kStatus);
  ending.program = "/usr/bin/grep";
  EXPECT_FALSE(is_panic_after(printed("crashes/python-key"), ending));
  ending.program = "/usr/bin/python3.11";
  EXPECT_TRUE(is_panic_after(printed("crashes/python-key"), ending));
}

TEST(Traces, OfAPanicThatTheProgramSurvivesWarn) {
  for (const auto& [name, mark] : std::vector<std::pair<std::string, std::string>>{
           {"go-handler", kNil},
           {"go-caught", kNil},
           {"rust-caught", kUnwrap + "ring::owner_of"},
           {"java-thread", kIndex},
           {"python-thread", "KeyError: # in ring.py:merge"},
           {"ruby-thread", "KeyError: key not found: :leader in ring.rb:fetch"}})
    for (const Output& lines : forms_of(printed("crashes/" + name)))
      EXPECT_THAT(signatures_after(lines, "panics"), ElementsAre("survived-panic: " + mark))
          << fmt::format("{}", fmt::join(lines, "\n"));
  for (const std::string name : {"java-caught", "python-caught", "node-caught", "ruby-caught"})
    EXPECT_THAT(signatures_after(printed("crashes/" + name), "panics"), IsEmpty()) << name;
}

TEST(Traces, OfDetectorsFailInEachStyle) {
  const std::string overflow = "undefined-behaviour: signed integer overflow in tick";
  for (const auto& [name, signature] : std::vector<std::pair<std::string, std::string>>{
           {"go-race", "data-race: main.count and main.report"},
           {"tsan", "data-race: count and report"},
           {"tsan-format", "data-race: report"},
           {"asan", "memory-error: heap-use-after-free in merge"},
           {"asan-options", "memory-error: heap-use-after-free in merge"},
           {"ubsan", overflow},
           {"ubsan-vs-style", overflow}})
    for (const Output& lines : forms_of(printed("reports/" + name)))
      EXPECT_THAT(signatures_after(lines, kReports), ElementsAre(signature))
          << fmt::format("{}", fmt::join(lines, "\n"));
  EXPECT_THAT(signatures_after(printed("reports/asan-remark"), kReports), IsEmpty());
  EXPECT_THAT(
      signatures_after({"12:00:01: runtime error: index out of range",
                        "2026-01-01T12:00:01: runtime error: none", "ring.go:12:3: runtime error: none"},
                       kReports),
      IsEmpty());
}

TEST(Traces, NameACrashOnlyIfTheyAnnounceItsEnd) {
  const std::string segfault = "crash: was ended by signal 11 (Segmentation fault)";
  EXPECT_EQ(signature_of(crash_after({"Error sending to a peer"}, SIGSEGV)), segfault);
  EXPECT_EQ(signature_of(crash_after(printed("crashes/python-key"), SIGSEGV)), segfault);
  EXPECT_EQ(signature_of(crash_after(
                {"7:M 01 Jan 2026 00:00:01.123 # === ASSERTION FAILED ===",
                 "7:M 01 Jan 2026 00:00:01.123 # ==> cluster.c:5120 'myself->numslots == 0' is not true"},
                SIGSEGV)),
            "crash: cluster.c:# 'myself->numslots == #' is not true");
  EXPECT_EQ(signature_of(crash_after({"12:00:01 Unrecoverable error: bad line \"n3 primary\""}, kStatus)),
            "crash: Unrecoverable error: bad line #");
}

/// An abort with these functions on its stack, right after the line.
metrics::Finding abort_in(const std::vector<std::string>& functions, const std::string& line) {
  ProcessExit ending = ProcessExit::of_wait(SIGABRT);
  ending.output = std::make_shared<LastOutput>(LastOutput{{{line}}, 0});
  metrics::Finding crash = crash_after({line}, ending);
  crash.exit->stack = {{"abort", "", "/usr/lib/libc.so.6"}};
  for (const std::string& function : functions) crash.exit->stack.push_back({function, "", "/srv/ring"});
  name_by_stack(crash);
  return crash;
}

TEST(Traces, OfAnAbortInAHelperHaveItsCallerAndItsMessage) {
  const std::string in = "crash: was ended by signal 6 (Aborted) in ";
  EXPECT_EQ(signature_of(abort_in({"must", "merge", "main"}, "check failed: 3 peers")),
            in + "must, called by merge: check failed: # peers");
  EXPECT_EQ(signature_of(abort_in({"oops", "merge", "main"}, "a peer is back")),
            in + "oops, called by merge");
  EXPECT_EQ(signature_of(abort_in({"merge", "tick", "main"}, "error: no ring")),
            in + "merge, called by tick: error: no ring");
}

TEST(Traces, AreAcceptedOnlyByTheirOwnSignature) {
  const metrics::Finding crash = crash_after(printed("crashes/python-key"), kStatus);
  const std::string own = signature_of(crash);
  EXPECT_EQ(entry_for(crash, {.known = {{own, "reported"}}}), own);
  for (const char* other : {"crash: KeyError: 'node-c'", "crash: exited with status 1"})
    EXPECT_EQ(entry_for(crash, {.known = {{other, "another bug"}}}), "");
}

TEST(Traces, OfAssertionsKeepTheirDigits) {
  Written run;
  for (const int level : {0, 13})
    run.add(history::Assertion{
        kSecond, 0,
        fmt::format(R"({{"antithesis_assert": {{"message": "level {} is sorted", "condition": false}}}})",
                    level)});
  const std::vector<metrics::Finding> found = violations_in(run.end());
  ASSERT_EQ(found.size(), 2U);
  EXPECT_EQ(signature_of(found[1]), "assertion: level 13 is sorted");
}

TEST(Traces, AreNotNamedAfterAnEarlierOrLaterLine) {
  Output node = printed("crashes/node-caught");
  node.insert(node.end(), {"/srv/app/n.js:3", "  throw new Conflict()", "  ^", "", "Conflict: two owners",
                           "    at merge (/srv/app/n.js:3:9)", "", "Node.js v20.1.0"});
  EXPECT_EQ(signature_of(crash_after(node, kStatus)), "crash: Conflict: two owners in merge");
  EXPECT_EQ(
      signature_of(crash_after({"WARN non-fatal: peer is slow", "Error: cannot open the store"}, kStatus)),
      "crash: Error: cannot open the store");

  Output python = printed("crashes/python-thread");
  const std::vector<std::string> alone = signatures_after(python, "panics");
  python.insert(python.end(), {"Traceback (most recent call last):",
                               R"(  File "/srv/app/ring.py", line 9, in dial)", "OSError: refused"});
  EXPECT_EQ(signatures_after(python, "panics"), alone);
  EXPECT_EQ(alone.size(), 1);
}

TEST(Traces, MayBeginInTheMainFileOfAPackage) {
  Output lines = printed("crashes/python-key");
  lines[1] = R"(  File "/srv/app/__main__.py", line 7, in <module>)";
  EXPECT_TRUE(is_panic_after(lines, ProcessExit::of_wait(kStatus)));
}

TEST(Traces, OfAFaultNameTheFunctionWhateverItsName) {
  for (const std::string function : {"members", "stream", "on_peer_crash"}) {
    ProcessExit ending = ProcessExit::of_wait(SIGSEGV);
    ending.stack = {{function, "", "/srv/ring"}, {"main", "", "/srv/ring"}};
    metrics::Finding crash = crash_after({"sent a ping"}, ending);
    name_by_stack(crash);
    const std::string signature = signature_of(crash);
    EXPECT_THAT(signature, ::testing::HasSubstr(" in " + function));
    EXPECT_THAT(signature, ::testing::Not(::testing::HasSubstr("ping")));
  }
}

TEST(Traces, OfTheSanitizerMayHaveABuildId) {
  EXPECT_THAT(signatures_after({"(/srv/node+0x4f2) (BuildId: 0a1b2c): runtime error: division by zero",
                                "    #0 0x4f2 in tick /src/a.c:3", "",
                                "SUMMARY: UndefinedBehaviorSanitizer: undefined-behavior"},
                               kReports),
              ElementsAre("undefined-behaviour: division by zero in tick"));
}

}  // namespace
}  // namespace hearsay::checks
