#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hearsay::study {

struct Resampling {
  std::vector<std::string>
      stores;  ///< The first row of each is the old program, and the others are worse ones.
  std::uint32_t checks = 10'000;
};

/// Draws checks from recorded runs of programs, and prints how often they do not pass.
void run_resampling(const Resampling& study);

}  // namespace hearsay::study
