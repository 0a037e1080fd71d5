// One bug often shows several symptoms, and one symptom may have several bugs. These rules say which failures
// of a search count as one bug, and so share an output directory. A signature that identifies a cause, such
// as the stack frame of a crash, is never merged with another.
#pragma once

#include "search/try.hpp"

namespace hearsay::search {

/// Whether the finding is a split: running nodes do not see each other as alive.
bool is_split(const metrics::Finding& finding);

/// Whether two findings have the same signature, or both are splits. The signatures of splits differ only by
/// the fault that caused them.
bool looks_alike(const metrics::Finding& one, const metrics::Finding& other);

/// Whether `other` is a further symptom of the bug behind `shrunk`, a failure that is already shrunk. That is
/// so if it is the other side of the same split, if it shrinks to the same run, or if it has the same symptom
/// and the weakest faults that cause both are the same. If `other` is not shrunk yet, the smallest run of
/// `shrunk` must show it, and no run during that shrinking may have shown it without `shrunk`.
bool is_symptom_of(const Counterexample& other, const Counterexample& shrunk);

/// Whether the smallest run of `shrunk` shows this signature.
bool shows(const Counterexample& shrunk, const std::string& signature);

}  // namespace hearsay::search
