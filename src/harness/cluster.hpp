#pragma once

// The machines of a run, on one clock. Each has a disk, a log, the program of its node, and perhaps a
// network stack.

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/random.hpp"
#include "gossip/engine/nodes.hpp"
#include "harness/assertion_file.hpp"
#include "harness/colours.hpp"
#include "harness/container.hpp"
#include "harness/data_files.hpp"
#include "harness/identities.hpp"
#include "harness/log.hpp"
#include "host/disk.hpp"
#include "host/net/directory.hpp"
#include "host/net/stack.hpp"
#include "host/node.hpp"
#include "host/temp_directory.hpp"
#include "metrics/run_log.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/run_plan.hpp"

namespace hearsay::harness {

class Cluster {
 public:
  struct Options {
    /// With this, programs run in virtual time. Each function that lets one run may then throw
    /// host::NotVirtual, or host::Abandoned once `is_abandoned` returns true.
    std::optional<RandomKey> randomness = {};
    std::function<bool()> is_abandoned = {};

    /// Each machine has a network stack, and all that a program writes is its log. Without this, programs
    /// talk on standard input and output, and log to standard error.
    bool has_network = false;
    bool shares_machine = false;  ///< one program on one machine holds all nodes
    std::string identity =
        {};  ///< names the folder of the run, so that a repeat has the same one; empty: any name will do
    bool traps_all_writes = false;  ///< so that any node can be stopped at a write
    bool traps_files = false;       ///< so that it can also be stopped at a change of a file
    bool may_lose_power = false;
    bool may_hang = false;  ///< a program that never pauses has a bug; else it needs real time
    std::vector<std::string> environment = {};
    scenario::RunPlan plan = {};
  };

  /// What placeholders stand for in one request.
  struct Details {
    Version version = 0;
    std::optional<NodeId> target = {};
    std::optional<NodeId> first = {};  ///< nothing: the first node that was there from the start
    std::uint32_t key = 0;
  };

  /// Hears what programs do. For a shared machine, `node` is the first.
  class Listener {
   public:
    virtual ~Listener() = default;

    virtual void wrote(NodeId /*node*/, std::string&& /*line*/) {}
    virtual void logged(NodeId /*node*/, std::string_view /*line*/, bool /*is_about_reads*/) {}

    /// One of its threads has written a line that may belong to a trace. Only servers tell this.
    virtual void printed(NodeId /*node*/, const host::TraceLine& /*line*/) {}

    /// A line of its file of assertions; or why some are not read.
    virtual void asserted(NodeId /*node*/, std::string_view /*line*/) {}
    virtual void assertion_unobserved(NodeId /*node*/, const std::string& /*limit*/) {}

    /// It has worked without having got a line. In real time that is known only if it wrote something.
    virtual void woke(NodeId /*node*/) {}

    /// One of its threads never waits.
    virtual void looped(NodeId /*node*/, const host::BusyLoop& /*loop*/) {}

    /// Its program has ended by itself, or was killed since it never paused.
    virtual void ended(NodeId /*node*/, const ProcessExit& /*ending*/) {}

    /// One of its processes has crashed, but its program goes on.
    virtual void crashed_inside(NodeId /*node*/, const ProcessExit& /*ending*/) {}

    /// Whether a panic has caused this end of its program, or of another of its processes.
    virtual bool is_panic(NodeId /*node*/, const ProcessExit& /*ending*/, bool /*is_inside*/) const {
      return false;
    }
  };

  Cluster(scenario::ProgramConfig programs, NodeId nodes, Options options);

  // ---- Time.

  /// The time since construction. Virtual time advances only in `wait`.
  Tick now() const;
  bool is_virtual() const { return options_.randomness.has_value(); }
  const RandomKey& randomness() const { return options_.randomness.value(); }  ///< only in virtual time

  /// Lets time pass until a program has something to do, but not beyond `until`. In real time it may return
  /// earlier.
  void wait(Tick until);

  /// This instant is the run's time 0. Until then, the run's time counts from the start.
  void begin();
  Tick began() const { return began_; }
  Tick run_time() const { return now() - began_; }

  // ---- Machines.

  NodeId nodes() const { return nodes_; }
  /// The nodes must be servers.
  const scenario::Server& server(NodeId node) const { return scenario::server_of(programs_, node); }
  const host::net::Directory& address_book() const { return address_book_; }
  std::vector<host::net::Stack*> stacks() const;
  host::net::NameServer& name_server() { return name_server_; }
  host::net::Stack& stack(NodeId node) const { return *of(node).stack; }
  Log& log(NodeId node) const { return *of(node).log; }

  /// The nodes that run on the machine of a node are those from it until this one.
  NodeId end_of_machine(NodeId first) const { return options_.shares_machine ? nodes_ : first + 1; }

  /// Null until the node first starts.
  const host::Disk* disk(NodeId node) const { return of(node).disk.get(); }

  /// Whether its disk has a file with data that Hearsay did not put there.
  bool has_own_files(NodeId node) const;

  /// The names of such files that have changed between time 0 and the first end of their node, or now.
  std::set<std::string> changed_files() const;

  /// Whether a node has synced such a file.
  bool is_synced(const std::string& file) const;

  /// Names a shared file that a node has read after a wipe or a loss of power, and that may hold its writes.
  /// Returns nothing if there is none.
  std::optional<std::string> why_faults_took_too_little() const;

  /// On one host: the node that has a port.
  std::optional<NodeId> node_at(std::uint16_t port) const;

  /// What the placeholders of a node stand for.
  scenario::PlaceholderValues filling(NodeId node, const Details& details) const;

  /// The names that nodes have made up for themselves.
  Identities& identities() { return identities_; }
  const Identities& identities() const { return identities_; }

  /// Returns a node whose identity this one needs to start, and which is not known. That may be the node
  /// itself.
  std::optional<NodeId> awaited_identity(NodeId node) const;

  /// A late node is no part of the cluster until it first starts. If it `is_listed`, {peer} and {count} cover
  /// it all the same.
  void set_late(NodeId node, bool is_listed);
  bool has_joined(NodeId node) const { return !of(node).is_late || of(node).started > 0; }
  /// Returns "node 3", with the name of its service if it has one.
  std::string in_words(const std::set<NodeId>& nodes) const {
    return scenario::nodes_in_words(programs_, nodes);
  }

  NodeId first() const;

  /// What faults did to the nodes. A pause stops only the node's program. A skew changes the clock of its
  /// commands, too, and works only in virtual time.
  engine::NodeStates& faults() { return faults_; }
  const engine::NodeStates& faults() const { return faults_; }
  void pause(NodeId node);
  void resume(NodeId node);

  /// Moves the wall clock of a machine, for its program and for all later ones. Works only in virtual time.
  void step_clock(NodeId node, Duration step);

  /// Adds a stall to the threads of the node's program and of all later ones, or removes it.
  void stall(NodeId node, const Stall& stall, bool begins);

  /// The date that the clocks showed at the start, in microseconds since 1970.
  Tick date() const;

  /// The machine gets another address. Its program must be down.
  void move(NodeId node);

  // ---- Programs.

  /// The command with which the node starts the next time. It may have placeholders.
  void set_command(NodeId node, std::string command) { of(node).command = std::move(command); }

  /// Writes the node's files unless it has them, and starts its program; in virtual time only `after` some
  /// time.
  void start(NodeId node, Duration after = 0);

  /// How the node starts now, for a reader: the folder of each node is named as the node.
  metrics::RunLog::Start start_of(NodeId node) const;

  /// Ends the program. `wipe`: its disk is empty when it starts again.
  void kill(NodeId node, bool wipe);

  /// Ends the program without a word. The machine is silent until it boots again, and its disk loses what
  /// was not synced. Returns what that was.
  std::string power_off(NodeId node, bool syncs_first);

  /// Whether the program runs, or is about to start.
  bool runs(NodeId node) const { return of(node).runs; }

  /// The node's latest program. It must have had one.
  host::Node& program(NodeId node) const { return *of(node).program; }

  /// The program of each machine; null: it is down.
  std::vector<host::Node*> programs() const;

  /// Returns the trapped calls of all programs and commands so far. See host::NodeSetup::calls.
  std::uint64_t calls() const { return calls_; }

  /// Returns the stacks of the program's threads, and adds them to its log. They are empty if they cannot be
  /// taken. The program can then only be killed.
  Stacks dump_stacks(NodeId node);

  /// Gives the node a line, which has no line end. `is_read`: it is the read of a client.
  void send(NodeId node, std::string_view line, bool is_read = false);

  /// Lets the programs work that have something to do. Returns the steps of work.
  std::uint64_t run(Listener& listener);

  /// Whether a buffer has cut the output of a server in the middle of a line.
  bool ends_within_a_line(NodeId node) const;

  /// Tells the lines that programs have logged or asserted, and that `run` has not told yet.
  void flush_logs(Listener& listener);

  /// Asks all programs to end, by SIGTERM or by the end of their input, and gives them this long. No packet
  /// passes between machines any more.
  void stop(Duration within, Listener& listener);
  void stop(Duration within);

  /// Throws CannotRun if the folders of nodes or their logs have no room left. A program is not to blame for
  /// that.
  void check_space() const;

  /// Throws CannotRun if a log that the scenario keeps could not be written.
  void check_logs() const;

  /// If the scenario asks for coverage, stops all programs, and moves their counters to its folder.
  void collect_coverage();

  /// The processor time that all programs have used.
  Duration work() const;

  /// Starts a short command on the machine of a node. It runs until it first rests.
  std::unique_ptr<host::Node> command(NodeId node, std::string_view line, const Details& details);

  /// When such a command next has something to do; `let_work` lets it do that.
  Tick next(NodeId node, const host::Node& program) const;
  void let_work(NodeId node, host::Node& program) const;

 private:
  struct Machine {
    std::unique_ptr<host::net::Stack> stack;
    std::unique_ptr<Log> log;
    std::string directory;
    std::string command;
    AssertionFile assertions{host::assertions_of(directory)};
    std::optional<DataFiles> first_files = {};                       // from time 0 to its first end
    std::map<std::filesystem::path, Fingerprint> first_shared = {};  // those that it had changed at time 0
    std::set<std::filesystem::path> spared = {};  // shared files that a fault would else have taken
    bool keeps_unsynced = false;                  // It has lost power in real time.
    std::unique_ptr<host::Disk> disk = {};
    std::uint32_t mounts = 0;  // how often its disk was mounted
    std::optional<Container> container = {};
    host::Boot boot = {};
    bool has_power = true;
    std::map<std::string, std::string> files = {};  // as they were last written
    std::unique_ptr<host::Node> program = {};
    bool is_late = false;
    bool is_listed = true;
    Duration clock_step = 0;
    std::vector<Stall> stalls = {};
    std::uint32_t incarnations = 0;  // how often its program was started
    bool runs = false;
    Tick starts = kNever;       // in virtual time, until it has started
    std::uint64_t started = 0;  // how many programs and commands it has had
    std::size_t lines = 0;      // that it got since it last worked
    std::size_t reads = 0;      // among these
  };

  static constexpr Tick kUsualDate = (host::kDateOfBoot + host::kUpAtZero) / 1'000;

  bool is_one_host() const { return programs_.server && programs_.server->one_host; }
  NodeId first_of(NodeId node) const { return options_.shares_machine ? 0 : node; }
  Machine& of(NodeId node) { return all_[first_of(node)]; }
  const Machine& of(NodeId node) const { return all_[first_of(node)]; }
  host::NodeSetup setup_of(NodeId node, std::string_view line, const Details& details, bool is_client);
  std::vector<std::string> inherited_by(NodeId node, std::string scripts) const;
  Tick moment_of_start(Tick wanted) const;
  host::Boot boot_of(NodeId node, host::Nanos up_at_zero) const;
  host::Privacy privacy() const;
  host::NodeDirectory directory_of(NodeId node) const;
  std::unique_ptr<const host::Isolation> isolation_of(NodeId node, const host::NodeDirectory& directory);
  void prepare_disk(NodeId node);
  static void note_spared_files(Machine& machine);
  static DataFiles data_files_of(const Machine& machine);
  static std::set<std::string> changed_files_of(const Machine& machine);
  Tick clock_of(NodeId node) const;
  Tick next(NodeId node) const;
  void wait_for_files(Duration max) const;
  std::string let_work(NodeId node);
  std::uint64_t run(NodeId node, Listener& listener);
  void report_exit(NodeId node, const std::string& hang, const std::function<void(std::string_view)>& on_line,
                   Listener& listener);
  void report_assertions(NodeId node, bool is_over, Listener& listener);
  void report_log_line(NodeId node, std::string_view line, bool is_about_reads, Listener& listener) const;

  scenario::ProgramConfig programs_;
  ColourNeeds colours_{programs_};
  NodeId nodes_;
  Options options_;
  Tick virtual_now_ = 0;
  Tick began_ = 0;
  std::uint64_t calls_ = 0;
  int runs_this_instant_ = 0;  // how often programs have run since time last advanced
  std::chrono::steady_clock::time_point created_at_ = std::chrono::steady_clock::now();
  host::FileTimes file_times_{date() * 1000};
  host::TempDirectory directory_;
  engine::NodeStates faults_;
  host::net::Directory address_book_;
  host::net::NameServer name_server_{address_book_};
  host::net::OneHost host_;
  Identities identities_;
  std::set<std::string> changed_files_;  // on machines that have gone down since
  std::vector<Machine> all_;
};

}  // namespace hearsay::harness
