#pragma once

// The kinds of findings, and the metric names that several files share. Stores keep these names, so they must
// never change.

#include <string_view>

#include "metrics/outcome.hpp"

namespace hearsay::checks {

// The metrics that more than one file refers to.
inline constexpr std::string_view kGone = "gone";
inline constexpr std::string_view kMissing = "missing";
inline constexpr std::string_view kCrashes = "crashes";
inline constexpr std::string_view kRefused = "refused";
inline constexpr std::string_view kBehind = "behind";
inline constexpr std::string_view kDetachedNodes = "outside";
inline constexpr std::string_view kUnsynced = "unsynced";
inline constexpr std::string_view kUnrelayed = "unrelayed";
inline constexpr std::string_view kDamaged = "damaged";
inline constexpr std::string_view kFewerWriters = "fewer_writers";
inline constexpr std::string_view kViolations = "violations";
inline constexpr std::string_view kDiverged = "diverged";
inline constexpr std::string_view kUndone = "undone";
inline constexpr std::string_view kMisordered = "misordered";
inline constexpr std::string_view kDisagreements = "disagreements";
inline constexpr std::string_view kStartup = "startup";
inline constexpr std::string_view kWaived = "waived";
inline constexpr std::string_view kBroken = "broken";
inline constexpr std::string_view kBreaches = "breaches";
inline constexpr std::string_view kObjections = "objections";
inline constexpr std::string_view kForbidden = "forbidden";
inline constexpr std::string_view kReports = "reports";
inline constexpr std::string_view kRestless = "restless";
inline constexpr std::string_view kUndelivered = "undelivered";
inline constexpr std::string_view kForgotten = "forgotten";
inline constexpr std::string_view kOrphans = "orphans";
inline constexpr std::string_view kDataRecovery = "data_recovery";
inline constexpr std::string_view kAgreementTime = "agreement_time";
inline constexpr std::string_view kInvariantTime = "invariant_time";
inline constexpr std::string_view kNotRefilled = "not_refilled";
inline constexpr std::string_view kPacketsSinceFault = "packets_since_fault";
inline constexpr std::string_view kWarning;  ///< The empty name: a plain warning, which no metric counts.

// The next three statistics are used only by comparisons. The first is the number of packets that nodes sent
// before the load.
inline constexpr std::string_view kIdlePackets = "idle_packets";
/// The packets that nodes had sent when a traffic storm ended the run.
inline constexpr std::string_view kStormPackets = "storm_packets";
/// Set if the run cut its recovery period short: the time that it waited after the faults.
inline constexpr std::string_view kShortenedWait = "shortened_wait";

/// The name under which `GapCount` (gaps.hpp) counts the writes that the commit rate and the latencies leave
/// out.
inline constexpr std::string_view kCommits = "commits";

/// The names in `ProgramResult::worst_cases` of the slowest write of a run, and of a write that a node never
/// showed.
inline constexpr std::string_view kSlowestWrite = "commit_latency";
inline constexpr std::string_view kUnobservedWrite = "coverage";

/// The prefix of the signatures of all lost writes, whatever their kind of finding.
inline constexpr std::string_view kLostVersion = "lost-version";

/// The detail in the signature (`Finding::mark`) of each finding about the value of a counter.
inline constexpr std::string_view kMarkOfSums = "a wrong sum";

/// The detail in the signature (`Finding::mark`) of each finding about a write that a node was missing only
/// temporarily.
inline constexpr std::string_view kMarkOfLapses = "for a while";

inline constexpr const char* kLateOverlap = "late-overlap";

inline const metrics::FindingKind kNotKept = {"not-kept",
                                              "a node should keep and serve every write that it receives"};
inline const metrics::FindingKind kNotRecovered = {
    "not-recovered", "a node that comes back should ask others for what it lacks"};
inline const metrics::FindingKind kNotRetried = {
    "not-retried", "a node should send a write again until its peer has answered"};
inline const metrics::FindingKind kNotSent = {
    "not-sent", "a node that gets a write from a client should send it to others"};
inline const metrics::FindingKind kNotReached = {
    "not-reached", "every node should eventually serve every acknowledged write"};
inline const metrics::FindingKind kForgetsAll = {"forgets-all",
                                                 "a node that starts should read what it wrote to disk"};
inline const metrics::FindingKind kAnswersEarly = {
    "answers-early", "a node should save a write to disk before it answers, and read it when it starts"};
inline const metrics::FindingKind kCountsTwice = {
    "counts-twice", "a sum should count each number once, however often it arrives"};
inline const metrics::FindingKind kSumFalls = {"sum-falls",
                                               "a node should never replace a newer sum by an older one"};
inline const metrics::FindingKind kWrongSum = {
    "wrong-sum", "each number should reach every node, and be added there exactly once"};
inline const metrics::FindingKind kLostUpdate = {
    "lost-update",
    "a node that reads a value and writes back another should use \"cas\": others may write in between"};
inline const metrics::FindingKind kCasNotRepeated = {
    "cas-not-repeated", "a node should read again, and repeat a \"cas\" that was refused"};
inline const metrics::FindingKind kTrustsOldValue = {
    "trusts-old-value",
    "a node should expect old values from seq-kv and lww-kv: a read shows the newest one only after a write, "
    "or if it is repeated"};
inline const metrics::FindingKind kUnreadable = {
    "unreadable", "a node should always answer \"read\" with the numbers that it holds"};
inline const metrics::FindingKind kWrongValue = {
    "wrong-value", "a node should have each number from clients exactly once, and no other numbers"};
inline const metrics::FindingKind kReadUnanswered = {"read-unanswered", "a node should always answer"};
inline const metrics::FindingKind kWriteUnanswered = {
    "write-unanswered", "a node should answer each request, if only with an error"};
inline const metrics::FindingKind kWrongReplyId = {
    "wrong-reply-id", "an answer should have the \"msg_id\" of its request as \"in_reply_to\""};
inline const metrics::FindingKind kWritesRefused = {"writes-refused",
                                                    "a node should accept what clients write"};
inline const metrics::FindingKind kInitRefused = {"init-refused",
                                                  "a node should answer \"init\" with \"init_ok\""};
inline const metrics::FindingKind kStrayOutput = {
    "stray-output", "a node should write messages to standard output, and nothing else"};
inline const metrics::FindingKind kWrongSource = {"wrong-source",
                                                  "a node should send messages in its own name"};
inline const metrics::FindingKind kUnknownDestination = {
    "unknown-destination", "a node should send messages only to nodes that exist"};
inline const metrics::FindingKind kFlood = {"flood",
                                            "a node should forward a write only if it did not know it"};
inline const metrics::FindingKind kFloodOfOne = {"flood",
                                                 "a node should wait before it sends a message again"};
inline const metrics::FindingKind kTruncates = {
    "truncates", "a node should have a buffer for the largest datagram of its peers"};
inline const metrics::FindingKind kReadOnly = {"read-only",
                                               "a node should take writes again once the faults are over"};
inline const metrics::FindingKind kFewerArrive = {
    "fewer-writes-arrive", "new writes should spread as well as they did before the faults"};
inline const metrics::FindingKind kNeverDelivers = {
    "never-delivers", "new writes should reach the other nodes while no fault acts"};
inline const metrics::FindingKind kNoRestart = {"no-restart", "a node should also start after a crash"};
inline const metrics::FindingKind kHang = {"hang", "a node should finish its work, and wait for messages"};
inline const metrics::FindingKind kFilterFails = {
    "filter-fails", "a filter should work for each answer and each line of JSON"};
inline const metrics::FindingKind kDeadlock = {"deadlock", "a thread should not wait forever"};
inline const metrics::FindingKind kCrash = {"crash", "a node should keep running, whatever it receives"};

inline const metrics::FindingKind kObjected = {"objected", "the history of a run should pass \"check\""};

// Findings about membership.
inline const metrics::FindingKind kNeverSeenDead = {
    "never-seen-dead", "a node should declare a peer dead that no longer answers"};
inline const metrics::FindingKind kStaysDead = {
    "stays-dead", "a node should refute a suspicion, and the others should accept that"};
inline const metrics::FindingKind kNeverMerges = {"never-merges", "a node should try a lost peer again"};
inline const metrics::FindingKind kStillDead = {
    "stays-dead", "nodes should see each other again within the recovery period"};
inline const metrics::FindingKind kNeverJoins = {"never-joins",
                                                 "a cluster should take in a node that comes late"};
inline const metrics::FindingKind kHasty = {
    "hasty", "a node should not declare a peer dead that runs and can be reached"};
inline const metrics::FindingKind kComesBack = {"comes-back",
                                                "a node should not mark a dead peer as alive again"};

inline const metrics::FindingKind kEvictsItself = {"evicts-itself",
                                                   "a node that is up should count itself among the members"};

// Findings of sanitizers and race detectors.
inline const metrics::FindingKind kDataRace = {
    "data-race", "threads should synchronize when they share data that changes"};
inline const metrics::FindingKind kThreadError = {
    "thread-error", "a program should use its threads and locks by their rules"};
inline const metrics::FindingKind kMemoryError = {"memory-error",
                                                  "a program should touch only memory that it owns"};
inline const metrics::FindingKind kUndefined = {
    "undefined-behaviour", "a program should do nothing that its language leaves undefined"};

// Findings that only warn.
inline const metrics::FindingKind kGivesUpJoining = {"gives-up-joining", "a node should try again to join"};
inline const metrics::FindingKind kTrustsBytes = {"trusts-bytes",
                                                  "a node should reject a datagram that is damaged"};
inline const metrics::FindingKind kTrustsClock = {
    "trusts-clock", "a write should win over each value that its node has served, whatever the clocks show"};
inline const metrics::FindingKind kNeedsTheDead = {
    "needs-the-dead", "the nodes that are up should take writes while one is dead"};
inline const metrics::FindingKind kNoCatchUp = {"no-catch-up",
                                                "a new node should ask others for older writes"};
inline const metrics::FindingKind kStaysOutside = {"stays-outside",
                                                   "a node should rejoin after a new address or a wipe"};
inline const metrics::FindingKind kNotSynced = {
    "not-synced", "a node should sync a file, and its directory, before it relies on it"};
inline const metrics::FindingKind kNotRelayed = {
    "not-relayed", "the nodes that stay up should exchange the writes that a dead node did not pass on"};
inline const metrics::FindingKind kEndlessExchange = {"endless-exchange",
                                                      "a node should not answer each answer"};
inline const metrics::FindingKind kTrafficStorm = {"traffic-storm",
                                                   "a node should not multiply the messages that it gets"};
inline const metrics::FindingKind kWallClock = {"wall-clock",
                                                "a node should measure silence by a monotonic clock"};
inline const metrics::FindingKind kCommandFails = {"command-fails",
                                                   "the commands of an operator should succeed"};
inline const metrics::FindingKind kStrayNumber = {"stray-number", "a pattern should match only writes"};
inline const metrics::FindingKind kNotFormed = {"not-formed",
                                                "clients should begin only when the cluster has formed"};
inline const metrics::FindingKind kBusyLoop = {"busy-loop", "a node should wait while it has nothing to do"};
inline const metrics::FindingKind kUnseenDeath = {"unseen-death",
                                                  "a pattern should match the lines that report a dead node"};
inline const metrics::FindingKind kOwnUnseen = {"own-unseen",
                                                "a read should also show what was written at its node"};
inline const metrics::FindingKind kOfMachine = {"machine",
                                                "a node should need only what its virtual machine has"};
inline const metrics::FindingKind kSeeksLocalhost = {"seeks-localhost",
                                                     "a node should seek its peers at their addresses"};
inline const metrics::FindingKind kFewMessages = {"few-messages", "a program should keep making messages"};
inline const metrics::FindingKind kOutside = {"outside", "a node should need nothing outside of its cluster"};
inline const metrics::FindingKind kReadsGoBack = {
    "reads-go-back", "a read should show all that an earlier read of that node showed"};
inline const metrics::FindingKind kEndlessRetries = {
    "endless-retries", "a node should stop repeating a message that was answered"};
inline const metrics::FindingKind kMalformed = {
    "malformed-answer", "an answer should have exactly the keys that Maelstrom's schema names"};
inline const metrics::FindingKind kSlow = {"slow", "nodes should agree within the 10 s that Maelstrom waits"};

}  // namespace hearsay::checks
