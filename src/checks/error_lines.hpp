#pragma once

// Finds what a program itself has said about its trouble. That is a hint for people, and changes no verdict.
//
// A message is quoted by contrast: a node that fails has logged it, and neither a node that does not fail nor
// a control run that passes has. Where nothing passes, only its words can tell that it is about trouble.

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "checks/evaluation/same_failure.hpp"
#include "history/history.hpp"
#include "metrics/finding.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// What the nodes have logged in one run, with one example of each message.
struct Logged {
  /// The lines of one node that differ only in their numbers.
  struct Message {
    std::int64_t count = 0;  ///< since clients began
    std::size_t order = 0;   ///< of its first line among those of the run
    Tick first = 0;
    Tick last = 0;
    std::vector<std::string> lines = {};  ///< the first one, and those that the node wrote with it
  };

  struct Printed {
    Tick at = 0;  ///< kEver: clients had not begun.
    std::vector<std::string> lines = {};
  };

  struct Traces {
    Printed uncaught;  ///< the first panic, or exception that has ended a thread
    Printed caught;
  };

  std::unordered_map<std::string, std::map<NodeId, Message>> messages = {};  ///< by their forms
  std::map<NodeId, Traces> traces = {};
  std::vector<NodeId> writers = {};  ///< of each version
  NodeId nodes = 0;
  Tick until = kNever;  ///< It has no message that came first after this time.
};

class ErrorLines final : public history::Observer {
 public:
  /// The history must outlive this object.
  explicit ErrorLines(history::History& history) : history_(history) { history.add_observer(*this); }

  void observe(const history::HistoryEvent& record) override;

  /// Hands over what the run has logged until now, and forgets it.
  Logged take(Tick now);

 private:
  struct Writing {
    Logged::Printed* trace = nullptr;  // It may still get lines.
    Tick opened = 0;
    std::vector<Logged::Message*> new_messages;  // These may, too.
    std::string last_line;
  };

  void count(const history::LogLine& line, bool is_in_trace, Writing& writing);

  const history::History& history_;
  Logged logged_;
  std::map<NodeId, Writing> writing_;
  std::string form_;
  std::size_t lines_ = 0;
};

/// A run of the same seed with fewer faults.
struct LoggedControl {
  ControlResult result;
  Logged logged;
};

/// Gives the first failure of each metric a quote, unless some failure has the log of a crash. It masks the
/// secrets in the lines of all findings.
void add_quotes(const scenario::Scenario& scenario, const Logged& logged,
                std::span<const LoggedControl* const> controls, std::vector<metrics::Finding>& findings);

/// Gives a failure of all nodes its quote, if there is one.
void add_quote(const Logged& logged, metrics::Finding& failure);

/// Cuts a long log down to the beginning and the end of its trace. A quote begins with its trace.
std::vector<std::string> gist_of(std::vector<std::string> lines, bool is_quote);

}  // namespace hearsay::checks
