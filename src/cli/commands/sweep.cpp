// `hearsay sweep`: a grid of settings, measured row by row into a store that outlives the program.

#include <fmt/format.h>

#include <algorithm>
#include <exception>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "cli/arguments.hpp"
#include "cli/commands/commands.hpp"
#include "cli/print.hpp"
#include "cli/rows.hpp"
#include "cli/shell_command.hpp"
#include "cli/stored.hpp"
#include "cli/variants.hpp"
#include "questions/changes.hpp"
#include "questions/earlier_presets.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "runner/progress.hpp"
#include "runner/rows.hpp"
#include "runner/worlds.hpp"
#include "scenario/reader.hpp"
#include "store/checksum.hpp"
#include "store/store.hpp"
#include "theory/commit_chance.hpp"

namespace hearsay::cli {
namespace {

struct SweepOptions : GridMeasuring {
  std::string path;
  std::string store;
  RowOptions rows;
};

/// The command that continues this sweep, from any folder.
std::string command_of(const SweepOptions& options) {
  return to_this_folder() + program_name() + " sweep " + shell_file(options.path) + options.rows.judging() +
         options.measuring() + " --store " + shell_file(options.store);
}

/// "python3.11", for example.
bool is_interpreter(std::string_view name) {
  constexpr std::string_view kNames[] = {"python", "node", "ruby", "perl", "java", "sh", "bash", "env"};
  name = name.substr(0, name.find_last_not_of("0123456789.") + 1);
  return std::ranges::find(kNames, name) != std::end(kNames);
}

/// A checksum of the program in [nodes], as a comment. A changed program gives other results, so it cannot
/// continue a sweep. The program is the first file that its command names, except an interpreter before
/// another file.
std::string checksum_of_programs(const std::vector<Variant>& rows) {
  std::set<std::string> files;
  for (const Variant& row : rows) {
    scenario::Scenario scenario = row.scenario;
    for (const std::string* command : scenario::commands_in(scenario)) {
      std::filesystem::path found;
      for (const std::filesystem::path& path : files_in(*command, scenario.programs.folder)) {
        found = path;
        if (!is_interpreter(path.filename().string())) break;  // others may be logs or data, which change
      }
      if (!found.empty()) files.insert(found);
    }
  }
  if (files.empty()) return "";
  store::Checksum checksum;
  for (const std::string& file : files) {
    std::ifstream stream(file, std::ios::binary);
    checksum(std::string(std::istreambuf_iterator<char>(stream), {}));
  }
  return fmt::format("# checksum of the program: {}\n", checksum.text());
}

/// A warning if the command of [nodes] names no file. Then nobody knows whether the program has changed.
std::string unknown_program(const std::vector<Variant>& rows, const SweepOptions& options) {
  const bool runs_programs = !rows.front().scenario.programs.command.empty();
  if (!runs_programs || !checksum_of_programs(rows).empty()) return "";
  return fmt::format("; if the program has changed since, remove {} and start again", options.store);
}

/// Whether a sweep marks its store with kMarkOfPresets. A store that began without the mark goes on without.
bool marks_presets(const SweepOptions& options, const std::vector<Variant>& rows) {
  if (std::ranges::none_of(rows, questions::uses_preset, &Variant::scenario)) return false;
  try {
    return !std::filesystem::exists(options.store) ||
           store::Store(options.store).plan().scenario.starts_with(kMarkOfPresets);
  } catch (const InputError&) {
    return true;  // the file is empty, or the sweep reports what is wrong with it
  }
}

store::Plan plan_of(const SweepOptions& options, const std::string& program,
                    const std::vector<Variant>& rows) {
  store::Plan plan{
      .program = program,
      .command = command_of(options),
      .file = options.path,
      .scenario = std::string(marks_presets(options, rows) ? kMarkOfPresets : "") +
                  checksum_of_programs(rows) +
                  scenario::text_in_force(options.path, runner::known(), options.overrides.settings()),
      .repeat = options.repeat.value_or(1),
      .rows = {}};
  std::set<Settings> seen;
  for (const Variant& row : rows) {
    plan.rows.push_back(row.settings);
    if (!seen.insert(plan.rows.back()).second)
      throw InputError(
          fmt::format("two rows have the same settings: {}", store::to_string(plan.rows.back())));
  }
  variants_of_text(plan.scenario, plan.file, {plan.rows.front()});  // the stored text must be readable
  return plan;
}

/// Shows how far a sweep has come.
class SweepWatch final : public runner::RowWatch {
 public:
  SweepWatch(runner::Listener& listener, std::size_t rows, std::size_t missing, std::uint32_t repeat)
      : line_(listener), rows_(rows), there_(rows - missing), runs_(static_cast<double>(missing) * repeat) {
    done(0, 0);
  }

 private:
  bool interrupted() override { return false; }
  void done(std::uint64_t runs, std::size_t rows) override {
    line_.say(fmt::format("{} of {} rows done", there_ + rows, rows_), static_cast<double>(runs) / runs_);
  }

  runner::ProgressLine line_;
  std::size_t rows_;
  std::size_t there_;  // finished before it began
  double runs_;        // to do
};

class Sweep {
 public:
  Sweep(const SweepOptions& options, const std::vector<Variant>& rows, store::Store& store,
        const std::string& program)
      : options_(options), rows_(rows), store_(store), program_(program) {}

  /// Measures what the store lacks. Returns the exit code.
  int fill() {
    for (std::size_t row = 0; row < rows_.size(); ++row)
      if (!store_.has(row)) missing_.push_back(row);
    if (missing_.empty()) return kPass;
    try {
      measure();
    } catch (...) {
      const Failure thrown = failure();
      complain(thrown.why + "\n");
      return thrown.exit_code;
    }
    return store_.finished() < rows_.size() ? kInterrupted : kPass;
  }

 private:
  void measure() {
    std::vector<const scenario::Scenario*> scenarios;
    scenarios.reserve(missing_.size());
    for (const std::size_t row : missing_) scenarios.push_back(&rows_[row].scenario);
    const std::uint32_t runs = store_.plan().repeat;
    runner::Listener& listener = progress_line(options_.quiet);
    SweepWatch watch(listener, rows_.size(), missing_.size(), runs);
    runner::LocalRunner(options_.jobs, listener)
        .run_grid(
            scenarios, runs,
            [this](std::size_t row, measure::Outcome outcome) { keep(missing_[row], std::move(outcome)); },
            watch);
  }

  void keep(std::size_t row, measure::Outcome outcome) {
    store_.keep(row, {std::move(outcome), theory::commit_chance(rows_[row].scenario), {program_}});
  }

  const SweepOptions& options_;
  const std::vector<Variant>& rows_;
  store::Store& store_;
  const std::string& program_;
  std::vector<std::size_t> missing_;
};

std::vector<Variant> read_rows(const SweepOptions& options) {
  const auto settings = options.grid.rows();
  std::vector<Variant> rows = variants({options.path}, options.overrides, settings);
  if (rows.size() != settings.size()) throw InputError(options.path + ": sweep takes one scenario");
  std::vector<std::string> files = rows.front().scenario.files;
  for (std::string& file : files_of_store(options.store)) files.push_back(std::move(file));
  options.rows.outputs.check(files);
  return rows;
}

std::string sweep_in_force(const store::Plan& plan, const std::vector<Variant>& rows,
                           const SweepOptions& options) {
  std::string line = headline(plan, rows);
  for (const std::string& setting : options.overrides.set) line += ", " + setting;
  return line;
}

/// Whether the store holds a sweep in the scenario's own world, and not in `sim`. The first release had that
/// default.
bool continues_in_own_world(const SweepOptions& options) {
  if (options.overrides.world_given || !std::filesystem::exists(options.store)) return false;
  Overrides own = options.overrides;
  own.world.reset();
  try {
    const std::string text = scenario::text_in_force(options.path, runner::known(), own.settings());
    return text != scenario::text_in_force(options.path, runner::known(), options.overrides.settings()) &&
           text == store::Store(options.store).plan().scenario;
  } catch (const InputError&) {
    return false;  // the sweep reports it
  }
}

bool has_rows_of_the_first_release(store::Store& store) {
  return std::ranges::any_of(
      store.origins(), [](const store::Origin& origin) { return origin.method == measure::Method::first; });
}

int sweep(const SweepOptions& options, const std::string& program) {
  std::vector<Variant> rows = read_rows(options);
  tell_old_keys(rows.front().scenario);
  const std::size_t reference = reference_of(rows, options.rows.reference);
  const store::Plan plan = plan_of(options, program, rows);
  if (options.dry_run) {
    options.rows.outputs.say_line(sweep_in_force(plan, rows, options));
    for (const Variant& row : rows) runner::check_that_it_fits(row.scenario, plan.repeat);
    return kPass;
  }
  runner::catch_interrupts();
  store::Store store(options.store, plan);
  for (Variant& row : rows) row.scenario.file = store.plan().file;
  options.rows.outputs.say_line(sweep_in_force(store.plan(), rows, options));
  if (store.finished() > 0)
    options.rows.outputs.say(fmt::format("{} of {} rows were measured before{}\n", store.finished(),
                                         rows.size(), unknown_program(rows, options)));
  for (const std::string& line : other_origins(store, program)) options.rows.outputs.say_line(line);
  if (const auto told = keep_presets_of(store.plan(), rows)) options.rows.outputs.say_line(*told);
  if (has_rows_of_the_first_release(store))
    for (Variant& row : rows) questions::set_retry_as_at_first(row.scenario);
  const int filled = Sweep(options, rows, store, program).fill();
  return worse(filled, show(store, rows, reference, options.rows));
}

}  // namespace

void add_sweep(CLI::App& app, int& exit_code, const std::string& program) {
  auto options = std::make_shared<SweepOptions>();
  CLI::App& command =
      *app.add_subcommand("sweep", "Measure many settings; after an interruption, continue where it stopped");
  command.add_option("scenario", options->path, "A scenario file")->type_name("FILE")->required();
  command
      .add_option("--store", options->store,
                  "The SQLite file for the results. If it exists, the sweep only measures the missing rows. "
                  "Default: the scenario's name with .db")
      ->type_name("FILE.db");
  options->add_measuring_to(command, "row");
  options->rows.add_to(command);
  command.callback([options, program, &exit_code] {
    if (options->store.empty())
      options->store = std::filesystem::path(options->path).filename().replace_extension(".db");
    if (continues_in_own_world(*options)) options->overrides.world.reset();
    exit_code = sweep(*options, program);
  });
}

}  // namespace hearsay::cli
