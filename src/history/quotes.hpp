#pragma once

// Remembers the last line that each node logged at each moment. So a finding can quote what a node logged
// when something went wrong: many programs log every message, and the end of such a log says nothing.

#include <string>
#include <vector>

#include "history/record.hpp"

namespace hearsay::history {

class Quotes {
 public:
  explicit Quotes(NodeId nodes) : moments_(nodes) {}

  void add(const LogLine& line);

  /// The last line that the node logged from `from` to `to`, unless it is indented as in a stack trace. Empty
  /// if there is none. What it logged about reads counts only if it logged nothing else.
  std::string line(NodeId node, Tick from, Tick to) const;

 private:
  struct Moment {
    Tick at;
    bool is_about_reads;
    std::string line = {};
  };

  std::vector<std::vector<Moment>> moments_;  // by node
};

}  // namespace hearsay::history
