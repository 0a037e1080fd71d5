#pragma once

// A runner that starts no process: a script says what comes of each run.

#include <cstdint>
#include <exception>
#include <functional>
#include <limits>
#include <utility>
#include <vector>

#include "runner/runner.hpp"
#include "verdict/verdict.hpp"

namespace hearsay {

class ScriptedRunner final : public runner::Runner {
 public:
  using Script = std::function<metrics::Outcome(const scenario::Scenario& scenario)>;

  explicit ScriptedRunner(Script script) : script_(std::move(script)) {}

  runner::Runs run(const runner::Job& job, runner::RunWatcher& watch) override {
    if (interrupted()) return {};
    return runner::run_all(job.scenario, job.runs, 1, one_run(), watch);
  }

  void run_each(const std::vector<scenario::Scenario>& scenarios, const runner::RunsCallback& take,
                runner::RunWatcher& watch) override {
    for (std::size_t i = 0; i < scenarios.size() && !interrupted() && !watch.interrupted(); ++i)
      if (!take(i, watch.skips(i) ? runner::Runs() : run({scenarios[i]}, watch))) return;
  }

  void run_grid(const std::vector<const scenario::Scenario*>& rows, std::uint32_t runs,
                const runner::OutcomeCallback& keep, runner::RowWatch& watch) override {
    if (const auto thrown = runner::run_rows(rows, runs, 1, one_run(), keep, watch))
      std::rethrow_exception(thrown);
  }

  bool interrupted() override { return started.size() >= interrupt_after || is_out_of_time(); }
  bool is_out_of_time() override { return started.size() >= runs_in_time; }
  double share_of_time() override {
    return static_cast<double>(started.size()) / static_cast<double>(runs_in_time);
  }

  std::uint32_t workers() override { return concurrent_runs; }

  std::vector<scenario::Scenario> started;
  std::uint32_t concurrent_runs = 1;  ///< What `workers` returns. The runs are still made one by one.
  std::size_t interrupt_after = std::numeric_limits<std::size_t>::max();  ///< runs
  std::size_t runs_in_time = std::numeric_limits<std::size_t>::max();

 private:
  runner::Run one_run() {
    return [this](const scenario::Scenario& scenario, engine::Observer&) {
      started.push_back(scenario);
      metrics::Outcome outcome = script_(scenario);
      outcome.run_values = verdict::run_values_of(scenario, outcome);
      return outcome;
    };
  }

  Script script_;
};

/// Adds a finding, and counts it.
inline void add_finding(metrics::Outcome& outcome, std::string_view figure, metrics::Finding finding) {
  outcome.programs.value().add(figure, std::move(finding));
  outcome.programs.value().measure(figure).add(1);
}

/// A run of programs in virtual time in which each fault hits, and node 0 lacks the first `lost` versions.
inline metrics::Outcome outcome_with(const scenario::Scenario& scenario, std::uint64_t lost = 0) {
  metrics::Outcome outcome;
  outcome.world = scenario.world;
  outcome.seed = scenario.seed;
  outcome.nodes = scenario.cluster.nodes;
  outcome.unit = metrics::SamplingUnit::run;
  outcome.messages.sent = outcome.messages.delivered = 10 * scenario.publish.versions;
  metrics::ProgramResult& programs = outcome.programs.emplace();
  programs.work = 1'000;
  for (Version version = 1; static_cast<std::uint64_t>(version) <= scenario.publish.versions; ++version) {
    const bool is_lost = static_cast<std::uint64_t>(version) <= lost;
    outcome.versions.push_back({.version = version,
                                .end = is_lost ? metrics::VersionEnd::lost : metrics::VersionEnd::committed,
                                .committed = is_lost ? kNever : 5 * kMillisecond,
                                .required = outcome.nodes,
                                .holding = outcome.nodes - (is_lost ? 1 : 0),
                                .deliveries = 1});
    if (!is_lost) continue;
    ++programs.missing;
    programs.add("missing",
                 {.text = "node 0 lacks a version", .kind = {"lacks", ""}, .version = version, .node = 0});
  }
  for (const char* figure : {"gone", "missing", "crashes", "read_only"})
    programs.measure(figure).add(static_cast<std::int64_t>(programs.count_of(figure)));
  for (const scenario::Fault& fault : scenario.faults)
    outcome.faults.push_back(
        {.name = fault.name, .kind = fault.kind, .eligible = 1, .hit = 1, .opened = true});
  return outcome;
}

}  // namespace hearsay
