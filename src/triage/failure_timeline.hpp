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

/// Records the events of a small run, and describes how its failure came about.
class FailureTimeline final : public metrics::EventSink {
 public:
  static constexpr std::size_t kWidth = 76;
  static constexpr std::size_t kMaxLines = 16;

  void happened(const metrics::Event& event) override;

  /// Returns what happened to the node and the version of the given finding, in chronological order, in about
  /// `kMaxLines` lines of at most `kWidth` columns. Repeated messages share a sentence. The least important
  /// events are omitted, but never a dropped message that would have delivered the version to the node.
  std::vector<std::string> lines(const scenario::Scenario& scenario, const metrics::Finding& kind) const;

  /// Returns `lines`, followed by the failure's text and what a correct program would do.
  std::vector<std::string> of(const scenario::Scenario& scenario, const verdict::Failure& failure) const;

  /// Wraps `text` into lines of at most `kWidth` columns. A longer word, such as JSON from a log, is split
  /// after a punctuation mark.
  static std::vector<std::string> paragraph(std::string_view text);

 private:
  std::vector<metrics::Event> events_;
  // For each write of a key-value workload: its key, and whether it is a delete.
  std::map<Version, std::pair<std::uint32_t, bool>> keys_;
  bool is_complete_ = true;
};

}  // namespace hearsay::triage
