#pragma once

#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "store/columns.hpp"

struct XXH3_state_s;

namespace hearsay::store {

/// A checksum over a sequence of fields. The store needs it because SQLite has no checksums, and would not
/// notice a number that was corrupted on disk.
class Checksum {
 public:
  Checksum();
  void operator()(const std::string& text);
  void operator()(double real);
  template <std::integral Number>
  void operator()(Number number) {
    add(static_cast<std::uint64_t>(number));
  }
  template <typename Time>
  void operator()(OrNever<Time> field) {
    (*this)(field.time);
  }
  template <typename Value>
  void operator()(const std::optional<Value>& value) {
    (*this)(value.has_value());
    if (value) (*this)(*value);
  }

  /// Returns the 128-bit XXH3 hash as 32 hexadecimal digits.
  std::string text() const;

 private:
  struct Free {
    void operator()(XXH3_state_s* state) const;
  };

  void add(std::uint64_t word);

  std::unique_ptr<XXH3_state_s, Free> state_;
};

/// Returns the checksum of a row's results, over the fields that `schema` stores.
std::string checksum_of(const Totals& totals, const metrics::Outcome& outcome,
                        Schema schema = Schema::present);

}  // namespace hearsay::store
