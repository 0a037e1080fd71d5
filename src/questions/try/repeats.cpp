#include "questions/try/repeats.hpp"

#include <fmt/format.h>

#include <cstdint>
#include <string>

#include "base/units.hpp"

namespace hearsay::questions {
namespace {

/// The cut outlasts the usual timeouts. A server may find a dead connection only when it has news, so clients
/// write once in each repeat.
TestCase flapping(TestCase row, const Subject& subject) {
  constexpr Duration kEvery = 20 * kSecond;
  constexpr std::int64_t kRepeats = 24;
  const std::string every = fmt::format("every = \"{}\"", format_duration(kEvery));
  row.name = "flapping";
  row.about = "One node is cut off again and again.";
  row.length = kEvery * kRepeats;
  row.versions = subject.has_versions ? kRepeats : 0;
  row.interval = kEvery - kSecond / 3;
  row.faults = {written(
      "flap", subject.one_process ? "drop" : "partition", "a partition",
      fmt::format("{}\n{}", subject.one_process ? "probability = \"100%\"\nto = 1" : "between = [1, \"*\"]",
                  every),
      kSecond, 12 * kSecond)};
  return row;
}

/// Without writes, only the members that left can make packets grow.
TestCase turnover(TestCase row, const Subject& subject) {
  constexpr Duration kEvery = 10 * kSecond;
  constexpr NodeId kGuests = 14;
  const NodeId first = subject.nodes.value_or(3);
  row.name = "turnover";
  row.about = "New nodes join one after the other, and each leaves again.";
  row.nodes = first + kGuests;
  row.length = kEvery * kGuests + kSecond;
  row.versions = 0;
  row.may_not_apply = row.only_warns = true;
  row.faults = {written(
      "a member that joins and leaves", "join", "late joins",
      fmt::format("nodes = \"{}..{}\"\nevery = \"{}\"", first, row.nodes - 1, format_duration(kEvery)),
      kSecond)};
  for (NodeId guest = 0; guest < kGuests; ++guest)
    row.faults.push_back(written(fmt::format("leave {}", first + guest), "stop", "stops",
                                 fmt::format("nodes = {}", first + guest), kEvery * guest + 7 * kSecond));
  return row;
}

}  // namespace

void add_repeating_rows(const Subject& subject, const TestCase& blank, std::vector<TestCase>& rows) {
  constexpr NodeId kMostWithGuests = 50;
  if (blank.nodes < 2) return;
  TestCase extra = blank;
  extra.is_extra = true;
  extra.may_shrink = false;  // growth shows only after many repeats
  rows.push_back(flapping(extra, subject));
  if (subject.has_members && subject.can_join() && blank.nodes <= kMostWithGuests)
    rows.push_back(turnover(extra, subject));
}

}  // namespace hearsay::questions
