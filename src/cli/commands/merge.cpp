// `hearsay merge`: joins the part files that the shards of a sweep or a search have written. With --nights,
// it also adds the search to a history file, in which each search is one "night".

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/formatting.hpp"
#include "cli/commands/commands.hpp"
#include "cli/output/annotate.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/output/protected_files.hpp"
#include "cli/print.hpp"
#include "cli/runs/rows.hpp"
#include "cli/runs/stored.hpp"
#include "cli/shards/search_parts.hpp"
#include "cli/shards/sweep_parts.hpp"
#include "report/search/result.hpp"

namespace hearsay::cli {
namespace {

struct MergeOptions {
  std::vector<std::string> parts;
  std::string store;
  std::string nights;
  std::string label;
  ComparisonOptions rows;
};

/// Throws `InputError` if the user requested a format that is not in `allowed`. `whose` names the input in
/// the message.
void allow_only(const Outputs& outputs, const std::vector<std::string_view>& allowed,
                std::string_view whose) {
  const auto& formats = report::comparison_formats();
  for (std::size_t format = 0; format < formats.size(); ++format)
    if (outputs.wants(format) && !std::ranges::contains(allowed, formats[format].name))
      throw InputError(fmt::format("--{} is not for {}, which has --{}", formats[format].name, whose,
                                   fmt::join(allowed, ", --")));
}

/// Returns the history of each program in `nights`, the content of the history file at `path`. A history says
/// which findings each search had. Each finding with a saved scenario gets a command that replays it from
/// that file.
std::vector<record::NightHistory> histories_in(const record::Nights& nights, const std::string& path) {
  std::vector<record::NightHistory> histories = record::histories_of(nights);
  for (record::NightHistory& history : histories)
    for (record::Trend& trend : history.trends) {
      trend.reproducer.repeat =
          trend.reproducer.scenario.empty() ? "" : command_to_run(scenario_in(path, trend.key));
      if (trend.may_be_hidden && !trend.reproducer.repeat.empty())
        trend.text += ". To replay it: " + trend.reproducer.repeat;
    }
  return histories;
}

/// Replaces the replay command of each scenario in `search` with the one from `histories`. The search's own
/// command names a directory or a part file that may not exist on this machine.
void take_commands(record::SearchRecord& search, const std::vector<record::NightHistory>& histories) {
  for (const record::NightHistory& history : histories)
    for (const record::Trend& trend : history.trends) {
      const record::Reproducer& saved = trend.reproducer;
      const auto own = search.examples.find({trend.category, saved.signature});
      if (own != search.examples.end() && !saved.scenario.empty() && own->second.scenario == saved.scenario)
        own->second.repeat = saved.repeat;
    }
}

void print_nights(const record::Nights& nights, const std::vector<record::NightHistory>& histories,
                  const MergeOptions& options) {
  std::uint64_t runs = 0;
  for (const record::NightHistory& history : histories) runs += history.runs;
  const std::string& label = nights.all.back().label;
  options.rows.outputs.say(
      fmt::format("{}: {} in {}{}\n{}", options.nights, format_count(runs, "run"),
                  format_count(nights.all.size(), "night"),
                  label.empty() ? "" : ", the last one with the label " + quoted_output(label),
                  report::to_text(histories, columns_of(1))));
}

int show_nights(const MergeOptions& options) {
  const Outputs& outputs = options.rows.outputs;
  allow_only(outputs, {"html"}, "a file of nights alone");
  const record::Nights nights = read_nights(options.nights);
  const std::vector<record::NightHistory> histories = histories_in(nights, options.nights);
  print_nights(nights, histories, options);
  return outputs.write(
      [&](std::size_t format) { return report::to_html(nights, histories, outputs.file_of(format)); });
}

/// Reads the part files, and joins those of the same search. With --store, all parts must belong to one
/// search, which is saved there. Without it, each further search becomes another night.
std::vector<record::Night> searches_in(const MergeOptions& options) {
  record::Nights given;
  for (const std::string& part : options.parts) {
    if (options.store.empty() || given.all.empty())
      given.add({read_search(part), std::max<time_t>(status_of_file(part).st_mtime, 0), options.label});
    else
      take_parts(given.all.front().record, part);
  }
  if (options.store.empty()) return given.all;
  record::SearchRecord& search = given.all.front().record;
  open_search(search, options.store);
  search = with_names_in(options.store, save_search(search, options.store));
  return given.all;
}

/// Merges and prints the searches, and updates the history file. If there are several searches, the output
/// files describe the last one.
int merge_search(const MergeOptions& options) {
  const Outputs& outputs = options.rows.outputs;
  allow_only(outputs, {"json", "junit", "markdown", "html"}, "a search");
  std::vector<record::Night> searches = searches_in(options);
  const record::Nights nights =
      options.nights.empty() ? record::Nights() : add_nights(options.nights, searches);
  const std::vector<record::NightHistory> histories = histories_in(nights, options.nights);
  int exit_code = kPass;
  report::SearchResult last;
  report::Conclusion conclusion;
  for (record::Night& search : searches) {
    take_commands(search.record, histories);
    last = {record::summarize(search.record), search.record};
    conclusion = report::conclude(last.summary);
    const record::SearchIdentity& identity = search.record.identity;
    outputs.say(fmt::format(
        "{}: a search in {}\n\n{}{}", identity.program, format_count(identity.shards, "shard"),
        text_of_search(search.record, outputs.style()), report::summary_of(last.summary, outputs.style())));
    exit_code = worse(exit_code, exit_code_of(conclusion));
  }
  for (const record::NightHistory& history : histories)
    if (history.name == record::history_of(last.summary.identity.program)) last.trends = history.trends;
  if (!options.nights.empty()) {
    outputs.say("\n");
    print_nights(nights, histories, options);
  }
  const int written = outputs.write([&](std::size_t format) {
    return report::comparison_formats()[format].name == "html" && !options.nights.empty()
               ? report::to_html(nights, histories, outputs.file_of(format))
               : outputs.text_of(format, report::search_formats(), last, conclusion);
  });
  outputs.say(annotations_of(last, conclusion));
  return worse(exit_code, written);
}

int merge_parts(MergeOptions options) {
  if (options.nights.empty() && (options.parts.empty() || options.store.empty()))
    throw InputError(fmt::format("merge needs {}, for example: hearsay merge my.*-of-4.db --store all.db",
                                 options.parts.empty() ? "the parts" : "--store FILE or --nights FILE"));
  if (!options.nights.empty() &&
      std::filesystem::weakly_canonical(options.nights) == std::filesystem::weakly_canonical(options.store))
    throw InputError("--store and --nights must name two files");
  if (!options.label.empty() && (options.nights.empty() || options.parts.empty()))
    throw InputError("--label names the night of a search, so it needs its parts and --nights FILE");
  std::vector<std::string> inputs =
      options.store.empty() ? std::vector<std::string>() : files_of_store(options.store);
  if (!options.nights.empty()) inputs.push_back(options.nights);
  inputs.append_range(options.parts);
  options.rows.outputs.check(inputs);
  if (options.parts.empty()) return show_nights(options);
  if (looks_like_search(options.parts.front()) || !options.nights.empty()) return merge_search(options);
  // When the command is repeated, a glob such as *.db also matches the store.
  std::erase_if(options.parts, [&](const std::string& part) {
    std::error_code error;
    return std::filesystem::equivalent(part, options.store, error);
  });
  if (options.parts.empty()) throw InputError("--store must name another file than the parts");
  const bool is_complete = merge_sweep(options.parts, options.store, options.rows.outputs);
  return worse(is_complete ? kPass : kInconclusive, show_store(options.store, options.rows));
}

}  // namespace

void add_merge(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<MergeOptions>();
  CLI::App& command = *app.add_subcommand(
      "merge", "Merge the parts of a sweep or a search, and keep a history of nightly searches");
  command
      .add_option("parts", options->parts,
                  "The parts of one sweep or of one search, or what try --json wrote")
      ->type_name("FILE");
  command
      .add_option("--store", options->store,
                  "The file for all results. If it exists, the missing results are added")
      ->type_name("FILE");
  command
      .add_option("--nights", options->nights,
                  "Add the search to this file, and say of each signature whether it is new, seen again or "
                  "not seen. Without parts, only show the file")
      ->type_name("FILE");
  command.add_option("--label", options->label, "Your own name for this night, such as a commit")
      ->type_name("TEXT")
      ->check([](const std::string& label) {
        constexpr std::size_t kMaxBytes = 200;
        return label.size() <= kMaxBytes ? "" : fmt::format("takes at most {} bytes", kMaxBytes);
      });
  options->rows.add_to(command);
  command.footer(
      "If parts are missing, merge names them, and ends with exit code 2. If a part of a search has found a "
      "failure, the exit code is 1.");
  command.callback([options, &exit_code] { exit_code = merge_parts(*options); });
}

}  // namespace hearsay::cli
