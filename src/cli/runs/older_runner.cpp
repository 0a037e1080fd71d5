#include "cli/runs/older_runner.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <functional>
#include <optional>
#include <ranges>
#include <utility>

#include "base/digest.hpp"
#include "base/errors.hpp"
#include "base/replace_file.hpp"
#include "base/secret_mask.hpp"
#include "checks/kinds.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/older_checkout.hpp"
#include "cli/output/environment.hpp"
#include "cli/print.hpp"
#include "host/cache_directory.hpp"
#include "host/used_files.hpp"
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

/// Returns the cache key of a scenario. It includes the hash of Hearsay's executable, since any change in
/// Hearsay may change the run of a seed, or how it is measured.
std::string key_of_runs(scenario::Scenario scenario) {
  static const std::string own_program = content_hash("/proc/self/exe");
  const std::string toml = scenario::to_toml(*scenario.written);
  std::string text = fmt::format("{}\n{}\n{}\n{}", own_program, scenario::value_of_here(scenario.programs),
                                 toml, digest_of_environment(toml));
  for (const std::string* command : scenario::commands_in(scenario)) text += '\n' + *command;
  return hash_of_text(text);
}

/// Whether a run may be cached. It may not if it used real time, an external checker (whose files Hearsay
/// cannot track) or shared files (which may change between runs), or if its result contains a secret.
bool may_keep_run(const scenario::Scenario& scenario, const metrics::Outcome& outcome) {
  if (outcome.lag || scenario.programs.checks.has("check") || !scenario.programs.shared.empty()) return false;
  if (secret_mask().is_empty()) return true;
  std::string texts = store::write_details({outcome}) + outcome.programs.value().repeats;
  for (const metrics::Finding& finding : outcome.programs->findings)
    texts += '\n' + finding.text + '\n' + finding.kind.should;
  return !masked_report(texts).contains(SecretMask::kStars);
}

/// For each file in `found`, adds a hash of the listing of each of its parent directories within `checkout`.
/// Hearsay does not record a file whose existence a node only tests with `access`. With the listings,
/// creating or removing such a file still invalidates the cache.
void add_directories(const fs::path& checkout, BuildFiles& found) {
  if (checkout.empty()) return;
  for (const std::string& name : found | std::views::keys | std::ranges::to<std::vector>())
    for (fs::path directory = fs::path(name).parent_path(); host::is_within(directory, checkout);
         directory = directory.parent_path())
      if (!found.contains(directory / "")) found[directory / ""] = hash_in_build(directory / "");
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

OlderRunner::CachedRuns OlderRunner::read(const std::string& key) try {
  store::Store store(file_of_runs(key), store::Store::WithoutLocks{});
  CachedRuns runs = {.found = store.plan().build.value()};
  for (const auto& [name, hash] : runs.found) {
    if (!hashes_.contains(name)) hashes_[name] = hash_in_build(name);
    if (hashes_.at(name) != hash) return {};
  }
  if (store.plan().scenario != key || store.finished() != store.plan().rows.size()) return {};
  for (store::StoredRow& row :
       store.load(std::views::iota(0UZ, store.finished()) | std::ranges::to<std::vector>()))
    runs.by_seed.emplace(row.outcome.seed, std::move(row.outcome));
  return runs;
} catch (const std::exception&) {
  return {};
}

OlderRunner::CachedRuns& OlderRunner::runs_of(const scenario::Scenario& scenario) {
  const std::string key = key_of_runs(scenario);
  if (!all_.contains(key)) all_[key] = read(key);
  return all_.at(key);
}

void OlderRunner::run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                           runner::RunWatcher& watch) {
  std::vector<runner::Runs> all(scenarios.size());
  std::vector<std::size_t> places;
  std::vector<scenario::Scenario> missing;
  for (std::size_t i = 0; i < scenarios.size(); ++i) {
    if (const CachedRuns& cached = runs_of(scenarios[i]); cached.by_seed.contains(scenarios[i].seed)) {
      all[i].outcome = cached.by_seed.at(scenarios[i].seed);
    } else {
      places.push_back(i);
      missing.push_back(scenarios[i]);
    }
  }
  const auto is_complete = [](const runner::Runs& run) { return run.outcome && !run.outcome->interrupted; };
  const auto note = [&](std::size_t index, runner::Runs run) {
    const runner::Runs& made = all[places[index]] = std::move(run);
    return is_complete(made) && checks::storm_in(*made.outcome) == nullptr;
  };
  BuildFiles found = host::files_found_during([&] { next_.run_each(missing, note, watch); });
  for (const std::size_t i : places) {
    if (!is_complete(all[i]) || !may_keep_run(scenarios[i], *all[i].outcome)) continue;
    CachedRuns& cached = runs_of(scenarios[i]);
    cached.by_seed.emplace(scenarios[i].seed, *all[i].outcome);
    cached.found.insert_range(found);
    add_directories(scenarios[i].programs.checkout, cached.found);
    cached.has_grown = true;
  }
  for (std::size_t i = 0; i < all.size(); ++i) {
    const scenario::ProgramConfig& programs = scenarios[i].programs;
    if (!is_complete(all[i]) || programs.checkout.empty() || scenario::has_containers(programs)) continue;
    found.insert_range(runs_of(scenarios[i]).found);
    try {
      if (!std::ranges::includes(of_own_build_, found)) check_uses_own_build(programs.checkout, found);
      of_own_build_.insert_range(found);
    } catch (const std::exception&) {
      all[i] = {std::nullopt, std::current_exception()};
      break;
    }
  }
  for (std::size_t i = 0; i < all.size() && take(i, std::move(all[i]));) ++i;
}

void OlderRunner::save() const try {
  for (const auto& [key, runs] : all_) {
    if (!runs.has_grown) continue;
    store::SweepPlan plan = {.program = own_release(),
                             .command = "",
                             .file = "",
                             .scenario = key,
                             .rows = {},
                             .build = runs.found};
    for (const auto& [seed, outcome] : runs.by_seed) plan.rows.push_back({{"seed", fmt::to_string(seed)}});
    store::Store store("", plan, store::Store::InMemory{});
    for (std::size_t row = 0; const auto& [seed, outcome] : runs.by_seed)
      store.keep(row++, {.outcome = outcome, .origin = {own_release()}});
    const fs::path file = file_of_runs(key);
    if (const auto written = replace_file(file, store.bytes()); !written)
      throw CannotRun(fmt::format("{}: {}", file.string(), written.error()));
  }
  if (std::ranges::any_of(all_ | std::views::values, &CachedRuns::has_grown))
    remove_oldest_runs(host::cache_directory("runs"));
} catch (const std::exception& error) {
  print_error(fmt::format("notice: the runs of the older build are not cached: {}\n", error.what()));
}

}  // namespace hearsay::cli
