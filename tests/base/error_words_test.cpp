#include "base/error_words.hpp"

#include <gtest/gtest.h>

namespace hearsay {
namespace {

TEST(ErrorWords, AreFoundInAnyCaseAndInsideWords) {
  for (const char* line : {"ValueError: x", "Unable to bind", "dropped a packet", "ERR no key", "got err"})
    EXPECT_TRUE(has_error_word(line)) << line;
}

TEST(ErrorWords, TheAbbreviationMustEndAWord) {
  for (const char* line : {"", "interrupted", "err_count 3", "shutting down"})
    EXPECT_FALSE(has_error_word(line)) << line;
}

}  // namespace
}  // namespace hearsay
