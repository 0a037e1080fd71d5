#include "cli/shards/search_parts.hpp"

#include <fmt/format.h>

#include <xxhash.h>
#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <map>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/errors.hpp"
#include "base/read_file.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/output/protected_files.hpp"
#include "cli/print.hpp"
#include "report/masking.hpp"
#include "report/search/result.hpp"
#include "runner/slurm.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/old_formats.hpp"
#include "store/record/files.hpp"

namespace hearsay::cli {
namespace {

class SearchTasks final : public runner::SlurmWork {
 public:
  explicit SearchTasks(record::SearchRecord& search) : search_(search) {}

 private:
  std::uint32_t count_shards() override { return search_.identity.shards; }
  bool is_done(Shard shard) override { return search_.has_finished(shard.number); }

  bool collect(Shard shard, const std::string& file) override {
    const auto progress = [&] {
      const record::ShardRecord part =
          search_.parts.contains(shard.number) ? search_.parts.at(shard.number) : record::ShardRecord();
      return std::tuple(part.is_finished, part.rounds, part.found.size());
    };
    const auto before = progress();
    refuse_build_of_task(read_search(file).identity.build);
    take_parts(search_, file);
    return progress() != before;
  }

  BuildFiles build() override { return search_.identity.build; }

  record::SearchRecord& search_;
};

/// Whether the file is missing or empty.
bool holds_nothing(const std::string& path) {
  std::error_code error;
  return !std::filesystem::exists(path, error) || std::filesystem::file_size(path, error) == 0;
}

/// Reads a file. Throws `InputError` if it is too large, or does not start like a JSON object. `what` names
/// the expected kind of file in the message.
std::string text_of_json(const std::string& path, std::string_view what) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) throw InputError(fmt::format("{}: cannot be read: {}", path, error.message()));
  if (!looks_like_search(path))
    throw InputError(fmt::format(
        "{}: is not {}, or is damaged: it does not begin with {{, as JSON in UTF-8 does", path, what));
  if (size > kMaxBytesOfSearch)
    throw InputError(fmt::format("{}: {} has at most {} MiB", path, what, kMaxBytesOfSearch >> 20));
  return read_file(path);
}

void write_json(const std::string& path, const std::string& json) {
  if (json.size() > kMaxBytesOfSearch)
    throw CannotRun(fmt::format("{}: cannot be written: it would have more than {} MiB; name another file",
                                path, kMaxBytesOfSearch >> 20));
  if (const auto written = replace_file(path, report::masked_file("json", json)); !written)
    throw CannotRun(fmt::format("{}: cannot be written: {}", path, written.error()));
}

/// Replaces each secret that was given with --set by a reference that only names it, in the search's options,
/// scenarios and commands. Files from earlier releases contain those secrets in plain text.
record::SearchRecord with_references(record::SearchRecord search) {
  for (auto& [bug, example] : search.examples) {
    example.scenario = scenario::concealed_scenario(example.scenario, search.identity.options);
    example.repeat = scenario::concealed_options(example.repeat);
  }
  search.identity.options = scenario::concealed_options(search.identity.options);
  return search;
}

record::SearchRecord search_as_saved(const std::string& path) {
  return record::parse_record(text_of_json(path, "a part of a search"), path);
}

record::Nights nights_as_saved(const std::string& path) {
  return record::parse_nights(text_of_json(path, "a file of nights"), path);
}

/// Returns the saved scenarios in the file of a search or in a history file, by the key that `scenario_in`
/// takes.
std::map<std::string, record::Reproducer> examples_in(const std::string& path) {
  std::map<std::string, record::Reproducer> all;
  if (protected_file_kind(path) == kFileOfNights) {
    for (const record::NightHistory& history : record::histories_of(nights_as_saved(path)))
      for (const record::Trend& trend : history.trends) all.emplace(trend.key, trend.reproducer);
  } else {
    for (const auto& [bug, example] : search_as_saved(path).examples) all.emplace(bug.name, example);
  }
  std::erase_if(all, [](const auto& each) { return each.second.scenario.empty(); });
  return all;
}

}  // namespace

record::SearchRecord read_search(const std::string& path) { return with_references(search_as_saved(path)); }

record::Nights read_nights(const std::string& path) {
  record::Nights nights = nights_as_saved(path);
  for (record::Night& night : nights.all) night.record = with_references(std::move(night.record));
  return nights;
}

record::Nights add_nights(const std::string& path, std::vector<record::Night>& searches) {
  const DirectoryLock lock(path);
  record::Nights nights = holds_nothing(path) ? record::Nights() : read_nights(path);
  for (record::Night& search : searches) {
    const std::size_t index = nights.add(search);
    if (index + 1 < nights.all.size())
      print_notice(fmt::format("{} has this search already, as night {}\n", path, index + 1));
    search = nights.all[index];
  }
  nights.forget_details();
  write_json(path, record::to_json(nights));
  return nights;
}

void take_parts(record::SearchRecord& search, const std::string& path, std::string_view advice) {
  const record::SearchRecord other = read_search(path);
  if (const std::optional<std::string> why = search.identity.difference(other.identity))
    throw InputError(fmt::format("{} belongs to another search: {}{}", path, *why, advice));
  record::join(search, other);
}

void open_search(record::SearchRecord& search, const std::string& path) {
  if (!holds_nothing(path)) take_parts(search, path, "; delete it, or name another file with --store");
  if (const std::optional<std::string> why = why_not_replaceable(path))
    throw InputError(fmt::format("{}: cannot be written: {}", path, *why));
}

record::SearchRecord save_search(record::SearchRecord search, const std::string& path) {
  const DirectoryLock lock(path);
  if (!holds_nothing(path)) take_parts(search, path);
  write_json(path, record::to_json(search));
  return search;
}

std::string scenario_in(const std::string& path, std::string_view signature) {
  return fmt::format("{}#{:08x}", path, XXH32(signature.data(), signature.size(), 0));
}

std::optional<std::string> read_scenario_in_search(const std::string& name) {
  const std::string path = name.substr(0, name.rfind('#'));
  if (path == name || !looks_like_search(path)) return {};
  std::string names;
  for (const auto& [key, example] : examples_in(path)) {
    if (scenario_in(path, key) == name) return scenario::upgraded_text(example.scenario, name);
    names += fmt::format("\n  {}  {}", scenario_in(path, key), example.signature);
  }
  throw InputError(fmt::format("{}: this search has no such failure; it has{}", name,
                               names.empty() ? " none" : ":" + names));
}

record::SearchRecord with_names_in(const std::string& path, record::SearchRecord search) {
  for (auto& [bug, example] : search.examples)
    if (!example.scenario.empty()) example.repeat = command_to_run(scenario_in(path, bug.name));
  return search;
}

std::string text_of_search(const record::SearchRecord& search, const report::TextStyle& style) {
  const record::Summary summary = record::summarize(search);
  std::string text = report::text_of_lines(summary.lines, style);
  for (const record::Bug& bug : summary.bugs) {
    if (!bug.is_distinct()) continue;
    const record::Reproducer& failure = bug.reproducer;
    const auto shards = std::ranges::count_if(
        search.parts, [&](const auto& part) { return part.second.found.contains(failure.signature); });
    text += fmt::format("\n{} of {} shards found a failure with the signature {}.\n", shards,
                        search.identity.shards, quote(failure.signature));
    text += report::text_of_failure(failure, style);
  }
  return text;
}

void search_on_slurm(record::SearchRecord& search, const std::string& try_options,
                     const std::vector<std::string>& words, const std::vector<std::string>& inputs,
                     const ShardOptions& options) {
  std::string program;
  for (const std::string& word : words) program += (program.empty() ? "" : " ") + shell_word(word);
  SearchTasks tasks(search);
  const record::SearchIdentity identity = search.identity;
  runner::run_on_slurm({.name = options.job_name({identity.program, identity.options, identity.maker}),
                        .maker = identity.maker,
                        .command = "try" + try_options,
                        .trailing_arguments = program,
                        .options = options.sbatch,
                        .inputs = inputs},
                       tasks, progress_line());
}

}  // namespace hearsay::cli
