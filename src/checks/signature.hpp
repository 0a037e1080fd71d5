#pragma once

// A signature names a bug. It is the same for all seeds and sizes. Users keep signatures in their files, so
// the words of a kind or a mark never change.

#include <span>
#include <string>
#include <string_view>

#include "measure/outcome.hpp"

namespace hearsay::checks {

/// The signature of all losses.
inline constexpr const char* kLostVersion = "lost-version";

/// The kind of a finding, and its mark. All lost versions are of one kind, since the cause that a run shows
/// depends on its seed.
std::string signature_of(const measure::Finding& finding);

/// A line of a program without what differs between runs. It has # for each number and id, no folders, and no
/// time stamp.
std::string masked(std::string_view line);

/// The longest run of plain words in a line, which tells it from other kinds of line. Empty if it has fewer
/// than four letters.
std::string_view phrase_of(std::string_view line);

/// The one of the last lines of a program that names its failed assertion, its exception or its fatal error,
/// masked. Empty if there is none.
std::string reason_of_crash(std::span<const std::string> lines);

}  // namespace hearsay::checks
