#pragma once

// The machines of a run of servers, on one virtual clock. Each has a network stack, a folder, a log, and the
// program of its node. With `one_process`, all nodes share one machine and one program.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/random.hpp"
#include "base/time.hpp"
#include "host/guard.hpp"
#include "host/net/stack.hpp"
#include "host/node.hpp"
#include "programs/servers/server_log.hpp"
#include "run/nodes.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::programs {

class Machines {
 public:
  /// The scenario must describe a server, and outlive this object. Each function that lets a program run may
  /// throw host::NotVirtual, or host::Abandoned once `is_abandoned` returns true.
  Machines(const scenario::Scenario& scenario, std::function<bool()> is_abandoned);

  /// The time since construction. It advances only in `wait`.
  Tick now() const { return now_; }

  /// Lets time pass until a server has something to do, but not beyond `until`.
  void wait(Tick until);

  /// This instant is the run's time 0. Until then, the run's time counts from the start.
  void begin();
  bool has_begun() const { return has_begun_; }
  Tick began() const { return began_; }
  Tick run_time() const { return now_ - began_; }

  NodeId nodes() const { return scenario_.cluster.nodes; }
  const scenario::Server& server() const { return server_; }
  const host::net::Directory& directory() const { return directory_; }
  std::vector<host::net::Stack*> stacks() const;
  host::net::Stack& stack(NodeId node) const { return *of(node).stack; }
  ServerLog& log(NodeId node) const { return *of(node).log; }

  /// What the placeholders of a node stand for.
  scenario::Filling filling(NodeId node, Version version = 0) const;

  /// The command with which the node starts the next time. It has placeholders. Empty: the one
  /// that it began the run with.
  void set_command(NodeId node, const std::string& command) { of(node).command = command; }

  /// Writes the node's files, and starts its server `after` some time.
  void start(NodeId node, Duration after = 0);

  /// Ends the server. `wipe`: its folder is empty when it starts again.
  void kill(NodeId node, bool wipe);

  /// Whether the server runs, or is about to start.
  bool runs(NodeId node) const { return of(node).program != nullptr; }

  /// The server of each machine; null: it is down.
  std::vector<host::Node*> programs() const;

  /// Whether it listens on the port of its node, by TCP or UDP.
  bool listens(NodeId node) const;

  /// Whether the server has written a part of a line.
  bool is_in_mid_line(NodeId node) const {
    return runs(node) && !of(node).program->standard().untaken().empty();
  }

  /// What faults did to the nodes. A pause stops only the server. A skew changes the clock of its commands,
  /// too.
  run::Nodes& faults() { return faults_; }
  const run::Nodes& faults() const { return faults_; }

  /// Lets the servers work that have something to do. Calls `heard` for each line that they write, and
  /// `ended` for each that ended. Both are called for each node of the server. Returns the steps of work.
  using Heard = std::function<void(NodeId node, std::string_view line)>;
  using Ended = std::function<void(NodeId node, const std::string& how)>;
  std::uint64_t run(const Heard& heard, const Ended& ended);

  /// Sends all servers SIGTERM, and gives them this long to exit. No packet passes between machines any more.
  void stop(Duration within, const Heard& heard);

  /// Starts a short command on the machine of a node. It runs until it first rests.
  std::unique_ptr<host::Node> command(NodeId node, std::string_view line, Version version);

  /// When such a command next has something to do; `let_work` lets it do that.
  Tick next(NodeId node, const host::Node& program) const;
  void let_work(NodeId node, host::Node& program) const;

 private:
  struct Machine {
    std::unique_ptr<host::net::Stack> stack;
    std::unique_ptr<ServerLog> log;
    std::string folder;
    std::string command = {};
    std::unique_ptr<host::Node> program = {};  // null: the node is down
    Tick starts = kNever;                      // until it has started
    std::uint64_t started = 0;                 // how many programs and commands it has had
  };

  NodeId first_of(NodeId node) const { return server_.one_process ? 0 : node; }
  Machine& of(NodeId node) { return all_[first_of(node)]; }
  const Machine& of(NodeId node) const { return all_[first_of(node)]; }
  host::Setup setup_of(NodeId node, std::string_view line, Version version, bool is_client);
  Tick clock_of(NodeId node) const;
  Tick next(NodeId node) const;
  std::string run_server(NodeId node);

  const scenario::Scenario& scenario_;
  const scenario::Server& server_;
  std::function<bool()> is_abandoned_;
  Key randomness_;
  Tick now_ = 0;
  Tick began_ = 0;
  bool has_begun_ = false;
  int at_once_ = 0;  // how often servers have run since time last advanced
  host::Folder folder_;
  run::Nodes faults_;
  host::net::Directory directory_;
  std::vector<Machine> all_;
};

/// The description of the server that a scenario has.
const scenario::Server& server_of(const scenario::Scenario& scenario);

}  // namespace hearsay::programs
