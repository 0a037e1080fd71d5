#include "workload/kinds.hpp"

#include <algorithm>
#include <string>

#include "base/check.hpp"
#include "base/random.hpp"
#include "base/row.hpp"

namespace hearsay::workload {
namespace {

// The most writes to a counter that can each add a different power of two. Integers up to 2^53 are exact in
// every language.
constexpr std::uint64_t kMaxDistinct = 52;

}  // namespace

const std::vector<Kind>& kinds() {
  static const std::vector<Kind> table = {ROW(broadcast),  ROW(g_set),    ROW(g_counter),
                                          ROW(pn_counter), ROW(versions), ROW(map)};
  return table;
}

const Kind& kind_named(std::string_view name) {
  const auto found = std::ranges::find(kinds(), name, &Kind::name);
  HEARSAY_CHECK(found != kinds().end(), "no such workload: " + std::string(name));
  return *found;
}

const Kind& kind_of(const scenario::Scenario& scenario) { return kind_named(scenario.programs.workload); }

std::vector<std::string> maelstrom_names() {
  std::vector<std::string> names;
  for (const scenario::KnownWorkload& known : known_workloads()) names.emplace_back(known.name);
  return names;
}

std::vector<scenario::KnownWorkload> known_workloads() {
  std::vector<scenario::KnownWorkload> known;
  for (const Kind& kind : kinds())
    if (!kind.words.write.empty()) known.push_back({kind.name, kind.is_sum() ? kMaxDistinct : 0});
  return known;
}

bool has_distinct_deltas(const Kind& kind, const scenario::Scenario& scenario) {
  if (!kind.is_sum() || scenario.publish.versions > kMaxDistinct) return false;
  return scenario.clients.deltas.empty() ? scenario.clients.timed : scenario.clients.deltas == "distinct";
}

bool is_timed(const Kind& kind, const scenario::Scenario& scenario) {
  return scenario.clients.timed && (kind.only_grows() || has_distinct_deltas(kind, scenario));
}

std::int64_t value_of(const Kind& kind, const scenario::Scenario& scenario, Version version) {
  if (!kind.deltas) return kind.first_value + version - 1;
  const auto [min, max] = *kind.deltas;
  if (has_distinct_deltas(kind, scenario))
    return (std::int64_t{1} << (version - 1)) * (min < 0 && version % 2 == 0 ? -1 : 1);
  const std::uint32_t drawn =
      RandomKey(scenario.seed, "deltas").block(static_cast<VersionIndex>(version), 0, 0, 0)[0];
  return min + drawn % (max - min + 1);
}

}  // namespace hearsay::workload
