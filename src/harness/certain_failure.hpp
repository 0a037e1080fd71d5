#pragma once

#include <fmt/format.h>

#include <string>

#include "checks/judging/verify.hpp"
#include "gossip/engine/observer.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::harness {

/// Tells the observer that the run has failed. No fault gets the blame yet.
inline void announce(const metrics::Finding& failure, const scenario::Scenario& scenario,
                     engine::Observer& observer) {
  const std::string text =
      scenario::without_secrets(checks::without_blame(failure), scenario::secrets_of(scenario));
  observer.failed(fmt::format("seed {} has failed: {}", scenario.seed, text.substr(0, text.find('\n'))));
}

}  // namespace hearsay::harness
