#pragma once

#include <cstdint>

namespace hearsay {

/// Whether an executable was built with a race detector or a memory sanitizer.
enum class SanitizerBuild : std::uint8_t {
  other,  ///< An interpreter, or an executable that cannot be classified.
  /// Go without the race detector.
  plain_go,
  plain_c,  ///< C or C++ without a sanitizer.
  with_detector,
};

}  // namespace hearsay
