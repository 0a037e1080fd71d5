#include "gossip/engine/held_versions.hpp"

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include <cstdint>

#include "metrics/commit_counter.hpp"

namespace hearsay::engine {
namespace {

// The first question comes at a random time, so the sets are built from any state of the commit counter.
RC_GTEST_PROP(Holdings, AgreeWithTheLedger, ()) {
  constexpr NodeId kNodes = 2;
  constexpr VersionIndex kSlots = 6;
  constexpr int kSteps = 80;
  metrics::CommitCounter ledger(kNodes, metrics::RequiredNodes::every_node, kSecond);
  HeldVersions holdings(kNodes, ledger);
  for (VersionIndex slot = 0; slot < kSlots; ++slot) ledger.open(Version{slot} + 1, 0);
  std::uint32_t notes[kNodes][kSlots] = {};
  const int first_question = *rc::gen::inRange(0, kSteps);
  for (int step = 0; step < kSteps; ++step) {
    const NodeId node = *rc::gen::element<NodeId>(0U, 1U);
    const VersionIndex slot = *rc::gen::resize(rc::kNominalSize, rc::gen::inRange<VersionIndex>(0, kSlots));
    const int what = *rc::gen::weightedElement<int>({{10, 0}, {10, 1}, {2, 2}, {1, 3}});
    if (what == 0 && !ledger.is_settled(slot) && !ledger.holds(slot, node)) {
      ledger.record_delivery(slot, node, 0);
      holdings.learned(slot, node);
    } else if (what == 1) {
      holdings.note(slot, node) = notes[node][slot] = *rc::gen::element(0U, 7U);
    } else if (what == 2) {
      const bool wipe = *rc::gen::element(false, true);
      if (wipe) ledger.record_wipe(node);
      holdings.went_down(node, wipe);
      for (std::uint32_t& note : notes[node]) note = 0;
    } else if (what == 3 && !ledger.is_settled(slot)) {
      ledger.settle(slot, 0);
      ledger.release(slot, true);
      holdings.released(slot);
    }
    for (VersionIndex each = 0; step >= first_question && each < kSlots; ++each) {
      RC_ASSERT(holdings.held(node).has(each) == ledger.holds(each, node));
      RC_ASSERT(holdings.noted(node).has(each) == (ledger.holds(each, node) && notes[node][each] != 0));
    }
  }
}

}  // namespace
}  // namespace hearsay::engine
