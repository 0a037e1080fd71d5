#pragma once

// The history of a run as a file, for checkers and people. docs/rules/formats.md describes it.

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "history/history_event.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::history {

class JsonLines final : public Observer {
 public:
  static constexpr int kFormat = 1;
  static constexpr std::size_t kMaxBytes = metrics::RunLog::kMaxBytes;  ///< later records are left out

  /// The scenario must outlive it.
  explicit JsonLines(const scenario::Scenario& scenario);

  void observe(const HistoryEvent& record) override;

  /// The lines from the start until the end of the run, without the last writes.
  const std::string& text() const { return text_; }
  bool is_complete() const { return bytes_ <= kMaxBytes; }

 private:
  void add(Tick at, const nlohmann::ordered_json& fields);
  void add_object(Tick at, std::string object);
  void take(const Operation& operation);
  void take(const Sample& sample);
  void take(const NodeChange& change);
  void take(const PhaseChange& change);

  const scenario::Scenario& scenario_;
  std::string text_;
  std::size_t bytes_ = 0;
  Phase phase_ = Phase::start;
  Tick began_ = 0;                                      // time 0, counted from the start
  std::vector<std::pair<Tick, std::string>> early_;     // until time 0 is known
  std::vector<std::int64_t> values_;                    // by slot
  std::vector<std::uint32_t> keys_;                     // by slot
  std::map<NodeId, std::vector<VersionIndex>> probed_;  // at the last read
};

}  // namespace hearsay::history
