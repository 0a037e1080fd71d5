// Tests that each depend on one mechanism of gossip, such as indirect probes, because their faults leave no
// other mechanism that could compensate. A server without that mechanism may still be correct. So a plain
// `try` runs only the tests `power blip` and `return and death`, which any server that survives restarts and
// deaths should pass.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "search/suite/simple_tests.hpp"

namespace hearsay::search {
namespace {

class MechanismTests {
 public:
  MechanismTests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                 const std::vector<NodeId>& members)
      : program_(program), blank_(blank), members_(members) {}

  std::vector<Test> all() && {
    add_tests_of_probes();
    add_tests_of_news();
    add_tests_of_restarts();
    add_tests_of_rejoining();
    if (!program_.server().value().roles.empty()) add_test_of_roles();
    return std::move(tests_);
  }

 private:
  static constexpr std::string_view kBlackout = "blackout";
  static constexpr Duration kDetect = kUsualDetection;
  static constexpr Duration kWrites = 20;
  static constexpr Duration kWritesOfAgedNode = 40;

  void add_tests_of_probes() {
    add("short pauses",
        "One node is paused again and again, each time too briefly to count as dead. It must refute each "
        "suspicion.",
        2, {pauses(6)})
        .precedes_detection = true;
    const auto dead_links = [this](Duration length) {
      return testgen::step_of("dead links", "partition",
                              fmt::format("between = [{}, [{}]]", last_, fmt::join(middle_, ", ")), kSecond,
                              length);
    };
    add("dead links", "The last node reaches only the first one. Probes and writes must go through that one.",
        3, {dead_links(6 * kDetect)});
    // In a full mesh, other paths hide a timeout that is too tight, so this test leaves only one link. It is
    // separate from the test `dead links`, because the live nodes that are reported dead here would hide such
    // reports there.
    add("lossy link",
        "The last node reaches only the first one, over a link that loses packets. It must not count as dead "
        "more often.",
        3,
        {dead_links(5 * kDetect),
         testgen::step_of("loss", "drop",
                          fmt::format("probability = \"20%\"\nfrom = [{0}, {1}]\nto = [{0}, {1}]", last_,
                                      members_.front()),
                          kSecond, 5 * kDetect)})
        .long_steps = 2;
    add("no datagrams", "No datagram reaches one node. Probes and full exchanges must use TCP.", 2,
        {testgen::step_of("firewall", "drop",
                          fmt::format("probability = \"100%\"\nprotocol = \"udp\"\nto = {}", last_), kSecond,
                          4 * kDetect)})
        .idle_text = "no datagrams";
  }

  void add_tests_of_news() {
    const std::string victim = fmt::format("nodes = {}", killable_.back());
    add(kReturnAndDeath,
        "One node is cut off, comes back, is paused, and later dies for good. Writes and the news of its "
        "death "
        "must be as quick as ever.",
        2,
        {testgen::step_of("cut", "partition", fmt::format("between = [{}, \"*\"]", killable_.back()), kSecond,
                          4 * kDetect),
         testgen::step_of("freeze", "pause", victim, 5 * kDetect + 2 * kSecond, 3 * kDetect),
         testgen::step_of("death", "power-off", victim, 11 * kDetect)})
        .may_not_apply = true;
    // This test uses a partition and a power loss so that no old packet of the dead node arrives late, which
    // would make even a correct node revive it. A paused node would keep such packets in its socket, and the
    // machine of a killed process would retransmit them.
    add("missed death", "A machine dies while another node is cut off. That one must catch up afterwards.", 4,
        {testgen::step_of("cut", "partition", fmt::format("between = [{}, \"*\"]", last_), kSecond,
                          9 * kDetect),
         testgen::step_of("death", "power-off", fmt::format("nodes = {}", killable_.front()), 2 * kDetect)});
    Test& stale =
        add("stale news",
            "One node is paused until it counts as dead. Some news of that, and of values that clients have "
            "replaced since, arrives long after its return, and must be rejected.",
            3,
            {testgen::step_of("freeze", "pause", of_last_, kSecond, 5 * kDetect / 2),
             testgen::step_of("late link", "delay",
                              fmt::format("delay = \"{}s\"\noptional = true\nfrom = {}\nto = {}",
                                          7 * kDetect / kSecond, members_.front(), middle_.front()),
                              kSecond, 3 * kDetect / 2)},
            kDetect, program_.is_map() ? 3 * kWrites : kWrites);
    stale.long_steps = 2;
    // With few keys, each write on the delayed link is overtaken by a later write to the same key.
    if (program_.is_map() && blank_.find("publish", "keys") == nullptr)
      stale.test.set("publish", "keys", std::int64_t{3});
    add("damaged news", "One in ten datagrams is corrupted, and must be rejected.", 2,
        {testgen::step_of("damage", "corrupt", "probability = \"10%\"\nprotocol = \"udp\"", kSecond,
                          4 * kDetect)})
        .idle_text = "no datagrams";
    const auto leavers = killable_.end() - (killable_.size() > 4 ? 2 : 1);
    add("scale down",
        "The last nodes are asked to leave. The others must notice that, and stop calling them.", 3,
        {testgen::step_of("leave", "stop",
                          fmt::format("nodes = [{}]", fmt::join(leavers, killable_.end(), ", ")), kEarly)},
        14 * kDetect);
  }

  void add_tests_of_restarts() {
    add("seed crash",
        "The bootstrap node is killed, and is down until it counts as dead. It must find the cluster again.",
        2, {restart(members_.front(), kEarly, 2 * kDetect)}, kDetect);
    add("isolated restart",
        "One node restarts behind a partition, and takes writes. It has only what it has saved.", 2,
        {restart(last_, 2 * kDetect, kSecond),
         testgen::step_of("cut", "partition", fmt::format("between = [{}, \"*\"]", last_), 2 * kDetect,
                          3 * kDetect)});
    const testgen::TestStep ageing = pauses(7);
    add("aged restart",
        "One node refutes several suspicions, takes many writes, and then restarts. It must overrule what "
        "the "
        "others remember of it.",
        2, {ageing, restart(last_, ageing.end(blank_.nodes) + kDetect / 2, 2 * kDetect)}, kDetect,
        kWritesOfAgedNode * blank_.nodes)
        .long_steps = 1;
    Test& blackout =
        add(kBlackout, "All machines lose power together. They must keep each acknowledged write.", 2,
            {testgen::step_of("blackout", "power-off", "nodes = \"*\"\nstate = \"keep\"", kEarly, kSecond)},
            kDetect / 2);
    blackout.may_not_apply = blackout.ignores_detection = true;
    if (!program_.is_durable() || !program_.has_versions() || !program_.promises_delivery())
      blackout.why_not = "the server stores no writes";
  }

  void add_tests_of_rejoining() {
    const testgen::TestStep blip =
        testgen::step_of("blip", "power-off", of_last_ + "\nstate = \"keep\"", kEarly, kSecond / 10);
    add_blip("power blip",
             "The last machine loses power for {a moment}, which no peer notices. It must catch up.", 2,
             {blip}, kDetect);
    add_blip("one-link blip",
             "The last machine loses power for {a moment}, and then reaches only the bootstrap node. It must "
             "catch up "
             "through that one.",
             3,
             {blip, testgen::step_of("dead links", "partition",
                                     fmt::format("between = [{}, [{}]]", last_, fmt::join(middle_, ", ")),
                                     kEarly, 3 * kDetect)},
             0);
    // The cut outlasts the start of the pause, so that the node wakes up with unanswered probes.
    add("graceful restart",
        "The last node is asked to leave, and starts again with its data directory. It must rejoin. Later it "
        "is cut off "
        "briefly and then paused, and must not take its peers for dead.",
        2,
        {testgen::step_of("cut", "partition", fmt::format("between = [{}, \"*\"]", last_), 5 * kDetect / 2,
                          7 * kDetect / 8),
         testgen::step_of("freeze", "pause", of_last_, 23 * kDetect / 8, 3 * kDetect / 2),
         testgen::step_of("restart", "stop", of_last_ + "\nstate = \"keep\"", kEarly, kDetect / 2)})
        .long_steps = 2;
    add("missing route",
        "The last node has no route to the others, so each send and connect fails at once. It must keep "
        "trying.",
        2,
        {testgen::step_of("no route", "partition",
                          fmt::format("between = [{}, \"*\"]\nhow = \"unreachable\"", last_), kSecond,
                          5 * kDetect / 2)})
        .replaced_by = kBlackout;
  }

  /// Adds a test that kills the first node. That node is usually the leader, and the other tests kill only
  /// later ones.
  void add_test_of_roles() {
    add("dead seed", "The first machine loses power permanently. Another node must take over its role.", 3,
        {testgen::step_of("dead machine", "power-off", fmt::format("nodes = {}", members_.front()), kEarly)},
        4 * kDetect);
  }

  testgen::TestStep pauses(std::uint64_t count) const {
    testgen::TestStep step = testgen::step_of("pauses", "pause", of_last_, kSecond, 2 * kDetect / 5);
    // The extra 300 ms keep the pauses from synchronizing with the program's timers.
    step.window.every = kDetect + 300 * kMillisecond;
    step.limit = count;
    return step;
  }

  static testgen::TestStep restart(NodeId node, Duration at, Duration down) {
    return testgen::step_of("restart", "kill", fmt::format("nodes = {}\nstate = \"keep\"", node), at, down);
  }

  void add_blip(std::string_view name, const char* about, std::size_t min_members,
                std::vector<testgen::TestStep> steps, Duration after) {
    Test& test = add(name, about, min_members, std::move(steps), after);
    test.precedes_detection = test.meets_a_write = test.may_not_apply = true;
  }

  /// Adds a test in which clients write until `after` has passed since the end of the last step.
  Test& add(std::string_view name, const char* about, std::size_t min_members,
            std::vector<testgen::TestStep> steps, Duration after = 0, Duration writes = kWrites) {
    const testgen::TestCase course = {.nodes = blank_.nodes, .steps = std::move(steps)};
    Test& test = tests_.emplace_back(
        server_test(program_, blank_, name, about, course.steps_end() + after, course.steps, writes));
    test.may_go_unnoticed = true;
    if (program_.has_one_process()) test.why_not = "all nodes share one process";
    if (members_.size() < min_members)
      test.why_not = fmt::format("it needs at least {} members", min_members);
    return test;
  }

  const ProgramUnderTest& program_;
  const testgen::TestCase& blank_;
  const std::vector<NodeId>& members_;
  std::vector<NodeId> killable_ = killable_among(members_, program_, blank_.nodes);
  // The members between the first and the last. If there are none, it holds a placeholder, and the tests that
  // use it do not apply.
  std::vector<NodeId> middle_ = members_.size() > 2 ? std::vector(members_.begin() + 1, members_.end() - 1)
                                                    : std::vector{blank_.nodes};
  NodeId last_ = members_.back();
  std::string of_last_ = fmt::format("nodes = {}", last_);
  std::vector<Test> tests_;
};

}  // namespace

std::vector<Test> mechanism_tests(const ProgramUnderTest& program, const testgen::TestCase& blank,
                                  const std::vector<NodeId>& members) {
  return MechanismTests(program, blank, members).all();
}

}  // namespace hearsay::search
