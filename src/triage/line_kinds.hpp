#pragma once

// Classifies log lines into kinds, so that a report can count similar lines. It must be fast on long logs.

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace hearsay::triage {

struct LineKind {
  std::size_t message;  ///< An id shared by lines that differ only in numbers, ids and times.
  std::size_t nodes;    ///< An id shared by lines that mention the same nodes, by name or address.

  friend auto operator<=>(const LineKind&, const LineKind&) = default;
};

/// Assigns kinds to lines. Kinds from different objects are not comparable.
class LineKinds {
 public:
  LineKind of(std::string_view line);

 private:
  using Numbers = std::unordered_map<std::string, std::size_t>;

  void scan(std::string_view line);

  Numbers forms_;  // The message id for each normalized line that `scan` has produced.
  Numbers messages_;
  Numbers nodes_;
  std::string form_;
  std::vector<std::string_view> named_;
};

}  // namespace hearsay::triage
