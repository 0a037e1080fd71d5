// `hearsay try` goes on after a failure, and accepts those that are known.

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

class KnownFailures : public WithServers {
 protected:
  static std::string known(const nlohmann::json& signature) {
    return fmt::format("[[known]]\nsignature = {}\nwhy = 'we know'\n", signature.dump());
  }

  Ended try_with(const std::string& more, std::vector<std::string> options = {}) const {
    options.insert(options.begin(), {"try", "--runs", "0", "--nodes", "3", "--keep", "kept"});
    options.push_back(directory_.write("it.toml", flawed_ + more));
    return hearsay(options, {.directory = directory_.path("")});
  }

  nlohmann::json tried(const std::string& more, std::vector<std::string> options = {}) const {
    options.insert(options.end(), {"--json", "-"});
    return nlohmann::json::parse(try_with(more, options).out);
  }

  /// It sees no kill, crash or loss of power, and crashes when it is asked to stop.
  const std::string flawed_ = server("trusts panics", kMembers);
};

TEST_F(KnownFailures, EachSignatureGetsAFolderAndCanBeAccepted) {
  const nlohmann::json all = tried("", {"--keep-going", "--junit", "all.xml"});
  ASSERT_EQ(all["failures"].size(), 4U) << all;
  EXPECT_EQ(all["failure"], all["failures"][0]);
  EXPECT_EQ(all["failures"][1]["folder"], "kept/2");
  for (const nlohmann::json& failure : all["failures"]) {
    EXPECT_TRUE(
        std::filesystem::exists(directory_.path(failure["folder"].get<std::string>() + "/scenario.toml")));
    EXPECT_THAT(text_of(directory_.path("all.xml")),
                HasSubstr("signature: " + failure["signature"].get<std::string>()));
  }

  const std::string first = known(all["failures"][0]["signature"]);
  const nlohmann::json next = tried(first);
  EXPECT_EQ(next["verdict"], "fail");
  EXPECT_EQ(next["failure"]["signature"], all["failures"][1]["signature"]);

  const Ended accepted =
      try_with(first + known(all["failures"][1]["signature"]) + known(all["failures"][2]["signature"]) +
               known(all["failures"][3]["signature"]) + known("long gone"));
  EXPECT_EQ(accepted.exit_code, 0) << accepted.out << accepted.err;
}

TEST_F(KnownFailures, StillFailARun) {
  const std::string file =
      "publish.versions = 0\n" + flawed_ + fault("death", "kill", "nodes = 2\nat = '1s'");
  const Ended ended = command("run", file + known("never-seen-dead: after a kill"), {"--repeat", "1"});
  EXPECT_EQ(ended.exit_code, 1) << ended.out << ended.err;
}

}  // namespace
}  // namespace hearsay::cli
