#pragma once

// Replaces secrets with "***" in everything that Hearsay shows or saves. Masking has two layers:
//
//  1. Data from nodes is masked where it is quoted or recorded: `quoted_output`, log files, the run log and
//     signatures. Checks evaluate the unmasked data before that.
//  2. Every finished output passes through `Scope::report`. This catches what the user wrote, such as a
//     command, and any data that the first layer missed. It leaves Hearsay's own words alone.
//
// scenario/secrets.hpp decides which values are secrets. Scenarios are never masked, because they must still
// run; they contain references instead (scenario/secret_references.hpp).

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay {

/// The minimum length of a secret, in bytes.
inline constexpr std::size_t kMinSecret = 4;

/// Finds and masks secrets in text. It matches each secret, each line of a secret, and its Base64 encoding.
/// Any character may be escaped as in JSON, TOML, XML, CSV, Markdown, a URL or a shell. A short secret
/// matches only as a whole word or number. A long one also matches if it is split at the end of a line or
/// packet. Cheap to copy; threads may share it.
class SecretMask {
 public:
  static constexpr std::string_view kStars = "***";

  enum class Scope : std::uint8_t {
    data,  ///< Output of a node. Fragments of secrets are masked, too.
    name,  ///< Text that is compared, such as a signature. Short fragments of a secret are kept.
    /// A finished report. Hearsay's own words, numbers and file paths are kept, even if they match a secret.
    report,
  };

  SecretMask() = default;
  explicit SecretMask(const std::set<std::string>& secrets);

  bool is_empty() const { return index_ == nullptr; }

  std::string text(std::string_view text, Scope scope = Scope::data) const;

  /// Replaces each byte of a secret with a star, so the length does not change.
  std::string bytes(std::string_view bytes) const;

  /// Masks the strings in JSON or JSON Lines, and keeps the text valid. A string is masked only if `selects`
  /// returns true. Its argument is the most recent key if the string is a value, and "" if the string is a
  /// key.
  std::string json(std::string_view json, Scope scope,
                   const std::function<bool(std::string_view key)>& selects) const;

 private:
  struct Index;
  std::shared_ptr<const Index> index_;
};

/// Adds `secrets` to the process-wide registry. Thread-safe, like the functions below.
void register_secrets(const std::vector<std::string>& secrets);

std::set<std::string> registered_secrets();

/// Returns the mask for all registered secrets.
SecretMask secret_mask();

/// Masks the registered secrets in a finished text, with `Scope::report`.
std::string masked_report(std::string_view text);

}  // namespace hearsay
