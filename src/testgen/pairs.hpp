// Generates runs that cover all pairs of simple steps.
//
// Many bugs need a second fault while the cluster is still recovering from a first one. Often their only
// symptom is that anti-entropy no longer works, so each pair is followed by an update whose first messages
// are dropped.
//
// The simple steps are a pause, a kill, a stop, a power failure, a node that is cut off or receives nothing,
// a blocked protocol, held messages, a late join, and each operator action.
#pragma once

#include <cstdint>
#include <vector>

#include "testgen/test_case_builder.hpp"

namespace hearsay::testgen {

/// Returns all pairs that the catalog's generators allow: in both orders, on one node and on two, and at each
/// `StepPair::Moment`.
std::vector<StepPair> pairs_of(const FaultCatalog& catalog);

/// Returns the indices in `catalog.pairs` of the pairs for one run. `turn` is the number of earlier runs that
/// tested pairs. No pair repeats before all have been used. The order depends only on `of_search`, the
/// search's random source.
std::vector<std::size_t> pairs_of_turn(const FaultCatalog& catalog, const faults::RandomSource& of_search,
                                       std::uint64_t turn);

/// Adds a round for each pair in `indices`. All pairs mainly target one node, which it returns. After each
/// pair, an update must spread although its first messages are dropped. The caller must have clients write at
/// each multiple of `test.interval`.
NodeId draw_pairs(TestCaseBuilder& builder, const std::vector<std::size_t>& indices,
                  const faults::RandomSource& random);

}  // namespace hearsay::testgen
