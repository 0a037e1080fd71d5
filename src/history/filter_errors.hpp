#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "history/history_event.hpp"

namespace hearsay::history {

/// The errors of jq filters for whole answers.
class FilterErrors {
 public:
  void observe(const HistoryEvent& record);

  /// Whether the filter has failed for the last answer of the node's present incarnation.
  bool has(std::string_view request, NodeId node) const {
    return open_.contains({std::string(request), node});
  }

  /// Describes such an error on any node. Returns nothing if there is none.
  std::optional<std::string> open_error(std::string_view request) const;

  /// The same for the first error after time 0, even if later answers had none.
  std::optional<std::string> first_error(std::string_view request) const;

  static std::string text_of(const FilterError& error);

 private:
  std::map<std::pair<std::string, NodeId>, FilterError> open_;
  std::map<std::string, FilterError, std::less<>> first_;
};

}  // namespace hearsay::history
