// Recognises a known server in an image, and asks it as its shipped description does.
#pragma once

#include <cstdint>

#include "discovery/services.hpp"
#include "runner/runner.hpp"

namespace hearsay::discovery {

/// What the images and a first run have shown.
struct FirstRun {
  const Services& services;
  bool is_silent;  ///< The containers sent each other no packet.
  const HasProgram& has_program;
};

enum class RecognitionLevel : std::uint8_t { nothing, without_checks, with_checks };

/// Adds each check that Hearsay can evaluate, whatever its answer is, and names the others. Throws CannotRun.
RecognitionLevel recognize(runner::Runner& runner, CompletedDescription& done, const scenario::Scenario& read,
                           const FirstRun& first);

}  // namespace hearsay::discovery
