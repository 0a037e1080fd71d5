#include "regression/moved_traffic.hpp"

#include <algorithm>
#include <set>

#include "regression/amounts.hpp"

namespace hearsay::regression {
namespace {

double mean_of_row(const Samples& side, const std::string& name) {
  const auto row = side.named.find(name);
  return row == side.named.end() ? 0 : mean_of_runs(row->second);
}

}  // namespace

std::optional<TrafficPart> part_that_moved(const Samples& before, const Samples& now,
                                           std::string_view counted, bool has_grown) {
  std::optional<TrafficPart> found;
  double most_moved = 0;
  for (const checks::TrafficTime time : checks::kTrafficTimes) {
    const double old_seconds = mean_of_row(before, checks::metric_of_length(time)) / kSecond;
    const double new_seconds = mean_of_row(now, checks::metric_of_length(time)) / kSecond;
    if (new_seconds == 0) continue;
    const std::string prefix = checks::prefix_of_part(time, counted);
    std::set<std::string> names;
    for (const Samples* side : {&before, &now})
      for (const auto& [name, row] : side->named)
        if (name.starts_with(prefix)) names.insert(name);
    for (const std::string& name : names) {
      const TrafficPart part = {name.substr(prefix.size()), time,
                                old_seconds == 0 ? NAN : mean_of_row(before, name) / old_seconds,
                                mean_of_row(now, name) / new_seconds};
      const double growth = old_seconds == 0 ? part.now * new_seconds
                                             : (part.now - part.before) * std::min(old_seconds, new_seconds);
      if (const double moved = has_grown ? growth : -growth; moved > most_moved) {
        most_moved = moved;
        found = part;
      }
    }
  }
  return found;
}

}  // namespace hearsay::regression
