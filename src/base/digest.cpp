#include "base/digest.hpp"

#include <fmt/format.h>
#include <xxhash.h>

namespace hearsay {

std::string to_string(const Digest& digest) { return fmt::format("{:016x}{:016x}", digest.high, digest.low); }

std::string hash_of_text(std::string_view text) {
  return fmt::format("{:016x}", XXH3_64bits(text.data(), text.size()));
}

}  // namespace hearsay
