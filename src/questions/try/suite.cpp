#include "questions/try/suite.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "questions/try/draws.hpp"
#include "questions/try/profile.hpp"
#include "questions/try/releases.hpp"
#include "workload/kinds.hpp"

namespace hearsay::questions {

std::vector<TestCase> fixed_tests(const Subject& subject, std::uint64_t seed) {
  std::vector<TestCase> tests = subject.profile->fixed_tests(subject, seed);
  return subject.from.empty() ? tests : with_both_releases(std::move(tests), subject);
}

std::vector<std::string> test_names() {
  std::vector<std::string> names;
  for (const scenario::Transport transport : {scenario::Transport::lines, scenario::Transport::packets}) {
    const Subject any = {
        .command = "",
        .workload = std::string(transport == scenario::Transport::lines ? workload::kinds().front().name
                                                                        : scenario::kWorkloadOfMaps),
        .crash = true,
        .from = "old",
        .profile = &profile_of(transport),
        .has_members = true};
    for (const TestCase& test : fixed_tests(any, 1))
      if (std::ranges::count(names, test.name) == 0) names.push_back(test.name);
  }
  names.emplace_back(kSearch);
  return names;
}

TestCase test_named(std::string_view name, Subject subject, std::uint64_t seed) {
  if (name == kSearch) return drawn_test(subject, seed);
  subject.crash |= name == "crash";
  const std::vector<TestCase> tests = fixed_tests(subject, seed);
  const auto found = std::ranges::find(tests, name, &TestCase::name);
  if (found != tests.end()) return *found;
  std::vector<std::string_view> names;
  names.reserve(tests.size());
  for (const TestCase& test : tests) names.emplace_back(test.name);
  throw InputError(fmt::format("there is no test {} for this program and these options; there are {}",
                               quote(name), listed(names, "and")));
}

}  // namespace hearsay::questions
