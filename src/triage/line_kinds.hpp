#pragma once

// Sorts the lines of logs into kinds, so that a report can count them. It must be quick on long logs.

#include <cstddef>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace hearsay::triage {

struct LineKind {
  std::size_t message;  ///< Lines that differ only in numbers, ids and times have the same number here.
  std::size_t nodes;    ///< Lines that name the same nodes, by names or addresses, have the same number here.

  friend auto operator<=>(const LineKind&, const LineKind&) = default;
};

/// Only the kinds that one object has returned can be compared.
class LineKinds {
 public:
  LineKind of(std::string_view line);

 private:
  using Numbers = std::unordered_map<std::string, std::size_t>;

  void scan(std::string_view line);

  Numbers forms_;  // It has the number of the message for each form that `scan` has made.
  Numbers messages_;
  Numbers nodes_;
  std::string form_;
  std::vector<std::string_view> named_;
};

}  // namespace hearsay::triage
