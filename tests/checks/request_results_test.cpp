#include "checks/request_results.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace hearsay::checks {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

metrics::ProgramResult run_in_which_deletes_fail() {
  metrics::ProgramResult run;
  note_request_failed(run, "delete", "404 each time");
  return run;
}

TEST(RequestResults, ARequestThatSucceedsInNoRunIsBroken) {
  metrics::ProgramResult all = run_in_which_deletes_fail();
  metrics::merge(all, run_in_which_deletes_fail(), 1);
  EXPECT_THAT(broken_requests(all), ElementsAre(Pair("delete", "404 each time")));
}

TEST(RequestResults, OneRunWithASuccessIsEnough) {
  metrics::ProgramResult all = run_in_which_deletes_fail();
  metrics::ProgramResult next;
  note_request_succeeded(next, "delete");
  metrics::merge(all, std::move(next), 1);
  metrics::merge(all, run_in_which_deletes_fail(), 2);
  EXPECT_THAT(broken_requests(all), IsEmpty());
}

TEST(RequestResults, AStoredRunStillNamesItsBrokenRequest) {
  const metrics::ProgramResult stored = {.stats = run_in_which_deletes_fail().stats};
  EXPECT_THAT(broken_requests(stored), ElementsAre(Pair("delete", "\"delete\" in [nodes] never succeeded")));
}

}  // namespace
}  // namespace hearsay::checks
