#pragma once

// The history of nightly searches. A night is the record of one search, with all of its shards. A file of
// nights holds many of them, with any seeds and builds, and shows which bugs are new, recurring or gone. See
// docs/nights.md.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "store/record/record.hpp"

namespace hearsay::record {

struct Night {
  SearchRecord record = {};
  /// When the night's newest part was written, as Unix time. For display only.
  std::int64_t date = 0;
  std::string label = {};  ///< The user's `--label`, such as a commit hash.
};

struct Nights {
  std::vector<Night> all = {};

  /// Merges `night` into the existing night of the same search, or appends it. Returns its index in `all`.
  std::size_t add(Night night);

  /// Keeps the file small. From each finished night, except the latest one of each `NightHistory`, drops the
  /// display texts, `SearchRecord::wanted`, and each reproducer whose signature a later night has a
  /// reproducer for. The counts are kept.
  void forget_details();
};

/// How one signature has occurred over the nights of a `NightHistory`.
struct Trend {
  enum class Status : std::uint8_t { fresh, seen_again, not_seen };

  Status is = Status::fresh;
  /// The signature's category in the last night that had it.
  CoverageItem::Category category = CoverageItem::Category::failure;
  /// The latest reproducer. Its `directory` is cleared unless the signature occurred in the latest night.
  Reproducer reproducer = {};
  /// A key that is unique in the file: the signature, followed by `NightHistory::name` if the nights of
  /// another program had the signature first.
  std::string key = {};
  std::uint64_t count = 0;   ///< The number of runs that showed the signature.
  std::uint64_t nights = 0;  ///< The number of nights that showed the signature.
  /// The first and the last night with the signature, counted from 1 in the file.
  std::uint64_t first_night = 0;
  std::uint64_t last_night = 0;
  /// The number of the first run with the signature, counted over all nights of the history.
  std::uint64_t first_run = 0;
  std::uint64_t runs = 0;  ///< The number of runs in the nights from `first_night` to `last_night`.
  /// The number of runs after `last_night`.
  std::uint64_t runs_since = 0;
  std::string text = {};
  /// Whether another failure has ended later runs that might have shown the signature. Only for `not_seen`.
  bool may_be_hidden = false;

  /// Returns "new", "seen again" or "not seen".
  std::string_view word() const;
};

/// The nights that tested the same description or program.
struct NightHistory {
  std::string name = {};
  std::vector<std::size_t> nights = {};  ///< Indexes into `Nights::all`.
  std::vector<Trend> trends = {};        ///< Ordered by status: new, seen again, not seen.
  std::uint64_t runs = 0;
  std::map<CoverageItem, std::uint64_t> counts = {};

  /// The number of distinct runs that have passed since the last new signature appeared. Only nights that
  /// tested under the same `SearchRecord::conditions` as the latest night count.
  std::uint64_t runs_without_news = 0;
};

/// Returns the `NightHistory::name` for a search of the command `program`: the file names in that command,
/// without their directories.
std::string history_of(const std::string& program);

/// Groups the nights into histories, with the most recently extended history first.
std::vector<NightHistory> histories_of(const Nights& nights);

}  // namespace hearsay::record
