#include "cli/search_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "cli/print.hpp"
#include "report/table.hpp"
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

}  // namespace

bool looks_like_search(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error) && std::ifstream(path).peek() == '{';
}

report::Search read_search(const std::string& path) {
  constexpr std::uintmax_t kMostMebibytes = 256;
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  if (error) throw InputError(fmt::format("{}: cannot be read: {}", path, error.message()));
  if (!looks_like_search(path)) throw InputError(path + ": is not a part of a search");
  if (size > kMostMebibytes << 20)
    throw InputError(fmt::format("{}: a part of a search has at most {} MiB", path, kMostMebibytes));
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return report::parse_search(text.str(), path);
}

bool take_parts(report::Search& search, const std::string& path) {
  const report::Search other = read_search(path);
  if (const std::string why = search.difference(other); !why.empty())
    throw InputError(fmt::format("{} belongs to another search: {}", path, why));
  return search.take(other);
}

void open_search(report::Search& search, const std::string& path) {
  if (!holds_nothing(path)) take_parts(search, path);
  if (const std::string why = why_not_replaceable(path); !why.empty())
    throw InputError(fmt::format("{}: cannot be written: {}", path, why));
}

void save_search(report::Search& search, const std::string& path) {
  if (!holds_nothing(path)) take_parts(search, path);
  if (const std::string why = replace_file(path, report::to_json(search)); !why.empty())
    throw CannotRun(fmt::format("{}: cannot be written: {}", path, why));
}

std::string text_of_row(const report::Tried::Row& row) {
  constexpr std::array kSigns = {"✓", "✗", "–", "!"};
  return fmt::format("  {}  {:<17}{}\n", kSigns.at(static_cast<std::size_t>(row.end)), row.name,
                     report::wrapped(row.text, 22, columns_of(1)));
}

std::string text_of_search(const report::Search& search) {
  const report::Tried all = search.merged();
  std::string text;
  for (const report::Tried::Row& row : all.rows) text += text_of_row(row);
  if (all.first_new() == nullptr)
    return text + fmt::format("\nNo failure was found in {} runs{}.\n", all.runs,
                              all.verdict == verdict::Verdict::pass ? "" : ", but not all was tested");
  for (const report::Tried::Failure& failure : all.failures) {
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
                     const ShardOptions& options) {
  std::string program;
  for (const std::string& word : words) program += (program.empty() ? "" : " ") + shell_word(word);
  SearchTasks tasks(search);
  runner::run_on_slurm({.name = options.job_name({search.program, search.options, search.maker}),
                        .maker = search.maker,
                        .command = "try" + search.options,
                        .last_words = program,
                        .options = options.sbatch,
                        .inputs = {program_file(search.program, "")}},
                       tasks, progress_line());
}

}  // namespace hearsay::cli
