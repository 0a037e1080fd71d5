#include "scenario/worker_process.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <string>

#include "base/errors.hpp"
#include "scenario/filter.hpp"

namespace hearsay::scenario {
namespace {

WorkerProcess::Message misbehave(const WorkerProcess::Message& request) {
  if (request[0] == "abort") std::abort();
  if (request[0] == "allocate") return {std::string(std::size_t{1} << 30, 'x').substr(0, 1)};
  for (const volatile bool loops = request[0] == "loop"; loops;) continue;
  return request;
}

TEST(WorkerProcess, AnswersUntilItCrashesOrExceedsALimit) {
  for (const std::string how : {"abort", "allocate", "loop"}) {
    const WorkerProcess worker(misbehave, {.processor_time = how == "loop" ? 200 * kMillisecond : kMinute,
                                           .memory_bytes = 256 << 20});
    const WorkerProcess::Message large = {"echo", "", std::string(500'000, '\0')};
    EXPECT_TRUE(worker.call(large) == large);
    EXPECT_FALSE(worker.has_ended());
    EXPECT_EQ(worker.call({how}), std::nullopt) << how;
    EXPECT_TRUE(worker.has_ended());
  }
}

// Later releases of jq have fixed both bugs.
TEST(WorkerProcess, KeepsTheBugsOfJqFromHearsay) {
  for (const std::string filter : {R"("a" | index(""))", "0 | strftime(null)"}) {
    if (release_of_jq() == "1.6") {
      EXPECT_THROW(filtered(filter, "1"), CannotRun) << filter;
    }
    EXPECT_THAT(filtered(". + 1", "1").lines, ::testing::ElementsAre("2"));
  }
}

}  // namespace
}  // namespace hearsay::scenario
