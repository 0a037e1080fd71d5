// Pairs of simple steps. Many bugs need a second fault while the cluster is still busy with a first one.
// Their only symptom is often that a repair no longer works, so each pair is followed by a test of the
// repair. The simple steps are a pause, a kill, a stop, a power failure, a cut-off or deaf node, a blocked
// protocol, held messages, a late join, and each action.
#pragma once

#include <cstdint>
#include <vector>

#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {

/// Returns all pairs that the ways of the catalog allow: in both orders, on one node and on two peers, at
/// each moment.
std::vector<StepPair> pairs_of(const FaultCatalog& catalog);

/// Returns the places in `catalog.pairs` for the run of pairs with this number. No pair comes twice before
/// all have come. The order follows from `of_search` alone.
std::vector<std::size_t> pairs_of_turn(const FaultCatalog& catalog, const faults::RandomSource& of_search,
                                       std::uint64_t turn);

/// Adds one round for each of those pairs, on the same focus. After each, a change must spread although its
/// first messages are lost. Clients must write at each multiple of `test.interval`. Returns the focus.
NodeId draw_pairs(TestCaseBuilder& builder, const std::vector<std::size_t>& indices,
                  const faults::RandomSource& random);

}  // namespace hearsay::testgen
