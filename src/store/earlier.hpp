#pragma once

// Schemas 5 and 6 had one list for each sort of finding, and columns for the metrics of membership.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/outcome.hpp"
#include "store/columns.hpp"

namespace hearsay::store {

/// The names of the lists of a schema, in the order of its checksum.
std::span<const std::string_view> lists_of(Schema schema);

/// The list that has a finding; and the reverse, the metric of a finding in a list.
std::string_view list_of(const metrics::Finding& finding);
std::string metric_in(std::string_view list, const metrics::Finding& finding);

/// A record of the table `members` of schema 6. It lacks the sums of times.
struct Members {
  metrics::MetricStats detection = {};
  metrics::MetricStats merge = {};
  std::int64_t false_deaths = 0;
  Duration watched = 0;
};

template <Of<Members> Record, typename Each>
void each_column(Record& members, Each&& each) {
  for (auto* waits : {&members.detection, &members.merge})
    for_all(each, waits->count, OrNever{waits->min}, OrNever{waits->max}, waits->censored,
            waits->max_censored);
  for_all(each, members.false_deaths, members.watched);
}

/// Gives the programs of an outcome their metrics, from its findings and from one of `members` for each run.
/// `members` may be empty.
void add_metrics(const std::vector<Members>& members, metrics::Outcome& outcome);

/// The reverse, for the checksum.
std::vector<Members> members_in(const metrics::ProgramResult& programs);

}  // namespace hearsay::store
