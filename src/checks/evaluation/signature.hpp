#pragma once

// A signature names one bug. It is the same for all seeds and sizes. Users keep signatures in their files, so
// the words of a kind or a mark never change.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "metrics/outcome.hpp"
#include "scenario/scenario.hpp"

namespace hearsay::checks {

/// The kind of a finding, its mark, and what second runs have shown: the frame of a crash, or whether a
/// symptom needs a fault. All lost versions are of one kind, since the cause that a run shows depends on its
/// seed.
std::string signature_of(const metrics::Finding& finding);

/// The same without what second runs have shown.
std::string stem_of(const metrics::Finding& finding);

/// It stands between the stem of a signature and its frame.
inline constexpr std::string_view kBeforeFrame = " in ";

/// Whether the signature of the finding names only a symptom, which other bugs may share.
bool names_only_a_symptom(const metrics::Finding& finding);

/// The message of a line, without what differs between runs. It has # for each word with a digit, no folders,
/// no time stamp, and no words that repeat. A long one ends in a hash of the rest.
std::string masked(std::string_view line);

/// Masks a message, and also what it quotes: that is data, such as a key that is missing.
std::string without_data(std::string_view message);

/// Makes a text a printable line, and masks nothing. A long one ends in a hash of the rest.
std::string unmasked(std::string_view text);

/// The longest run of plain words in a line, which tells it from other kinds of line. Empty if it has fewer
/// than four letters.
std::string_view phrase_of(std::string_view line);

/// Masks the secrets in a signature. Signatures that were stored with a secret are compared in this form.
std::string masked_signature(std::string_view signature);

/// Masks the secrets in the signatures of findings, so that a signature can be published, and stays the same
/// when the secret changes. A signature that the scenario names with its secret is left as it is.
void hide_secrets_in_signatures(const scenario::Scenario& scenario, std::vector<metrics::Finding>& findings);

}  // namespace hearsay::checks
