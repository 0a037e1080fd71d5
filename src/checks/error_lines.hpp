#pragma once

// Selects the log lines of a program that may explain a failure, to quote them in the finding. They are a
// hint for people, and never change a verdict.
//
// A message is selected by contrast: a failing node has logged it, but no healthy node and no passing control
// run has. If there is no healthy node and no passing run, only error words in the message can show that it
// is relevant.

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
    std::int64_t count = 0;  ///< The number of these lines since the load began.
    std::size_t order = 0;   ///< The rank of the first line among the messages of the run.
    Tick first = 0;
    Tick last = 0;
    /// The first line, and the lines that the node wrote together with it.
    std::vector<std::string> lines = {};
  };

  struct Printed {
    Tick at = 0;  ///< `kBeforeAllTime` if the load had not begun.
    std::vector<std::string> lines = {};
  };

  struct Traces {
    Printed uncaught;  ///< The first panic, or the first exception that ended a thread.
    Printed caught;
  };

  /// By the form of a line (its text with each number replaced by 0), and then by node.
  std::unordered_map<std::string, std::map<NodeId, Message>> messages = {};
  std::map<NodeId, Traces> traces = {};
  std::vector<NodeId> writers = {};  ///< By version index: the node that received the write.
  NodeId nodes = 0;
  Tick until = kNever;  ///< Messages that first appeared after this time are not recorded.
};

/// Collects the log lines of a run into a `Logged`.
class ErrorLines final : public history::Observer {
 public:
  /// `history` must outlive this object.
  explicit ErrorLines(history::History& history) : history_(history) { history.add_observer(*this); }

  void observe(const history::HistoryEvent& record) override;

  /// Returns what the run has logged until `now`, and clears it.
  Logged take(Tick now);

 private:
  struct Writing {
    Logged::Printed* trace = nullptr;  // The stack trace that may still get more lines.
    Tick opened = 0;
    std::vector<Logged::Message*> new_messages;  // The messages that may still get more lines.
    std::string last_line;
  };

  void count(const history::LogLine& line, bool is_in_trace, Writing& writing);

  const history::History& history_;
  Logged logged_;
  std::map<NodeId, Writing> writing_;
  std::string form_;
  std::size_t lines_ = 0;
};

/// The result and the log of a control run, which has the same seed and fewer faults.
struct LoggedControl {
  ControlResult result;
  Logged logged;
};

/// Quotes the relevant lines of `logged` in the first failure of each metric, unless some failure already has
/// the log of a crash. Also masks the secrets in the log lines of all findings.
void add_quotes(const scenario::Scenario& scenario, const Logged& logged,
                std::span<const LoggedControl* const> controls, std::vector<metrics::Finding>& findings);

/// Quotes the relevant lines of `logged`, if there are any, in a failure that concerns all nodes.
void add_quote(const Logged& logged, metrics::Finding& failure);

/// Shortens a long log excerpt to the first and the last lines of its stack trace. With `is_quote`, the lines
/// come from `add_quotes`, and already begin with the trace.
std::vector<std::string> shorten_log(std::vector<std::string> lines, bool is_quote);

}  // namespace hearsay::checks
