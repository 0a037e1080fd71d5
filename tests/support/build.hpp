#pragma once

// What tests may ask about their build.

namespace hearsay::testing {

/// Whether this is a debug build, with or without a sanitizer. Such builds are many times slower, so long
/// tests do less in them. The release build runs every test at its full size.
#ifdef NDEBUG
inline constexpr bool kSlowBuild = false;
#else
inline constexpr bool kSlowBuild = true;
#endif

#ifdef HEARSAY_SANITIZED
inline constexpr bool kSanitized = true;
#else
inline constexpr bool kSanitized = false;
#endif

}  // namespace hearsay::testing
