#pragma once

// A signature names one bug, and is the same for all seeds and cluster sizes. It is built from a finding's
// `kind` and its `mark`, a short text that tells bugs of one kind apart. Users keep signatures in their
// files, so the wording of both must never change.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// Returns the signature of `finding`: its kind, its `mark`, and what follow-up runs have added, which is the
/// frame of a crash or whether a symptom needs a fault. All lost writes share one kind here, since the cause
/// that a run shows depends on its seed.
std::string signature_of(const metrics::Finding& finding);

/// Returns the stem of the signature: the part without what follow-up runs have added.
std::string stem_of(const metrics::Finding& finding);

/// The separator between the stem of a signature and its frame.
inline constexpr std::string_view kBeforeFrame = " in ";

/// Whether the signature of `finding` names only a symptom, which other bugs may share.
bool names_only_a_symptom(const metrics::Finding& finding);

/// Returns the message of a log line without the parts that differ between runs. Each word with a digit
/// becomes #, and directories, timestamps and repeated words are removed. A long result is truncated, and
/// ends in a hash.
std::string masked(std::string_view line);

/// Normalizes `message` as `masked` does, and also replaces quoted strings by #, since they are data, such as
/// the name of a missing key.
std::string without_data(std::string_view message);

/// Turns `text` into one printable line. Unlike `masked`, it keeps numbers and other varying parts. A long
/// result is truncated, and ends in a hash.
std::string unmasked(std::string_view text);

/// Returns the longest sequence of plain words in `line`, which distinguishes it from other kinds of line.
/// Returns "" if that has fewer than four characters.
std::string_view phrase_of(std::string_view line);

/// Masks the secrets in a signature. A stored signature that contains a secret is passed through this
/// function before it is compared with a new one.
std::string masked_signature(std::string_view signature);

/// Masks the secrets in the signatures of `findings`, so that a signature can be published, and stays the
/// same when a secret changes. A signature is left unmasked if the scenario itself names it with the secret.
void hide_secrets_in_signatures(const scenario::Scenario& scenario, std::vector<metrics::Finding>& findings);

}  // namespace hearsay::checks
