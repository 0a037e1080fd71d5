#pragma once

// The simulated machines of a run, which share one clock. Each machine has a disk, a log, the program of its
// node and, for servers, a network stack. `Cluster` starts, runs and stops the programs; a `Transport`
// carries their messages.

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
#include "host/disk_faults.hpp"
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
    /// If set, programs run in virtual time and draw their random numbers from this key. Any function that
    /// runs a program may then throw `host::NotVirtual`, or `host::Abandoned` once `is_abandoned` returns
    /// true.
    std::optional<RandomKey> randomness = {};
    std::function<bool()> is_abandoned = {};

    /// Whether the programs are servers. If true, each machine has a network stack, and all output of a
    /// program is its log. If false, they follow the protocol of the Maelstrom test tool: they exchange
    /// messages on standard input and output, and log to standard error.
    bool has_network = false;
    /// Whether a single program on a single machine hosts all nodes (`one_process`).
    bool shares_machine = false;
    /// Text from which the run's temporary directory gets its name, so that a replay sees the same paths. If
    /// empty, the name is arbitrary.
    std::string identity = {};
    /// Whether to intercept the write system calls of all nodes, so that a kill fault can strike any node in
    /// the middle of its work, at a write.
    bool traps_all_writes = false;
    /// Whether to intercept the system calls that change files, too, so that a kill fault can strike at one.
    bool traps_files = false;
    bool may_lose_power = false;
    /// Whether a program that computes without ever blocking is reported as hung. If false, such a program is
    /// usually taken to need real time instead.
    bool may_hang = false;
    bool exposes_writes = false;  ///< Whether the packets of the clients' writes pass through the faults.

    std::vector<std::string> environment = {};
    scenario::RunPlan plan = {};
  };

  /// The values of those placeholders in a description's commands that differ from request to request, such
  /// as {version} and {target}.
  struct Details {
    Version version = 0;
    std::optional<NodeId> target = {};
    std::optional<NodeId> first = {};  ///< The node for {first}. If unset, it is `Cluster::first()`.
    std::uint32_t key = 0;
    bool is_write = false;  ///< Whether the request is a write or a delete. No placeholder shows this.
  };

  /// Receives the output and the exits of programs. If all nodes share one machine, `node` is node 0.
  class Listener {
   public:
    virtual ~Listener() = default;

    /// A Maelstrom program has written a line to its standard output.
    virtual void wrote(NodeId /*node*/, std::string&& /*line*/) {}
    /// A program has logged a line. `is_about_reads`: its only input since it last ran was client reads.
    virtual void logged(NodeId /*node*/, std::string_view /*line*/, bool /*is_about_reads*/) {}

    /// A thread of a server has written a line that may belong to a stack trace or a sanitizer report.
    virtual void printed(NodeId /*node*/, const host::TraceLine& /*line*/) {}

    /// A program has written a line to its assertion file.
    virtual void asserted(NodeId /*node*/, std::string_view /*line*/) {}
    /// Some assertions of the node could not be read. `limit` gives the reason.
    virtual void assertion_unobserved(NodeId /*node*/, const std::string& /*limit*/) {}

    /// The node's program has run without having received an input line, for example on a timer. In real
    /// time, this is reported only if the program wrote something.
    virtual void woke(NodeId /*node*/) {}

    /// A thread of the node's program is in a busy loop.
    virtual void looped(NodeId /*node*/, const host::BusyLoop& /*loop*/) {}

    /// The node's program has exited by itself, or was killed because it hung.
    virtual void ended(NodeId /*node*/, const ProcessExit& /*ending*/) {}

    /// One process of the node has crashed, but the node's main process is still running.
    virtual void crashed_inside(NodeId /*node*/, const ProcessExit& /*ending*/) {}

    /// Whether a panic caused the exit `ending`. If `is_inside`, the process that exited is not the main one.
    virtual bool is_panic(NodeId /*node*/, const ProcessExit& /*ending*/, bool /*is_inside*/) const {
      return false;
    }
  };

  Cluster(scenario::ProgramConfig programs, NodeId nodes, Options options);

  // ---- Time.

  /// The time since construction, called cluster time. Virtual time advances only in `wait`.
  Tick now() const;
  bool is_virtual() const { return options_.randomness.has_value(); }
  const RandomKey& randomness() const { return options_.randomness.value(); }  ///< Requires virtual time.

  /// Lets time pass until a program has something to do, but not beyond `until`. In real time it may return
  /// earlier.
  void wait(Tick until);

  /// Makes the current instant time 0 of the run. Before this call, `run_time` equals `now`.
  void begin();
  Tick began() const { return began_; }
  Tick run_time() const { return now() - began_; }

  // ---- Machines.

  NodeId nodes() const { return nodes_; }
  /// Returns the description of a node. The nodes must be servers.
  const scenario::Server& server(NodeId node) const { return scenario::server_of(programs_, node); }
  const host::net::Directory& address_book() const { return address_book_; }
  std::vector<host::net::Stack*> stacks() const;
  host::net::NameServer& name_server() { return name_server_; }
  host::net::Stack& stack(NodeId node) const { return *of(node).stack; }
  Log& log(NodeId node) const { return *of(node).log; }

  /// Returns the end of the half-open range of nodes that share a machine with node `first`.
  NodeId end_of_machine(NodeId first) const { return options_.shares_machine ? nodes_ : first + 1; }

  /// Returns the node's disk, or null before the node first starts.
  const host::Disk* disk(NodeId node) const { return of(node).disk.get(); }

  /// Whether the node's disk has a non-empty file that Hearsay did not put there.
  bool has_data_files(NodeId node) const;

  /// Returns the names of the data files that changed after time 0, on any node. For a node that has gone
  /// down, only changes up to the first time it went down count.
  std::set<std::string> changed_files() const;

  /// Whether any node has synced a file with the same base name as `file`.
  bool is_synced(const std::string& file) const;

  /// Returns a message if a wipe or a power failure left data in place that it should have destroyed, so that
  /// a pass proves nothing. There are two cases. The node's writes may be in a file that it shares with
  /// others, which no fault destroys, and the node read that file after the fault. Or the node lost power in
  /// real time, where Hearsay cannot see what was synced, and so keeps all files.
  std::optional<std::string> why_data_survived_faults() const;

  /// Returns the node that owns `port`, if all nodes share one localhost (`one_host` in the description).
  std::optional<NodeId> node_at(std::uint16_t port) const;

  /// Returns the values of all placeholders for the commands and requests of a node.
  scenario::PlaceholderValues placeholders_of(NodeId node, const Details& details) const;

  /// The names that nodes have generated for themselves, such as public keys or random ids.
  Identities& identities() { return identities_; }
  const Identities& identities() const { return identities_; }

  /// Returns a node whose self-generated name (see `identities`) is still unknown, but is needed for a
  /// placeholder in the command, variables or files of `node`. The result may be `node` itself.
  std::optional<NodeId> awaited_identity(NodeId node) const;

  /// Marks a node as joining late: it is not part of the cluster until it first starts. If `is_listed`, the
  /// placeholders {peer} and {count} include it from the beginning anyway.
  void set_late(NodeId node, bool is_listed);
  bool has_joined(NodeId node) const { return !of(node).is_late || of(node).started > 0; }
  /// Names `nodes` for a message, such as "node 3". A node that belongs to a named service gets that name,
  /// too.
  std::string in_words(const std::set<NodeId>& nodes) const {
    return scenario::nodes_in_words(programs_, nodes);
  }

  /// Returns the bootstrap node: the first node that does not join late. Returns `nodes()` if all do.
  NodeId first() const;

  /// The pauses, slowdowns and clock skews that faults have applied to the nodes. A pause stops only the
  /// node's program. A skew also affects the commands that run on its machine, and needs virtual time.
  engine::NodeStates& faults() { return faults_; }
  const engine::NodeStates& faults() const { return faults_; }
  void pause(NodeId node);
  void resume(NodeId node);

  /// Moves the wall clock of a machine by `step`, for the running program and all later ones. Requires
  /// virtual time.
  void step_clock(NodeId node, Duration step);

  /// If `begins`, makes the node's current and later programs suffer `stall`, a fault that delays some system
  /// calls of their threads. Otherwise removes that fault.
  void stall(NodeId node, const Stall& stall, bool begins);

  /// Begins or ends a fault on the node's disk, for its current and later programs. Client commands are
  /// exempt.
  void set_disk_fault(NodeId node, const DiskFault& fault, bool begins);
  const host::DiskFaults& disk_faults(NodeId node) const { return *of(node).disk_faults; }
  const HitsByFault& disk_hits() const { return disk_hits_; }

  /// Whether faults may hit the packets of a client's request on the machine of its node.
  bool is_exposed(const Details& request) const { return options_.exposes_writes && request.is_write; }

  /// The date that the machines' clocks showed at construction, in microseconds since 1970.
  Tick date() const;

  /// Gives the node's machine a new IP address. Its program must be down.
  void move(NodeId node);

  // ---- Programs.

  /// Sets the command for the node's next start. The command may contain placeholders.
  void set_command(NodeId node, std::string command) { of(node).command = std::move(command); }

  /// Prepares the node's disk and starts its program. In virtual time, the start is delayed by `after`. Does
  /// nothing if the program is already running.
  void start(NodeId node, Duration after = 0);

  /// Returns the command and files with which the node would start now, for display. Node names such as "n0"
  /// replace the temporary paths of the data directories.
  metrics::RunLog::Start start_of(NodeId node) const;

  /// Kills the node's program. If `wipe`, also empties its disk.
  void kill(NodeId node, bool wipe);

  /// Cuts the machine's power: the program dies, no packet leaves the machine until it boots again, and the
  /// disk loses unsynced data unless `syncs_first`. If `tears`, a random part of that data survives. Returns
  /// a description of the lost data.
  std::string power_off(NodeId node, bool syncs_first, bool tears = false);

  /// Whether the node's program is running, or is scheduled to start.
  bool runs(NodeId node) const { return of(node).runs; }

  /// The node's most recent program. The node must have been started at least once.
  host::Node& program(NodeId node) const { return *of(node).program; }

  /// Returns the program of each machine, or null for a machine whose program is down.
  std::vector<host::Node*> programs() const;

  /// The number of trapped system calls of all programs and commands so far. See `host::NodeSetup::calls`.
  std::uint64_t calls() const { return calls_; }

  /// Returns the stacks of the threads of the node's program, and appends them to its log. The result is
  /// empty if they cannot be captured. Afterwards the program cannot continue, and must be killed.
  Stacks dump_stacks(NodeId node);

  /// Writes `line` and a newline to the node's standard input. `is_read`: the line is a client's read
  /// request.
  void send(NodeId node, std::string_view line, bool is_read = false);

  /// Runs every program that is due, and reports its output to `listener`. Returns the work done, in the
  /// units of the run's work budget (`clients.budget`).
  std::uint64_t run(Listener& listener);

  /// Whether a server's output ends in the middle of a line, because the rest is still in its buffer.
  bool ends_within_a_line(NodeId node) const;

  /// Passes `listener` the log lines and assertions that `run` has not reported yet.
  void flush_logs(Listener& listener);

  /// Asks all programs to exit, and runs them for at most `within`. Servers get SIGTERM; Maelstrom programs
  /// get end-of-file on standard input. Packets between machines are discarded meanwhile.
  void stop(Duration within, Listener& listener);
  void stop(Duration within);

  /// Throws `CannotRun` if the file system with the nodes' directories is full. Call this before reporting a
  /// failure, since a full disk is not the program's bug.
  void check_space() const;

  /// Throws `CannotRun` if a log file that `logs` in [nodes] asks for could not be written.
  void check_logs() const;

  /// If `coverage` is set in [nodes], stops all programs and copies their coverage counters to that
  /// directory.
  void collect_coverage();

  /// The total CPU time of the most recent program of each machine.
  Duration work() const;

  /// Starts a short-lived client command on the node's machine, and runs it until it first blocks.
  std::unique_ptr<host::Node> command(NodeId node, std::string_view line, const Details& details);

  /// Returns the cluster time at which `program` is next due, allowing for the clock skew of `node`.
  Tick next(NodeId node, const host::Node& program) const;
  /// Runs `program`, which is on the machine of `node`, until it blocks again.
  void run_program(NodeId node, host::Node& program) const;

 private:
  struct Machine {
    std::unique_ptr<host::net::Stack> stack;
    std::unique_ptr<Log> log;
    std::string directory;
    std::string command;
    AssertionFile assertions{host::assertions_of(directory)};
    // Snapshot of the data files at time 0. It is dropped when the node first goes down.
    std::optional<DataFiles> first_files = {};
    // Content hashes, at time 0, of the files that the node shares with others and may already have changed.
    std::map<std::filesystem::path, Fingerprint> first_shared = {};
    // Files that a wipe or a power failure would have destroyed, but left in place because the node shares
    // them with others.
    std::set<std::filesystem::path> surviving_shared_files = {};
    bool keeps_unsynced = false;  // Whether it lost power in real time, where unsynced data survives.
    std::unique_ptr<host::Disk> disk = {};
    std::unique_ptr<host::DiskFaults> disk_faults = {};
    std::uint32_t mounts = 0;  // How many times the disk has been mounted.
    std::optional<Container> container = {};
    host::Boot boot = {};
    bool has_power = true;
    // The text that Hearsay last wrote to each of the description's `files`, by name.
    std::map<std::string, std::string> files = {};
    std::unique_ptr<host::Node> program = {};
    bool is_late = false;
    bool is_listed = true;
    Duration clock_step = 0;
    std::vector<Stall> stalls = {};
    std::uint32_t incarnations = 0;  // How many times the program has been started.
    bool runs = false;
    Tick starts = kNever;       // Time of a pending start in virtual time; otherwise kNever.
    std::uint64_t started = 0;  // How many programs and client commands have been started here.
    std::size_t lines = 0;      // Input lines sent to the program since it last ran.
    std::size_t reads = 0;      // How many of `lines` are client reads.
  };

  static constexpr Tick kUsualDate = (host::kDateOfBoot + host::kUpAtZero) / 1'000;

  bool is_one_host() const { return programs_.server && programs_.server->one_host; }
  NodeId first_of(NodeId node) const { return options_.shares_machine ? 0 : node; }
  Machine& of(NodeId node) { return all_[first_of(node)]; }
  const Machine& of(NodeId node) const { return all_[first_of(node)]; }
  host::NodeSetup setup_of(NodeId node, std::string_view line, const Details& details, bool is_client);
  std::vector<std::string> inherited_by(NodeId node, std::string scripts) const;
  Tick unique_start_time(Tick wanted) const;
  host::Boot boot_of(NodeId node, host::Nanos up_at_zero) const;
  host::IsolationLevel privacy() const;
  host::NodeDirectory directory_of(NodeId node) const;
  std::unique_ptr<const host::Isolation> isolation_of(NodeId node, const host::NodeDirectory& directory);
  void prepare_disk(NodeId node);
  static void record_surviving_files(Machine& machine);
  static DataFiles data_files_of(const Machine& machine);
  static std::set<std::string> changed_files_of(const Machine& machine);
  Tick clock_of(NodeId node) const;
  Tick next(NodeId node) const;
  void wait_for_files(Duration max) const;
  std::string run_program(NodeId node);
  std::uint64_t run(NodeId node, Listener& listener);
  void report_exit(NodeId node, const std::string& hang, const std::function<void(std::string_view)>& on_line,
                   Listener& listener);
  void report_assertions(NodeId node, bool is_over, Listener& listener);
  void report_log_line(NodeId node, std::string_view line, bool is_about_reads, Listener& listener) const;

  scenario::ProgramConfig programs_;
  ColourPatterns colours_{programs_};
  NodeId nodes_;
  Options options_;
  Tick virtual_now_ = 0;
  Tick began_ = 0;
  std::uint64_t calls_ = 0;
  int runs_this_instant_ = 0;  // Calls of `wait` since virtual time last advanced.
  std::chrono::steady_clock::time_point created_at_ = std::chrono::steady_clock::now();
  host::FileTimes file_times_{date() * 1000};
  host::TempDirectory directory_;
  engine::NodeStates faults_;
  host::net::Directory address_book_;
  host::net::NameServer name_server_{address_book_};
  host::net::OneHost host_;
  Identities identities_;
  HitsByFault disk_hits_;
  // Data files that changed between time 0 and the first time their node went down.
  std::set<std::string> changed_files_;
  std::vector<Machine> all_;
};

}  // namespace hearsay::harness
