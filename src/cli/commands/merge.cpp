// `hearsay merge`: joins the parts of a sweep, or of a search.

#include <fmt/format.h>

#include <cstddef>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "cli/commands/commands.hpp"
#include "cli/output/annotate.hpp"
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
  RowOptions rows;
};

/// Empty if a search does not have this format.
std::string in_format_of_search(const report::Tried& tried, std::string_view format) {
  if (format == "json") return report::to_json(tried);
  if (format == "junit") return report::junit_xml({report::test_suite(tried)});
  return format == "markdown" ? report::to_markdown(tried) : "";
}

int merge_search(const MergeOptions& options) {
  const Outputs& outputs = options.rows.outputs;
  const auto& formats = report::comparison_formats();
  for (std::size_t format = 0; format < formats.size(); ++format)
    if (outputs.wants(format) && in_format_of_search({}, formats[format].name).empty())
      throw InputError(fmt::format("--{} is for sweeps; a search has --json, --junit and --markdown",
                                   formats[format].name));
  report::Search search = read_search(options.parts.front());
  for (const std::string& part : options.parts) take_parts(search, part);
  open_search(search, options.store);
  save_search(search, options.store);
  const report::Tried tried = merged_in(search, options.store);
  outputs.say(fmt::format("{}: a search in {} shards\n\n{}{}", search.program, search.shards,
                          text_of_search(search, tried), report::summary_of(tried, columns_of(1))));

  const int written =
      outputs.write([&](std::size_t format) { return in_format_of_search(tried, formats[format].name); });
  outputs.say(annotations_of({report::test_suite(tried)}));
  return worse(tried.verdict == verdict::Verdict::pass   ? kPass
               : tried.verdict == verdict::Verdict::fail ? kFailed
                                                         : kInconclusive,
               written);
}

int merge_parts(MergeOptions options, const std::string& program) {
  std::vector<std::string> inputs = files_of_store(options.store);
  inputs.insert(inputs.end(), options.parts.begin(), options.parts.end());
  options.rows.outputs.check(inputs);
  if (looks_like_search(options.parts.front())) return merge_search(options);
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
  CLI::App& command = *app.add_subcommand("merge", "Join the parts that sweep --shard or try --shard wrote");
  command.add_option("parts", options->parts, "The parts of one sweep, or of one search")
      ->type_name("FILE")
      ->required();
  command
      .add_option("--store", options->store, "The file for all results. If it exists, it gets what it lacks")
      ->type_name("FILE")
      ->required();
  options->rows.add_to(command);
  command.footer(
      "If parts are missing, merge names them, and ends with exit code 2. If a part of a search has found a "
      "failure, the exit code is 1.");
  command.callback([options, program, &exit_code] { exit_code = merge_parts(*options, program); });
}

}  // namespace hearsay::cli
