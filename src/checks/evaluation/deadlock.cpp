#include "checks/evaluation/deadlock.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <functional>
#include <set>

#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "checks/evaluation/apply_tolerances.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/traces/frames.hpp"
#include "checks/traces/trace.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;
using Functions = std::set<std::string>;

/// Whether `function` is only a wrapper around a lock. Many programs take all locks through one such
/// function, which would give all their deadlocks the same signature.
bool only_takes_a_lock(std::string_view function) {
  static const Pattern wrapper(
      R"((?:^|[_:.])(?i:[rw]?lock|acquire)(?:_shared|_slow|_contended|_exclusive)?$|[a-z]Lock$|)"
      R"((?i:mutex|guard|locker)[\w<>]*::|^<?(?:std|core|parking_lot\w*|lock_api)::|^syscall$)");
  return wrapper.is_in(function);
}

std::string locking_function_in(std::span<const Frame> stack) {
  while (only_takes_a_lock(own_frame_in(stack))) stack = callers_of_own_frame(stack);
  return own_frame_in(stack);
}

bool waits_for_a_lock(const ThreadStack& thread) {
  static const Pattern lock(
      R"(pthread_(?:mutex|rwlock)_(?:rd|wr)?lock|lll_lock_wait|(?:lock|read|write)_contended|lock_(?:shared_|exclusive_)?slow)");
  return thread.has_no_timeout &&
         std::ranges::any_of(thread.frames, [](const Frame& frame) { return lock.is_in(frame.function); });
}

/// Returns the functions in which threads wait for a lock, from native stacks. If some threads form a wait
/// cycle, only they count, since others queue up behind a deadlock by chance. Without a cycle, the node must
/// also be ignoring its input, since idle workers may wait for a lock, too. Go and Rust do not record who
/// holds a lock, so their signatures may include threads that only queue.
Functions locking_threads_of(const SilentNode& silent) {
  const std::vector<ThreadStack>& threads = silent.stacks.threads;
  Functions all;
  Functions cycle;
  for (std::size_t first = 0; first < threads.size(); ++first) {
    if (!waits_for_a_lock(threads[first])) continue;
    const std::string function = locking_function_in(threads[first].frames);
    all.insert(function);
    std::optional<std::size_t> next = threads[first].waits_for;
    for (std::size_t steps = 0; next && next != first && steps < threads.size(); ++steps)
      next = waits_for_a_lock(threads[*next]) ? threads[*next].waits_for : std::nullopt;
    if (next == first) cycle.insert(function);
  }
  return cycle.empty() && silent.ignores_input ? all : cycle;
}

/// Parses the thread dump that Go or Java has printed. A stack ends at an empty line, or at the name of the
/// next Java thread. For each stack that has a line matching `waits` and that `is_meant` accepts, returns the
/// innermost function of the user's code.
Functions printed_threads_in(Lines lines, const Pattern& waits, const std::function<bool(Lines)>& is_meant) {
  Functions functions;
  while (!lines.empty()) {
    const auto end = std::find_if(lines.begin() + 1, lines.end(), [](std::string_view line) {
      return line.empty() || line.starts_with('"');
    });
    const Lines stack(lines.begin(), end);
    lines = {end, lines.end()};
    if (waits.first_line_in(stack) == stack.size() || !is_meant(stack)) continue;
    for (const std::string_view line : stack)
      if (const std::string_view own =
              line.starts_with('\t') ? own_function_of_java(line) : own_function_of_go(line);
          !own.empty() && !only_takes_a_lock(own)) {
        functions.emplace(own);
        break;
      }
  }
  return functions;
}

/// Returns the functions in which threads are blocked, from a thread dump of Go or Java. Java detects a wait
/// cycle by itself: it names the threads that hold the locks, and prints their stacks last.
Functions printed_threads_of(const SilentNode& silent) {
  static const Pattern cycle(R"(^Java stack information for the threads listed above)");
  static const Pattern lock(
      R"(^sync\.\(\*(?:RW)?Mutex\)\.R?Lock\(|^\t- waiting to lock |^\tat java\.util\.concurrent\.locks\.\S+\.lock\()");
  static const Pattern channel(R"(^goroutine .*\[chan send)");
  const std::vector<std::string_view> all(silent.stacks.lines.begin(), silent.stacks.lines.end());
  static const Pattern holder(R"(^  which is held by (".*"))");
  if (const std::size_t first = cycle.first_line_in(all); first < all.size())
    return printed_threads_in(Lines(all).subspan(first), lock, [&](Lines stack) {
      return std::ranges::any_of(all, [&](std::string_view line) {
        const std::string_view name = holder.first_in(line);
        return !name.empty() && stack.front().starts_with(name);
      });
    });
  const auto any = [](Lines) { return true; };
  const Functions locking = printed_threads_in(all, lock, any);
  return locking.empty() && silent.ignores_input ? printed_threads_in(all, channel, any) : locking;
}

metrics::Finding finding_of_deadlock(const SilentNode& silent, const std::string& functions) {
  return {.text = fmt::format("node {} is blocked in {}, and {}", silent.node, functions,
                              silent.since > 0
                                  ? "has sent no other node anything since " + format_time(silent.since)
                                  : "no longer answers"),
          .kind = kDeadlock,
          .node = silent.node,
          .at = silent.since > 0 ? silent.since : kNever,
          .scope = {{metrics::Symptom::crash}},
          .frame = functions,
          .takes_out = silent.node};
}

}  // namespace

/// A single-threaded program that ignores its input counts as blocked wherever it waits, even if not for a
/// lock.
std::string blocked_in(const SilentNode& silent) {
  constexpr std::size_t kMaxFunctions = 6;
  const std::vector<ThreadStack>& threads = silent.stacks.threads;
  Functions functions = threads.empty() ? printed_threads_of(silent) : locking_threads_of(silent);
  if (functions.empty() && threads.size() == 1 && threads.front().has_no_timeout && silent.ignores_input)
    functions = {own_frame_in(threads.front().frames)};
  functions.erase("");
  while (functions.size() > kMaxFunctions) functions.erase(std::prev(functions.end()));
  static const Pattern anonymous(R"(\(anonymous namespace\)::)");
  return printable(anonymous.replaced(fmt::format("{}", fmt::join(functions, " and ")), ""));
}

void name_deadlocks(const scenario::Scenario& scenario, const std::vector<SilentNode>& silent,
                    metrics::ProgramResult& run_result) {
  std::vector<history::Tolerance> blocked;
  std::vector<metrics::Finding> deadlocks;
  for (const SilentNode& each : silent)
    if (const std::string functions = blocked_in(each); !functions.empty()) {
      blocked.push_back({history::Tolerance::Cause::deadlock, {}, each.node, "", each.started});
      deadlocks.push_back(finding_of_deadlock(each, functions));
    }
  if (blocked.empty()) return;

  std::set<std::string_view> failing;
  for (const EvaluatedFinding& evaluated_finding : evaluate(scenario, run_result.findings).all)
    if (evaluated_finding.status <= FindingStatus::follows) failing.insert(evaluated_finding.spec->name);
  std::set<std::size_t> with_symptoms;
  for (metrics::Finding& symptom : run_result.findings) {
    if (!failing.contains(symptom.metric) || symptom.exit) continue;
    for (const history::Tolerance* cause : tolerances_for(symptom, blocked)) {
      symptom.part_of.emplace(kCrashes, cause->node.value());
      with_symptoms.insert(static_cast<std::size_t>(cause - blocked.data()));
    }
  }
  for (const std::size_t place : with_symptoms) {
    run_result.add(kCrashes, std::move(deadlocks[place]));
    const auto part = std::ranges::find_if(
        run_result.findings, [](const metrics::Finding& each) { return each.part_of.has_value(); });
    std::rotate(part, run_result.findings.end() - 1,
                run_result.findings.end());  // A cause must come before the findings that are its parts.
  }
}

}  // namespace hearsay::checks
