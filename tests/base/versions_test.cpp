#include "base/versions.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstddef>
#include <set>
#include <vector>

namespace hearsay {
namespace {

constexpr VersionIndex kSlots = 40;  // so few that random sets have both gaps and rows

/// Also checks that gaps separate the ranges.
std::set<VersionIndex> slots_in(const Versions& versions) {
  const auto ranges = versions.ranges();
  for (std::size_t i = 0; i < ranges.size(); ++i)
    RC_ASSERT(ranges[i].begin < ranges[i].end && (i == 0 || ranges[i - 1].end < ranges[i].begin));
  std::set<VersionIndex> slots;
  versions.for_each([&](VersionIndex version) { slots.insert(version); });
  RC_ASSERT(versions.empty() == slots.empty());
  return slots;
}

/// Adds the versions in any order.
Versions any_versions() {
  const auto slots =
      *rc::gen::container<std::vector<VersionIndex>>(rc::gen::inRange<VersionIndex>(0, kSlots));
  Versions versions;
  for (const VersionIndex slot : slots) versions.add(slot);
  RC_ASSERT(slots_in(versions) == std::set<VersionIndex>(slots.begin(), slots.end()));
  return versions;
}

RC_GTEST_PROP(VersionSets, AgreeWithPlainSets, ()) {
  const Versions a = any_versions();
  const Versions b = any_versions();
  const std::set<VersionIndex> in_a = slots_in(a);
  const std::set<VersionIndex> in_b = slots_in(b);
  const std::set<VersionIndex> either = slots_in(a | b);
  const std::set<VersionIndex> both = slots_in(a & b);
  const std::set<VersionIndex> rest = slots_in(a - b);
  for (VersionIndex slot = 0; slot <= kSlots; ++slot) {
    RC_ASSERT(a.has(slot) == in_a.contains(slot));
    RC_ASSERT(either.contains(slot) == (in_a.contains(slot) || in_b.contains(slot)));
    RC_ASSERT(both.contains(slot) == (in_a.contains(slot) && in_b.contains(slot)));
    RC_ASSERT(rest.contains(slot) == (in_a.contains(slot) && !in_b.contains(slot)));
  }
}

}  // namespace
}  // namespace hearsay
