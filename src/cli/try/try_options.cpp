#include "cli/try/try_options.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/input/unknown_word.hpp"
#include "cli/print.hpp"
#include "cli/try/described.hpp"
#include "report/table.hpp"

namespace hearsay::cli {
namespace {

/// Handles `try NEW --from OLD`, if OLD names a program or a description. This is the only exception to the
/// rule that all words after the program are passed to the program.
void take_old_release(TryOptions& options) {
  std::vector<std::string> words = options.command;
  if (words.size() == 2 && words[1].starts_with("--from="))
    words = {words[0], "--from", words[1].substr(words[1].find('=') + 1)};
  if (words.size() != 3 || words[1] != "--from" || !options.program.from.empty() ||
      !names_a_program(words[2]))
    return;
  options.program.from = words[2];
  options.command.resize(1);
}

/// Warns about options of `try` that come after the program, and are therefore passed to the program.
void warn_of_late_options(const TryOptions& options, const CLI::App& command) {
  const std::vector<std::string>& words = options.command;
  std::string late;
  std::string program = " " + shell_word(words[0]);
  for (std::size_t i = 1; i < words.size(); ++i) {
    const std::string name = words[i].substr(0, words[i].find('='));
    const CLI::Option* const option = name.starts_with("--") ? command.get_option_no_throw(name) : nullptr;
    const bool is_late = option != nullptr && option->count() == 0 && name != "--help";
    (is_late ? late : program) += " " + shell_word(words[i]);
    if (is_late && name == words[i] && option->get_expected_min() > 0 && i + 1 < words.size())
      late += " " + shell_word(words[++i]);
  }
  if (late.empty()) return;
  options.outputs.say(
      report::wrapped(
          fmt::format(
              "! Your program gets{}, as all words after its name. If that is meant for Hearsay, run:", late),
          2, columns_of(1)) +
      fmt::format("\n  {} try{}{}{}\n\n", program_name(), options_of(options), late, program));
}

}  // namespace

std::string tried_command(const std::vector<std::string>& words) {
  if (words.empty())
    throw InputError(fmt::format("which program? For example: {} try ./my-node", program_name()));
  if (words[0].starts_with('-'))
    throw InputError(fmt::format("try: there is no option {}; --help lists all options", quote(words[0])));
  return checked_command(joined_command(words));
}

std::string options_of(const TryOptions& options) {
  std::string only;
  for (const std::string& test : options.only) only += " --only " + shell_word(test);
  return options.program.options() + only + (options.program.crash ? " --crash" : "") +
         (options.seed == 1 ? "" : fmt::format(" --seed {}", options.seed)) +
         (options.time ? " --for " + format_duration(*options.time) : "") +
         (options.runs ? fmt::format(" --runs {}", *options.runs) : "") +
         (options.keeps_going ? " --keep-going" : "");
}

void complete_options(TryOptions& options, const CLI::App& command) {
  options.command = command.remaining();
  if (const std::optional<std::string> unknown = unknown_word(*command.get_parent()))
    throw InputError(*unknown);
  take_old_release(options);
  // The order of the --only options has no effect on the runs, so sort them. Otherwise shards that were given
  // them in different orders would count as different searches, and could not be merged.
  std::ranges::sort(options.only);
  const std::vector<std::filesystem::path> files = files_in(tried_command(options.command), "");
  if (!options.searches() && options.runs > 0U)
    throw InputError(fmt::format("--runs is for the generated runs, which --only leaves out; add --only {}",
                                 search::kSearch));
  if (!options.only.empty() && options.searches() && options.runs == 0U)
    throw InputError(
        fmt::format("--runs 0 leaves out the test {}, which --only asks for", quote(search::kSearch)));
  for (const std::string& test : options.only) options.program.crash |= test.starts_with("crash");
  const ShardOptions& shards = options.shards;
  if (!options.store.empty() && !shards.shard && !shards.on_slurm)
    throw InputError("--store needs --shard or --on; for the result of one machine, use --json");
  if (options.store.empty() && shards.shard) options.store = shards.part_file("try", ".json");
  options.keeps_failure = options.warning.empty() && (!shards.shard || command.count("--keep") > 0);
  if (!options.warning.empty() && command.count("--keep") == 0) options.outputs.keep_in("hearsay-warning");
  std::vector<std::string> inputs(files.begin(), files.end());
  if (!options.store.empty()) inputs.push_back(options.store);
  options.outputs.check(inputs);
  warn_of_late_options(options, command);
}

}  // namespace hearsay::cli
