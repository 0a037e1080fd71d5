#include "search/suite/table.hpp"

#include <algorithm>
#include <array>

#include "base/check.hpp"
#include "base/unicode.hpp"

namespace hearsay::search {

/// `try` tests a server in this order: the tests that find most bugs for their cost come first, and the
/// expensive ones last. docs/contributing/benchmarks.md has the measurements. A variant follows the test that
/// it varies.
///
/// There are two exceptions. A test comes later if earlier tests have found all its bugs. And one test of
/// each kind of fault runs before the search, because the search uses the rare log lines of those tests as
/// triggers.
std::span<const TestEntry> all_tests() {
  using enum UsedBy;
  static constexpr auto kTests = std::to_array<TestEntry>({
      {"calm", of_try, both},
      {"partition", both, both},
      {"dead machine", both},
      {"dead primary", both},
      {"rolling restart", of_try},
      {"power blip", of_try},
      {"loss", both, both},
      {"leave", of_try},
      {"dead node", of_try},
      {"restart", of_try},
      {"crash", of_try, both},
      {"old values", both},
      {"many deletes", both},
      {"missed deletes", both},
      {"frozen node", of_try, both},
      {"wrong clock", of_try},
      {"seed restart", of_try},
      {"slow links", of_try, both},
      {"quick restart", of_try},
      {"two-node resets", of_try},
      {"two-node loss", of_try},
      {"late restart", of_try},
      {"late stop", of_try},
      {"mixed faults", of_try, of_try},
      {"double restart", of_try},
      {"seeds down", of_try},
      {"seeds stopped", of_try},
      {"lost name", of_try},
      {"timed actions", of_try},
      {"action series", of_try},
      {"role swaps", of_try},
      {"late news", of_try},
      {"late join", of_try},
      {"isolated join", both},
      {"death and join", of_try},
      {"death and kill", of_try},
      {"slow threads", of_try},
      {"resets", of_try},
      {"lost answers", of_try},
      {"copies", of_try, both},
      {"clock jump", of_try},
      {"return and death", both},
      {"backlog", of_try},
      {"half attached", of_try},
      {"new address", of_try},
      {"empty folder", both},
      {"empty founder", of_try},
      {"slow actions", of_try},
      {"action overlap", of_try},
      {"flapping", of_try},
      {"turnover", of_try},
      {"short pauses", on_request},
      {"large join", standard},
      {"dead links", standard},
      {"lossy link", standard},
      {"no datagrams", standard},
      {"missed death", standard},
      {"stale news", standard},
      {"damaged news", standard},
      {"scale down", standard},
      {"seed crash", standard},
      {"isolated restart", standard},
      {"aged restart", standard},
      {"blackout", standard},
      {"one-link blip", standard},
      {"graceful restart", standard},
      {"missing route", standard},
      {"dead seed", standard},
      {"old and new", of_try, of_try},
      {"upgrade", of_try, of_try},
      {"graceful upgrade", of_try, of_try},
      {"rollback", of_try, of_try},
      {"crash rounds", none, both},
      {"many writes", none, both},
      {"search", of_try, of_try},
  });
  return kTests;
}

std::string plain_spelling(std::string name) {
  std::ranges::replace(name, '-', ' ');
  return lower_case(name);
}

std::string test_spelled(const std::string& name) {
  for (const TestEntry& test : all_tests())
    if (plain_spelling(std::string(test.name)) == plain_spelling(name)) return std::string(test.name);
  return name;
}

const TestEntry& entry_of(std::string_view name) {
  const auto found = std::ranges::find(all_tests(), name, &TestEntry::name);
  HEARSAY_CHECK(found != all_tests().end(), "each test has an entry");
  return *found;
}

}  // namespace hearsay::search
