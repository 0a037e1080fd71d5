// One bug often shows several symptoms, and one symptom may have several bugs. These rules say which failures
// of a search share a folder. A signature with evidence of its own, such as the frame of a crash, never
// shares one.
#pragma once

#include "search/try.hpp"

namespace hearsay::search {

/// Whether `other` is a further symptom of `shrunk`: the other side of its split, or a symptom that shrinks
/// to the same run. If `other` is not shrunk yet, the candidates of `shrunk` must show that.
bool is_symptom_of(const Counterexample& other, const Counterexample& shrunk);

/// Whether `shrunk` has the signature of `other`, and needs no kind of step that `other` lacks.
bool has_evidence_for(const Counterexample& shrunk, const Counterexample& other);

/// Whether the smallest run of a failure has this signature.
bool shows(const Counterexample& shrunk, const std::string& signature);

}  // namespace hearsay::search
