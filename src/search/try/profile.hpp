#pragma once

// What `hearsay try` does for a kind of program, as data: its fixed rows, and the scale of its search.

#include <string>
#include <vector>

#include "search/menu.hpp"
#include "search/try/row.hpp"

namespace hearsay::questions {

struct Profile {
  std::string (*title)(const Subject& subject);

  /// The first has no fault. Then come the cheap ones that find most, and the extra ones last.
  std::vector<Row> (*fixed_rows)(const Subject& subject, std::uint64_t seed);

  Duration quiet;  ///< between the faults and the last read, at least
  const search::Scale& (*scale)();
  std::uint64_t work;  ///< the steps of the usual search

  /// What failing steps do that the users' usual tool does not, as a sentence. Null: there is no such tool.
  std::string (*beyond)(const std::vector<search::Step>& steps) = nullptr;
};

Profile maelstrom_profile();
Profile server_profile();

}  // namespace hearsay::questions
