#include "store/baseline/rows.hpp"

#include <fmt/format.h>

#include <numeric>

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <iterator>

namespace hearsay::baseline {
namespace {

/// A cursor for parsing one encoded row.
class Line {
 public:
  explicit Line(std::string_view text) : rest_(text) {}

  bool at_end() const { return rest_.empty(); }

  /// Consumes a decimal number without leading zeros. Returns nothing if there is none.
  std::optional<std::uint64_t> number() {
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), value);
    const auto length = static_cast<std::size_t>(end - rest_.data());
    if (error != std::errc() || (rest_.front() == '0' && length > 1)) return {};
    rest_.remove_prefix(length);
    return value;
  }

  bool take(char sign) {
    if (rest_.empty() || rest_.front() != sign) return false;
    rest_.remove_prefix(1);
    return true;
  }

  /// Consumes the single space between two numbers. Returns true if there was one, or if the line has ended.
  bool take_separator() { return at_end() || (take(' ') && !at_end()); }

 private:
  std::string_view rest_;
};

}  // namespace

std::string coded(const std::vector<std::uint64_t>& values, bool may_have_gaps) {
  std::string line;
  for (auto at = values.begin(); at != values.end();) {
    const auto first = at;
    while (at != values.end() && *at == *first) ++at;
    if (!line.empty()) line += ' ';
    if (at - first > 1) fmt::format_to(std::back_inserter(line), "{}*", at - first);
    line += may_have_gaps && *first == regression::kNotEvaluated ? "-" : fmt::to_string(*first);
  }
  return line;
}

std::optional<std::vector<std::uint64_t>> decoded(std::string_view text, std::uint64_t count,
                                                  bool may_have_gaps) {
  std::vector<std::uint64_t> values;
  values.reserve(count);
  Line line(text);
  const auto next = [&] {
    return may_have_gaps && line.take('-') ? regression::kNotEvaluated : line.number();
  };
  while (!line.at_end()) {
    std::optional<std::uint64_t> value = next();
    std::uint64_t times = 1;
    if (value && line.take('*')) {
      times = *value;
      value = next();
    }
    if (!value || times == 0 || times > count - values.size() || !line.take_separator()) return {};
    values.insert(values.end(), times, *value);
  }
  return values.size() == count ? std::optional(std::move(values)) : std::nullopt;
}

std::optional<std::vector<std::uint64_t>> decoded_flags(std::string_view text, std::uint64_t runs,
                                                        std::uint64_t versions) {
  std::vector<std::uint64_t> commits(runs);
  std::uint64_t at = 0;  // The number of versions decoded so far.
  Line line(text);
  for (bool committed = true; !line.at_end(); committed = !committed) {
    const std::optional<std::uint64_t> length = line.number();
    if (!length || *length > runs * versions - at || !line.take_separator()) return {};
    const std::uint64_t end = at + *length;
    while (committed && at < end) {
      const std::uint64_t in_this_run = std::min(end - at, versions - at % versions);
      commits[at / versions] += in_this_run;
      at += in_this_run;
    }
    at = end;
  }
  return at == runs * versions ? std::optional(std::move(commits)) : std::nullopt;
}

std::uint64_t sum_of(const regression::Samples& samples) {
  std::uint64_t sum = samples.seed + samples.nodes + samples.versions;
  const auto add = [&sum](const regression::Samples::PerRun& per_run) {
    sum = std::accumulate(per_run.begin(), per_run.end(), sum);
  };
  for (const regression::Samples::PerRun* per_run : {&samples.committed, &samples.learned, &samples.reached,
                                                     &samples.sent, &samples.acknowledged, &samples.slowest})
    add(*per_run);
  for (const auto& [name, pace] : samples.pace)
    add(pace.committed), sum += static_cast<std::uint64_t>(pace.latency);
  for (const auto& [time, row] : samples.within) add(row);
  for (const auto& [that, row] : samples.held_bounds) add(row);
  for (const auto& [that, row] : samples.rates) add(row);
  for (const auto& [name, row] : samples.named) add(row);
  if (samples.findings)
    for (const auto& [signature, row] : *samples.findings) add(row);
  if (samples.signatures)
    for (const auto& [signature, runs] : *samples.signatures) sum += runs;
  return sum;
}

}  // namespace hearsay::baseline
