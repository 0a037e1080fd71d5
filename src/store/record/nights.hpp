#pragma once

// A file of nights keeps the records of many searches, with any seeds and builds. See docs/nights.md.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "store/record/record.hpp"

namespace hearsay::record {

struct Night {
  SearchRecord record = {};
  std::int64_t date =
      0;  ///< Its newest part was written this many seconds after 1970 began. It is only shown.
  std::string label = {};  ///< It is the user's own, such as a commit.
};

struct Nights {
  std::vector<Night> all = {};

  /// Joins the record with the night of its search, or begins a new night. Returns the index of that night.
  std::size_t add(Night night);

  /// Drops the sentences and examples of finished nights that later nights have made useless. Their facts
  /// stay.
  void forget_details();
};

/// What the nights of a history say of a signature.
struct Trend {
  enum class Status : std::uint8_t { fresh, seen_again, not_seen };

  Status is = Status::fresh;
  CoverageItem::Category category =
      CoverageItem::Category::failure;  ///< It is that of the last night that had the signature.
  Reproducer reproducer = {};           ///< Only the last night keeps its folders.
  std::string key = {};                 ///< It tells the signature from all others in the file.
  std::uint64_t count = 0;              ///< This many runs showed it.
  std::uint64_t nights = 0;             ///< It came in this many nights.
  std::uint64_t first_night = 0;        ///< The first night of the file has the number 1.
  std::uint64_t last_night = 0;
  std::uint64_t first_run = 0;  ///< It counts the runs of all nights of the history.
  std::uint64_t runs = 0;       ///< The nights from the first to the last one had this many.
  std::uint64_t runs_since = 0;
  std::string text = {};
  bool may_be_hidden =
      false;  ///< It was not seen, but another failure has ended runs that might have shown it.

  /// Returns "new", "seen again" or "not seen".
  std::string_view word() const;
};

/// The nights of one description or program.
struct NightHistory {
  std::string name = {};
  std::vector<std::size_t> nights = {};  ///< These are indexes of the file.
  std::vector<Trend> trends = {};        ///< The new ones come first, and those that were not seen come last.
  std::uint64_t runs = 0;
  std::map<CoverageItem, std::uint64_t> counts = {};

  /// This many different runs of the last description have passed since the last new signature came.
  std::uint64_t runs_without_news = 0;
};

/// Returns the name of the history of a command: the names of its files, without their folders.
std::string history_of(const std::string& program);

/// The history of the last night comes first.
std::vector<NightHistory> histories_of(const Nights& nights);

}  // namespace hearsay::record
