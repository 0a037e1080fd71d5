#pragma once

#include <cstdint>

namespace hearsay {

/// What the file of a program says about detectors of races and of memory errors.
enum class SanitizerBuild : std::uint8_t {
  other,  ///< it is an interpreter, or its file does not tell
  plain_go,
  plain_c,  ///< or C++
  with_detector,
};

}  // namespace hearsay
