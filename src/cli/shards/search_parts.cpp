#include "cli/shards/search_parts.hpp"

#include <fmt/format.h>

#include <xxhash.h>
#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/output/precious.hpp"
#include "cli/print.hpp"
#include "results/report/table.hpp"
#include "runner/slurm.hpp"

namespace hearsay::cli {
namespace {

class SearchTasks final : public runner::SlurmWork {
 public:
  explicit SearchTasks(report::Search& search) : search_(search) {}

 private:
  std::uint32_t count_shards() override { return search_.shards; }
  bool is_done(Shard shard) override { return search_.has_finished(shard.number); }
  bool collect(Shard /*shard*/, const std::string& part) override { return take_parts(search_, part); }

  void notice(const std::string& sentence) override {
    progress_line().progress("");
    tell(sentence + "\n");
  }

  report::Search& search_;
};

/// Whether there is no file, or an empty one.
bool holds_nothing(const std::string& path) {
  std::error_code error;
  return !std::filesystem::exists(path, error) || std::filesystem::file_size(path, error) == 0;
}

/// Throws InputError unless the file may be JSON. `what` it should be.
std::string text_of_json(const std::string& path, std::string_view what) {
  constexpr std::uintmax_t kMostMebibytes = 256;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) throw InputError(fmt::format("{}: cannot be read: {}", path, error.message()));
  if (!looks_like_search(path)) throw InputError(fmt::format("{}: is not {}", path, what));
  if (size > kMostMebibytes << 20)
    throw InputError(fmt::format("{}: {} has at most {} MiB", path, what, kMostMebibytes));
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

/// The scenarios in the file of a search, or in a file of nights, by their signatures.
std::map<std::string, std::string> scenarios_of(const std::string& path) {
  std::map<std::string, std::string> all;
  if (precious(path) == kFileOfNights) {
    for (const auto& [signature, about] : read_nights(path).signatures) all[signature] = about.scenario;
  } else {
    const report::Tried merged = read_search(path).merged();
    for (const report::Tried::Row& row : merged.rows) all.emplace(row.signature, row.scenario);
    for (const report::Tried::Failure& failure : merged.failures) all[failure.signature] = failure.scenario;
  }
  std::erase_if(all, [](const auto& each) { return each.second.empty(); });
  return all;
}

}  // namespace

bool looks_like_search(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error) && std::ifstream(path).peek() == '{';
}

report::Search read_search(const std::string& path) {
  return report::parse_search(text_of_json(path, "a part of a search"), path);
}

report::Nights read_nights(const std::string& path) {
  return report::parse_nights(text_of_json(path, "a file of nights"), path);
}

report::Nights add_nights(const std::string& path, const std::vector<DatedSearch>& searches) {
  const FolderLock lock(path);
  report::Nights nights = holds_nothing(path) ? report::Nights() : read_nights(path);
  for (const auto& [tried, date] : searches)
    if (const std::size_t number = nights.add(tried, date); number < nights.all.size())
      tell(fmt::format("{} has this search already, as night {}\n", path, number));
    else if (number > 1 && nights.all[number - 2].program != tried.program)
      tell(fmt::format("the night before tested another command: {}\n",
                       shortened(nights.all[number - 2].program)));
  if (const std::string why = replace_file(path, report::to_json(nights)); !why.empty())
    throw CannotRun(fmt::format("{}: cannot be written: {}", path, why));
  return nights;
}

bool take_parts(report::Search& search, const std::string& path) {
  const report::Search other = read_search(path);
  if (const std::string why = search.difference(other); !why.empty())
    throw InputError(fmt::format("{} belongs to another search: {}", path, why));
  return search.take(other);
}

void open_search(report::Search& search, const std::string& path) {
  if (!holds_nothing(path)) {
    const report::Search earlier = read_search(path);
    if (const std::string why = search.difference(earlier); !why.empty())
      throw InputError(fmt::format(
          "{} belongs to another search: {}; delete it, or name another file with --store", path, why));
    search.take(earlier);
  }
  if (const std::string why = why_not_replaceable(path); !why.empty())
    throw InputError(fmt::format("{}: cannot be written: {}", path, why));
}

void save_search(report::Search& search, const std::string& path) {
  if (!holds_nothing(path)) take_parts(search, path);
  if (const std::string why = replace_file(path, report::to_json(search)); !why.empty())
    throw CannotRun(fmt::format("{}: cannot be written: {}", path, why));
}

ShardPart::ShardPart(report::Search search, Shard shard, std::string path)
    : search_(std::move(search)),
      number_(shard.number),
      path_(std::move(path)),
      earlier_(search_.parts[number_]) {}

bool ShardPart::is_due() const { return stopwatch_.passed() >= next_save_; }

void ShardPart::note(std::uint64_t rounds, std::uint64_t survived) {
  search_.parts[number_].rounds = rounds;
  search_.parts[number_].survived = earlier_.survived + survived;
}

void ShardPart::save(const report::Tried& tried, bool is_finished) {
  constexpr Duration kBetweenSaves = 10 * kSecond;
  next_save_ = stopwatch_.passed() + kBetweenSaves;
  report::SearchPart& part = search_.parts[number_];
  part.spent = earlier_.spent + stopwatch_.passed();
  part.tried = tried;
  part.is_finished = is_finished;
  save_search(search_, path_);
}

std::string scenario_in(const std::string& path, std::string_view signature) {
  return fmt::format("{}#{:08x}", path, XXH32(signature.data(), signature.size(), 0));
}

std::optional<std::string> read_scenario_in_search(const std::string& name) {
  const std::string path = name.substr(0, name.rfind('#'));
  if (path == name || !looks_like_search(path)) return {};
  std::string names;
  for (const auto& [signature, scenario] : scenarios_of(path)) {
    if (scenario_in(path, signature) == name) return scenario;
    names += fmt::format("\n  {}  {}", scenario_in(path, signature), signature);
  }
  throw InputError(fmt::format("{}: this search has no such failure; it has{}", name,
                               names.empty() ? " none" : ":" + names));
}

report::Tried merged_in(const report::Search& search, const std::string& path) {
  report::Tried merged = search.merged();
  for (report::Tried::Failure& failure : merged.failures)
    if (!path.empty() && !failure.scenario.empty())
      failure.repeat = command_to_run(scenario_in(path, failure.signature));
  for (report::Tried::Row& row : merged.rows)
    if (!path.empty() && !row.scenario.empty()) row.repeat = command_to_run(scenario_in(path, row.signature));
  return merged;
}

std::string text_of_search(const report::Search& search, const report::Tried& merged,
                           const report::TextStyle& style) {
  std::string text;
  for (const report::Tried::Row& row : merged.rows) text += report::text_of_row(row, style);

  for (const report::Tried::Failure& failure : merged.failures) {
    if (!failure.is_new()) continue;
    const auto shards = std::ranges::count_if(search.parts, [&](const auto& part) {
      return std::ranges::count(part.second.tried.failures, failure.signature,
                                &report::Tried::Failure::signature) > 0;
    });
    text += fmt::format("\n{} of {} shards found a failure with the signature {}:\n", shards, search.shards,
                        quote(failure.signature));
    for (const std::string& line : failure.thresholds)
      text += "  " + report::wrapped(line, 4, columns_of(1)) + '\n';
    for (const std::string& line : failure.story) text += "  " + line + '\n';
    if (!failure.repeat.empty()) text += "to repeat: " + failure.repeat + '\n';
  }
  return text;
}

void search_on_slurm(report::Search& search, const std::vector<std::string>& words,
                     const std::vector<std::string>& inputs, const ShardOptions& options) {
  std::string program;
  for (const std::string& word : words) program += (program.empty() ? "" : " ") + shell_word(word);
  SearchTasks tasks(search);
  runner::run_on_slurm({.name = options.job_name({search.program, search.options, search.maker}),
                        .maker = search.maker,
                        .command = "try" + search.options,
                        .last_words = program,
                        .options = options.sbatch,
                        .inputs = inputs},
                       tasks, progress_line());
}

}  // namespace hearsay::cli
