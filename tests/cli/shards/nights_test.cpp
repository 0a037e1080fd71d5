// `merge --nights`, and the page of a search.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tests/cli/servers.hpp"

namespace hearsay::cli {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class FileOfNights : public WithServers {
 protected:
  Ended here(const std::vector<std::string>& words) const {
    return hearsay(words, {.directory = directory_.path("")});
  }

  /// Searches a build of the server with these quirks, and adds the result to the file of nights.
  Ended night(const std::string& seed, const std::string& quirks) const {
    directory_.write("it.toml",
                     server("{quirks}", std::string(kFromLog) +
                                            "[search]\nwithout = ['stall', 'kill', 'stop', 'join', "
                                            "'power-off', 'upgrade', 'partition', 'pause', 'reset']\n"));
    here({"try", "--runs", "0", "--seed", seed, "--set", "nodes.values.quirks=" + quirks, "--json",
          "try.json", "it.toml"});
    return here({"merge", "try.json", "--nights", "nights.json", "--html", "nights.html"});
  }
};

TEST_F(FileOfNights, ABugComesInTheSecondNightAndIsMendedInTheThird) {
  EXPECT_EQ(night("1", "none").exit_code, 0);
  const Ended second = night("2", "crashes");
  EXPECT_EQ(second.exit_code, 1);
  EXPECT_THAT(second.out, HasSubstr("  new         fails  crash: ValueError"));
  EXPECT_THAT(text_of(directory_.path("nights.html")), HasSubstr("href=\"./hearsay-failure/report.md\""));
  const Ended third = night("3", "none");
  EXPECT_EQ(third.exit_code, 0);
  EXPECT_THAT(third.out, AllOf(HasSubstr("in 3 nights"), HasSubstr("  not seen    fails  crash: ValueError"),
                               HasSubstr("runs were made since night 2")));

  const std::string page = text_of(directory_.path("nights.html"));
  EXPECT_THAT(page, Not(HasSubstr("href=")));
  const std::string name = page.substr(page.find("nights.json#"), sizeof "nights.json#1234567");
  EXPECT_EQ(here({"run", name}).exit_code, 1);
  EXPECT_THAT(second.out, AllOf(HasSubstr(name), Not(HasSubstr("run hearsay-failure/"))));
}

TEST_F(FileOfNights, ADamagedOrForeignFileStaysAsItIs) {
  const std::string whole = text_of(HEARSAY_SOURCE_DIR "/tests/support/released/nights-1.json");
  const std::string search = HEARSAY_SOURCE_DIR "/tests/support/released/search-2.json";
  const auto with = [&](const std::string& old, const std::string& other) {
    return std::string(whole).replace(whole.find(old), old.size(), other);
  };
  for (const std::string& text :
       {whole.substr(0, whole.size() / 2), text_of(search), std::string("hello"),
        with("nights/1", "nights/99"), with("\"runs\":31", "\"runs\":-31"), with("crash:", "other:")}) {
    const Ended ended = here({"merge", search, "--nights", directory_.write("nights.json", text)});
    EXPECT_EQ(ended.exit_code, 64);
    EXPECT_THAT(ended.err, HasSubstr("nights.json: is not a file of nights"));
    EXPECT_EQ(text_of(directory_.path("nights.json")), text);
  }
  EXPECT_THAT(here({"merge", search, "--nights", directory_.write("nights.json", whole)}).out,
              HasSubstr("in 4 nights"));
  EXPECT_EQ(here({"merge", search, "--store", "all.json", "--json", "nights.json"}).exit_code, 64);
}

}  // namespace
}  // namespace hearsay::cli
