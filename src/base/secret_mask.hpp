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

/// Finds each secret, each of its lines and its Base64. Any character may be escaped as in JSON, TOML, XML,
/// CSV, Markdown, a URL or a shell. A short secret must be a whole word or number. A long one is also found
/// if the end of a line or packet cuts it. Cheap to copy; threads may share it.
class SecretMask {
 public:
  static constexpr std::string_view kStars = "***";

  enum class Scope : std::uint8_t {
    data,    ///< Text from a node.
    name,    ///< Text that is compared, such as a signature. Short pieces of a secret stay.
    report,  ///< Text that contains Hearsay's own words. Those stay, as do numbers and paths of files.
  };

  SecretMask() = default;
  explicit SecretMask(const std::set<std::string>& secrets);

  bool is_empty() const { return index_ == nullptr; }

  std::string text(std::string_view text, Scope scope = Scope::data) const;

  /// Replaces each byte of a secret with a star, so the length does not change.
  std::string bytes(std::string_view bytes) const;

  /// Masks the strings in JSON or JSON Lines, and keeps it valid. `selects` gets the most recent key for a
  /// value, and "" for a key.
  std::string json(std::string_view json, Scope scope,
                   const std::function<bool(std::string_view key)>& selects) const;

 private:
  struct Index;
  std::shared_ptr<const Index> index_;
};

/// Adds to the secrets of this process. Thread-safe, like the functions below.
void register_secrets(const std::vector<std::string>& secrets);

std::set<std::string> registered_secrets();

/// Returns the mask for all registered secrets.
SecretMask secret_mask();

/// Masks the registered secrets in a finished text, with `Scope::report`.
std::string masked_report(std::string_view text);

}  // namespace hearsay
