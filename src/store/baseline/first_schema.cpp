#include "store/baseline/first_schema.hpp"

#include <fmt/format.h>

#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <utility>

#include "store/baseline/rows.hpp"
#include "store/record/fields.hpp"

namespace hearsay::baseline {
namespace {

regression::Samples::PerRun fitting(std::optional<regression::Samples::PerRun> per_run) {
  if (per_run) return *std::move(per_run);
  throw record::DamagedRecord(
      R"(does not fit "runs" and "versions": measure again with --update into another file)");
}

void check_total(const record::Json& totals, std::string_view key,
                 const regression::Samples::PerRun& per_run) {
  const std::uint64_t sum = std::accumulate(per_run.begin(), per_run.end(), std::uint64_t{0});
  const auto written = record::field_in<std::uint64_t>(totals, key, record::kAnyNumber);
  if (written != sum) record::refuse_key(key, fmt::format("is {}, but the line adds up to {}", written, sum));
}

}  // namespace

void read_first_schema(const nlohmann::json& sample, std::uint64_t runs, std::uint64_t& numbers_left,
                       regression::Samples& samples) {
  record::allow_only(sample, {"committed", "within", "sent", "learned", "totals"});
  const auto limits = record::field_in<std::map<std::string, std::string>>(sample, "within");
  const std::uint64_t numbers = runs * (3 + limits.size());
  if (numbers > numbers_left)
    record::refuse_key("within", "is too much: the baseline holds too many numbers");
  numbers_left -= numbers;
  const auto commits = [&](const record::Json& line) {
    return fitting(decoded_flags(record::value_in<std::string>(line), runs, samples.versions));
  };
  const auto counts = [&](const record::Json& line) {
    return fitting(decoded(record::value_in<std::string>(line), runs));
  };
  samples.committed = record::read_at(sample, "committed", commits);
  samples.sent = record::read_at(sample, "sent", counts);
  samples.learned = record::read_at(sample, "learned", counts);
  record::read_at(sample, "within", [&](const record::Json& lines) {
    record::for_each_member(lines, [&](const std::string& time, const record::Json& line) {
      samples.within[record::duration_in(time)] = commits(line);
    });
  });
  record::read_at(sample, "totals", [&](const record::Json& totals) {
    check_total(totals, "committed", samples.committed);
    check_total(totals, "sent", samples.sent);
    check_total(totals, "learned", samples.learned);
    for (const auto& limit : limits)
      record::read_at(totals, "within", [&](const record::Json& sums) {
        check_total(sums, limit.first, samples.within.at(record::duration_in(limit.first)));
      });
  });
}

}  // namespace hearsay::baseline
