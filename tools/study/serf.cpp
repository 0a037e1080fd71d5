#include "tools/study/serf.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <optional>
#include <ranges>

#include "cli/print.hpp"
#include "host/guard.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "verdict/unchecked.hpp"

namespace hearsay::study {
namespace {

/// A scenario, without what its nodes run.
struct SerfCase {
  std::string name;
  std::string fault = {};  // the keys of its only fault
  NodeId nodes = 30;
  int versions = 200;
  int interval_ms = 100;
  int deadline_s = 90;
  std::size_t size = 8;
  std::string latency = "1ms..5ms";
  bool one_writer = false;
};

/// The initiator of the model stands for a client on the node's own machine, so no fault may hit it.
std::string serf_loss(int percent) {
  return fmt::format("kind = 'drop', from = '0..29', probability = '{}%'", percent);
}

std::vector<SerfCase> all_serf_cases() {
  return {{.name = "calm"},
          {.name = "far", .latency = "100ms"},
          {.name = "loss-30", .fault = serf_loss(30)},
          {.name = "loss-45", .fault = serf_loss(45)},
          {.name = "loss-60", .fault = serf_loss(60), .versions = 100, .deadline_s = 60},
          {.name = "udp-60", .fault = serf_loss(60) + ", protocol = 'udp'", .versions = 100},
          {.name = "large", .versions = 400, .size = 400},
          {.name = "dead", .fault = "kind = 'kill', nodes = '15..29'", .interval_ms = 500},
          {.name = "halves",
           .fault = "kind = 'partition', between = ['0..14', '15..29'], for = '60s'",
           .interval_ms = 400,
           .deadline_s = 150},
          {.name = "cut-off",
           .fault = "kind = 'partition', between = [9, '0..8'], for = '60s'",
           .nodes = 10,
           .versions = 1'000,
           .interval_ms = 50,
           .deadline_s = 150},
          {.name = "buffer",
           .fault = "kind = 'partition', between = [4, '0..3'], for = '60s'",
           .nodes = 5,
           .versions = 1'000,
           .interval_ms = 50,
           .deadline_s = 150,
           .one_writer = true}};
}

std::string shared_keys(const SerfCase& of) {
  return fmt::format(
      "cluster = {{ nodes = {}, commit = 'alive' }}\nnetwork.latency = '{}'\n{}"
      "[publish]\nversions = {}\ninterval = '{}ms'\ndeadline = '{}s'\n",
      of.nodes, of.latency,
      of.fault.empty() ? "" : fmt::format("fault = [{{ name = 'fault', {} }}]\n", of.fault), of.versions,
      of.interval_ms, of.deadline_s);
}

/// Each version enters at one node. The initiator would lose time with dead nodes, so there the nodes write.
scenario::Scenario model_of(const SerfCase& of) {
  const bool kills = of.fault.contains("'kill'");
  std::string entry = kills || of.one_writer ? "entries = 1\nkeys = 10000" : "fanout = 1";
  if (of.one_writer) entry += "\nwriters = 0";
  return runner::load_text(fmt::format("world = 'sim'\n{}{}\n[gossip]\nlike = 'serf-lan'\nsize = {}\n",
                                       shared_keys(of), entry, of.size),
                           of.name + ".toml", {});
}

/// A node of Serf first exchanges its state 30 to 60 s after its start. The model is a cluster that has run
/// for a while, so the real one waits 30 s. The name of an event has up to 5 bytes.
scenario::Scenario real_serf_of(const SerfCase& of) {
  return runner::load_text(shared_keys(of) + R"([clients]
quiet = "1s"
[nodes]
command = "serf agent -node={name} -bind={address} -retry-join={peer} -retry-interval=1s -replay"
port = 7373
start_within = "60s"
setup = { run = "sleep 30", on = "first" }
read = { log = 'user-event: v(\d+)' }
write = { run = "serf event -coalesce=false v{version} )" +
                               std::string(of.size - 5, 'x') +
                               (of.one_writer ? "\", on = 'first' }\n" : "\" }\n"),
                           of.name + ".toml", {});
}

struct SerfFigures {
  double in_30s;  // points: the share of versions that commit within 30 s
  double rate;    // points: the same until the deadline
  std::optional<Duration> p50;
  std::optional<Duration> p90;
  std::optional<Duration> p99;
};

SerfFigures measured(const scenario::Scenario& scenario, std::uint32_t runs) {
  runner::LocalRunner local;
  const metrics::Summary summary = metrics::summarize(runner::run_merged(local, scenario, runs).value());
  const auto points = [&](auto count) {
    return 100 * static_cast<double>(count) / static_cast<double>(summary.latencies.size());
  };
  return {points(std::ranges::upper_bound(summary.latencies, 30 * kSecond) - summary.latencies.begin()),
          points(summary.committed), metrics::latency(summary, 0.5), metrics::latency(summary, 0.9),
          metrics::latency(summary, 0.99)};
}

std::string cells_of(const SerfFigures& figures) {
  const auto shown = [](const std::optional<Duration>& latency) {
    return latency ? fmt::format("{:.1f}", static_cast<double>(*latency) / kSecond) : "lost";
  };
  return fmt::format("{:.1f} / {:.1f} | {} / {} / {}", figures.in_30s, figures.rate, shown(figures.p50),
                     shown(figures.p90), shown(figures.p99));
}

/// Both rates must be within 10 points, and the p99 within a factor of 2, or lost in both.
std::string agreement_of(const SerfFigures& model, const SerfFigures& real) {
  const bool rates = std::abs(model.in_30s - real.in_30s) <= 10 && std::abs(model.rate - real.rate) <= 10;
  const bool p99 = model.p99 && real.p99
                       ? std::max(*model.p99, *real.p99) <= 2 * std::min(*model.p99, *real.p99)
                       : model.p99 == real.p99;
  if (rates) return p99 ? "yes" : "only the rates";
  return p99 ? "only the p99" : "no";
}

}  // namespace

std::vector<std::string> serf_cases() {
  return all_serf_cases() | std::views::transform(&SerfCase::name) | std::ranges::to<std::vector>();
}

void run_serf(const Serf& study) {
  host::be_guarded();
  cli::print(
      "| case | model: rates | model: latency | Serf: rates | Serf: latency | agree | a run warns |\n"
      "| --- | ---: | ---: | ---: | ---: | --- | --- |\n");
  for (const SerfCase& each : all_serf_cases()) {
    if (!study.cases.empty() && !std::ranges::contains(study.cases, each.name)) continue;
    const scenario::Scenario scenario = model_of(each);
    const SerfFigures real = measured(real_serf_of(each), study.repeat);
    const SerfFigures model = measured(scenario, study.model_runs);
    cli::print(fmt::format("| `{}` | {} | {} | {} | {} |\n", each.name, cells_of(model), cells_of(real),
                           agreement_of(model, real),
                           verdict::unchecked(scenario).reasons.empty() ? "no" : "yes"));
    std::fflush(stdout);
  }
}

}  // namespace hearsay::study
