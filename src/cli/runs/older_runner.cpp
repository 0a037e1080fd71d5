#include "cli/runs/older_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <tuple>
#include <utility>

#include "base/digest.hpp"
#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/secret_mask.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/kinds.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/older_checkout.hpp"
#include "cli/output/environment.hpp"
#include "cli/print.hpp"
#include "cli/runs/hang_runner.hpp"
#include "host/cache_directory.hpp"
#include "host/used_files.hpp"
#include "regression/samples.hpp"
#include "scenario/groups.hpp"
#include "scenario/placeholders.hpp"
#include "scenario/written.hpp"
#include "store/details.hpp"
#include "store/store.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t kMaxBytesOfRunCache = std::uintmax_t{256} << 20;

fs::path file_of_runs(const std::string& key) { return host::cache_directory("runs") / (key + ".db"); }

/// Returns the cache key of a scenario. It identifies this Hearsay, since any change may alter the run of a
/// seed, or how it is measured. The executable does not suffice: in the release archive, it is the dynamic
/// loader.
std::string key_of_runs(scenario::Scenario scenario) {
  static const std::string own_program = own_release() + content_hash("/proc/self/exe");
  const std::string toml = scenario::to_toml(*scenario.written);
  std::string text = fmt::format("{}\n{}\n{}\n{}", own_program, scenario::value_of_here(scenario.programs),
                                 toml, digest_of_environment(toml));
  for (const std::string* command : scenario::commands_in(scenario)) text += '\n' + *command;
  return hash_of_text(text);
}

/// Whether a run may be cached. It may not if the machine can have affected it: it used real time, has a
/// hang, or has met a limit of the machine. Nor may it if it used an external checker or shared files, which
/// Hearsay cannot track, or if its result contains a secret.
bool may_keep_run(const scenario::Scenario& scenario, const runner::Runs& run) {
  const metrics::Outcome& outcome = run.outcome.value();
  const auto is_of_machine = [](const metrics::Finding& each) {
    return each.kind.name == checks::kOfMachine.name;
  };
  if (!outcome.outline || !hangs_in(run).empty() ||
      std::ranges::any_of(outcome.programs.value().findings, is_of_machine) ||
      scenario.programs.checks.has("check") || !scenario.programs.shared.empty())
    return false;
  if (secret_mask().is_empty()) return true;
  std::string texts = store::write_details({outcome}) + outcome.programs.value().repeats;
  for (const metrics::Finding& finding : outcome.programs->findings)
    texts += '\n' + finding.text + '\n' + finding.kind.should;
  return !masked_report(texts).contains(SecretMask::kStars);
}

bool is_complete(const runner::Runs& run) { return run.outcome && !run.outcome->interrupted; }

/// A store has no column for the outline of a run, so the cache keeps it as a setting of the row.
std::string text_of(const metrics::MessageOutline& outline) {
  return nlohmann::json(std::tie(outline.shape.low, outline.shape.high, outline.messages)).dump();
}

metrics::MessageOutline outline_in(const std::string& text) {
  const nlohmann::json parts = nlohmann::json::parse(text);
  return {{parts.at(0), parts.at(1)}, parts.at(2)};
}

bool have_same_result(const scenario::Scenario& scenario, const metrics::Outcome& one,
                      const metrics::Outcome& other) {
  const auto measured = [&scenario](const metrics::Outcome& run) {
    const regression::Samples samples = regression::samples_of(scenario, run);
    return std::tuple(samples.named, samples.findings, samples.slowest);
  };
  return one.outline && one.outline->matches(other.outline.value()) && measured(one) == measured(other);
}

void remove_oldest_runs(const fs::path& directory) {
  std::vector<fs::directory_entry> files(fs::directory_iterator(directory), {});
  std::ranges::sort(files, std::greater(),
                    [](const fs::directory_entry& each) { return each.last_write_time(); });
  std::uintmax_t bytes = 0;
  for (const fs::directory_entry& each : files)
    if (bytes += each.is_regular_file() ? each.file_size() : 0; bytes > kMaxBytesOfRunCache) fs::remove(each);
}

}  // namespace

const std::string& OlderRunner::hash_of(const std::string& name) {
  if (!hashes_.contains(name)) hashes_[name] = hash_in_build(name);
  return hashes_.at(name);
}

OlderRunner::CachedRuns OlderRunner::read(const std::string& key) try {
  if (is_cache_wrong_) fs::remove(file_of_runs(key));
  store::Store store(file_of_runs(key), store::Store::WithoutLocks{});
  CachedRuns runs = {.found = store.plan().build.value()};
  for (const auto& [name, hash] : runs.found)
    if (hash_of(name) != hash) return {};
  if (store.plan().scenario != key || store.finished() != store.plan().rows.size()) return {};
  std::vector<store::StoredRow> rows =
      store.load(std::views::iota(0UZ, store.finished()) | std::ranges::to<std::vector>());
  for (auto [row, settings] : std::views::zip(rows, store.plan().rows)) {
    row.outcome.outline = outline_in(settings.at(1).value);
    runs.by_seed.emplace(row.outcome.seed, std::move(row.outcome));
  }
  return runs;
} catch (const std::exception&) {
  return {};
}

OlderRunner::CachedRuns& OlderRunner::runs_of(const scenario::Scenario& scenario) {
  const std::string key = key_of_runs(scenario);
  if (!all_.contains(key)) all_[key] = read(key);
  return all_.at(key);
}

/// Repeats a cached run. If the result differs, the nodes depend on something that the cache does not track.
/// That may hold for all scenarios, so this command then replaces each store that it would have used.
void OlderRunner::verify(const scenario::Scenario& scenario) {
  runner::RunWatcher unwatched;
  const runner::Runs again = next_.run({scenario}, unwatched);
  has_verified_ = true;
  if (next_.interrupted()) return;
  const metrics::Outcome& cached = runs_of(scenario).by_seed.at(scenario.seed);
  is_cache_wrong_ = !again.outcome || !have_same_result(scenario, *again.outcome, cached);
  if (!is_cache_wrong_) return;
  all_.clear();
  listener().notice("notice: a cached run of the older build does not repeat, so the cache is not used");
}

/// Throws `CannotRun` if the nodes of `run` have not used the older checkout's own build. `found` has their
/// files.
void OlderRunner::check_checkout(const scenario::Scenario& scenario, BuildFiles found,
                                 const runner::Runs& run) {
  const scenario::ProgramConfig& programs = scenario.programs;
  if (programs.checkout.empty() || scenario::has_containers(programs)) return;
  try {
    if (run.thrown) std::rethrow_exception(run.thrown);
  } catch (const ClusterDoesNotStart& error) {
    if (is_missing_build(programs.checkout, found)) throw CannotRun(error.what());
  }
  if (!is_complete(run)) return;
  found.insert_range(runs_of(scenario).found);
  if (!std::ranges::includes(of_own_build_, found)) check_uses_own_build(programs.checkout, found);
  of_own_build_.insert_range(found);
}

void OlderRunner::run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                           runner::RunWatcher& watch) {
  const auto is_cached = [this](const scenario::Scenario& each) {
    return runs_of(each).by_seed.contains(each.seed);
  };
  if (const auto first = std::ranges::find_if(scenarios, is_cached);
      !has_verified_ && first != scenarios.end())
    verify(*first);

  std::vector<runner::Runs> all(scenarios.size());
  std::vector<std::size_t> places;
  std::vector<scenario::Scenario> missing;
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    if (is_cached(scenarios[i])) {
      all[i].outcome = runs_of(scenarios[i]).by_seed.at(scenarios[i].seed);
    } else {
      places.push_back(i);
      missing.push_back(scenarios[i]);
    }
  }
  const auto note = [&](std::size_t index, runner::Runs run) {
    const runner::Runs& made = all[places[index]] = std::move(run);
    return is_complete(made) && checks::storm_in(*made.outcome) == nullptr;
  };
  BuildFiles found;
  for (const std::string& name : host::files_found_during([&] { next_.run_each(missing, note, watch); }))
    found.emplace(name, hash_of(name));
  for (const std::size_t i : places) {
    if (!is_complete(all[i]) || !may_keep_run(scenarios[i], all[i])) continue;
    CachedRuns& cached = runs_of(scenarios[i]);
    cached.by_seed.emplace(scenarios[i].seed, all[i].outcome.value());
    cached.found.insert_range(found);
    cached.has_grown = true;
  }

  for (std::size_t i = 0; i < all.size(); ++i) {
    try {
      check_checkout(scenarios[i], found, all[i]);
    } catch (const std::exception&) {
      all[i] = {std::nullopt, std::current_exception()};
    }
    if (!take(i, std::move(all[i]))) return;
  }
}

void OlderRunner::save() const try {
  if (std::ranges::none_of(all_ | std::views::values, &CachedRuns::has_grown)) return;
  host::refuse_changed_build();
  std::set<std::string> changed;
  for (const auto& [name, hash] : hashes_)
    if (hash_in_build(name) != hash) changed.insert(name);
  for (const auto& [key, runs] : all_) {
    const auto has_changed = [&](const auto& file) { return changed.contains(file.first); };
    if (!runs.has_grown || std::ranges::any_of(runs.found, has_changed)) continue;
    store::SweepPlan plan = {.program = own_release(),
                             .command = "",
                             .file = "",
                             .scenario = key,
                             .rows = {},
                             .build = runs.found};
    for (const auto& [seed, outcome] : runs.by_seed)
      plan.rows.push_back({{"seed", fmt::to_string(seed)}, {"outline", text_of(outcome.outline.value())}});
    store::Store store("", plan, store::Store::InMemory{});
    for (std::size_t row = 0; const auto& [seed, outcome] : runs.by_seed)
      store.keep(row++, {.outcome = outcome, .origin = {own_release()}});
    const fs::path file = file_of_runs(key);
    if (const auto written = replace_file(file, store.bytes()); !written)
      throw CannotRun(fmt::format("{}: {}", file.string(), written.error()));
  }
  remove_oldest_runs(host::cache_directory("runs"));
} catch (const std::exception& error) {
  print_error(fmt::format("notice: the runs of the older build are not cached: {}\n", error.what()));
}

}  // namespace hearsay::cli
