// One bug often shows several symptoms, and one symptom may have several bugs. These rules say which failures
// of a search share a folder. A signature with evidence of its own, such as the frame of a crash, never
// shares one.
#pragma once

#include "search/try.hpp"

namespace hearsay::search {

/// Whether running nodes miss each other.
bool is_split(const metrics::Finding& finding);

/// Whether two findings have the same signature, or both are splits. The mark of a split only tells its
/// fault.
bool looks_alike(const metrics::Finding& one, const metrics::Finding& other);

/// Whether `other` is a further symptom of `shrunk`: the other side of its split, a symptom that shrinks
/// to the same run, or the same symptom with the same mildest faults. If `other` is not shrunk yet, the
/// candidates of `shrunk` must show that.
bool is_symptom_of(const Counterexample& other, const Counterexample& shrunk);

/// Whether the smallest run of a failure has this signature.
bool shows(const Counterexample& shrunk, const std::string& signature);

}  // namespace hearsay::search
