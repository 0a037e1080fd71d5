#include "runner/determinism.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstdio>
#include <memory>
#include <system_error>
#include <utility>

#include "base/check.hpp"
#include "base/errors.hpp"
#include "metrics/event_digest.hpp"
#include "metrics/run_log.hpp"
#include "report/run/trace.hpp"
#include "runner/listening.hpp"

namespace hearsay::runner {
namespace {

using File = std::unique_ptr<std::FILE, int (*)(std::FILE*)>;

/// Reads the next line, without its newline. Returns an empty string at the end of the file.
std::string next_line(const File& file) {
  std::string line;
  for (int letter; (letter = getc_unlocked(file.get())) != EOF && letter != '\n';)
    line += static_cast<char>(letter);
  return line;
}

/// Calls `run`, and returns its trace as a temporary file that is positioned at its start.
File trace_of(const scenario::Scenario& scenario, const std::function<void(metrics::EventSink&)>& run) {
  File file(std::tmpfile(), &std::fclose);
  if (file == nullptr)
    throw CannotRun("cannot create a temporary file: " + std::generic_category().message(errno));
  report::TraceWriter writer(file.get(), "to a temporary file", scenario);
  run(writer);
  writer.finish();
  if (std::fseek(file.get(), 0, SEEK_SET) != 0) throw CannotRun("cannot read a temporary file");
  return file;
}

std::string shown(const std::string& line) { return line.empty() ? "(the trace has ended)" : line; }

/// Runs the scenario twice more with tracing, and returns a text that says where the two traces differ.
std::string explanation(const Run& run, const scenario::Scenario& scenario, engine::Observer& observer) {
  bool interrupted = false;
  const auto once = [&](metrics::EventSink& sink) {
    EventObserver listening(observer, sink);
    interrupted |= run(scenario, listening).interrupted;
  };
  const std::optional<TraceDifference> difference = first_difference(scenario, once, once);
  if (interrupted) return "interrupted before the first event that differs was found";
  if (!difference) return "two more runs, with their events recorded, gave the same events";
  return fmt::format(
      "in two more runs, the first event that differs is in line {} of the traces:\n  {}\n  {}",
      difference->line, shown(difference->first), shown(difference->second));
}

/// Runs the scenario, and returns its outcome with `trace_digest` set to the hash of its events.
metrics::Outcome digested(const Run& run, const scenario::Scenario& scenario, engine::Observer& observer) {
  metrics::EventDigest digest;
  EventObserver listening(observer, digest);
  metrics::Outcome outcome = run(scenario, listening);
  outcome.trace_digest = digest.digest();
  return outcome;
}

using Messages = std::vector<metrics::RunLog::Message>;

/// Describes `message` for an error text. If its body differs from that of `other`, shows the bytes around
/// the first difference; otherwise, shows how its delivery ended.
std::string shown(const metrics::RunLog::Message& message, const metrics::RunLog::Message& other) {
  constexpr std::size_t kContext = 16;
  const auto seconds = [](Tick time) { return fmt::format("{:.6f}s", static_cast<double>(time) / kSecond); };
  const std::string head =
      fmt::format("{} sent {} {} at {}", message.from, message.to, message.type, seconds(message.sent));
  if (message.body == other.body)
    return fmt::format("{}: {}{}", head, message.end_in_words(),
                       message.ended == kNever ? "" : " at " + seconds(message.ended));
  const auto same =
      static_cast<std::size_t>(std::ranges::mismatch(message.body, other.body).in1 - message.body.begin());
  const std::size_t from = same - std::min(same, kContext);
  std::string excerpt;
  for (const char byte : message.body.substr(from, 3 * kContext))
    excerpt += byte >= ' ' && byte <= '~' ? std::string(1, byte)
                                          : fmt::format("\\x{:02x}", static_cast<unsigned char>(byte));
  return fmt::format("{}{}: {}", head, from == 0 ? "" : fmt::format(", from byte {} on", from + 1), excerpt);
}

std::string difference_between(const Messages& first, const Messages& second) {
  const auto [one, two] = std::ranges::mismatch(first, second);
  if (one != first.end() && two != second.end())
    return fmt::format("Message {} is the first that differs:\n  {}\n  {}", one - first.begin() + 1,
                       shown(*one, *two), shown(*two, *one));
  return first.size() == second.size() ? "Their messages are the same, but their other events differ"
                                       : fmt::format("One ends after {} messages, and the other one after {}",
                                                     first.size(), second.size());
}

/// The determinism check for a user's program. It compares the recorded messages of the two runs as well as
/// the hashes of their events, because events do not contain the bytes of messages. A difference is caused by
/// the program, so this throws `CannotRun` instead of `Bug`.
metrics::Outcome checked_programs(const Run& run, const Run& again, scenario::Scenario scenario,
                                  engine::Observer& observer) {
  scenario.plan.keeps_run_log = true;
  metrics::Outcome outcome = run(scenario, observer);
  if (outcome.lag)
    throw CannotRun("--check-determinism needs virtual time, and this program runs in real time");
  if (outcome.interrupted) return outcome;
  scenario.programs.logs.clear();
  metrics::Outcome second = again(scenario, observer);
  outcome.interrupted = second.interrupted;
  // Do not compare the runs if the second was interrupted: it may have stopped before something that the
  // first one recorded, such as a crash.
  if (outcome.interrupted) return outcome;
  const auto& first = outcome.programs.value().run_log->messages;
  const auto& other = second.programs.value().run_log->messages;
  if (first == other && outcome.trace_digest == second.trace_digest) return outcome;
  throw CannotRun(
      fmt::format("seed {} gave two different runs, so the program depends on something that virtual time "
                  "does not control. {}",
                  scenario.seed, difference_between(first, other)));
}

}  // namespace

std::optional<TraceDifference> first_difference(const scenario::Scenario& scenario,
                                                const std::function<void(metrics::EventSink&)>& first,
                                                const std::function<void(metrics::EventSink&)>& second) {
  const File firsts = trace_of(scenario, first);
  const File seconds = trace_of(scenario, second);
  for (std::uint64_t line = 1;; ++line) {
    const std::string one = next_line(firsts);
    const std::string other = next_line(seconds);
    if (one != other) return TraceDifference{line, one, other};
    if (one.empty()) return std::nullopt;
  }
}

Run checked(Run run, Run again) {
  return [run = std::move(run), again = std::move(again)](const scenario::Scenario& scenario,
                                                          engine::Observer& observer) {
    if (!scenario.programs.command.empty()) return checked_programs(run, again, scenario, observer);
    metrics::Outcome outcome = digested(run, scenario, observer);
    if (outcome.interrupted) return outcome;
    metrics::Outcome second = digested(again, scenario, observer);
    if (second.interrupted) return second;
    if (outcome.trace_digest == second.trace_digest) return outcome;
    throw Bug(fmt::format("seed {} gave two different traces, with the digests {} and {}; {}", scenario.seed,
                          to_string(*outcome.trace_digest), to_string(*second.trace_digest),
                          explanation(again, scenario, observer)));
  };
}

}  // namespace hearsay::runner
