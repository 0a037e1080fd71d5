#include "cli/shards/shards.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <string_view>

#include "base/errors.hpp"
#include "cli/input/arguments.hpp"
#include "runner/slurm.hpp"
#include "store/checksum.hpp"

namespace hearsay::cli {
namespace {

constexpr std::size_t kDigitsOfName = 12;

std::string why_not_for_sbatch(const std::string& option) {
  if (!option.starts_with('-')) return "takes one option of sbatch, such as --sbatch=--partition=night";
  for (const std::string_view own :
       {"--array", "--job-name", "--output", "--error", "--chdir", "--wrap", "-a", "-J", "-o", "-e", "-D"})
    if (option.starts_with(own)) return fmt::format("cannot take {}: Hearsay sets up the jobs itself", own);
  const std::string name = option.substr(0, option.find('='));
  if (option.starts_with("-M") || name == "--cluster" || name == "--clusters")
    return "cannot take --clusters: Hearsay follows its jobs only in the queue of the local cluster";
  return "";
}

}  // namespace

void ShardOptions::add_to(CLI::App& command, const std::string& usual_tasks) {
  const std::string group = "Many machines";
  const auto take_shard = [this](const std::string& text) {
    shard = parse_shard(text);
    if (!shard)
      throw CLI::ValidationError(
          "--shard", fmt::format("takes K/N, such as 2/8, with K from 1 to N, and N at most {}", kMaxShards));
  };
  CLI::Option* const one =
      command
          .add_option_function<std::string>(
              "--shard", take_shard,
              "Do only part K of N of the work, and write it to --store. `hearsay merge` joins the parts")
          ->type_name("K/N")
          ->group(group);
  CLI::Option* const on = command
                              .add_option_function<std::string>(
                                  "--on", [this](const std::string&) { on_slurm = true; },
                                  "Run the shards as a job array of Slurm, and merge them. All machines must "
                                  "share this folder. ^C cancels the jobs")
                              ->check(CLI::IsMember({"slurm"}))
                              ->excludes(one)
                              ->group(group);
  command.add_option("--tasks", tasks, "With --on: so many shards; default: " + usual_tasks)
      ->type_name("N")
      ->check(CLI::Range(std::uint32_t{1}, kMaxShards).description(""))
      ->needs(on)
      ->group(group);
  add_repeatable(command, "--sbatch", sbatch,
                 "With --on: an option for sbatch, as in --sbatch=--time=2:00:00")
      ->type_name("OPTION")
      ->check(why_not_for_sbatch)
      ->needs(on)
      ->group(group);
}

std::string ShardOptions::options() const {
  if (!on_slurm) return shard ? " --shard " + to_string(*shard) : "";
  std::string text = " --on slurm" + (tasks ? fmt::format(" --tasks {}", *tasks) : "");
  for (const std::string& option : sbatch) text += " " + shell_word("--sbatch=" + option);
  return text;
}

std::string ShardOptions::part_file(const std::string& stem, const std::string& extension) const {
  return fmt::format("{}.{}-of-{}{}", stem, shard.value().number, shard.value().count, extension);
}

std::string ShardOptions::job_name(const std::vector<std::string>& work) const {
  store::Checksum checksum;
  checksum(std::filesystem::current_path().string());
  checksum(tasks);
  for (const std::string& text : work) checksum(text);
  return "hearsay-" + checksum.text().substr(0, kDigitsOfName);
}

std::string short_checksum(const std::string& text) {
  store::Checksum checksum;
  checksum(text);
  return checksum.text().substr(0, kDigitsOfName);
}

void refuse_build_of_task(const BuildFiles& build) {
  if (const std::optional<std::string> change = change_since(build, MissingFile::is_fine))
    throw InputError(
        fmt::format("a task has run another build: {} since, or differs on its machine", *change));
}

std::string maker_of(const std::string& description) {
  std::string maker = own_release();
  if (!description.empty()) maker += " and the description " + short_checksum(description);
  const char* const wanted = std::getenv(runner::kMakerVariable);
  if (wanted != nullptr && wanted != maker)
    throw CannotRun(fmt::format("this machine has {}, but the job needs {}", maker, wanted));
  return maker;
}

}  // namespace hearsay::cli
