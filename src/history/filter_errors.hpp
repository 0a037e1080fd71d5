#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "history/history_event.hpp"

namespace hearsay::history {

/// Tracks the errors that the jq filters of a description raise when they are applied to a node's complete
/// response. `request` is always the key of a request in [nodes].
class FilterErrors {
 public:
  void observe(const HistoryEvent& record);

  /// Whether the filter of `request` failed on the latest response of the node's current incarnation.
  bool has(std::string_view request, NodeId node) const {
    return open_.contains({std::string(request), node});
  }

  /// Describes the error of the filter of `request` if it is currently failing on any node. Otherwise returns
  /// nothing.
  std::optional<std::string> open_error(std::string_view request) const;

  /// Describes the first error of the filter of `request` after the load began, even if the filter has
  /// succeeded since. Returns nothing if there was none.
  std::optional<std::string> first_error(std::string_view request) const;

  static std::string text_of(const FilterError& error);

 private:
  std::map<std::pair<std::string, NodeId>, FilterError> open_;
  std::map<std::string, FilterError, std::less<>> first_;
};

}  // namespace hearsay::history
