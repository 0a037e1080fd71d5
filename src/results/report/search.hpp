#pragma once

// The parts of a search that `hearsay try --shard` writes, and what they say together: docs/ci.md.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/time.hpp"
#include "results/report/tried.hpp"

namespace hearsay::report {

/// What one shard has found.
struct SearchPart {
  bool is_finished = false;
  std::uint64_t rounds = 0;    ///< how many runs it has drawn; the next start goes on after them
  std::uint64_t survived = 0;  ///< how many of them passed
  Duration spent = 0;
  Tried tried = {};  ///< as far as it has come
};

struct Search {
  std::string program;
  std::string options;  ///< of `try`, as text
  std::uint64_t seed = 1;
  std::string maker;  ///< the Hearsay and the user's program, in one line
  std::uint32_t shards = 1;
  std::map<std::uint32_t, SearchPart> parts = {};  ///< by the number of the shard

  bool has_finished(std::uint32_t shard) const;

  /// The shards that have not finished.
  std::vector<std::uint32_t> missing() const;

  /// How `other` differs from this search; empty: it is the same search.
  std::string difference(const Search& other) const;

  /// Takes the parts of the same search that were saved later than ours. Returns whether any has come
  /// further.
  bool take(const Search& other);

  /// All parts as one result. Each signature has one row; the details are those of its first part.
  Tried merged() const;
};

std::string to_json(const Search& search);

/// Throws InputError unless `json` is a search. Errors call it `file`.
Search parse_search(const std::string& json, const std::string& file);

}  // namespace hearsay::report
