#pragma once

// Finds known secrets in any text, and puts "***" in their place.

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace hearsay::scenario {

/// It also finds a secret that is escaped as in JSON, TOML, XML, CSV, Markdown, a URL or a shell. A long one
/// may be wrapped or cut. A short one must be a whole word or number. A value type; threads may share it.
class SecretMask {
 public:
  static constexpr std::string_view kStars = "***";

  SecretMask() = default;
  explicit SecretMask(std::vector<std::string> secrets);

  bool is_empty() const { return index_ == nullptr; }

  std::string text(std::string_view text) const;

  /// For reports. The path of an existing file stays whole, so that commands work. The path of a missing
  /// scenario stays whole, too, unless it contains an unmistakable secret.
  std::string prose(std::string_view text, std::string_view stars = kStars) const;

  /// Masks like `prose`, but leaves each secret or piece of one that `known` contains.
  std::string prose_except(std::string_view text, std::string_view known) const;

  /// For what programs compare. A secret stays if it may be an ordinary word: see `is_unmistakable`.
  std::string name(std::string_view name) const;

  /// Puts a star in the place of each byte of a secret, so the length stays.
  std::string bytes(std::string_view bytes) const;

 private:
  struct Index;
  struct Span {
    std::size_t begin;
    std::size_t end;
  };

  std::vector<Span> spans_in(std::string_view text, bool is_name) const;
  std::vector<Span> spans_in_prose(std::string_view text) const;
  static std::string replaced(std::string_view text, const std::vector<Span>& spans, std::string_view stars);

  std::shared_ptr<const Index> index_;
};

/// Whether a secret has so many letters and digits that no name or message has it by chance. Each
/// character outside ASCII counts as a letter.
bool is_unmistakable(std::string_view secret);

}  // namespace hearsay::scenario
