#pragma once

// Serializes the history of a run as JSON Lines, for the user's checker and for people. docs/rules/formats.md
// describes the format.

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
  /// Events beyond this size are left out.
  static constexpr std::size_t kMaxBytes = metrics::RunLog::kMaxBytes;

  /// `scenario` must outlive this object.
  explicit JsonLines(const scenario::Scenario& scenario);

  void observe(const HistoryEvent& record) override;

  /// The lines from the start of the nodes until `Phase::end`. The new writes after the final read are not
  /// included.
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
  Tick began_ = 0;  // When the load began (time 0), counted from the start of the nodes.
  // Events from before the load, buffered until `began_` is known.
  std::vector<std::pair<Tick, std::string>> early_;
  std::vector<std::int64_t> values_;  // By version index: the value written.
  std::vector<std::uint32_t> keys_;   // By version index: the key written, or 0.
  // By node: the result of its latest poll. A poll with the same result is not written again.
  std::map<NodeId, std::vector<VersionIndex>> probed_;
};

}  // namespace hearsay::history
