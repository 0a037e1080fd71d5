// Rules that every kind of fault on messages must follow.

#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "faults/kinds.hpp"
#include "tests/faults/stream.hpp"

namespace hearsay::faults {
namespace {

using Messages = std::vector<Message>;
using Effect = std::function<bool(const Messages&)>;

Effect of_each(const std::function<bool(const Message&)>& effect) {
  return [effect](const Messages& messages) { return std::ranges::all_of(messages, effect); };
}

bool is_dropped(const Message& message) { return message.dropped(); }

Effect marked(MessageMarks marks) {
  return of_each([marks](const Message& message) { return message.marks == marks; });
}

bool every_one_twice(const Messages& messages) {
  const std::size_t half = messages.size() / 2;
  for (std::size_t i = 0; i < half; ++i) {
    Message copy = messages[i + half];
    if (copy.copy == 0 || copy.dropped()) return false;
    copy.copy = 0;
    if (copy != messages[i]) return false;
  }
  return messages.size() == 2 * half;
}

bool another_beside_every_one(const Messages& messages) {
  return 2 * std::ranges::count_if(messages, [](const Message& message) { return message.copy != 0; }) ==
         std::ssize(messages);
}

bool only_the_first_at_once(const Messages& messages) {
  return !messages[0].dropped() && messages[0].delay == 0 &&
         std::all_of(messages.begin() + 1, messages.end(),
                     [](const Message& message) { return message.dropped() || message.delay > 0; });
}

struct Law {
  std::string off;          ///< parameters without effect; empty: there are none
  std::string full;         ///< parameters at full strength
  Effect effect;            ///< at full strength, on all messages
  std::uint64_t hits = 40;  ///< of 40 messages, at full strength
};

const std::map<std::string, Law, std::less<>> kLaws = {
    {"burst",
     {"probability = 0\nburst_length = 3", "probability = 1\nburst_length = 3", of_each(is_dropped)}},
    {"corrupt", {"probability = 0", "probability = 1", marked(kCorrupted)}},
    {"delay", {"delay = \"0s\"", "delay = \"1s\"", of_each([](const Message& message) {
                 return message.delay == kSecond && !message.dropped();
               })}},
    {"drop", {"probability = 0", "probability = 1", of_each(is_dropped)}},
    {"duplicate", {"probability = 0", "probability = 1", every_one_twice}},
    {"http-error", {"probability = 0", "probability = 1", of_each([](const Message& message) {
                 return message.dropped() && message.marks == (kCut | kErrorStatus);
               })}},
    {"partition", {"", "between = [\"0..9\", \"10..19\"]", of_each(is_dropped)}},
    {"reorder", {"probability = 0\nbehind = 1", "probability = 1\nbehind = 1", marked(kHeldBack)}},
    {"reset", {"probability = 0", "probability = 1", of_each([](const Message& message) {
                 return message.dropped() && message.marks == kCut;
               })}},
    {"stale", {"probability = 0", "probability = 1", another_beside_every_one}},
    {"throttle", {"", "rate = 1\nqueue = 5\nscope = \"all\"", only_the_first_at_once, 39}},
};

std::vector<std::string> kinds_on_messages() {
  std::vector<std::string> all;
  for (const Kind& kind : kinds())
    if (kind.known.on_messages && kind.known.declaration.worlds.starts_with("sim"))
      all.emplace_back(kind.known.declaration.name);
  return all;
}

class MessageKind : public ::testing::TestWithParam<std::string> {
 protected:
  static const Law& law() { return kLaws.at(GetParam()); }

  static FaultLayer layer_with(const std::string& lines, const std::string& window = "") {
    FaultLayer layer = layer_of(a_fault(GetParam(), lines + "\n" + window));
    layer.on_version_opened(0, 1);
    layer.on_version_opened(1, 2);
    return layer;
  }

  /// Nodes 0..9 send one batch each to nodes 10..19. Returns what becomes of the messages, then of the
  /// copies.
  static Messages sent(FaultLayer& layer, Tick at) {
    Messages all;
    Messages copies;
    Stream stream(layer);
    for (NodeId from = 0; from < 10; ++from) {
      const Sent batch{.at = at, .from = from, .to = {10, 11, 15, 19}, .version = 2};
      for (const Message& message : messages_in(stream.send(batch))) all.push_back(message);
      while (const MessageBatch* made = layer.next_copies())
        for (const Message& message : messages_in(*made)) copies.push_back(message);
    }
    all.insert(all.end(), copies.begin(), copies.end());
    return all;
  }

  static Messages untouched(Tick at) {
    FaultLayer layer({}, 1, kNodes);
    return sent(layer, at);
  }
};

TEST_P(MessageKind, WithoutStrengthIsOffAndChangesNothing) {
  if (law().off.empty()) GTEST_SKIP() << "this kind always has an effect";
  FaultLayer layer = layer_with(law().off);
  EXPECT_EQ(sent(layer, 0), untouched(0));
  const metrics::FaultHits evidence = layer.hits(0)[0];
  EXPECT_TRUE(evidence.off);
  EXPECT_FALSE(evidence.shared);
  EXPECT_EQ(evidence.eligible, 0U);
  EXPECT_EQ(evidence.hit, 0U);
}

TEST_P(MessageKind, AtFullStrengthDoesWhatItsNameSaysToEveryMessage) {
  FaultLayer layer = layer_with(law().full);
  EXPECT_TRUE(law().effect(sent(layer, 0)));
  const metrics::FaultHits evidence = layer.hits(0)[0];
  EXPECT_FALSE(evidence.off);
  EXPECT_EQ(evidence.eligible, 40U);
  EXPECT_EQ(evidence.hit, law().hits);
}

TEST_P(MessageKind, IsOpenToTheMicrosecondAndHealsWhenItCloses) {
  FaultLayer layer = layer_with(law().full, "at = \"1s\"\nfor = \"10ms\"\nevery = \"1s\"");
  std::uint64_t eligible = 0;
  for (const auto& [at, open] : std::vector<std::pair<Tick, bool>>{{kSecond - 1, false},
                                                                   {kSecond, true},
                                                                   {kSecond + 9'999, true},
                                                                   {kSecond + 10'000, false},
                                                                   {2 * kSecond - 1, false},
                                                                   {2 * kSecond, true},
                                                                   {2 * kSecond + 10'000, false}}) {
    const Messages messages = sent(layer, at);
    EXPECT_TRUE(open || messages == untouched(at)) << at;
    eligible += open ? 40 : 0;
    EXPECT_EQ(layer.hits(0)[0].eligible, eligible) << at;
  }
}

TEST_P(MessageKind, IsAboutWhomItSelects) {
  if (GetParam() == "partition") GTEST_SKIP() << "a partition has sides instead of from and to";
  FaultLayer layer = layer_with(law().full, "from = \"3..4\"\nto = 15");
  sent(layer, 0);
  EXPECT_EQ(layer.hits(0)[0].eligible, 2U);
}

TEST_P(MessageKind, IsDeclaredForAllWorlds) {
  EXPECT_EQ(kind_of(bare("it", GetParam())).known.declaration.worlds,
            GetParam() == "stale" ? "sim, live" : GetParam() == "http-error" ? "sim, live, servers" : "sim, live, programs");
}

INSTANTIATE_TEST_SUITE_P(All, MessageKind, ::testing::ValuesIn(kinds_on_messages()), [](const auto& kind) {
  std::string name = kind.param;
  std::ranges::replace(name, '-', '_');
  return name;
});

}  // namespace
}  // namespace hearsay::faults
