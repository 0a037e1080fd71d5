#pragma once

// The one list of all tests, and who runs each. The other files of this folder build their steps.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace hearsay::search {

/// Whether a plain `try` runs a test, the standard suite has it, or both. Users may name any test.
enum class UsedBy : std::uint8_t { none, of_try, standard, both, on_request };

/// Whether such a test needs times that are fitted to the server.
inline bool is_fitted(UsedBy use) { return use == UsedBy::standard || use == UsedBy::on_request; }

struct TestEntry {
  std::string_view name;
  UsedBy servers;
  UsedBy maelstrom = UsedBy::none;
};

std::span<const TestEntry> all_tests();

/// Returns a name in lower case and with blanks for hyphens. Users may spell a test either way.
std::string plain_spelling(std::string name);

/// Returns the name of the test that is spelled so, or `name` itself if there is none.
std::string test_spelled(const std::string& name);

/// The list must have that name.
const TestEntry& entry_of(std::string_view name);

}  // namespace hearsay::search
