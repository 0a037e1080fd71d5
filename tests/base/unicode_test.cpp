#include "base/unicode.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

namespace hearsay {
namespace {

TEST(Printable, LeavesTextOfAnyScriptAlone) {
  EXPECT_EQ(printable("Störung 故障 сбой 🔥 a\\b"), "Störung 故障 сбой 🔥 a\\b");
}

TEST(Printable, EscapesWhatATerminalObeys) {
  EXPECT_EQ(printable("a\x1b]0;b\a\r\n"), "a\\u001b]0;b\\u0007\\r\\n");
  EXPECT_EQ(printable("\xC2\x9B"), "\\u009b");
  EXPECT_EQ(printable("\xE2\x80\xA8"), "\\u2028");
  EXPECT_EQ(printable("a\tb\n\x1b", "\t\n"), "a\tb\n\\u001b");
}

TEST(Printable, ReplacesWhatIsNotUtf8) {
  EXPECT_EQ(printable("St\xF6rung"), "St\uFFFDrung");
  for (const char* bytes : {"\xC0\x80", "\xED\xA0\x80", "\xF4\x90\x80\x80", "\xE4\xB8", "\x9B"})
    EXPECT_EQ(first_character(bytes).has_value(), false) << bytes;
}

TEST(Character, IsAppendedAsUtf8) {
  std::string text;
  for (const std::uint32_t code : {0x61U, 0xF6U, 0x6545U, 0x1F525U, 0U}) append_character(text, code);
  EXPECT_EQ(text, std::string("aö故🔥") + '\0');
}

RC_GTEST_PROP(PrintableProperty, GivesOnlyValidCharactersThatAreShown, (const std::string& bytes)) {
  const std::string shown = printable(bytes);
  for (std::string_view rest = shown; !rest.empty();) {
    const std::optional<Character> next = first_character(rest);
    RC_ASSERT(next.has_value());
    RC_ASSERT(!is_control(next->code));
    rest.remove_prefix(next->bytes);
  }
}

}  // namespace
}  // namespace hearsay
