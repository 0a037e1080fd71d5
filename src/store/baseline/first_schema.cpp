#include "store/baseline/first_schema.hpp"

#include <fmt/format.h>

#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "store/baseline/rows.hpp"

namespace hearsay::baseline {
namespace {

/// Returns `row`, which was read from `key` in `lines`, if it matches its total.
regression::Samples::Row totalled(std::optional<regression::Samples::Row> row, const Object& lines,
                                  const Object& totals, const std::string& key) {
  if (!row)
    lines.refuse(key,
                 "does not fit \"runs\" and \"versions\": measure again with --update into another file");
  const std::uint64_t sum = std::accumulate(row->begin(), row->end(), std::uint64_t{0});
  const std::uint64_t written = totals.number(key, 0, ~std::uint64_t{0});
  if (written != sum) totals.refuse(key, fmt::format("is {}, but the line adds up to {}", written, sum));
  return *std::move(row);
}

}  // namespace

void read_first_schema(const Object& sample, std::uint64_t runs, std::uint64_t& numbers_left,
                       regression::Samples& figures) {
  sample.allow({"committed", "within", "sent", "learned", "totals"});
  const Object within = sample.object("within");
  const std::uint64_t numbers = runs * (3 + within.size());
  if (numbers > numbers_left) sample.refuse("within", "is too much: the baseline holds too many numbers");
  numbers_left -= numbers;
  const Object totals = sample.object("totals");
  const auto commits = [&](const Object& lines, const Object& sums, const std::string& key) {
    return totalled(decoded_flags(lines.text(key), runs, figures.versions), lines, sums, key);
  };
  figures.committed = commits(sample, totals, "committed");
  figures.sent = totalled(decoded(sample.text("sent"), runs), sample, totals, "sent");
  figures.learned = totalled(decoded(sample.text("learned"), runs), sample, totals, "learned");
  for (const std::string& time : within.keys()) {
    const Duration span = within.duration(time, time);
    figures.within[span] = commits(within, totals.object("within"), time);
  }
}

}  // namespace hearsay::baseline
