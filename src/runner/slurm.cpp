#include "runner/slurm.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <expected>
#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <string_view>
#include <system_error>
#include <thread>

#include "base/errors.hpp"
#include "base/own_path.hpp"
#include "base/replace_file.hpp"
#include "base/text.hpp"
#include "runner/interrupt.hpp"
#include "runner/slurm_client.hpp"

namespace hearsay::runner {
namespace {

// How often in a row a task may fail without a new result before it is given up.
constexpr int kMaxFailuresOfTask = 3;
constexpr int kMaxFailuresOfQueue = 5;

// The batch script of each task. Its shell traps SIGTERM, so that Hearsay has time to save the task's part
// file.
constexpr std::string_view kJobScript = R"(#!/bin/sh
trap : TERM
exec >>{here}/{folder}/"$SLURM_ARRAY_TASK_ID.log" 2>&1
echo "machine ${{SLURMD_NODENAME:-$(uname -n)}}"
export {variable}={maker}
cd {here} && {hearsay} {command} --shard "$SLURM_ARRAY_TASK_ID/{shards}" \
  --store {folder}/"$SLURM_ARRAY_TASK_ID.part" --jobs "${{SLURM_CPUS_PER_TASK:-1}}" {last_words} >/dev/null
code=$?
echo "exit code $code"
exit $code
)";

/// A summary of the log file of one task.
struct TaskLog {
  std::string machine;    ///< The name of the task's machine; empty if there is no log.
  std::string said;       ///< The last line of output.
  bool is_unfit = false;  ///< Whether Hearsay could not start on that machine, or refused to work there.
};

TaskLog read_task_log(const std::string& path) {
  constexpr std::string_view kMachine = "machine ";
  constexpr std::string_view kExit = "exit code ";
  constexpr std::size_t kMaxSaid = 1'000;
  const std::set<std::string> unfit = {"64", "126", "127"};
  TaskLog log;
  bool is_machine_failure = false;
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    const bool is_exit = line.starts_with(kExit);
    // Decide whether the machine is to blame. Exit code 69 ("cannot run here") alone does not show that,
    // since one row of a sweep may be unable to run on any machine. So for that code, the task's output must
    // mention "this machine".
    if (is_exit) log.is_unfit = unfit.contains(line.substr(kExit.size())) || is_machine_failure;
    is_machine_failure |= line.contains("this machine");
    if (log.machine.empty() && line.starts_with(kMachine))
      log.machine = line.substr(kMachine.size());
    else if (!trimmed(line).empty() && (!is_exit || log.said.empty()))
      log.said = line.substr(0, kMaxSaid);
  }
  return log;
}

/// Returns the --output pattern for the task logs in `directory`. Slurm expands each % in the path, so those
/// in the directory are doubled. A backslash turns off all expansion, so for such a path Slurm's own output
/// is discarded.
std::string pattern_of_logs(const std::string& directory) {
  std::string pattern;
  for (const char letter : std::filesystem::absolute(directory).string())
    pattern.append(letter == '%' ? 2 : 1, letter);
  return !pattern.contains('\\') ? pattern + "/%a.log" : "/dev/null";
}

/// Implements `run_on_slurm`: polls Slurm's queue, collects the parts of ended tasks, and resubmits
/// unfinished ones.
class JobArray {
 public:
  JobArray(const SlurmPlan& plan, SlurmWork& work, Listener& listener)
      : plan_(plan), work_(work), listener_(listener), line_(listener), slurm_(plan.name) {}

  void run() {
    for (const std::string& input : plan_.inputs) inputs_[input] = content_hash(input);
    queue_ = slurm_.queue();
    open_directory();
    if (!queue_.empty())
      listener_.notice(
          fmt::format("Slurm still has {} of the {} tasks of {}", queue_.size(), shards_, plan_.name));
    for (std::uint32_t task = 1; task <= shards_; ++task) open_.insert(task);
    while (!interrupted()) {
      submit(settle_ended_tasks());
      if (open_.empty()) break;
      show_progress();
      pause();
      poll_queue();
    }
    if (interrupted()) return cancel();
    if (!given_up_.empty())
      throw CannotRun(fmt::format("these tasks failed {} times: {}; their logs are in {}", kMaxFailuresOfTask,
                                  as_ranges({given_up_.begin(), given_up_.end()}), plan_.name));
    std::error_code error;
    std::filesystem::remove_all(plan_.name, error);
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::string file(std::string_view name) const { return fmt::format("{}/{}", plan_.name, name); }
  std::string part_of(std::uint32_t task) const { return file(fmt::format("{}.part", task)); }
  std::string log_of(std::uint32_t task) const { return file(fmt::format("{}.log", task)); }

  void write(std::string_view name, const std::string& text) const {
    std::error_code error;
    std::filesystem::create_directory(plan_.name, error);
    const std::expected<void, std::string> written =
        error ? std::unexpected(error.message()) : replace_file(file(name), text);
    if (!written)
      throw CannotRun(fmt::format("{}: cannot be written: {}; start in a folder that all machines share",
                                  file(name), written.error()));
  }

  void open_directory() {
    std::ifstream(file("tasks")) >> shards_;
    if (shards_ < 1 || shards_ > kMaxShards) {
      shards_ = work_.count_shards();
      if (interrupted()) throw Interrupted();
      write("tasks", fmt::format("{}\n", shards_));
    }
    write("job.sh",
          fmt::format(kJobScript, fmt::arg("variable", kMakerVariable),
                      fmt::arg("maker", shell_word(plan_.maker)),
                      fmt::arg("here", shell_word(std::filesystem::current_path())),
                      fmt::arg("hearsay", shell_word(hearsay_executable())),
                      fmt::arg("command", plan_.command), fmt::arg("shards", shards_),
                      fmt::arg("folder", plan_.name), fmt::arg("last_words", plan_.trailing_arguments)));
  }

  /// Collects the parts of the tasks that are not in the queue, and returns those tasks that must be
  /// submitted.
  std::vector<std::uint32_t> settle_ended_tasks() {
    std::vector<std::uint32_t> again;
    for (const std::uint32_t task : std::vector(open_.begin(), open_.end())) {
      if (queue_.contains(task))
        started_.insert(task);
      else if (needs_another_start(task))
        again.push_back(task);
      else
        open_.erase(task);
    }
    return again;
  }

  bool needs_another_start(std::uint32_t task) {
    const bool has_news = collect(task);
    if (work_.is_done({task, shards_})) return false;
    if (!started_.contains(task)) return true;
    check_inputs_unchanged();
    const TaskLog log = read_task_log(log_of(task));
    if (log.machine.empty())
      listener_.notice(
          fmt::format("task {} ended without a log: it was cancelled, or its machine cannot write to {}",
                      task, std::filesystem::absolute(plan_.name).string()));
    else if (log.is_unfit)
      leave_out(log.machine, log.said);
    else
      listener_.notice(fmt::format("task {} ended early on {}{}{}", task, log.machine,
                                   log.said.empty() ? "" : ": ", log.said));
    failures_[task] = has_news ? 0 : failures_[task] + 1;
    if (failures_[task] < kMaxFailuresOfTask) return true;
    given_up_.insert(task);
    return false;
  }

  bool collect(std::uint32_t task) {
    std::error_code error;
    if (!std::filesystem::exists(part_of(task), error)) return false;
    try {
      return work_.collect({task, shards_}, part_of(task));
    } catch (const InputError& refused) {
      std::filesystem::remove(part_of(task), error);
      if (!interrupted()) check_inputs_unchanged();
      const std::string machine = read_task_log(log_of(task)).machine;
      if (machine.empty() || !started_.contains(task))
        listener_.notice(refused.what());
      else
        leave_out(machine, refused.what());
      return false;
    }
  }

  /// Cancels all tasks and throws `CannotRun` if an input file or the user's build has changed. Called after
  /// a task fails, since the change is then the cause, and not the task's machine.
  void check_inputs_unchanged() const {
    std::optional<std::string> change = change_since(work_.build(), MissingFile::is_fine);
    for (const auto& [path, hash] : inputs_)
      if (content_hash(path) != hash) change = path + " has changed";
    if (!change) return;
    slurm_.cancel();
    throw CannotRun(*change +
                    " while tasks waited, so they are cancelled; undo the change to continue, or start a new "
                    "sweep or search");
  }

  // Excludes a machine from all later submissions.
  void leave_out(const std::string& machine, const std::string& why) {
    if (excluded_machines_.insert(machine).second)
      listener_.notice(fmt::format("machine {} is left out: {}", machine, why));
  }

  /// Returns the options for `sbatch`. A later --exclude overrides an earlier one, so the one added here
  /// repeats the user's list.
  std::vector<std::string> options_of_sbatch() const {
    constexpr std::string_view kExclude = "--exclude=";
    std::vector<std::string> options = plan_.options;
    std::string excluded(kExclude);
    for (const std::string& option : options)
      for (const std::string_view name : {kExclude, std::string_view("-x")})
        if (option.starts_with(name)) excluded = fmt::format("{}{},", kExclude, option.substr(name.size()));
    if (!excluded_machines_.empty())
      options.push_back(fmt::format("{}{}", excluded, fmt::join(excluded_machines_, ",")));
    options.insert(options.end(), {"--open-mode=append", "--output=" + pattern_of_logs(plan_.name)});
    return options;
  }

  void submit(const std::vector<std::uint32_t>& tasks) {
    if (tasks.empty() || interrupted()) return;
    for (const std::uint32_t task : tasks) {
      std::error_code error;
      std::filesystem::remove(log_of(task), error);
      if (!std::filesystem::exists(part_of(task), error)) work_.prepare({task, shards_}, part_of(task));
    }
    try {
      slurm_.submit(file("job.sh"), tasks, options_of_sbatch());
    } catch (const CannotRun&) {
      if (!queue_.empty()) cancel();
      remove_unused_directory();
      throw;
    }
    listener_.notice(fmt::format("submitted task{} {} of {} as {}", tasks.size() > 1 ? "s" : "",
                                 as_ranges(tasks), shards_, plan_.name));
    for (const std::uint32_t task : tasks) {
      started_.insert(task);
      queue_[task] = {true, ""};
    }
  }

  void remove_unused_directory() const {
    std::error_code error;
    for (std::uint32_t task = 1; task <= shards_; ++task)
      if (started_.contains(task) || std::filesystem::exists(part_of(task), error)) return;
    std::filesystem::remove_all(plan_.name, error);
  }

  void show_progress() {
    std::size_t waiting = 0;
    std::string reason;
    for (const auto& [number, task] : queue_) {
      waiting += task.waits ? 1 : 0;
      if (task.waits && reason.empty() && task.reason != "None") reason = task.reason;
    }
    line_.say(fmt::format("{} of {} tasks done, {} running, {} waiting{}",
                          shards_ - open_.size() - given_up_.size(), shards_, queue_.size() - waiting,
                          waiting, reason.empty() ? "" : " (" + reason + ")"));
  }

  /// Sleeps until the next poll of the queue. The interval grows with the elapsed time, from 200 ms to 30 s.
  void pause() const {
    using std::chrono_literals::operator""ms;
    const Clock::time_point until =
        Clock::now() + std::clamp<Clock::duration>((Clock::now() - begin_) / 20, 200ms, 30'000ms);
    while (Clock::now() < until && !interrupted()) std::this_thread::sleep_for(20ms);
  }

  /// Refreshes `queue_`. Tolerates a few consecutive errors, since a busy Slurm sometimes fails to respond.
  void poll_queue() {
    try {
      queue_ = slurm_.queue();
      failures_of_queue_ = 0;
    } catch (const CannotRun& error) {
      if (++failures_of_queue_ < kMaxFailuresOfQueue) return;
      throw CannotRun(fmt::format("{}\nThe tasks go on; the same command finds them again.", error.what()));
    }
  }

  /// Cancels the tasks, gives them up to five seconds to save their parts, and collects the parts.
  void cancel() {
    slurm_.cancel();
    listener_.notice("cancelled the tasks; the same command continues");
    const Clock::time_point until = Clock::now() + std::chrono::seconds(5);
    while (Clock::now() < until && !slurm_.queue().empty())
      std::this_thread::sleep_for(std::chrono::milliseconds(200));
    for (const std::uint32_t task : open_) collect(task);
  }

  const SlurmPlan& plan_;
  SlurmWork& work_;
  Listener& listener_;
  ProgressLine line_;
  SlurmClient slurm_;
  Clock::time_point begin_ = Clock::now();
  std::uint32_t shards_ = 0;
  std::map<std::uint32_t, SlurmClient::Task> queue_;
  int failures_of_queue_ = 0;
  std::set<std::uint32_t> open_;     // The tasks that are neither done nor given up.
  std::set<std::uint32_t> started_;  // The tasks that were in the queue at some time during this command.
  std::set<std::uint32_t> given_up_;
  std::map<std::uint32_t, int> failures_;
  std::map<std::string, std::string> inputs_;  // The initial hash of each input file, by path.
  std::set<std::string> excluded_machines_;    // The machines that are excluded from submissions.
};

}  // namespace

// SIGTERM and SIGHUP get their default action, so that a lost SSH connection ends this process without
// cancelling the tasks.
void run_on_slurm(const SlurmPlan& plan, SlurmWork& work, Listener& listener) {
  catch_interrupts();
  std::signal(SIGTERM, SIG_DFL);
  // Under `nohup`, SIGHUP stays ignored.
  if (std::signal(SIGHUP, SIG_DFL) == SIG_IGN) std::signal(SIGHUP, SIG_IGN);
  JobArray(plan, work, listener).run();
}

}  // namespace hearsay::runner
