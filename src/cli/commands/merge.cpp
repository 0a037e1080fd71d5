// `hearsay merge`: joins the parts of a sweep, or of a search.

#include <fmt/format.h>

#include <sys/stat.h>
#include <algorithm>
#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "base/shown.hpp"
#include "cli/commands/commands.hpp"
#include "cli/output/annotate.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/print.hpp"
#include "cli/runs/rows.hpp"
#include "cli/runs/stored.hpp"
#include "cli/shards/search_parts.hpp"
#include "cli/shards/sweep_parts.hpp"
#include "results/report/search.hpp"

namespace hearsay::cli {
namespace {

struct MergeOptions {
  std::vector<std::string> parts;
  std::string store;
  std::string nights;
  RowOptions rows;
};

/// Throws InputError if a format was asked for that is not among these.
void allow_only(const Outputs& outputs, const std::vector<std::string_view>& allowed,
                std::string_view whose) {
  const auto& formats = report::comparison_formats();
  for (std::size_t format = 0; format < formats.size(); ++format)
    if (outputs.wants(format) && std::ranges::count(allowed, formats[format].name) == 0)
      throw InputError(fmt::format("--{} is not for {}, which has --{}", formats[format].name, whose,
                                   fmt::join(allowed, ", --")));
}

std::int64_t date_of(const std::string& path) {
  struct stat status = {};
  return stat(path.c_str(), &status) == 0 ? std::max<std::int64_t>(status.st_mtime, 0) : 0;
}

void tell_nights(const report::Nights& nights, const MergeOptions& options) {
  options.rows.outputs.say(fmt::format("{}: {} in {}\n{}", options.nights, shown_count(nights.runs(), "run"),
                                       shown_count(nights.all.size(), "night"),
                                       report::to_text(nights, columns_of(1))));
}

std::string page_of_nights(const report::Nights& nights, const std::string& path, const std::string& page) {
  report::PageLinks links = {page};
  for (const auto& [signature, about] : nights.signatures)
    if (!about.scenario.empty()) links.commands[signature] = command_to_run(scenario_in(path, signature));
  return report::to_html(nights, links);
}

int show_nights(const MergeOptions& options) {
  const Outputs& outputs = options.rows.outputs;
  allow_only(outputs, {"html"}, "a file of nights alone");
  const report::Nights nights = read_nights(options.nights);
  tell_nights(nights, options);
  return outputs.write(
      [&](std::size_t format) { return page_of_nights(nights, options.nights, outputs.file_of(format)); });
}

/// Joins the parts of each search. A store holds one search; without it, each further one is another night.
std::vector<std::pair<report::Search, std::int64_t>> searches_in(const MergeOptions& options) {
  std::vector<std::pair<report::Search, std::int64_t>> all;
  for (const std::string& part : options.parts) {
    report::Search search = read_search(part);
    if (all.empty() ||
        (options.store.empty() && (search.shards == 1 || !all.back().first.difference(search).empty())))
      all.emplace_back(std::move(search), 0);
    else
      take_parts(all.back().first, part);
    all.back().second = std::max(all.back().second, date_of(part));
  }
  return all;
}

/// The formats have the last search.
int merge_search(const MergeOptions& options) {
  const Outputs& outputs = options.rows.outputs;
  allow_only(outputs, {"json", "junit", "markdown", "html"}, "a search");
  std::vector<DatedSearch> merged;
  int exit_code = kPass;
  for (auto& [search, date] : searches_in(options)) {
    if (!options.store.empty()) {
      open_search(search, options.store);
      save_search(search, options.store);
    }
    const report::Tried& tried =
        merged.emplace_back(DatedSearch{merged_in(search, options.store), date}).tried;
    outputs.say(fmt::format("{}: a search in {}\n\n{}{}", search.program, shown_count(search.shards, "shard"),
                            text_of_search(search, tried, outputs.style()),
                            report::summary_of(tried, outputs.style())));
    exit_code = worse(exit_code, exit_code_of(tried.verdict));
  }
  const report::Nights nights =
      options.nights.empty() ? report::Nights() : add_nights(options.nights, merged);
  report::Tried& last = merged.back().tried;
  last.trends = nights.trends();
  if (!options.nights.empty()) {
    outputs.say("\n");
    tell_nights(nights, options);
  }
  const int written = outputs.write([&](std::size_t format) {
    const std::string_view name = report::comparison_formats()[format].name;
    if (name == "json") return report::to_json(last);
    if (name == "junit") return report::junit_xml({report::test_suite(last)});
    if (name == "markdown") return report::to_markdown(last);
    return options.nights.empty() ? page_of_search(last, outputs.file_of(format))
                                  : page_of_nights(nights, options.nights, outputs.file_of(format));
  });
  outputs.say(annotations_of({report::test_suite(last)}));
  return worse(exit_code, written);
}

int merge_parts(MergeOptions options, const std::string& program) {
  if (options.nights.empty() && (options.parts.empty() || options.store.empty()))
    throw InputError(fmt::format("merge needs {}, for example: hearsay merge my.*-of-4.db --store all.db",
                                 options.parts.empty() ? "the parts" : "--store FILE or --nights FILE"));
  if (!options.nights.empty() &&
      std::filesystem::weakly_canonical(options.nights) == std::filesystem::weakly_canonical(options.store))
    throw InputError("--store and --nights must name two files");
  std::vector<std::string> inputs =
      options.store.empty() ? std::vector<std::string>() : files_of_store(options.store);
  if (!options.nights.empty()) inputs.push_back(options.nights);
  inputs.insert(inputs.end(), options.parts.begin(), options.parts.end());
  options.rows.outputs.check(inputs);
  if (options.parts.empty()) return show_nights(options);
  if (looks_like_search(options.parts.front()) || !options.nights.empty()) return merge_search(options);
  std::erase_if(options.parts, [&](const std::string& part) {  // *.db names the store, too, the second time
    std::error_code error;
    return std::filesystem::equivalent(part, options.store, error);
  });
  if (options.parts.empty()) throw InputError("--store must name another file than the parts");
  const bool is_whole = merge_sweep(options.parts, options.store, options.rows.outputs);
  return worse(is_whole ? kPass : kInconclusive, show_store(options.store, options.rows, program));
}

}  // namespace

void add_merge(CLI::App& app, int& exit_code, const std::string& program) {
  auto options = std::make_shared<MergeOptions>();
  CLI::App& command =
      *app.add_subcommand("merge", "Join the parts of a sweep or a search, and remember nights");
  command
      .add_option("parts", options->parts,
                  "The parts of one sweep or of one search, or what try --json wrote")
      ->type_name("FILE");
  command
      .add_option("--store", options->store, "The file for all results. If it exists, it gets what it lacks")
      ->type_name("FILE");
  command
      .add_option("--nights", options->nights,
                  "Add the search to this file, and say of each signature whether it is new, seen again or "
                  "not seen. Without parts, only show the file")
      ->type_name("FILE");
  options->rows.add_to(command);
  command.footer(
      "If parts are missing, merge names them, and ends with exit code 2. If a part of a search has found a "
      "failure, the exit code is 1.");
  command.callback([options, program, &exit_code] { exit_code = merge_parts(*options, program); });
}

}  // namespace hearsay::cli
