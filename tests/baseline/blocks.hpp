#pragma once

// A hand-made baseline.

#include <string>
#include <utility>

#include "store/baseline/baseline.hpp"

namespace hearsay::baseline {

inline Baseline small_baseline(const std::string& name = "lossy") {
  Block block{.program = "hearsay 1.2.3 (abc)", .world = "sim", .commit = "all"};
  block.keys = {{"gossip.fanout", "3"}};
  block.figures = {.seed = 7, .nodes = 4, .versions = 2};
  block.figures.committed = {2, 1, 2};
  block.figures.learned = {9, 7, 8};
  block.figures.reached = {8, 7, 8};
  block.figures.sent = {30, 30, 28};
  block.figures.pace["p50"] = {3'020'000, {1, 1, 2}};
  block.figures.within[5 * kSecond] = {1, 1, 0};
  block.figures.facts["lost == 0"] = {1, 0, 1};
  return {{name, block}};
}

}  // namespace hearsay::baseline
