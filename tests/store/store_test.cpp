// Opening a store: a new one, an existing one, one with more rows, and one that is refused.

#include "store/store.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <fstream>
#include <functional>

#include "base/errors.hpp"
#include "tests/store/filled.hpp"

namespace hearsay::store {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

class Stores : public InAFolder {
 protected:
  /// A store of three rows, of which the second is finished.
  void fill() const { Store(path(), three_rows()).keep(1, all_kinds()); }

  void change(const std::string& sql) const {
    Database database(path(), Database::Access::write);
    database.run("PRAGMA ignore_check_constraints = ON; " + sql);
  }

  void read_a_row() const {
    Store store(path());
    loaded(store, 1);
  }

  std::string refusal(const SweepPlan& plan) const {
    return refusal([&] { Store(path(), plan); });
  }

  std::string refusal_to_read() const {
    return refusal([&] { read_a_row(); });
  }

 private:
  static std::string refusal(const std::function<void()>& use) {
    try {
      use();
    } catch (const InputError& error) {
      return error.what();
    }
    return "it was taken";
  }
};

TEST_F(Stores, GoOnWithWhatTheyHave) {
  fill();
  Store store(path(), three_rows());
  EXPECT_TRUE(store.has(1));
  EXPECT_EQ(store.finished(), 1);
  store.keep(0, all_kinds());
  EXPECT_EQ(Store(path()).finished(), 2);
}

TEST_F(Stores, TakeRowsOfAnotherReleaseOnlyIfItHasTheSameMethod) {
  StoredRow measured = all_kinds();
  measured.origin = {"hearsay 0.9", metrics::kMethod};
  Store(path(), three_rows()).keep(0, measured);
  measured.origin.method = metrics::kMethod - 1;
  Store(path(), three_rows()).keep(1, measured);
  EXPECT_THAT(refusal(three_rows()), AllOf(HasSubstr("by other rules"), HasSubstr("--store")));
  EXPECT_EQ(Store(path()).finished(), 2);
}

// If the store or the scenario was moved, the command to continue must use the new names.
TEST_F(Stores, HaveTheNamesOfTheLastSweep) {
  fill();
  SweepPlan plan = three_rows();
  plan.command = "hearsay sweep that.toml --store that.db";
  plan.file = "that.toml";
  EXPECT_EQ(Store(path(), plan).plan().command, plan.command);
  EXPECT_EQ(Store(path()).plan().command, plan.command);
  EXPECT_EQ(Store(path()).plan().file, plan.file);
  EXPECT_EQ(Store(path()).finished(), 1);
}

TEST_F(Stores, AreOneFileInWalMode) {
  fill();
  EXPECT_EQ(Database(path(), Database::Access::write).text("PRAGMA journal_mode"), "wal");
  const std::filesystem::directory_iterator files(directory_);
  EXPECT_EQ(std::distance(begin(files), end(files)), 1);
}

TEST_F(Stores, AnEmptyFileBecomesOne) {
  std::ofstream(path()).close();
  EXPECT_THAT(refusal_to_read(), HasSubstr("is empty: no sweep has begun in it"));
  fill();
  EXPECT_EQ(Store(path()).finished(), 1);
}

TEST_F(Stores, GetRoomForMoreRows) {
  fill();
  SweepPlan plan = three_rows();
  plan.rows.insert(plan.rows.begin(), fanout("1"));
  Store store(path(), plan);
  EXPECT_EQ(store.finished(), 1);
  EXPECT_TRUE(store.has(2));
  store.keep(0, all_kinds(1));
  EXPECT_EQ(loaded(store, 0).outcome.seed, 1);
  EXPECT_EQ(loaded(store, 2).outcome.seed, 7);
  EXPECT_EQ(Store(path()).plan().rows, plan.rows);
}

TEST_F(Stores, StillOpenAfterMoreRowsWithASecretThatIsSpelledOtherwise) {
  SweepPlan first = three_rows();
  first.scenario += "token = \"made-up-value\"\n";
  Store(path(), first).keep(1, all_kinds());
  SweepPlan second = three_rows();
  second.scenario += "token = \"<secret:API_TOKEN>\"\n";
  second.rows.push_back(fanout("5"));
  Store(path(), second).keep(3, all_kinds());
  EXPECT_EQ(Store(path()).finished(), 2);
  EXPECT_EQ(Store(path()).plan().scenario, first.scenario);
}

TEST_F(Stores, GoOnUnderAnotherProgram) {
  fill();
  SweepPlan plan = three_rows();
  plan.program = "hearsay 2.0";
  plan.rows.push_back(fanout("5"));
  StoredRow newer = all_kinds();
  newer.origin.program = plan.program;
  Store(path(), plan).keep(3, newer);
  EXPECT_THAT(Store(path()).origins(), ::testing::ElementsAre(all_kinds().origin, newer.origin));
}

TEST_F(Stores, OfAnotherSweepAreRefused) {
  fill();
  const auto with = [](const std::function<void(SweepPlan&)>& change) {
    SweepPlan plan = three_rows();
    change(plan);
    return plan;
  };
  EXPECT_THAT(
      refusal(with([](SweepPlan& plan) { plan.scenario = "name = \"it\"\nseed = 8\n"; })),
      AllOf(HasSubstr("it.db is the store of another sweep: its scenario has `seed = 7` where this one has "
                      "`seed = 8`"),
            HasSubstr("use another --store, or the options that the sweep started with")));
  EXPECT_THAT(refusal(with([](SweepPlan& plan) { plan.scenario = "name = \"it\"\n"; })),
              HasSubstr("one has nothing"));
  EXPECT_THAT(refusal(with([](SweepPlan& plan) { plan.repeat = 3; })), HasSubstr("have --repeat 2, not 3"));
  EXPECT_THAT(refusal(with([](SweepPlan& plan) { plan.rows.pop_back(); })),
              HasSubstr("it has the row gossip.fanout=4, which this grid does not have"));
  EXPECT_EQ(Store(path()).finished(), 1);
}

TEST_F(Stores, ThatAreNoneAreRefused) {
  EXPECT_THAT(refusal_to_read(), HasSubstr("no such file"));
  std::ofstream(path())
      << "name = \"it\"\n# a scenario, which is by far too long to be taken for an empty file\n";
  EXPECT_THAT(refusal_to_read(), HasSubstr("is not an SQLite file"));
  EXPECT_THAT(refusal(three_rows()), HasSubstr("is not an SQLite file"));
  std::filesystem::remove(path());
  std::filesystem::create_directory(path());
  EXPECT_THAT(refusal_to_read(), HasSubstr("is not a regular file"));
  EXPECT_THAT(refusal(three_rows()), HasSubstr("cannot be written: Is a directory"));
}

TEST_F(Stores, OfOtherProgramsAreRefused) {
  std::ofstream(path()).close();
  change("CREATE TABLE theirs (x)");
  EXPECT_THAT(refusal(three_rows()), HasSubstr("an SQLite file of another program"));
  EXPECT_THAT(refusal_to_read(), HasSubstr("an SQLite file of another program"));
}

TEST_F(Stores, OfAnotherSchemaAreRefused) {
  fill();
  change("PRAGMA user_version = 99");
  EXPECT_THAT(refusal_to_read(), HasSubstr("is a store of a newer release of Hearsay: its schema is 99"));
  change("PRAGMA user_version = 2");
  EXPECT_THAT(refusal_to_read(), HasSubstr("is a store of schema 2, which no release of Hearsay wrote"));
  change("PRAGMA user_version = 4");
  EXPECT_THAT(refusal_to_read(), HasSubstr("its tables are not those of a store"));
  change("PRAGMA user_version = 6; CREATE VIEW more AS SELECT 1");
  EXPECT_THAT(refusal_to_read(), HasSubstr("its tables are not those of a store"));
}

TEST_F(Stores, ThatAreDamagedAreRefused) {
  fill();
  change("UPDATE versions SET holding = holding - 1 WHERE version = 1 AND run = 0");
  EXPECT_THAT(refusal_to_read(), HasSubstr("is damaged: the results of row 1 are not what was measured"));
  change("UPDATE versions SET holding = -1 WHERE version = 1 AND run = 0");
  EXPECT_THAT(refusal_to_read(), HasSubstr("is damaged: CHECK constraint failed in versions"));
  EXPECT_THAT(refusal(three_rows()), HasSubstr("is damaged: CHECK constraint failed in versions"));
}

TEST_F(Stores, ThatLostRowsAreRefused) {
  fill();
  change("DELETE FROM faults WHERE fault = 1");
  EXPECT_THAT(refusal_to_read(), HasSubstr("is damaged: a record of fault_times belongs to nothing"));
  change("DELETE FROM fault_times; DELETE FROM sweep");
  EXPECT_THAT(refusal_to_read(), HasSubstr("is damaged: it does not say what was measured"));
}

// To change each byte takes too long. The test changes one byte in 1,021, so at least four in each page.
TEST_F(Stores, WhateverIsWrongWithTheirBytesIsToldOrHarmless) {
  fill();
  const auto size = std::filesystem::file_size(path());
  const std::filesystem::path copy = directory_ / "copy.db";
  std::filesystem::copy(path(), copy);
  for (std::uintmax_t at = 0; at < size; at += 1021) {
    std::filesystem::copy(copy, path(), std::filesystem::copy_options::overwrite_existing);
    std::fstream file(path(), std::ios::in | std::ios::out | std::ios::binary);
    file.seekp(static_cast<std::streamoff>(at));
    file.put('\xA5');
    file.close();
    EXPECT_NO_FATAL_FAILURE(static_cast<void>(refusal_to_read())) << at;
  }
}

// SQLite finds damage only when it reads the page. The error must be the same then.
TEST_F(Stores, WhoseDamageShowsLateAreDamagedAllTheSame) {
  fill();
  Database database(path(), Database::Access::write);
  database.opened();
  std::fstream(path(), std::ios::in | std::ios::out | std::ios::binary).seekp(4096)
      << std::string(std::filesystem::file_size(path()) - 4096, '\xA5');
  EXPECT_THAT([&] { database.number("SELECT count(*) FROM versions"); },
              ::testing::ThrowsMessage<InputError>(HasSubstr("it.db: is damaged")));
}

TEST_F(Stores, CutShortAreRefused) {
  fill();
  std::filesystem::resize_file(path(), std::filesystem::file_size(path()) / 2);
  EXPECT_THAT(refusal_to_read(), HasSubstr("is damaged"));
}

// SQLite would continue to write to the file that was removed.
TEST_F(Stores, ThatAreRemovedTakeNoMore) {
  Store store(path(), three_rows());
  store.keep(0, all_kinds());
  std::filesystem::rename(path(), directory_ / "elsewhere.db");
  EXPECT_THROW(store.keep(1, all_kinds()), CannotRun);
  std::ofstream(path()).close();
  EXPECT_THROW(store.keep(1, all_kinds()), CannotRun);
}

// A process cannot see its own locks. So a child process checks that we still hold the lock.
TEST_F(Stores, AreStillLockedByWhoAskedForTheHolder) {
  GTEST_FLAG_SET(death_test_style, "fast");
  fill();
  Database database(path(), Database::Access::write);
  database.run("BEGIN IMMEDIATE");
  EXPECT_EQ(holder_of(path()), "another process");
  const auto tell_holder = [&] {
    std::fputs(holder_of(path()).c_str(), stderr);
    std::_Exit(0);
  };
  EXPECT_EXIT(tell_holder(), ::testing::ExitedWithCode(0), fmt::format("process {} ", getpid()));
}

[[noreturn]] void use_as_nobody(const std::function<void()>& use) {
  if (geteuid() == 0 && (setgid(65534) != 0 || setuid(65534) != 0)) std::_Exit(127);
  try {
    use();
  } catch (const InputError& error) {
    std::fputs(error.what(), stderr);
    std::_Exit(64);
  }
  std::_Exit(0);
}

// Without permission to write, a store can still be read.
TEST_F(Stores, ThatCannotBeWrittenAreRefusedToSweepsOnly) {
  GTEST_FLAG_SET(death_test_style, "fast");
  fill();
  chmod(path().c_str(), 0444);
  chmod(directory_.c_str(), 0555);
  EXPECT_EXIT(use_as_nobody([&] { Store(path(), three_rows()); }), ::testing::ExitedWithCode(64),
              "it.db: cannot be written: Permission denied");
  EXPECT_EXIT(use_as_nobody([&] { read_a_row(); }), ::testing::ExitedWithCode(0), "");
  chmod(directory_.c_str(), 0755);
}

TEST_F(Stores, APathMayBeginWithTwoSlashes) {
  fill();
  EXPECT_TRUE(Store("/" + path()).has(1));
}

TEST_F(Stores, ALinkAlsoGivesTheRowsThatAreStillInTheLog) {
  Store writer(path(), three_rows());
  writer.keep(1, all_kinds());
  const std::string link = path() + ".link";
  ASSERT_EQ(symlink(path().c_str(), link.c_str()), 0);
  EXPECT_TRUE(Store(link, Store::WithoutLocks{}).has(1));
}

TEST_F(Stores, NameTheFirstLineThatDiffers) {
  SweepPlan plan = three_rows();
  plan.scenario = "[a]\np = 1\n[b]\np = 2\n";
  { const Store made(path(), plan); }
  plan.scenario = "[a]\np = 2\n[b]\np = 1\n";
  EXPECT_THAT(refusal(plan), HasSubstr("has `p = 1` where this one has `p = 2`"));
}

}  // namespace
}  // namespace hearsay::store
