#pragma once

// The signatures of releases 0.5 and 0.6. They are broader than today's, and entries of [[known]] may still
// have them. What these functions return may never change.

#include <span>
#include <string>
#include <string_view>

#include "metrics/outcome.hpp"

namespace hearsay::checks {

/// The signature that release 0.5 gave a finding.
std::string old_signature_of(const metrics::Finding& finding);

/// The old mark of a line: it has # for each number, and only ASCII.
std::string old_mark_of_line(std::string_view line);

/// Gives a crash the names of both releases. They read it from the log that all processes of its node share.
/// `log` has the last second of that, and `burst` the last lines without a pause.
void add_old_signatures(metrics::Finding& crash, std::span<const std::string_view> log,
                        std::span<const std::string_view> burst);

/// Whether release 0.6 may have given a crash this signature. Only its stack, which is not known yet, can
/// tell.
bool may_have_had(const metrics::Finding& crash, const std::string& signature);

/// Completes those names by the innermost frame of the program itself, as release 0.6 did.
void add_old_frame(metrics::Finding& crash, const std::string& frame);

}  // namespace hearsay::checks
