#include "base/message_batch.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <set>
#include <vector>

#include "base/check.hpp"
#include "tests/support/batches.hpp"

namespace hearsay {
namespace {

using testing::batch_of;
using testing::Common;
using ::testing::Each;
using ::testing::ElementsAre;
using testing::Sender;

using Words = std::vector<std::uint32_t>;

const RandomKey kKey(1, "a purpose");

Words drawn_of(MessageBatch& batch, const RandomKey& key = kKey) {
  batch.draw(key);
  return {batch.drawn().begin(), batch.drawn().end()};
}

/// The random words that are drawn for the messages of one sender.
Words draws_of(const Sender& sender, const Common& common, const RandomKey& key = kKey) {
  MessageBatch batch = batch_of({sender}, common);
  return drawn_of(batch, key);
}

TEST(Batch, HasARowForEachMessageFirstTheFirstOfEachSender) {
  const MessageBatch batch = batch_of({{7, 1, 100}, {kInitiator, 0, 200}}, {.fanout = 3});
  EXPECT_EQ(batch.size(), 6U);
  EXPECT_THAT(batch.from(), ElementsAre(7, kInitiator, 7, kInitiator, 7, kInitiator));
  EXPECT_THAT(batch.incarnation(), ElementsAre(1, 0, 1, 0, 1, 0));
  EXPECT_THAT(batch.at(), ElementsAre(100, 200, 100, 200, 100, 200));
  for (std::uint32_t row = 0; row < 6; ++row) EXPECT_EQ(batch.index(row), row / 2);
}

TEST(Batch, KeepsWhatItsMessagesHaveInCommon) {
  MessageBatch batch = batch_of({{7}}, {.version = 5, .round = 2, .what = 4});
  EXPECT_EQ(batch.content(), 4U);
  EXPECT_EQ(batch.version(), 5);
  EXPECT_EQ(batch.round(), 2U);
  EXPECT_EQ(batch.copy(), 0U);
  batch.set_content(3, 6);
  EXPECT_EQ(batch.content(), 3U);
  EXPECT_EQ(batch.version(), 6);
}

// A batch is reused and keeps its memory, so values of an earlier use could leak into the next one.
TEST(Batch, NothingOfItsLastUseIsLeft) {
  MessageBatch batch = batch_of(std::vector<Sender>(256), {.fanout = 4});
  std::ranges::fill(batch.delay(), 9U);
  std::ranges::fill(batch.dropped_by(), FaultId{9});
  batch.mark(1, kCut);
  batch.set_cause(5);
  batch.start(1, 2, 3, 7, 0, 0, 0);
  EXPECT_EQ(batch.size(), 7U);
  EXPECT_THAT(batch.delay(), Each(0));
  EXPECT_THAT(batch.dropped_by(), Each(kNoFault));
  EXPECT_FALSE(batch.has_marks());
  EXPECT_EQ(drawn_of(batch), draws_of({.from = 0}, {.fanout = 7, .version = 2, .round = 3}));
}

TEST(Batch, MarksAddUp) {
  MessageBatch batch = batch_of({{1}}, {.fanout = 3});
  EXPECT_EQ(batch.marks(1), 0);
  batch.mark(1, kCorrupted);
  batch.mark(1, kHeldBack);
  EXPECT_EQ(batch.marks(0), 0);
  EXPECT_EQ(batch.marks(1), kCorrupted | kHeldBack);
}

TEST(Batch, EveryPartOfAMessagesIdentityChangesItsDraw) {
  std::set<std::uint32_t> drawn;
  const auto add = [&drawn](const Words& words) { drawn.insert(words.begin(), words.end()); };
  const Common common{.fanout = 10};
  add(draws_of({.from = 0}, common));
  add(draws_of({.from = 1}, common));
  add(draws_of({.from = kInitiator}, common));
  add(draws_of({.from = 0, .life = 1}, common));
  add(draws_of({.from = 0}, {.fanout = 10, .version = 2}));
  add(draws_of({.from = 0}, {.fanout = 10, .version = kMaxVersion}));
  add(draws_of({.from = 0}, {.fanout = 10, .round = 2}));
  add(draws_of({.from = 0}, common, RandomKey(1, "another")));
  add(draws_of({.from = 0}, common, RandomKey(2, "a purpose")));
  MessageBatch answers = batch_of({{.from = 0}}, common);
  for (const std::uint32_t name : {1U, 2U}) {
    answers.set_cause(name);
    add(drawn_of(answers));
  }
  EXPECT_EQ(drawn.size(), 110U);
}

// The layout is fixed, so that a program of another version, or in another language, can make the same draws.
TEST(Batch, ABlockOfTheVersionsKeyServesFourMessagesOfASender) {
  const Words drawn = draws_of({.from = 3, .life = 2}, {.fanout = 9, .version = 5, .round = 4});
  const RandomKey key = kKey.with(5);
  for (std::uint32_t index = 0; index < 9; ++index)
    EXPECT_EQ(drawn[index], key.block(3, 2, 4, index / 4)[index % 4]);
}

TEST(Batch, NeitherTimeNorWhatItSaysIsInADraw) {
  EXPECT_EQ(draws_of({.from = 3, .at = 0}, {.fanout = 5, .what = 0}),
            draws_of({.from = 3, .at = 12'345}, {.fanout = 5, .what = 6}));
}

TEST(Batch, AGreaterFanoutChangesNoDraw) {
  const Words most = draws_of({.from = 3}, {.fanout = 12});
  for (std::uint32_t fanout = 1; fanout < 12; ++fanout)
    EXPECT_EQ(draws_of({.from = 3}, {.fanout = fanout}), Words(most.begin(), most.begin() + fanout));
}

rc::Gen<Sender> any_sender() {
  return rc::gen::build<Sender>(rc::gen::set(&Sender::from), rc::gen::set(&Sender::life),
                                rc::gen::set(&Sender::at));
}

RC_GTEST_PROP(Batch, WhoElseIsInItChangesNoDraw, ()) {
  const Common common{.fanout = *rc::gen::inRange(1U, 20U), .version = *rc::gen::positive<Version>()};
  const auto senders =
      *rc::gen::nonEmpty<std::vector<Sender>>(rc::gen::container<std::vector<Sender>>(any_sender()));
  MessageBatch together = batch_of(senders, common);
  const Words drawn = drawn_of(together);
  for (std::size_t i = 0; i < senders.size(); ++i) {
    const Words alone = draws_of(senders[i], common);
    for (std::uint32_t index = 0; index < common.fanout; ++index)
      RC_ASSERT(drawn[index * senders.size() + i] == alone[index]);
  }
}

/// Three nodes send two messages each. Three of these six messages are copied.
class CopiesTest : public ::testing::Test {
 protected:
  CopiesTest() {
    for (std::uint32_t row = 0; row < 6; ++row) {
      original_.to()[row] = 10 + row;
      original_.delay()[row] = 100 + row;
    }
    original_.mark(2, kCorrupted);
    original_.mark(3, kHeldBack);
    original_.dropped_by()[5] = 7;
    copies_.copy(original_, std::vector<std::uint8_t>{0, 0, 1, 1, 0, 1}, 9);
  }

  MessageBatch original_ =
      batch_of({{1, 4, 50}, {2, 5, 60}, {3, 6, 70}}, {.fanout = 2, .version = 8, .round = 3});
  MessageBatch copies_;
};

TEST_F(CopiesTest, AreLikeTheirOriginalsButGoOnAndAreNotHeld) {
  EXPECT_EQ(copies_.copy(), 9U);
  EXPECT_EQ(copies_.version(), 8);
  EXPECT_EQ(copies_.round(), 3U);
  EXPECT_THAT(copies_.from(), ElementsAre(3, 1, 3));
  EXPECT_THAT(copies_.incarnation(), ElementsAre(6, 4, 6));
  EXPECT_THAT(copies_.at(), ElementsAre(70, 50, 70));
  EXPECT_THAT(copies_.to(), ElementsAre(12, 13, 15));
  EXPECT_THAT(copies_.delay(), ElementsAre(102, 103, 105));
  EXPECT_THAT(copies_.dropped_by(), Each(kNoFault));
  EXPECT_EQ(copies_.marks(0), kCorrupted);
  EXPECT_EQ(copies_.marks(1), 0);
}

// Otherwise a fault could not distinguish the copies of two messages from the same node.
TEST_F(CopiesTest, KeepThePlacesOfTheirOriginalsAndDrawByTheirNumber) {
  EXPECT_EQ(copies_.index(0), 0U);
  EXPECT_EQ(copies_.index(1), 1U);
  EXPECT_EQ(copies_.index(2), 1U);
  MessageBatch all;
  all.copy(original_, std::vector<std::uint8_t>(6, 1), 9);
  const Words of_all = drawn_of(all);
  EXPECT_EQ(drawn_of(copies_), (Words{of_all[2], of_all[3], of_all[5]}));
  EXPECT_EQ(of_all[2], kKey.with(8).with(9).block(3, 6, 3, 0)[0]);
}

TEST_F(CopiesTest, HaveANumber) {
  EXPECT_THROW(copies_.copy(original_, std::vector<std::uint8_t>(6, 1), 0), Bug);
}

}  // namespace
}  // namespace hearsay
