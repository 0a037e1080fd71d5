#pragma once

// The exact law of how far one version of protocol `push` gets under independent loss.
//
// The initiator sends once to `publish_fanout` nodes. Every node that learned the version sends `rounds`
// times to `fanout` distinct nodes, drawn uniformly from all, the sender not excluded. Each message is
// dropped with probability `loss`, independently of all else.
//
// Who learns in the end does not depend on when: draw all targets and drops beforehand, and the version
// reaches the nodes to which a path of surviving messages leads from the initiator. Such paths may be
// explored in any order, so take the informed nodes one at a time. The state is (informed, taken). Take a
// node, and let it send a round: of its targets, a hypergeometric number are among the nodes - informed
// uninformed ones (every other message changes nothing), and of those a binomial number learns. After
// `rounds` rounds the node is taken. The version has got as far as it will when taken = informed.

#include <vector>

namespace hearsay::theory {

/// Element n is the probability that n nodes, 0..nodes, learn a version in the end. fanout and publish_fanout
/// in 0..nodes, loss in 0..1. States rarer than 1e-30 are left out.
std::vector<double> push_final_reach(unsigned nodes, unsigned fanout, unsigned rounds, double loss,
                                     unsigned publish_fanout);

}  // namespace hearsay::theory
