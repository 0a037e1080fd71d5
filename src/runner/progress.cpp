#include "runner/progress.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "base/formatting.hpp"

namespace hearsay::runner {
namespace {

double seconds(Tick at) { return static_cast<double>(at) / kSecond; }

std::string state_of_built_in_nodes(const engine::Progress& progress) {
  const std::string waited =
      progress.waited < kSecond ? "" : fmt::format(" (and {:.1f} s waited)", seconds(progress.waited));
  return fmt::format("{:.1f} s of at most {:.1f} s{}, {} versions published, {} committed, {} messages",
                     seconds(progress.now), seconds(progress.end), waited, progress.published,
                     progress.committed, progress.sent);
}

std::string state_of(const engine::Progress& progress) {
  using Stage = engine::Progress::Stage;
  if (progress.stage == Stage::none) return state_of_built_in_nodes(progress);
  if (progress.stage == Stage::start) return "starting the nodes";
  constexpr std::array kStages = {"running", "waiting for a repair", "last checks", "control run"};
  return fmt::format(
      "{} at {:.0f} s, {}, {}",
      kStages.at(static_cast<std::size_t>(progress.stage) - static_cast<std::size_t>(Stage::load)),
      seconds(progress.now), format_count(progress.published, "write"),
      format_count(progress.sent, "message"));
}

}  // namespace

std::string in_words(double seconds) {
  const auto whole = static_cast<std::int64_t>(std::ceil(seconds));
  if (whole < 60) return fmt::format("{} s", whole);
  if (whole < 3600) return fmt::format("{} min {} s", whole / 60, whole % 60);
  return fmt::format("{} h {} min", whole / 3600, whole % 3600 / 60);
}

Duration ProcessorClock::now() {
  Duration sum = 0;
  for (const auto who : {RUSAGE_SELF, RUSAGE_CHILDREN}) {
    rusage usage = {};
    getrusage(who, &usage);
    for (const timeval& time : {usage.ru_utime, usage.ru_stime}) sum += time.tv_sec * kSecond + time.tv_usec;
  }
  return sum;
}

Listener& nobody() {
  static Listener listener;
  return listener;
}

ProgressLine::~ProgressLine() {
  if (shown_) listener_.progress("");
}

// Updates are rate-limited, since short runs finish faster than a terminal can show them.
bool ProgressLine::is_due() const {
  constexpr Duration kShowEvery = 50 * kMillisecond;
  return !shown_ || stopwatch_.passed() >= *shown_ + kShowEvery;
}

void ProgressLine::say(const std::string& text, double done) {
  if (!is_due()) return;
  shown_ = stopwatch_.passed();
  listener_.progress(
      text + (done > 0 ? fmt::format(", {} left", in_words(seconds(*shown_) * (1 - done) / done)) : ""));
}

Completion WorkPlan::completion() const {
  // The fraction of a run that must be done before its time is a usable estimate.
  constexpr double kMinToTime = 0.25;
  double done = 0;
  double spent = 0;
  double left = 0;  // The remaining time of the parts that have been timed.
  double untimed_runs = 0;
  double sum_of_costs = 0;
  double timed_parts = 0;
  for (const Part& part : parts_) {
    const double runs = std::max(static_cast<double>(part.expected) - part.done, 0.0);
    done += part.done;
    spent += static_cast<double>(part.spent);
    if (part.done < kMinToTime) {
      untimed_runs += runs;
      continue;
    }
    const double cost = static_cast<double>(part.spent) / part.done;
    left += runs * cost;
    sum_of_costs += cost;
    ++timed_parts;
  }
  if (timed_parts == 0) return {.share = done / std::max(done + untimed_runs, 1.0)};
  left += untimed_runs * sum_of_costs / timed_parts;
  constexpr double kLongest = 1e18;
  return {spent / std::max(spent + left, 1.0), static_cast<Duration>(std::min(left, kLongest)), estimate_};
}

Progress::Progress(WorkPlan& plan, std::size_t part, std::uint64_t runs, std::string what,
                   std::optional<Duration> limit)
    : TimeLimit(limit),
      plan_(plan),
      part_(plan.parts_.at(part)),
      before_(part_),
      what_(std::move(what)),
      line_(plan.listener_) {
  part_.expected = std::max(part_.expected, static_cast<std::uint64_t>(part_.done) + runs);
  notify("");
}

void Progress::failed(const std::string& finding) {
  if (std::exchange(announces_, false)) failure_ = finding;
  report_failure();
}

void Progress::report_failure() {
  if (!failure_.empty() && stopwatch_.passed() >= kSecond)
    plan_.listener_.notice(
        fmt::format("✗ {}{}{}", what_, what_.empty() ? "" : ", ", std::exchange(failure_, "")));
}

/// Reports the progress within a run, but only until the first run of this part of the `WorkPlan` (such as
/// one scenario) has finished. After that, the status line only counts runs.
void Progress::progress(const engine::Progress& progress) {
  constexpr double kMaxOfRun = 0.99;
  report_failure();
  if (part_.done >= 1) return;
  if (part_.expected == 1 && progress.end > 0 && progress.stage != engine::Progress::Stage::control_run) {
    part_.done = std::clamp(seconds(progress.now) / seconds(progress.end), part_.done, kMaxOfRun);
    part_.spent = before_.spent + stopwatch_.passed();
  }
  const bool is_program = progress.stage != engine::Progress::Stage::none;
  is_overdue_ |= part_.expected == 1 && is_program &&
                 (progress.now > progress.end || progress.stage == engine::Progress::Stage::control_run);
  notify(state_of(progress));
}

void Progress::count(std::uint64_t runs) {
  if (std::exchange(done_, runs) == runs) return;
  is_overdue_ = false;
  part_.done = std::floor(before_.done) + static_cast<double>(runs);
  part_.spent = before_.spent + stopwatch_.passed();
  notify("");
}

/// Sends the completion and a status line to the listener. The line looks like "loss: 0 of 24 runs done;
/// starting the nodes", where `state` is the last clause.
void Progress::notify(const std::string& state) {
  if (!line_.is_due()) return;
  const auto done = static_cast<std::uint64_t>(part_.done);
  std::vector<std::string> facts;
  if (part_.expected > 1 || done > 1)
    facts.push_back(fmt::format("{} of {}{} runs done", done,
                                plan_.estimate_ == EstimateKind::at_most ? "at most " : "",
                                std::max(part_.expected, done)));
  if (plan_.estimate_ == EstimateKind::unknown) facts.emplace_back("adding runs to decide a change");
  if (!state.empty()) facts.push_back(state);
  const std::string text =
      fmt::format("{}{}{}", what_, what_.empty() || facts.empty() ? "" : ": ", fmt::join(facts, "; "));
  const bool is_unknown = is_overdue_ || plan_.estimate_ == EstimateKind::unknown;
  plan_.listener_.completed(is_unknown ? std::nullopt : std::optional(plan_.completion()));
  line_.say(text.empty() ? "running" : text);
}

}  // namespace hearsay::runner
