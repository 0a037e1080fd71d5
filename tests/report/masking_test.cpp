#include "report/masking.hpp"

#include <gtest/gtest.h>

#include "base/secret_mask.hpp"

namespace hearsay::report {
namespace {

TEST(MaskedFile, MasksEachFormat_ButNoScenario) {
  register_secrets({"made<up>-8812"});
  EXPECT_EQ(masked_file("junit", R"(<a name="made&lt;up&gt;-8812"/>)"), R"(<a name="***"/>)");
  EXPECT_EQ(masked_file("json", R"({"text":"made<up>-8812","scenario":"a = 'made<up>-8812'"})"),
            R"({"text":"***","scenario":"a = 'made<up>-8812'"})");
  EXPECT_EQ(masked_file("toml", "a = 'made<up>-8812'"), "a = 'made<up>-8812'");
}

}  // namespace
}  // namespace hearsay::report
