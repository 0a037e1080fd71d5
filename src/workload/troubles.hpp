#pragma once

// What faults did to servers. Nobody can read their messages, so blame names the fault, the nodes and the
// times.

#include <cstddef>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/ids.hpp"
#include "base/time.hpp"
#include "measure/outcome.hpp"

namespace hearsay::workload {

class Troubles {
 public:
  /// A time in which a node did not work.
  struct Absence {
    enum class Why { crashed, killed, wiped, paused } why;
    Tick from;
    Tick until = kNever;
  };

  explicit Troubles(NodeId nodes) : absences_(nodes) {}

  /// A fault took a message. `fault` is an index into the evidence. `from` may be kInitiator: it is not
  /// known.
  void lost(NodeId from, NodeId to, std::size_t fault, Tick now);

  void left(NodeId node, Absence::Why why, Tick now) { absences_[node].push_back({why, now}); }
  void came_back(NodeId node, bool from_pause, Tick now);

  /// Call this at the end of the run, before the functions below.
  void name_faults(std::vector<measure::Evidence> faults) { faults_ = std::move(faults); }

  /// The first absence of a node that had not ended at `since`; null: there is none.
  const Absence* absence(NodeId node, Tick since, bool or_pause = false) const;

  /// `"crash" killed it at 5s`, or `it crashed at 5s`. `whom` replaces "it".
  std::string text_of(const Absence& absence, const std::string& whom = "it") const;

  /// What the fault that took most did to the messages of a node in a span of time: `"split" took 12 messages
  /// to node 4 from 3s to 9s`. Empty: no fault took any.
  enum class Way { to, from };
  std::string losses(NodeId node, Way way, Tick since, Tick until = kNever) const;

 private:
  std::vector<std::vector<Absence>> absences_;                                // by node
  std::map<std::tuple<NodeId, Way, std::size_t>, std::vector<Tick>> losses_;  // by fault, in order of time
  std::vector<measure::Evidence> faults_;
};

}  // namespace hearsay::workload
