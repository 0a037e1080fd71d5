// A build with ThreadSanitizer runs in virtual time, and only its reports fail.

#include <gmock/gmock.h>

#include <cstdlib>
#include <string>

#include "tests/cli/single_runs.hpp"

namespace hearsay::cli {
namespace {

using BuildWithThreadSanitizer = SingleRuns;

TEST_F(BuildWithThreadSanitizer, FailsByARaceUnderARestartPolicyAndPassesWithoutOne) {
  directory_.write("node.c", R"(#include <pthread.h>
#include <stdio.h>
#include <unistd.h>
static int total, locks;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
void* count(void* unused) {
  while (!sleep(1)) {
    if (locks) pthread_mutex_lock(&lock);
    total++;
    if (locks) pthread_mutex_unlock(&lock);
  }
  return unused;
}
int main(int words, char** unused) {
  pthread_t other;
  locks = words > 1;
  puts("up"), fflush(stdout);
  pthread_create(&other, 0, count, 0);
  count(unused);
}
)");
  const std::string build =
      "cd " + directory_.path("") + " && cc -g -pthread -fsanitize=thread -o node node.c";
  ASSERT_EQ(std::system(build.c_str()), 0);  // NOLINT(bugprone-command-processor,concurrency-mt-unsafe)
  const std::string scenario =
      "cluster.nodes = 1\nrun.length = '5s'\nclients.quiet = '1s'\n[nodes]\nport = 1\nrestart = 'always'\n"
      "ready = { log = '^up' }\ninvariants.up = { run = 'true' }\n";

  const Json racy = once(scenario + "command = './node'");
  EXPECT_EQ(racy["verdict"], "fail");
  EXPECT_EQ(racy["programs"]["findings"].at(0)["signature"], "data-race: count and count");

  const Json correct = once(scenario + "command = './node locks'");
  EXPECT_EQ(correct["verdict"], "pass");
  EXPECT_EQ(figure_of(correct, "reports"), 0);
  EXPECT_THAT(kinds_in(correct), ::testing::IsEmpty());
}

}  // namespace
}  // namespace hearsay::cli
