#include "store/baseline/first_schema.hpp"

#include <fmt/format.h>

#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "store/baseline/rows.hpp"

namespace hearsay::baseline {
namespace {

/// Returns `per_run`, which was read from `key` in `lines`, if it matches its total.
regression::Samples::PerRun totalled(std::optional<regression::Samples::PerRun> per_run, const Object& lines,
                                     const Object& totals, const std::string& key) {
  if (!per_run)
    lines.refuse(key,
                 "does not fit \"runs\" and \"versions\": measure again with --update into another file");
  const std::uint64_t sum = std::accumulate(per_run->begin(), per_run->end(), std::uint64_t{0});
  const std::uint64_t written = totals.number(key, 0, ~std::uint64_t{0});
  if (written != sum) totals.refuse(key, fmt::format("is {}, but the line adds up to {}", written, sum));
  return *std::move(per_run);
}

}  // namespace

void read_first_schema(const Object& sample, std::uint64_t runs, std::uint64_t& numbers_left,
                       regression::Samples& samples) {
  sample.allow({"committed", "within", "sent", "learned", "totals"});
  const Object within = sample.object("within");
  const std::uint64_t numbers = runs * (3 + within.size());
  if (numbers > numbers_left) sample.refuse("within", "is too much: the baseline holds too many numbers");
  numbers_left -= numbers;
  const Object totals = sample.object("totals");
  const auto commits = [&](const Object& lines, const Object& sums, const std::string& key) {
    return totalled(decoded_flags(lines.text(key), runs, samples.versions), lines, sums, key);
  };
  samples.committed = commits(sample, totals, "committed");
  samples.sent = totalled(decoded(sample.text("sent"), runs), sample, totals, "sent");
  samples.learned = totalled(decoded(sample.text("learned"), runs), sample, totals, "learned");
  for (const std::string& time : within.keys()) {
    const Duration span = within.duration(time, time);
    samples.within[span] = commits(within, totals.object("within"), time);
  }
}

}  // namespace hearsay::baseline
