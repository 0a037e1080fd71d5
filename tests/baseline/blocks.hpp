#pragma once

// A hand-made baseline.

#include <string>
#include <utility>

#include "store/baseline/baseline.hpp"

namespace hearsay::baseline {

inline Baseline small_baseline(const std::string& name = "lossy") {
  BaselineEntry block{.program = "hearsay 1.2.3 (abc)", .world = "sim", .commit = "all"};
  block.keys = {{"gossip.fanout", "3"}};
  block.samples = {.seed = 7, .nodes = 4, .versions = 2};
  block.samples.committed = {2, 1, 2};
  block.samples.learned = {9, 7, 8};
  block.samples.reached = {8, 7, 8};
  block.samples.sent = {30, 30, 28};
  block.samples.pace["p50"] = {3'020'000, {1, 1, 2}};
  block.samples.within[5 * kSecond] = {1, 1, 0};
  block.samples.held_bounds["lost == 0"] = {1, 0, 1};
  return {{name, block}};
}

}  // namespace hearsay::baseline
