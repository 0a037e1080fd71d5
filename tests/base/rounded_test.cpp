#include "base/rounded.hpp"

#include <gtest/gtest.h>

namespace hearsay {
namespace {

TEST(Rounded, NumbersHaveThreeDigitsAndNoExponent) {
  EXPECT_EQ(rounded_number(0), "0");
  EXPECT_EQ(rounded_number(14.06), "14.1");
  EXPECT_EQ(rounded_number(99.97), "100");
  EXPECT_EQ(rounded_number(303.079), "303");
  EXPECT_EQ(rounded_number(15'153'000.8), "15153001");
}

TEST(Rounded, DurationsHaveThreeDigitsAndAllSeconds) {
  EXPECT_EQ(rounded_duration(0), "0s");
  EXPECT_EQ(rounded_duration(999), "999us");
  EXPECT_EQ(rounded_duration(52'949), "52.9ms");
  EXPECT_EQ(rounded_duration(999'600), "1s");
  EXPECT_EQ(rounded_duration(2'000'629), "2s");
  EXPECT_EQ(rounded_duration(3'115'000), "3.12s");
  EXPECT_EQ(rounded_duration(1'234'500'000), "1235s");
}

}  // namespace
}  // namespace hearsay
