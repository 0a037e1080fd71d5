// A fault that is off has no effect on a run.

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/sim/any_scenario.hpp"
#include "tests/sim/listener.hpp"
#include "tests/sim/told.hpp"
#include "tests/support/build.hpp"
#include "tests/support/written.hpp"

namespace hearsay::sim {
namespace {

const std::vector<std::string> kOff = {
    "kind = \"drop\"\nprobability = 0",
    "kind = \"burst\"\nprobability = 0\nburst_length = 2",
    "kind = \"delay\"\ndelay = \"0s\"\ncorrelation = 0.5",
    "kind = \"duplicate\"\nprobability = 0",
    "kind = \"reorder\"\nprobability = 0\nbehind = 2",
    "kind = \"corrupt\"\nprobability = 0",
    "kind = \"stale\"\nprobability = 0",
    "kind = \"reset\"\nprobability = 0\nfrom = { count = 1 }",
    "kind = \"slow\"\nnodes = \"*\"\ndelay = \"0us\"",
    "kind = \"skew\"\nnodes = \"*\"\nfactor = 1",
};

/// Removes the fault at this place. Later faults move up by one.
void remove_fault(std::size_t place, Listener& from) {
  from.outcome.faults.erase(from.outcome.faults.begin() + static_cast<std::ptrdiff_t>(place));
  for (metrics::VersionRecord& version : from.outcome.versions)
    for (metrics::DroppedMessages& taken : version.dropped) taken.fault -= taken.fault > place ? 1 : 0;
  for (metrics::Event& event : from.all)
    if (event.fault > place) --event.fault;
}

TEST(OffFault, ChangesNeitherEventsNorEvidence) {
  constexpr std::uint64_t kScenarios = testing::kSlowBuild ? 50 : 400;
  for (std::uint64_t number = 200'000; number < 200'000 + kScenarios; ++number) {
    const std::string toml = any_scenario(number);
    const std::string off = "[[fault]]\nname = \"off\"\n" + kOff[number % kOff.size()] + "\n";
    const std::size_t first = toml.find("[[fault]]");
    const bool before = first != std::string::npos && number / 100 % 2 == 0;
    const std::string with_off = before ? toml.substr(0, first) + off + toml.substr(first) : toml + off;
    Listener with = listen(testing::written(with_off));
    const std::size_t place = before ? 0 : with.outcome.faults.size() - 1;
    EXPECT_TRUE(with.outcome.faults[place].off);
    EXPECT_EQ(with.outcome.faults[place].eligible, 0U);
    remove_fault(place, with);
    const Listener without = listen(testing::written(toml));
    ASSERT_EQ(difference(with.all, without.all), "") << with_off;
    ASSERT_EQ(told(with.outcome), told(without.outcome)) << with_off;
  }
}

}  // namespace
}  // namespace hearsay::sim
