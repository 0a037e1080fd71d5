#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.hpp"
#include "base/name_fault.hpp"
#include "base/stall.hpp"
#include "base/time.hpp"

namespace hearsay::faults {

/// How long a slow node needs for each message that it handles.
class Slowness {
 public:
  virtual ~Slowness() = default;

  /// How long the node needs for the next message, which it begins to handle at `at`.
  virtual Duration takes(NodeId node, Tick at) = 0;
};

/// How a fault takes a node down.
struct Takedown {
  enum class Mode : std::uint8_t {
    kill,
    stop,       ///< the node is asked to leave, and killed after `grace`
    power_off,  ///< its machine falls silent, and loses what was not synced
  };

  Mode how = Mode::kill;
  bool wipe = false;
  bool is_busy = false;  ///< the program may first go on until one of its next writes
  bool moves = false;    ///< the node comes back at another address
  Duration grace = 0;
  static constexpr Duration kUsualGrace = 30 * kSecond;  ///< A container has a default of its own.
  bool comes_back = true;
  bool syncs_first = false;  ///< A loss of power then takes no data.
};

/// What a fault may do to nodes. The code that runs the nodes carries it out. A pause, a slowness or a skew
/// stays on a node while the node is down. Each must be removed as often as it was added.
class NodeControl {
 public:
  virtual ~NodeControl() = default;

  virtual bool is_up(NodeId node) const = 0;

  /// How often the node went down. Needed only if a user can take nodes down, too.
  virtual std::uint32_t downs(NodeId) const { return 0; }

  /// Takes a node down. With `wipe`, the node forgets its versions. Returns false, and does nothing, if the
  /// node is down already.
  virtual bool kill(NodeId node, bool wipe) = 0;

  /// The same in one of the ways that programs have. A node may go on for a while: until it has left, or
  /// until a busy moment.
  virtual bool take_down(NodeId node, const Takedown& takedown) { return kill(node, takedown.wipe); }
  virtual bool is_leaving(NodeId) const { return false; }

  /// Starts a node that was no part of the cluster. Returns false if it has nobody to join now.
  virtual bool join(NodeId node) { return restart(node); }

  /// Runs an action of an operator on a node. Returns false if the node is not up.
  virtual bool request(NodeId, const std::string& /*action*/, std::optional<NodeId> /*target*/) {
    return false;
  }

  /// Restarts a node that is down. Returns false if the node is up already.
  virtual bool restart(NodeId node) = 0;

  /// From its next start on, the node runs this command; empty: the one that it began the run with. Nodes of
  /// a model have no command.
  virtual void set_command(NodeId, const std::string& /*command*/) {}

  /// Adds a pause to a node, or removes one. While it has any, its rounds and the messages that reach it
  /// wait.
  virtual void pause(NodeId node) = 0;
  virtual void resume(NodeId node) = 0;

  /// Adds a slowness to a node, or removes it. The node then handles one message at a time. For each message,
  /// it needs the sum of its slownesses.
  virtual void slow(NodeId node, Slowness& by) = 0;
  virtual void unslow(NodeId node, Slowness& by) = 0;

  /// Makes the clock of a node run `factor` times as fast, or undoes this. Several factors multiply.
  virtual void skew(NodeId node, double factor) = 0;
  virtual void unskew(NodeId node, double factor) = 0;

  /// Moves the wall clock of a node for good. Nodes of a model have none.
  virtual void step_clock(NodeId, Duration /*step*/) {}

  /// Begins or ends a fault on the names that a node looks up. Only servers do that.
  virtual void mislead(NodeId, const NameFault& /*fault*/, bool /*begins*/) {}

  /// Adds a stall to the threads of a node, or removes it. Only servers have that.
  virtual void stall(NodeId, const Stall&, bool /*begins*/) {}

  /// Ends a round. Only programs have rounds.
  virtual void settle() {}
};

}  // namespace hearsay::faults
