#pragma once

// A file of nights: the results of many searches of one program, with any seeds and builds. See docs/ci.md.

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "results/report/tried.hpp"

namespace hearsay::report {

/// What is kept of one search.
struct Night {
  struct Seen {
    std::uint64_t count = 0;      ///< of the runs that showed it
    std::uint64_t first_run = 0;  ///< the first of them

    bool operator==(const Seen&) const = default;
  };

  std::int64_t date = 0;  ///< when its result was written, in seconds since 1970
  std::string program = {};
  std::string options = {};
  std::string build = {};
  std::uint64_t runs = 0;
  Duration spent = 0;
  bool is_finished = true;
  bool has_stopped = false;               ///< at its first failure
  std::map<std::string, Seen> seen = {};  ///< by signature
  Tried::Tested tested = {};
};

struct Nights {
  /// What the last night that had a signature said of it.
  struct Signature {
    std::string standing = {};  ///< "fails", "known" or "warns"
    std::string row = {};
    std::string text = {};
    std::string scenario = {};  ///< as TOML; may be empty
    std::string folder = {};    ///< only of the last night, since each search replaces the folders
  };

  std::vector<Night> all = {};
  std::map<std::string, Signature> signatures = {};
  std::set<std::string> passed_rows = {};       ///< of the last night
  std::vector<Tried::Coverage::Gap> gaps = {};  ///< of the last night

  /// Adds a search as the last night. If it has that search already, it keeps the result that has come
  /// further. Returns the number of its night, from 1.
  std::size_t add(const Tried& tried, std::int64_t date);

  std::uint64_t runs() const;

  /// One for each signature: first the new ones, and last those that the last night has not seen.
  std::vector<Tried::Trend> trends() const;
};

/// Two lines for each signature.
std::string to_text(const Nights& nights, std::size_t width);

std::string to_json(const Nights& nights);

/// Throws InputError unless `json` is a file of nights. Errors call it `file`.
Nights parse_nights(const std::string& json, const std::string& file);

/// Where a page finds more about a signature.
struct PageLinks {
  std::string page = {};                             ///< the path of the page itself
  std::map<std::string, std::string> commands = {};  ///< that repeat a signature
};

/// A page of HTML that needs no other file, and no script.
std::string to_html(const Nights& nights, const PageLinks& links);

}  // namespace hearsay::report
