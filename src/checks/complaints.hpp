#pragma once

// Finds what a program itself has said about its trouble. That is a hint for people, and changes no verdict.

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

  /// Returns the first trace up to this time. Without one, it returns the error that `node` has repeated most.
  /// kInitiator stands for any node.
  std::optional<Quote> until(Tick end, NodeId node) const;

  /// Gives the first failure of each metric a quote, unless some failure has the log of a crash.
  void add_to(std::vector<metrics::Finding>& findings) const;

 private:
  struct Printed {
    Tick at;
    bool is_early;  // Clients had not begun.
    NodeId node;
    std::vector<std::string> lines = {};
    bool is_open = true;
  };

  std::optional<Quote> most_repeated(Tick end, NodeId node) const;

  const history::History& history_;
  std::optional<Printed> uncaught_;  // the first panic, or exception that has ended a thread
  std::optional<Printed> caught_;    // the first traceback that the program has printed itself
};

/// Cuts a long log down to the beginning and the end of its trace.
std::vector<std::string> gist_of(std::vector<std::string> lines);

}  // namespace hearsay::checks
