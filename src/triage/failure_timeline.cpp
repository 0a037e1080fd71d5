#include "triage/failure_timeline.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <sstream>
#include <tuple>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "report/characters.hpp"
#include "report/table.hpp"
#include "triage/narration.hpp"
#include "triage/passage.hpp"

namespace hearsay::triage {

std::vector<std::string> FailureTimeline::of(const scenario::Scenario& scenario,
                                             const verdict::Failure& failure) const {
  std::vector<std::string> all = lines(scenario, failure.finding);
  std::string end = failure.is_violation() ? capitalized(failure.text()) + '.' : failure.text() + '.';
  if (!failure.finding.kind.should.empty()) end += ' ' + capitalized(failure.finding.kind.should) + '.';
  std::ranges::move(paragraph(end), std::back_inserter(all));
  return all;
}

std::vector<std::string> FailureTimeline::paragraph(std::string_view text) {
  std::istringstream wrapped(report::wrapped(text, 0, kWidth));
  std::vector<std::string> lines;
  for (std::string line; std::getline(wrapped, line);) {
    while (report::width(line) > kWidth) {
      std::size_t end = line.find_last_of(",:;/", kWidth - 1) + 1;
      if (end == 0) end = kWidth;
      while (end > 1 && !starts_character(line[end])) --end;
      lines.push_back(line.substr(0, end));
      line.erase(0, end);
    }
    lines.push_back(line);
  }
  return lines;
}

void FailureTimeline::happened(const metrics::Event& event) {
  constexpr std::size_t kMax = 200'000;
  if (event.kind == metrics::Event::Kind::publish && event.key != 0 && is_complete_)
    keys_[event.version] = {event.key, event.deletes};
  if (!is_for_timelines(event)) return;
  is_complete_ = events_.size() < kMax;
  if (!is_complete_) return;
  metrics::Event& kept = events_.emplace_back(event);
  if (const auto found = keys_.find(event.version); is_write(event) && found != keys_.end())
    std::tie(kept.key, kept.deletes) = found->second;
}

std::vector<std::string> FailureTimeline::lines(const scenario::Scenario& scenario,
                                                const metrics::Finding& kind) const {
  std::vector<std::string> lines = narrate(scenario, events_, kind);
  if (!is_complete_)
    lines.push_back(fmt::format("{:>7}  (the run is long: this timeline ends at {})", "",
                                format_duration(events_.back().at / kMillisecond * kMillisecond)));
  return lines;
}

}  // namespace hearsay::triage
