#include "cli/runs/stored.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <ranges>
#include <span>
#include <utility>

#include "base/shell.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/input/arguments.hpp"
#include "runner/parallel_for.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/old_formats.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::cli {

std::string to_this_directory() {
  std::error_code error;
  return "cd " + shell_word(std::filesystem::current_path(error).string()) + " && ";
}

std::vector<std::string> files_of_store(const std::string& path) {
  return {path, path + "-wal", path + "-shm"};
}

std::string headline(const store::SweepPlan& plan, const std::vector<Variant>& variants) {
  return fmt::format("{}: {} {}{}", plan.file, variants.size(), variants.size() == 1 ? "row" : "rows",
                     in_common(variants, plan.repeat));
}

std::vector<std::string> other_origins(store::Store& store, const std::string& program) {
  std::map<std::string, std::size_t> rows;
  for (const store::Origin& origin : store.origins())
    if (origin.program != program)
      ++rows[printable(origin.program) + (origin.method == metrics::kMethod ? "" : ", with other rules")];
  std::vector<std::string> lines;
  lines.reserve(rows.size());
  for (const auto& [other, count] : rows)
    lines.push_back(
        fmt::format("Another release, {}, measured {} of {} rows.", other, count, store.plan().rows.size()));
  return lines;
}

namespace {

std::string command_from_here(const store::SweepPlan& plan) {
  const std::string here = to_this_directory();
  return scenario::concealed_options(plan.command.substr(plan.command.starts_with(here) ? here.size() : 0));
}

/// Returns the command that runs one stored row from the working directory, with the sweep's --world and
/// --set. Empty if this release cannot parse the stored command.
std::string command_of_stored(const store::SweepPlan& plan, const Variant& variant) try {
  const std::string sweep = command_from_here(plan);
  const std::vector<SimpleCommand> commands = simple_commands_in(sweep);
  if (commands.empty()) return "";
  const std::vector<ShellWord>& words = commands.back().words;
  CLI::App reader;
  Overrides overrides;
  overrides.add_simulated_to(*reader.allow_extras());
  reader.parse(words | std::views::reverse | std::views::transform(&ShellWord::text) |
               std::ranges::to<std::vector>());
  return sweep.substr(0, words.front().begin) + command_of_row(variant, overrides);
} catch (const CLI::ParseError&) {
  return "";
}

/// Converts a stored result to a row of the report. It drops the line numbers of expectations, since they
/// refer to the text in the store, not to the user's file.
report::VariantResult row_of_stored(store::StoredRow measured, const store::SweepPlan& plan,
                                    const Variant& variant) {
  report::VariantResult row =
      row_of(variant, std::move(measured.outcome), measured.theory, command_from_here(plan));
  row.run = command_of_stored(plan, variant);
  row.method = measured.origin.method;
  row.has_signatures = measured.has_details;
  if (measured.has_details) row.result.scenario.caveats = std::move(measured.caveats);
  for (scenario::Expectation& expectation : row.result.scenario.expectations) expectation.where = {plan.file};
  return row;
}

/// Loads and evaluates the finished rows in parallel. Each thread loads a few rows at a time, since only one
/// thread can read from the store at any moment.
std::vector<report::VariantResult> rows_of_stored(store::Store& store, std::span<const std::size_t> finished,
                                                  const std::vector<Variant>& variants) {
  constexpr std::size_t kAtATime = 16;
  std::vector<report::VariantResult> loaded(finished.size());
  runner::parallel_for((finished.size() + kAtATime - 1) / kAtATime, 1, [&](std::size_t part) {
    const std::size_t first = part * kAtATime;
    const auto some = finished.subspan(first, std::min(kAtATime, finished.size() - first));
    std::vector<store::StoredRow> measured = store.load(some);
    for (std::size_t i = 0; i < some.size(); ++i)
      loaded[first + i] = row_of_stored(std::move(measured[i]), store.plan(), variants[some[i]]);
  });
  return loaded;
}

}  // namespace

int show(store::Store& store, const std::vector<Variant>& variants, std::size_t reference,
         const ComparisonOptions& options, const std::string& error) {
  report::ComparisonResult comparison;
  std::vector<std::size_t> finished;
  for (std::size_t row = 0; row < variants.size(); ++row) {
    if (store.has(row))
      finished.push_back(row);
    else
      comparison.missing.push_back({variants[row].scenario, command_from_here(store.plan()),
                                    comparison.missing.empty() ? error : "",
                                    report::name_of_row("", variants[row].settings)});
  }
  comparison.rows = rows_of_stored(store, finished, variants);
  const auto found = std::find(finished.begin(), finished.end(), reference);
  const auto reference_row = found == finished.end() ? std::nullopt : std::optional(found - finished.begin());
  const int exit_code = show_comparison(std::move(comparison), reference_row, options);
  if (finished.size() == variants.size()) return exit_code;
  options.outputs.say(fmt::format("{} of {} rows are finished; to continue: {}\n", finished.size(),
                                  variants.size(), command_from_here(store.plan())));
  return exit_code;
}

int show_store(const std::string& path, const ComparisonOptions& options) {
  store::Store store(path);
  std::vector<Variant> variants =
      variants_of_text(scenario::upgraded_text(store.plan().scenario, store.plan().file,
                                               with_row({}, store.plan().rows.at(0))),
                       store.plan().file, store.plan().rows);
  for (const Variant& variant : variants) scenario::register_secrets_of(variant.scenario);
  const std::size_t reference = reference_of(variants, options.reference);
  options.outputs.say_line(headline(store.plan(), variants));
  for (const std::string& line : other_origins(store, own_release())) options.outputs.say_line(line);
  return show(store, variants, reference, options);
}

}  // namespace hearsay::cli
