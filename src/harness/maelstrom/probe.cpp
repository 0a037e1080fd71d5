#include "harness/maelstrom/probe.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <cstdint>
#include <tuple>
#include <utility>

#include "harness/maelstrom/probed_cluster.hpp"
#include "harness/time_modes.hpp"
#include "host/errors.hpp"
#include "host/guard.hpp"
#include "workload/kinds.hpp"

namespace hearsay::harness {
namespace {

/// Request timeouts. Most programs reply immediately, and many never reply to a request of another workload,
/// so the first pass uses the short timeout. Only if no workload is solved does a second pass use the long
/// one, which is that of Maelstrom's clients.
constexpr Duration kShortTimeout = kSecond;
constexpr Duration kLongTimeout = 5 * kSecond;

/// How far a program got through the requests of one workload.
enum class Fit : std::uint8_t {
  none,
  prepared,    ///< It accepted "topology".
  written,     ///< It acknowledged a write.
  read_null,   ///< A later read had the result field, but with the value null.
  read_valid,  ///< A later read had a result of the right type: the program solves the workload.
};

struct Guess {
  const workload::Kind* kind;
  Fit fit = Fit::none;
};

/// Returns a guess for each workload that replies can distinguish. Of several workloads with the same
/// requests, only the first is included.
std::vector<Guess> all_guesses() {
  std::vector<Guess> all;
  for (const workload::Kind& kind : workload::kinds()) {
    const auto has_same_requests = [&kind](const Guess& guess) {
      return guess.kind->words.write == kind.words.write && guess.kind->words.value == kind.words.value;
    };
    if (!kind.words.write.empty() && std::ranges::none_of(all, has_same_requests)) all.push_back({&kind});
  }
  return all;
}

/// Sends one workload's requests to the cluster, and returns how far the program got. Some programs
/// acknowledge every request, so only a valid read proves that the workload is implemented.
Fit fit_of(const workload::Kind& kind, ProbedCluster& cluster) {
  const workload::MaelstromNames& words = kind.words;
  const NodeId nodes = cluster.nodes();
  const bool is_prepared = words.topology && !cluster.ask(topology("grid", nodes), nodes).is_null();
  if (cluster.ask({{"type", words.write}, {words.value, 1}}, 1).is_null())
    return is_prepared ? Fit::prepared : Fit::none;
  const Json read = cluster.ask({{"type", "read"}}, 1);
  const auto result = read.find(words.result);
  if (result == read.end()) return Fit::written;
  if (result->is_null()) return Fit::read_null;
  return (kind.is_sum() ? result->is_number() : result->is_array()) ? Fit::read_valid : Fit::written;
}

/// Returns the names of all workloads that the program solves. If there is none, returns the one in which it
/// got furthest, so that a run can show its bug. Empty if no workload fits at all.
std::vector<std::string> best_of(const std::vector<Guess>& guesses) {
  std::vector<std::string> names;
  for (const Guess& guess : guesses)
    if (guess.fit == Fit::read_valid) names.emplace_back(guess.kind->name);
  // Without a valid read, an acknowledged "add" fits both the set and the counter workloads. The tie goes to
  // the counter, since Gossip Glomers, a popular series of Maelstrom exercises, has a counter but no set.
  const Guess& furthest = *std::ranges::max_element(guesses, {}, [](const Guess& guess) {
    return std::tuple(guess.fit, guess.kind->words.topology, guess.kind->is_sum());
  });
  if (names.empty() && furthest.fit != Fit::none) names.emplace_back(furthest.kind->name);
  return names;
}

/// Thrown when a node does not reply to "init".
struct NoStart {
  Silence why;
};

class Probe {
 public:
  Probe(const UnknownProgram& program, bool is_virtual) : program_(program), is_virtual_(is_virtual) {}

  /// Tries the workloads, and returns those that fit. Throws `NoStart`, `host::NotVirtual` or
  /// `host::Abandoned`.
  WorkloadProbe find() {
    if (!program_.workload.empty()) {
      ProbedCluster cluster(program_, is_virtual_, kShortTimeout);
      start(cluster);
      return {.workloads = {program_.workload}};
    }
    std::vector<Guess> guesses = all_guesses();
    for (Guess& guess : guesses) attempt(guess, kShortTimeout);
    if (!std::ranges::contains(guesses, Fit::read_valid, &Guess::fit))
      for (Guess& guess : guesses) attempt(guess, kLongTimeout);
    std::vector<std::string> workloads = best_of(guesses);
    if (workloads.empty()) return {.why_not = why_none()};
    return {.workloads = std::move(workloads)};
  }

 private:
  struct Failure {
    std::string workloads;
    std::string why;
  };

  void start(ProbedCluster& cluster) const {
    if (!cluster.start()) throw NoStart{cluster.why_silent(program_.command)};
  }

  void attempt(Guess& guess, Duration request_timeout) {
    ProbedCluster cluster(program_, is_virtual_, request_timeout);
    start(cluster);
    guess.fit = fit_of(*guess.kind, cluster);
    if (guess.fit != Fit::none || request_timeout != kLongTimeout) return;
    const std::string why = cluster.why_silent("it").text;
    if (!failures_.empty() && failures_.back().why == why)
      failures_.back().workloads += fmt::format(" or {}", guess.kind->name);
    else
      failures_.push_back({std::string(guess.kind->name), why});
  }

  std::string why_none() const {
    std::string text = fmt::format(
        "{} speaks Maelstrom's protocol, but solves no workload that Hearsay has; others, such as echo, "
        "unique-ids and kafka, cannot be tested",
        program_.command);
    for (const Failure& failure : failures_)
      text += fmt::format("\n  as {}, {}", failure.workloads, failure.why);
    return text;
  }

  const UnknownProgram& program_;
  bool is_virtual_;
  std::vector<Failure> failures_;
};

/// Probes in virtual time, and falls back to real time, so that no program is rejected only because of
/// virtual time. There is no fallback if the program's output shows an error that real time would not fix.
WorkloadProbe probe_in_any_time(const UnknownProgram& program) {
  bool started = false;
  try {
    return Probe(program, true).find();
  } catch (const NoStart& no_start) {
    if (no_start.why.is_certain) throw;
  } catch (const host::NotVirtual&) {
    started = true;  // The first real run will report why the program needs real time.
  }
  WorkloadProbe found = Probe(program, false).find();
  if (!started) time_modes().needs_real(program.command, "the program did not start in virtual time");
  return found;
}

}  // namespace

WorkloadProbe probe(const UnknownProgram& program) {
  std::signal(SIGPIPE, SIG_IGN);
  const host::CleanupGuard nothing_left;
  try {
    return probe_in_any_time(program);
  } catch (const NoStart& no_start) {
    return {.why_not = no_start.why.text};
  } catch (const host::Abandoned&) {
    return {.interrupted = true};
  }
}

}  // namespace hearsay::harness
