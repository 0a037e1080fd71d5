#pragma once

// Remembers the lines in which nodes log some trouble. So a finding can quote what a node logged when
// something went wrong. Many programs log every message, and such a line says nothing.

#include <string>
#include <vector>

#include "history/history_event.hpp"

namespace hearsay::history {

class QuotedLines {
 public:
  explicit QuotedLines(NodeId nodes) : lines_(nodes) {}

  void add(const LogLine& line);

  /// The last such line that the node logged from `from` to `to`. Empty if there is none.
  std::string line(NodeId node, Tick from, Tick to) const;

 private:
  struct Line {
    Tick at;
    std::string text;
  };

  std::vector<std::vector<Line>> lines_;  // by node; the last one of each moment
};

}  // namespace hearsay::history
