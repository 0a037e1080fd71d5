#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "host/guard.hpp"
#include "host/node.hpp"
#include "run/nodes.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

/// The programs of a run, on one clock. Each node is a node of the host, with its own folder and log.
class Processes {
 public:
  /// With `randomness` the programs run in virtual time. Then `run` may throw host::NotVirtual, or
  /// host::Abandoned once `is_abandoned` returns true. Set `may_kill_busy` if a fault may stop nodes at a
  /// write.
  Processes(const scenario::Programs& programs, NodeId count, const std::optional<Key>& randomness,
            const std::function<bool()>& is_abandoned = {}, bool may_kill_busy = false);

  /// The time since construction. Virtual time advances only in `wait`.
  Tick now() const;

  NodeId count() const { return static_cast<NodeId>(all_.size()); }
  bool is_down(NodeId node) const { return all_[node].state == State::down; }
  bool is_up(NodeId node) const { return all_[node].state == State::up; }
  std::vector<NodeId> all_up() const;

  /// Starts the program. In virtual time it starts only `after` some time. When it has answered "init", call
  /// `ready`.
  void start(NodeId node, Duration after = 0);
  void ready(NodeId node) { all_[node].state = State::up; }

  /// The command with which the node starts the next time. It may have the placeholders of values.
  void set_command(NodeId node, std::string_view command);

  /// Ends the program. `wipe`: its folder is empty when it starts again.
  void kill(NodeId node, bool wipe);

  /// The node of the host.
  host::Node& host(NodeId node) { return *all_[node].program; }

  /// What faults do to nodes. A node that several faults paused goes on when the last of them ends. Clocks
  /// can be skewed only in virtual time.
  void pause(NodeId node);
  void resume(NodeId node);
  void slow(NodeId node, faults::Slowness& by) { faults_.slow(node, by); }
  void unslow(NodeId node, faults::Slowness& by) { faults_.unslow(node, by); }
  void skew(NodeId node, double factor) { faults_.skew(node, factor, now()); }
  void unskew(NodeId node, double factor) { faults_.unskew(node, factor, now()); }
  const run::Nodes& faults() const { return faults_; }

  /// Ends the input of all programs, and gives them this long to exit by themselves.
  void finish(Duration within);

  /// The CPU time that all programs have used.
  Duration work() const;

  /// Gives the node a line. `line` has no line end.
  void send(NodeId node, std::string_view line);

  using Heard = std::function<void(NodeId node, std::string line)>;
  using Ended = std::function<void(NodeId node, const std::string& how)>;
  /// `lines`: how many the node got since it last worked. With none, it woke by itself.
  using Worked = std::function<void(NodeId node, std::size_t lines)>;
  /// Lets time pass until a node has something to do, but at most for `most`. In real time it may return
  /// earlier.
  void wait(Duration most);

  /// Lets the nodes work that have something to do. Calls `heard` for each line that they write, and `ended`
  /// for each program that ended. Its node is then down. Before both, calls `worked` for each node that has
  /// worked; in real time that is known only if it wrote something.
  void run(const Heard& heard, const Ended& ended, const Worked& worked = {});

  /// The file of the node's standard error.
  const std::string& log(NodeId node) const { return all_[node].log; }

  /// The last line of the node's log, as the end of a sentence: "; its log ends: …". `whose` replaces "its".
  /// Empty if there is no such line.
  std::string last_words(NodeId node, std::string_view whose = "its") const;

  /// The last lines of the node's log, with its stack trace.
  std::vector<std::string> end_of_log(NodeId node) const;

  /// How `run` says that a program hangs.
  static constexpr std::string_view kHangs = "computed for seconds without a pause";

 private:
  enum class State { down, starting, up };
  struct Node {
    std::unique_ptr<host::Node> program;
    std::string folder;
    std::string log;
    std::size_t lines = 0;  // that it got since it last worked
    State state = State::down;
    Tick starts = kNever;  // in virtual time, until it has started
  };

  Tick next(NodeId node) const;
  bool let_work(NodeId node);
  void run_node(NodeId node, const Heard& heard, const Ended& ended, const Worked& worked);
  void wait_for_files(Duration most) const;

  scenario::Programs programs_;
  bool is_virtual_;
  Tick virtual_now_ = 0;
  int at_once_ = 0;  // how often nodes have run since time last advanced
  std::chrono::steady_clock::time_point made_ = std::chrono::steady_clock::now();
  host::Folder folder_;
  run::Nodes faults_;
  std::vector<Node> all_;
};

}  // namespace hearsay::programs
