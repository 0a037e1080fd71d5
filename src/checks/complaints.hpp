#pragma once

// Finds what a program itself has said about its trouble. That is a hint for people, and changes no verdict.

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "history/history.hpp"
#include "metrics/finding.hpp"

namespace hearsay::checks {

class Complaints final : public history::Observer {
 public:
  /// The history must outlive this object.
  explicit Complaints(history::History& history) : history_(history) { history.tell(*this); }

  void observe(const history::HistoryEvent& record) override;

  struct Quote {
    std::string heading;  ///< "Node 2 logged this 57 times"
    std::vector<std::string> lines;
  };

  /// Returns the first uncaught exception of any node up to this time. Otherwise it returns the first trace
  /// that `node` has printed itself, or the error that it has repeated most. kInitiator stands for any node.
  std::optional<Quote> until(Tick end, NodeId node) const;

  /// Gives the first failure of each metric a quote, unless some failure has the log of a crash.
  void add_to(std::vector<metrics::Finding>& findings) const;

 private:
  static constexpr std::int64_t kRepeats = 3;

  struct Printed {
    Tick at = 0;  // kEver: clients had not begun.
    std::vector<std::string> lines = {};

    bool has_frames() const;
  };

  struct Error {
    std::int64_t count = 0;
    Tick at = 0;  // The count reached kRepeats at this time.
    std::string line = {};
  };

  struct Said {
    Printed uncaught;  // the first panic, or exception that has ended a thread
    Printed caught;
    Printed* open = nullptr;  // One of the two may still get lines.
    Tick opened = 0;
    std::string last_line;
    std::map<std::string, Error> errors;  // by their masked lines
  };

  const history::History& history_;
  std::map<NodeId, Said> said_;
};

/// Cuts a long log down to the beginning and the end of its trace. A quote begins with its trace.
std::vector<std::string> gist_of(std::vector<std::string> lines, bool is_quote);

}  // namespace hearsay::checks
