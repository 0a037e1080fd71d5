#include "history/write_rules.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <string>
#include <vector>

namespace hearsay::history {
namespace {

TEST(WriteRules, AreThoseOfTheManual_InTheSameOrder) {
  std::ifstream page(HEARSAY_SOURCE_DIR "/docs/rules/checks.md");
  std::string line;
  while (std::getline(page, line) && !line.starts_with("| rule |")) continue;
  std::vector<std::string> shown;
  while (std::getline(page, line) && !line.empty())
    if (line.starts_with("| `")) shown.push_back(line.substr(3, line.find('`', 3) - 3));
  std::vector<std::string> names;
  for (const WriteRule& rule : write_rules()) names.emplace_back(rule.name);
  EXPECT_EQ(shown, names);
}

}  // namespace
}  // namespace hearsay::history
