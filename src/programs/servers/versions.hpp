#pragma once

// The clients of a server's versions. They write each version once, to one node, and watch where it shows up.

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/random.hpp"
#include "programs/servers/calls.hpp"
#include "programs/servers/lookout.hpp"
#include "workload/sightings.hpp"

namespace hearsay::programs {

class VersionClients {
 public:
  /// The machines must have a server with `write` and `read`. `publish` is called for each new version. All
  /// arguments must outlive this object.
  VersionClients(const scenario::Scenario& scenario, const Machines& machines, Calls& calls,
                 std::function<void(Version)> publish);

  /// A node is ready, or went down.
  void came_up(NodeId node);
  void went_down(NodeId node);

  Lookout& lookout() { return lookout_; }
  const Lookout& lookout() const { return lookout_; }

  /// From when on time 0 may come: a subscription needs a moment. kNever: some node is not followed yet.
  Tick may_begin() const;

  /// When `act` next has something to do, on the clock of the machines.
  Tick next() const;
  void act();

  /// Whether all versions are written, and no write waits for its answer. After `stop`, no more are written.
  bool is_done() const;
  void stop() { is_stopped_ = true; }

  /// Whether each node that is up has shown all acknowledged versions. Unless `strictly`, only those that it
  /// must show.
  bool are_everywhere(bool strictly) const;

  /// Reads that show all ask each node once more. `mute` are the nodes that are up, and have not answered
  /// since, or that are not followed.
  void ask_last() { last_from_ = machines_.now(); }
  std::vector<NodeId> mute() const;

  /// The nodes whose versions are known.
  std::vector<workload::Sightings::Witness> witnesses() const;
  const workload::Sightings& sightings() const { return sightings_; }

  /// Whether any read has shown any version.
  bool has_read() const { return has_read_; }

  /// The error if no write was acknowledged, or no read showed anything. Empty otherwise.
  std::string why_nothing() const;

 private:
  struct Client {
    bool is_up = false;
    bool waits = false;  // for the answer to a write
    Tick answered = -1;  // when the last read was sent that it answered
  };

  Tick due() const;
  std::optional<NodeId> free_node(NodeId first) const;
  void write(NodeId node);
  void see(const Sight& sight);
  bool is_mute(NodeId node) const;
  Tick blind_until(NodeId node) const;

  const scenario::Publish& publish_;
  const Machines& machines_;
  const scenario::Ask& write_;
  const scenario::Ask& read_;
  Calls& calls_;
  std::function<void(Version)> published_;
  Key key_;
  workload::Sightings sightings_;
  Lookout lookout_;
  std::vector<Client> clients_;  // by node
  bool is_stopped_ = false;
  bool has_read_ = false;  // any version
  Tick last_from_ = -1;
  std::string refusal_;  // why the first write failed
};

}  // namespace hearsay::programs
