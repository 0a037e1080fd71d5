#pragma once

// The exact probability distribution of how many nodes one version reaches, with the protocol `push` and
// independent loss.
//
// The initiator sends once to `publish_fanout` nodes. Every node that has learned the version (is informed)
// sends `rounds` times to `fanout` distinct nodes. They are drawn uniformly from all nodes, including the
// sender. Each message is dropped with probability `loss`, independently.
//
// Timing does not affect which nodes are informed in the end. If all receivers and drops are drawn in
// advance, the version reaches exactly the nodes to which a path of surviving messages leads from the
// initiator. Those paths may be explored in any order, so the computation takes the informed nodes one at a
// time, and lets each send all its rounds. The state is the pair (informed nodes, taken nodes).
//
// In one round, the number of receivers that are still uninformed is hypergeometric, and the number of those
// that get the message is binomial. The spread ends when all informed nodes are taken.

#include <vector>

namespace hearsay::theory {

/// Returns a vector whose element n is the probability that exactly n nodes learn a version in the end.
/// `fanout` and `publish_fanout` must be in 0..`nodes`, and `loss` in 0..1. States rarer than 1e-30 are
/// ignored.
std::vector<double> push_final_reach(unsigned nodes, unsigned fanout, unsigned rounds, double loss,
                                     unsigned publish_fanout);

}  // namespace hearsay::theory
