#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "metrics/event.hpp"
#include "scenario/scenario.hpp"
#include "verdict/failure.hpp"

namespace hearsay::triage {

/// Records the events of a small run, and tells the timeline of its failure.
class FailureTimeline final : public metrics::EventSink {
 public:
  static constexpr std::size_t kWidth = 76;
  static constexpr std::size_t kMaxLines = 16;

  void happened(const metrics::Event& event) override;

  /// What happened to the node and the version of `finding`, in the order of time, in about kMaxLines lines
  /// of at most kWidth columns. Messages that repeat share a sentence. What matters least is left out, but
  /// never a dropped message that would have brought the version to the node.
  std::vector<std::string> lines(const scenario::Scenario& scenario, const metrics::Finding& kind) const;

  /// These lines, and then the failure, with what a correct program does.
  std::vector<std::string> of(const scenario::Scenario& scenario, const verdict::Failure& failure) const;

  /// `text` in lines of at most kWidth columns. Splits a word that is longer, such as JSON from a log, after
  /// a sign.
  static std::vector<std::string> paragraph(std::string_view text);

 private:
  std::vector<metrics::Event> events_;
  std::map<Version, std::pair<std::uint32_t, bool>>
      keys_;  // the key of each write of a map, and whether it deletes
  bool is_complete_ = true;
};

}  // namespace hearsay::triage
