#include "cli/shards/sweep_parts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstddef>
#include <filesystem>
#include <optional>
#include <set>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "cli/input/arguments.hpp"
#include "cli/output/program_version.hpp"
#include "cli/runs/stored.hpp"
#include "runner/local.hpp"
#include "runner/slurm.hpp"
#include "store/part.hpp"

namespace hearsay::cli {
namespace {

/// The part file of one shard, open for reading.
struct OpenPart {
  explicit OpenPart(std::string file)
      : path(std::move(file)), results(path, store::Store::WithoutLocks{}), plan(results.plan()) {
    const std::optional<store::PartMark> found = store::take_mark(plan);
    if (!found) throw InputError(path + ": is a store, but not a part; `sweep --shard` writes parts");
    mark = *found;
  }

  /// Throws `InputError` unless this part belongs to the sweep `whole`, and was written by the Hearsay
  /// release that `maker` identifies (see `maker_of`). `whose` names that sweep in the message.
  void must_belong_to(const store::SweepPlan& whole, const std::string& maker,
                      const std::string& whose) const {
    std::optional<std::string> why = store::difference(plan, whole);
    if (mark.maker != maker) why = fmt::format("it was made by {}, not by {}", mark.maker, maker);
    if (!why && plan.rows != whole.rows) why = "its grid has fewer rows, or another order";
    if (why) throw InputError(fmt::format("{} does not belong to {}: {}", path, whose, *why));
  }

  std::string path;
  store::Store results;
  store::SweepPlan plan;  ///< The plan of the whole sweep.
  store::PartMark mark;
};

/// Converts the command of a shard to the command that resumes the whole sweep in the store at `path`.
std::string command_of_whole(const std::string& of_part, const std::string& path) {
  const bool is_here = of_part.starts_with(to_this_directory());
  return of_part.substr(0, of_part.rfind(" --shard ")) + " --store " +
         shell_file(is_here ? path : std::filesystem::absolute(path).string());
}

class SweepTasks final : public runner::SlurmWork {
 public:
  SweepTasks(const SlurmSweep& sweep, const std::vector<Variant>& variants, store::Store& store,
             std::optional<std::uint32_t> tasks)
      : sweep_(sweep), variants_(variants), store_(store), tasks_(tasks) {}

 private:
  // The target duration of a task. Slurm starts only a few tasks per second, so short tasks are inefficient.
  static constexpr double kSecondsOfTask = 30;

  std::uint32_t count_shards() override {
    constexpr double kMaxUsualTasks = 1'000;  // Slurm's default limit on the size of a job array.
    const auto rows = static_cast<double>(variants_.size());
    if (tasks_) return std::min(*tasks_, static_cast<std::uint32_t>(variants_.size()));
    const double seconds =
        seconds_of_run() * store_.plan().repeat * (rows - static_cast<double>(store_.finished()));
    return static_cast<std::uint32_t>(
        std::clamp(std::floor(seconds / kSecondsOfTask), 1.0, std::min(rows, kMaxUsualTasks)));
  }

  /// Estimates the seconds per run, by timing one run of a few rows on this machine. If none finishes within
  /// five seconds, returns `kSecondsOfTask`.
  double seconds_of_run() const {
    const std::size_t samples = std::min<std::size_t>(5, variants_.size());
    runner::LocalRunner local(1);
    runner::TimeLimit limit(5 * kSecond);
    const auto begin = std::chrono::steady_clock::now();
    std::chrono::duration<double> took = {};
    std::size_t done = 0;
    for (; done < samples; ++done) {
      const runner::Runs run = local.run(
          {.scenario = variants_[(2 * done + 1) * variants_.size() / (2 * samples)].scenario}, limit);
      if (!run.outcome || run.outcome->interrupted) break;
      took = std::chrono::steady_clock::now() - begin;
    }
    return done == 0 ? kSecondsOfTask : took.count() / static_cast<double>(done);
  }

  /// Counts the rows of a shard that are in the store (`finished`), or that are missing from it.
  std::size_t count_rows(Shard shard, bool finished) const {
    std::size_t count = 0;
    for (std::size_t i = 0; shard.piece(i) < variants_.size(); ++i)
      if (store_.has(shard.piece(i)) == finished) ++count;
    return count;
  }

  bool is_done(Shard shard) override { return count_rows(shard, false) == 0; }

  void prepare(Shard shard, const std::string& path) override {
    if (count_rows(shard, true) == 0) return;
    store::PartFile part(path, store::with_mark(store_.plan(), {shard, sweep_.maker}));
    store::copy_rows(store_, part.store(), shard);
    part.save();
  }

  bool collect(Shard /*shard*/, const std::string& path) override {
    OpenPart part(path);
    part.must_belong_to(store_.plan(), sweep_.maker, "this sweep");
    refuse_build_of_task(part.plan.build.value_or(BuildFiles()));
    return store::copy_rows(part.results, store_) > 0;
  }

  BuildFiles build() override { return store_.plan().build.value_or(BuildFiles()); }

  const SlurmSweep& sweep_;
  const std::vector<Variant>& variants_;
  store::Store& store_;
  std::optional<std::uint32_t> tasks_;
};

}  // namespace

bool merge_sweep(const std::vector<std::string>& parts, const std::string& path, const Outputs& outputs) {
  const OpenPart first(parts.front());
  store::SweepPlan plan = first.plan;
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const OpenPart part(parts[i]);
    part.must_belong_to(plan, first.mark.maker, "the sweep of " + first.path);
    if (plan.build && part.plan.build) plan.build->insert_range(*part.plan.build);
  }
  if (status_of_file(path).st_size > 0) {
    store::Store before(path);
    if (const auto others = other_origins(before, first.plan.program); !others.empty())
      throw InputError(fmt::format("{} cannot take parts of {}. {} Use another --store.", path,
                                   first.plan.program, others.front()));
  }
  plan.command = command_of_whole(plan.command, path);
  store::Store whole(path, plan);
  std::size_t copied = 0;
  for (const std::string& file : parts) {
    OpenPart part(file);
    part.must_belong_to(plan, first.mark.maker,
                        // Check again, since a running shard may have replaced the file meanwhile.
                        "the sweep of " + first.path);
    copied += store::copy_rows(part.results, whole);
  }
  outputs.say_line(fmt::format("{} has {} of {} rows; {} of them are new", path, whole.finished(),
                               plan.rows.size(), copied));
  std::set<std::uint32_t> missing;
  for (std::size_t row = 0; row < plan.rows.size(); ++row)
    if (!whole.has(row)) missing.insert(Shard::of(row, first.mark.shard.count).number);
  if (!missing.empty())
    outputs.say_line(fmt::format("missing or unfinished: part{} {} of {}", missing.size() > 1 ? "s" : "",
                                 as_ranges({missing.begin(), missing.end()}), first.mark.shard.count));
  return missing.empty();
}

void sweep_on_slurm(const SlurmSweep& sweep, const std::vector<Variant>& variants, store::Store& store,
                    const ShardOptions& options, bool quiet) {
  SweepTasks tasks(sweep, variants, store, options.tasks);
  runner::run_on_slurm(
      {.name = options.job_name({sweep.command, sweep.path, sweep.maker, store.plan().scenario}),
       .maker = sweep.maker,
       .command = sweep.command,
       .options = options.sbatch,
       .inputs = files_needed_by(variants.front().scenario)},
      tasks, progress_line(quiet));
}

}  // namespace hearsay::cli
