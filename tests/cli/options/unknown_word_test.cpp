// A guessed command or option gets a hint that names what Hearsay accepts.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>
#include <string>
#include <vector>

#include "tests/cli/process.hpp"

namespace hearsay::cli {
namespace {

using ::testing::HasSubstr;

std::string hint_after(const std::vector<std::string>& arguments) {
  const Ended ended = hearsay(arguments);
  EXPECT_EQ(ended.exit_code, 64);
  return ended.err;
}

TEST(UnknownWord, GetsAHintThatFitsTheCommand) {
  EXPECT_THAT(hint_after({"validate", "my.toml"}), HasSubstr("run my.toml --dry-run"));
  EXPECT_THAT(hint_after({"run", "--baseline=old.json"}), HasSubstr("belongs to the command \"check\""));
  EXPECT_THAT(hint_after({"compare", "--baseline"}), HasSubstr("--reference"));
  EXPECT_THAT(hint_after({"run", "--out"}), HasSubstr("--json, --csv, --junit, --markdown, --html\n"));
  EXPECT_THAT(hint_after({"limit", "--out"}), HasSubstr("--json, --svg, --html\n"));
  EXPECT_THAT(hint_after({"try", "--duration", "1m", "./node"}), HasSubstr("--for 10m"));
  EXPECT_THAT(hint_after({"up", "--duration"}), HasSubstr("^C"));
  EXPECT_THAT(hint_after({"up", "--drop"}), HasSubstr("dashboard"));
}

TEST(UnknownWord, SuggestsOptionsThatWork) {
  const Folder directory;
  const std::string file = directory.write("it.toml", "cluster.nodes = 4\n");
  for (std::vector<std::string> words : std::vector<std::vector<std::string>>{
           {"run", file, "--drop"}, {"compare", file, "--drop"}, {"run", file, "--duration"}}) {
    const std::string hint = hint_after(words);
    const std::string options = hint.substr(hint.find(" --"));
    std::istringstream suggested(options.substr(0, options.find(';')));
    words.back() = "--dry-run";
    for (std::string word; suggested >> word;) words.push_back(word);
    EXPECT_THAT(hint, HasSubstr(", write --"));
    EXPECT_EQ(hearsay(words).exit_code, 0) << hint;
  }
}

}  // namespace
}  // namespace hearsay::cli
