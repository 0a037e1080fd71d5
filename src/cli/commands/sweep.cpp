// `hearsay sweep`: measures a grid of settings row by row. Each finished row goes to a store (an SQLite
// file), so that an interrupted sweep can be resumed.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "base/secret_mask.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/input/load.hpp"
#include "cli/input/notices.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/environment.hpp"
#include "cli/output/program_version.hpp"
#include "cli/print.hpp"
#include "cli/runs/rows.hpp"
#include "cli/runs/stored.hpp"
#include "cli/shards/shards.hpp"
#include "cli/shards/sweep_parts.hpp"
#include "compare/compared_runs.hpp"
#include "host/used_files.hpp"
#include "report/masking.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "runner/progress.hpp"
#include "runner/rows.hpp"
#include "runner/worlds.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/reader.hpp"
#include "sim/theory/commit_chance.hpp"
#include "store/details.hpp"
#include "store/part.hpp"
#include "store/store.hpp"

namespace hearsay::cli {
namespace {

struct SweepOptions : GridOptionsOfRuns {
  std::string path;
  std::string store;
  ComparisonOptions rows;
  ShardOptions shards;
};

std::string text_of_sweep(const std::string& path, const Overrides& overrides) {
  return scenario::effective_toml(path, known_with_servers(), overrides.settings(),
                                  scenario_text_for_name(path));
}

/// Returns the command that resumes this sweep from any directory.
std::string command_of(const SweepOptions& options) {
  return to_this_directory() + program_name() + " sweep " + shell_file(options.path) +
         options.rows.evaluation_options() + options.measuring() + options.shards.options() + " --store " +
         shell_file(options.store);
}

/// Returns a callback that rejects a store if the user's program has changed since its rows were measured.
/// The new rows would not be comparable with them.
store::BuildCheck check_of_build(const SweepOptions& options) {
  return [&options](const BuildFiles& build) {
    const MissingFile missing = options.shards.on_slurm ? MissingFile::is_fine : MissingFile::is_change;
    if (const std::optional<std::string> change = change_since(build, missing))
      throw InputError(
          fmt::format("{} is the store of another build: {} since its nodes used it; undo that, or use "
                      "another --store",
                      options.store, *change));
  };
}

store::SweepPlan plan_of(const SweepOptions& options, const std::vector<Variant>& variants) {
  store::SweepPlan plan{.program = own_release(),
                        .command = scenario::concealed_options(command_of(options)),
                        .file = options.path,
                        .scenario = text_of_sweep(options.path, options.overrides),
                        .repeat = options.repeat.value_or(1),
                        .rows = {}};
  std::set<Settings> seen;
  for (const Variant& variant : variants) {
    if (!variant.scenario.programs.command.empty()) plan.build.emplace();
    plan.rows.push_back(variant.settings);
    if (!seen.insert(plan.rows.back()).second)
      throw InputError(
          fmt::format("two rows have the same settings: {}", store::to_string(plan.rows.back())));
  }
  // Throws now if the stored text could not be loaded later.
  variants_of_text(plan.scenario, plan.file, {plan.rows.front()});
  return plan;
}

/// Reports the progress of a sweep.
class SweepWatch final : public runner::RowWatch {
 public:
  SweepWatch(runner::Listener& listener, std::size_t rows, std::size_t missing, std::uint32_t repeat)
      : rows_(rows),
        finished_before_(rows - missing),
        plan_(listener),
        progress_(plan_, 0, std::uint64_t{repeat} * missing, rows_done(0)) {}

 private:
  bool interrupted() override { return false; }
  void done(std::uint64_t runs, std::size_t rows) override {
    progress_.set_what(rows_done(rows));
    progress_.count(runs);
  }

  std::string rows_done(std::size_t rows) const {
    return fmt::format("{} of {} rows", finished_before_ + rows, rows_);
  }

  std::size_t rows_;
  std::size_t finished_before_;  // The number of rows that were finished before this command.
  runner::WorkPlan plan_;
  runner::Progress progress_;
};

/// Masks the secrets in a row. This must happen before the row is stored, since the store's checksum covers
/// the row's texts. The texts of findings and `ProgramResult::repeats` are masked directly. For all other
/// texts, the rest of the row is written as JSON, masked, and read back.
store::StoredRow masked_row(store::StoredRow row) {
  if (!row.outcome.programs || secret_mask().is_empty()) return row;
  metrics::ProgramResult& programs = *row.outcome.programs;
  for (metrics::Finding& finding : programs.findings) {
    finding.text = masked_report(finding.text);
    finding.kind.should = masked_report(finding.kind.should);
  }
  programs.repeats = masked_report(programs.repeats);
  const bool is_read = store::read_details(report::masked_file("json", store::write_details(row)), row);
  HEARSAY_CHECK(is_read, "a mask leaves the details of a row readable");
  return row;
}

using KeepRow = std::function<void(std::size_t row, const store::StoredRow& measured)>;

/// Measures the rows that are missing from the store. With --shard, measures only that shard's rows.
void measure_missing(const SweepOptions& options, const std::vector<Variant>& variants,
                     const store::Store& store, const KeepRow& keep) {
  std::size_t own = 0;
  std::vector<std::size_t> missing;
  std::vector<const scenario::Scenario*> scenarios;
  for (std::size_t row = 0; row < variants.size(); ++row) {
    if (!options.shards.shard.value_or(Shard{}).has(row)) continue;
    ++own;
    if (store.has(row)) continue;
    missing.push_back(row);
    scenarios.push_back(&variants[row].scenario);
  }
  if (missing.empty()) return;
  const std::uint32_t runs = store.plan().repeat;
  runner::Listener& listener = progress_line(options.quiet);
  SweepWatch watch(listener, own, missing.size(), runs);
  const auto keep_outcome = [&](std::size_t i, metrics::Outcome outcome) {
    keep(missing[i], masked_row({std::move(outcome),
                                 theory::commit_chance(*scenarios[i]),
                                 {own_release()},
                                 scenarios[i]->caveats}));
  };
  runner::LocalRunner(options.jobs, listener, host::refuse_changed_build)
      .run_grid(scenarios, runs, keep_outcome, watch);
}

/// Calls `fill`. If it throws, prints and returns the error instead of propagating it, so that the finished
/// rows can still be shown.
Failure call_reporting_error(const std::function<void()>& fill) {
  try {
    fill();
    return {kPass, ""};
  } catch (...) {
    Failure thrown = failure();
    print_error(thrown.why + "\n");
    return thrown;
  }
}

/// Measures the rows of one shard into a part file. Rows that finish after an interruption are discarded,
/// since Slurm's termination signal also reaches the user's programs.
int sweep_shard(const SweepOptions& options, const std::vector<Variant>& variants,
                const store::SweepPlan& plan) {
  const Shard shard = options.shards.shard.value();
  store::PartFile part(options.store, store::with_mark(plan, {shard, maker_of()}), check_of_build(options));
  options.rows.outputs.say_line(headline(plan, variants));
  const Failure filled = call_reporting_error([&] {
    measure_missing(options, variants, part.store(), [&](std::size_t row, const store::StoredRow& measured) {
      if (measured.outcome.programs && measured.outcome.lag && variants[row].scenario.programs.time != "real")
        throw CannotRun(
            "the program has no virtual time on this machine, so its results would not fit those of "
            "other shards; to measure all rows in real time, add --set nodes.time=real");
      if (!runner::interrupted()) part.keep(row, measured, host::build_so_far());
    });
  });
  part.save();
  std::size_t own = 0;
  std::size_t finished = 0;
  for (; shard.piece(own) < variants.size(); ++own)
    if (part.store().has(shard.piece(own))) ++finished;
  options.rows.outputs.say_line(
      fmt::format("part {}: {} of its {} rows are in {}", to_string(shard), finished, own, options.store));
  const int shown =
      options.rows.outputs.any() ? show(part.store(), variants, 0, options.rows, filled.why) : kPass;
  return worse(filled.exit_code == kPass && finished < own ? kInterrupted : filled.exit_code, shown);
}

Failure fill_store(const SweepOptions& options, const std::vector<Variant>& variants, store::Store& store) {
  if (store.finished() == variants.size()) return {kPass, ""};
  const Failure filled = call_reporting_error([&] {
    if (!options.shards.on_slurm)
      return measure_missing(options, variants, store,
                             [&](std::size_t row, const store::StoredRow& measured) {
                               store.keep(row, measured, host::build_so_far());
                             });
    sweep_on_slurm({"sweep " + shell_file(options.path) + options.measuring(), options.store, maker_of()},
                   variants, store, options.shards, options.quiet);
  });
  return filled.exit_code == kPass && store.finished() < variants.size() ? Failure{kInterrupted, ""} : filled;
}

std::vector<Variant> read_rows(const SweepOptions& options) {
  const auto settings = options.grid.rows();
  std::vector<Variant> rows = variants({options.path}, options.overrides, settings);
  if (rows.size() != settings.size()) throw InputError(options.path + ": sweep takes one scenario");
  std::vector<std::string> files = files_of_store(options.store);
  for (const std::string& file : files) host::leave_out_of_build(file);
  for (const Variant& row : rows) std::ranges::move(files_needed_by(row.scenario), std::back_inserter(files));
  options.rows.outputs.check(files);
  return rows;
}

std::string heading_of_sweep(const store::SweepPlan& plan, const std::vector<Variant>& variants,
                             const SweepOptions& options) {
  std::string line = headline(plan, variants);
  for (const std::string& setting : options.overrides.set)
    line += ", " + scenario::concealed_setting(setting);
  return line;
}

/// Throws `InputError` if the scenario text in the store differs from the requested one. They can differ if
/// one text refers to a secret by name where the other has a plain value. The store does not keep the secret,
/// so --gate, which turns the rows into a verdict, must not assume that the values are equal.
void refuse_other_setting(const store::SweepPlan& stored, const store::SweepPlan& asked,
                          const SweepOptions& options) {
  if (stored.scenario == asked.scenario) return;
  throw InputError(fmt::format(
      "{}: its rows may have had another value of {}, so --gate cannot judge them; use another --store",
      options.store, fmt::join(scenario::references_in(stored.scenario + asked.scenario), " or ")));
}

int sweep(const SweepOptions& options) {
  if (options.shards.shard && !options.rows.evaluation_options().empty())
    throw InputError("a shard has only some of the rows; give --gate and --reference to `hearsay merge`");
  host::watch_build();
  std::vector<Variant> variants = read_rows(options);
  for (const Variant& variant : variants) add_variables_to_build(variant.scenario);
  print_notices(variants.front().scenario);
  const std::size_t reference = reference_of(variants, options.rows.reference);
  const store::SweepPlan plan = plan_of(options, variants);
  if (options.dry_run) {
    options.rows.outputs.say_line(heading_of_sweep(plan, variants, options));
    for (const Variant& variant : variants) runner::check_that_it_fits(variant.scenario, plan.repeat);
    return kPass;
  }
  runner::catch_interrupts();
  if (options.shards.shard) return sweep_shard(options, variants, plan);
  store::Store store(options.store, plan, check_of_build(options));
  if (options.rows.gate && store.finished() > 0) refuse_other_setting(store.plan(), plan, options);
  for (Variant& variant : variants) variant.scenario.file = store.plan().file;
  options.rows.outputs.say_line(heading_of_sweep(store.plan(), variants, options));
  if (store.finished() > 0)
    options.rows.outputs.say(
        fmt::format("{} of {} rows were measured before\n", store.finished(), variants.size()));
  for (const std::string& name : scenario::references_in(store.plan().scenario + plan.scenario))
    if (store.finished() > 0)
      options.rows.outputs.say_line(
          fmt::format("warning: the store does not keep the secret {}, so those rows may have had another "
                      "value. If that matters, use another --store.",
                      name));
  for (const std::string& line : other_origins(store, own_release())) options.rows.outputs.say_line(line);
  if (options.shards.on_slurm && store.finished() < variants.size() &&
      !other_origins(store, own_release()).empty())
    throw InputError(options.store +
                     " is of another release; continue it without --on, or use another --store");
  if (options.rows.gate)
    for (Variant& variant : variants) compare::watch_traffic(variant.scenario);
  const Failure filled = fill_store(options, variants, store);
  return worse(filled.exit_code, show(store, variants, reference, options.rows, filled.why));
}

}  // namespace

void add_sweep(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<SweepOptions>();
  CLI::App& command =
      *app.add_subcommand("sweep", "Measure many settings; after an interruption, continue where it stopped");
  command.add_option("scenario", options->path, "A scenario file, or a known server")
      ->type_name("FILE")
      ->required();
  command
      .add_option("--store", options->store,
                  "The SQLite file for the results. If it exists, the sweep only measures the missing rows. "
                  "Default: the scenario's name with .db, or with .K-of-N.db for a shard")
      ->type_name("FILE.db");
  options->add_measuring_to(command);
  options->rows.add_to(command);
  options->shards.add_to(command, "as many as give each about 30 s of work, and at most 1,000");
  command.callback([options, &exit_code] {
    if (options->store.empty() && options->shards.shard)
      options->store = options->shards.part_file(std::filesystem::path(options->path).stem(), ".db");
    if (options->store.empty())
      options->store = std::filesystem::path(options->path).filename().replace_extension(".db");
    exit_code = sweep(*options);
  });
}

}  // namespace hearsay::cli
