#pragma once

// The files of a search on many machines, and its tasks on Slurm.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/shards/shards.hpp"
#include "results/report/nights.hpp"
#include "results/report/search.hpp"
#include "runner/progress.hpp"

namespace hearsay::cli {

inline constexpr std::uint32_t kUsualTasksOfSearch = 10;

/// Whether a file begins as that of a search does.
bool looks_like_search(const std::string& path);

/// Throws InputError unless the file holds a search.
report::Search read_search(const std::string& path);
report::Nights read_nights(const std::string& path);

struct DatedSearch {
  report::Tried tried;
  std::int64_t date;  ///< in seconds since 1970
};

/// Adds searches to the file of nights, which need not exist, and returns all that it then has. If this
/// throws, the file has not changed.
report::Nights add_nights(const std::string& path, const std::vector<DatedSearch>& searches);

/// Adds the parts of a file to `search`, and returns whether any were new. Throws InputError if the file
/// holds something else.
bool take_parts(report::Search& search, const std::string& path);

/// Call this before anything starts. Adds the parts of the file that `save_search` will write, if there is
/// one. Throws InputError if it holds something else, or cannot be written.
void open_search(report::Search& search, const std::string& path);

/// Replaces the file as a whole, also with the parts that another process has saved there. Throws CannotRun.
void save_search(report::Search& search, const std::string& path);

/// The part of the shard that this process does. It is saved often, so that the same command goes on from
/// there.
class ShardPart {
 public:
  /// `search` has what the file at `path` had.
  ShardPart(report::Search search, Shard shard, std::string path);

  /// What earlier starts of this shard have done.
  const report::SearchPart& earlier() const { return earlier_; }

  /// Whether the last save is some seconds old.
  bool is_due() const;

  /// Notes how far the search has come. `rounds` includes those of earlier starts; `survived` does not.
  void note(std::uint64_t rounds, std::uint64_t survived);

  /// Throws CannotRun.
  void save(const report::Tried& tried, bool is_finished = false);

 private:
  report::Search search_;
  std::uint32_t number_;
  std::string path_;
  report::SearchPart earlier_;
  runner::Stopwatch stopwatch_;
  Duration next_save_ = 0;
};

/// The name of the scenario of a failure within the file of a search: "FILE#ID". `run` takes it for a file.
std::string scenario_in(const std::string& path, std::string_view signature);

/// The text of the scenario with such a name. Nothing if the name is of no search. Throws InputError if the
/// search has no such failure.
std::optional<std::string> read_scenario_in_search(const std::string& name);

/// All parts as one result. The commands that repeat failures name the file at `path`, unless that is empty.
report::Tried merged_in(const report::Search& search, const std::string& path);

/// The rows of `merged`, and each new failure with its story and the command that repeats it.
std::string text_of_search(const report::Search& search, const report::Tried& merged,
                           const report::TextStyle& style);

/// Lets Slurm do the shards that `search` lacks. `words` are the program and its arguments. `inputs`
/// are the files that must not change meanwhile. Throws as runner::run_on_slurm does.
void search_on_slurm(report::Search& search, const std::vector<std::string>& words,
                     const std::vector<std::string>& inputs, const ShardOptions& options);

}  // namespace hearsay::cli
