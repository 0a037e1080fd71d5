#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.hpp"
#include "base/machine_faults.hpp"
#include "base/name_fault.hpp"
#include "base/stall.hpp"
#include "base/time.hpp"

namespace hearsay::faults {

/// The source of a slow node's processing time for each message.
class Slowdown {
 public:
  virtual ~Slowdown() = default;

  /// How long the node needs for the next message, which it begins to handle at `at`.
  virtual Duration takes(NodeId node, Tick at) = 0;
};

/// How a fault takes a node down.
struct Takedown {
  enum class Mode : std::uint8_t {
    kill,
    stop,       ///< The node is asked to leave, and is killed after `grace`.
    power_off,  ///< The node's machine stops responding, and loses the data that was not synced.
  };

  Mode how = Mode::kill;
  bool wipe = false;
  bool is_busy = false;  ///< Whether the program keeps running until one of its next writes, and dies there.
  bool moves = false;    ///< Whether the node restarts at another address.
  Duration grace = 0;
  /// The default `grace`. A container has a different default.
  static constexpr Duration kUsualGrace = 30 * kSecond;
  bool comes_back = true;
  bool syncs_first = false;  ///< Whether all data is synced first, so that a power loss destroys none.
  bool tears = false;        ///< Whether a power loss keeps a random part of the unsynced data.
};

/// The operations that faults perform on nodes. The code that runs the nodes implements them.
///
/// A pause, a slowdown or a clock skew stays on a node while the node is down. Each must be removed as often
/// as it was added.
class NodeControl {
 public:
  virtual ~NodeControl() = default;

  virtual bool is_up(NodeId node) const = 0;

  /// How often the node has gone down. A fault compares this count before it restarts a node, to detect that
  /// someone else has restarted the node and taken it down again. It need only be overridden if a user can
  /// take nodes down, too.
  virtual std::uint32_t downs(NodeId) const { return 0; }

  /// Takes a node down. With `wipe`, the node forgets its versions. Returns false, and does nothing, if the
  /// node is down already.
  virtual bool kill(NodeId node, bool wipe) = 0;

  /// Like `kill`, but in any of the modes that programs support. The node may keep running for a while: until
  /// it has shut down, or until its next write if `takedown.is_busy`.
  virtual bool take_down(NodeId node, const Takedown& takedown) { return kill(node, takedown.wipe); }
  /// Whether `take_down` was called for the node, but the node is still running.
  virtual bool is_leaving(NodeId) const { return false; }

  /// Starts a node that was not part of the cluster. Returns false if no member is available to join through.
  virtual bool join(NodeId node) { return restart(node); }

  /// Runs an operator action on a node. Returns false if the node is not up.
  virtual bool request(NodeId, const std::string& /*action*/, std::optional<NodeId> /*target*/) {
    return false;
  }

  /// Restarts a node that is down. Returns false if the node is up already.
  virtual bool restart(NodeId node) = 0;

  /// Sets the command that the node runs from its next start on. An empty command restores the original one.
  /// Built-in nodes have no command, and ignore this.
  virtual void set_command(NodeId, const std::string& /*command*/) {}

  /// Adds a pause to a node, or removes one. While the node has any pause, its timers and incoming messages
  /// wait.
  virtual void pause(NodeId node) = 0;
  virtual void resume(NodeId node) = 0;

  /// Adds a slowdown to a node, or removes it. A slow node handles one message at a time. Each message takes
  /// the sum of the times of all its slowdowns.
  virtual void slow(NodeId node, Slowdown& by) = 0;
  virtual void unslow(NodeId node, Slowdown& by) = 0;

  /// Makes the clock of a node run `factor` times as fast, or undoes this. Several factors multiply.
  virtual void skew(NodeId node, double factor) = 0;
  virtual void unskew(NodeId node, double factor) = 0;

  /// Moves the wall clock of a node permanently. Built-in nodes have no wall clock, and ignore this.
  virtual void step_clock(NodeId, Duration /*step*/) {}

  /// Begins or ends a fault on the DNS lookups of a node. Only servers support this.
  virtual void set_dns_fault(NodeId, const NameFault& /*fault*/, bool /*begins*/) {}

  /// Begins or ends random stalls of a node's threads. Only servers support this.
  virtual void stall(NodeId, const Stall&, bool /*begins*/) {}

  /// Begins or ends a fault on the disk of a node. Only servers support this.
  virtual void set_disk_fault(NodeId, const DiskFault& /*fault*/, bool /*begins*/) {}

  /// Starts or stops a client outside the cluster that keeps connecting to a node. Only servers support this.
  virtual void set_stray_client(NodeId, const StrayClient& /*client*/, bool /*begins*/) {}

  /// Ends a round: all faults end, and the cluster gets time to converge. Only programs support this.
  virtual void settle() {}
};

}  // namespace hearsay::faults
