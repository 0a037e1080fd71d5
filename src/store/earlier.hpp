#pragma once

// Conversions for stores of schemas 5 and 6 (`Schema::third` and `Schema::fourth`). They kept findings in one
// named list per category, and schema 6 had a table for the membership metrics. The checksum of an old row
// covers that layout, so the conversions work in both directions.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/outcome.hpp"
#include "store/columns.hpp"

namespace hearsay::store {

/// Returns the names of the lists of findings in `schema`, in the order in which its checksum covers them.
std::span<const std::string_view> lists_of(Schema schema);

/// `list_of` returns the name of the list to which a finding belongs. `metric_in` is its inverse, and returns
/// the metric of a finding in `list`.
std::string_view list_of(const metrics::Finding& finding);
std::string metric_in(std::string_view list, const metrics::Finding& finding);

/// A record of the table `members` of schema 6. That table does not store `MetricStats::sum`.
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

/// Reconstructs the per-run metrics in `outcome.programs` from the outcome's findings and from `members`,
/// which has one element per run or is empty.
void add_metrics(const std::vector<Members>& members, metrics::Outcome& outcome);

/// Converts the per-run metrics back to records of `members`, to verify the checksum of an old row.
std::vector<Members> members_in(const metrics::ProgramResult& programs);

}  // namespace hearsay::store
