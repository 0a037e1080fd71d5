#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "tests/cli/lone_server.hpp"

namespace hearsay::cli {
namespace {

class StartOrder : public LoneServer {};

TEST_F(StartOrder, ANodeThatTheOthersNameHasAHeadStart) {
  ASSERT_EQ(here({"run", "lone.toml", "--set=nodes.command=sh lone.sh --join n0", "--set=nodes.logs=logs"})
                .exit_code,
            0);
  const auto start_of = [this](const std::string& name) { return std::stod(file("logs/" + name + ".log")); };
  EXPECT_GE(std::min(start_of("n1"), start_of("n2")) - start_of("n0"), 0.49);
}

}  // namespace
}  // namespace hearsay::cli
