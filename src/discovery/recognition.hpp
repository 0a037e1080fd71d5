// Recognizes a known server in the containers, and adds the requests of its shipped description.
#pragma once

#include <cstdint>

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// What the images and the first fault-free run have revealed.
struct FirstRun {
  const Services& services;
  bool is_silent;  ///< Whether the containers sent each other no packets.
  const HasProgram& has_program;
};

/// Whether a known server was found, and whether its members or data can be checked.
enum class RecognitionLevel : std::uint8_t { nothing, without_checks, with_checks };

/// Looks for a known server among the containers. Adds to `done` each of its checks that can be evaluated,
/// whether it passes or fails, and a notice for each of the others. Throws `CannotRun`.
RecognitionLevel recognize(runner::Runner& runner, CompletedDescription& done, const scenario::Scenario& read,
                           const FirstRun& first);

}  // namespace hearsay::discovery
