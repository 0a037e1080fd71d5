#pragma once

// The list of all tests, and of the commands that run each. The other files in this directory build the
// tests' steps.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace hearsay::search {

/// Whether a test belongs to a plain `try`, to the standard suite of `check`, to both, or runs only if the
/// user names it. `none` means that the test does not exist for this kind of program. Users may name any test
/// that exists.
enum class UsedBy : std::uint8_t { none, of_try, standard, both, on_request };

/// Whether the times of a test with this use must be scaled to the server's measured timers before it runs.
inline bool is_fitted(UsedBy use) { return use == UsedBy::standard || use == UsedBy::on_request; }

struct TestEntry {
  std::string_view name;
  UsedBy servers;
  UsedBy maelstrom = UsedBy::none;
};

std::span<const TestEntry> all_tests();

/// Returns a name in lower case, with spaces in place of hyphens. Users may spell a test's name either way.
std::string plain_spelling(std::string name);

/// Returns the canonical name of the test that `name` spells, or `name` itself if there is none.
std::string test_spelled(const std::string& name);

/// Returns the entry with this name, which must exist.
const TestEntry& entry_of(std::string_view name);

}  // namespace hearsay::search
