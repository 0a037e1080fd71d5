// `hearsay up`: keeps a live cluster of built-in nodes running, with a dashboard and a control API.
//
// Its output and environment variables (such as NUM_GOROUTINES) are compatible with "the original program":
// the gossip simulation in Go from which Hearsay grew.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/rounded.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/known_servers.hpp"
#include "cli/print.hpp"
#include "http_nodes/cluster.hpp"
#include "http_nodes/control/guard.hpp"
#include "report/page/recorder.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"

namespace hearsay::cli {
namespace {

struct UpOptions {
  std::string file;
  std::optional<std::uint32_t> nodes;
  std::optional<std::uint32_t> start_port;
  std::optional<std::uint32_t> fanout;
  std::optional<Duration> interval;
  Overrides overrides;
  std::string control;
  std::string token;
  std::string token_file;
};

/// Prints the progress of each version in the original program's words, and also the effects of faults on the
/// cluster.
class Printer final : public engine::Observer, private metrics::EventSink {
 public:
  /// `every_node` says that a version commits only when all nodes have it, including those that are down.
  explicit Printer(bool every_node) : every_node_(every_node) {}

  /// Sets the function that maps the fault id of an event to the fault's name.
  void name_faults_by(std::function<std::string(FaultId)> fault) { fault_ = std::move(fault); }

  /// Sets a status line that stays below all other output on a terminal.
  void keep_in_view(std::string line) {
    last_line_ = std::move(line);
    progress_line().progress(last_line_);
  }

  metrics::EventSink* events() override { return this; }

  void ready(const std::vector<std::uint16_t>& ports) override {
    for (NodeId node = 0; node < ports.size(); ++node) all_.insert(node);
    for (std::size_t node = 0; node < ports.size(); ++node)
      say(fmt::format("Starting server {} on port {}\n", node, ports[node]));
  }
  void published(Version version) override { say(fmt::format("Sending version {}\n", version)); }
  void learned(Version version, Tick, NodeId holders, bool commits) override {
    say(commits ? fmt::format("Committed version {} → count = {}\n", version, holders)
                : fmt::format("Received for {} → count = {}\n", version, holders));
  }
  void lost(Version version, NodeId holding, NodeId required) override {
    say(fmt::format("Lost version {} → count = {} of {}\n", version, holding, required));
  }
  void progress(const engine::Progress& progress) override {
    warn_of_lag(progress.lag);
    if (progress.published < kMaxVersions || full_) return;
    full_ = true;
    say(fmt::format("No more versions: a run can have at most {}\n", kMaxVersions));
  }
  bool interrupted() override { return runner::interrupted() || lost_output(); }

 private:
  void say(const std::string& line) const {
    progress_line().progress("");
    print(line);
    progress_line().progress(last_line_);
  }

  void happened(const metrics::Event& event) override {
    using Kind = metrics::Event::Kind;
    switch (event.kind) {
      case Kind::open:
      case Kind::close:
        if (fault_)
          say(fmt::format("Fault {} {}\n", quote(fault_(event.fault)),
                          event.kind == Kind::open ? "opens" : "closes"));
        return;
      case Kind::down:
        say(fmt::format("Node {} goes down\n", event.to));
        down_.insert(event.to);
        for (auto& [version, missing] : missing_) {
          // A new incarnation means that the node's state was wiped, so it is missing this version again.
          if (event.incarnation != incarnations_[event.to]) missing.insert(event.to);
          if (missing.contains(event.to)) print_if_waits(version, missing);
        }
        incarnations_[event.to] = event.incarnation;
        return;
      case Kind::up:
        if (down_.erase(event.to) > 0) say(fmt::format("Node {} comes up\n", event.to));
        return;
      case Kind::publish:
        missing_[event.version] = all_;
        if (missing_.size() > kMaxWatched) missing_.erase(missing_.begin());
        return;
      case Kind::commit:
        missing_.erase(event.version);
        return;
      case Kind::learn:
        if (const auto found = missing_.find(event.version); found != missing_.end()) {
          found->second.erase(event.to);
          print_if_waits(event.version, found->second);
        }
        return;
      default:
        return;
    }
  }

  /// Prints a warning each time the real-time lag of the cluster behind its schedule has doubled. An
  /// overloaded machine loses versions, and without the warning users would attribute that to their gossip
  /// settings.
  void warn_of_lag(Duration lag) {
    if (lag < next_warning_) return;
    next_warning_ = 2 * lag;
    progress_line().progress("");
    print_error(
        fmt::format("This machine fell {}s behind, so versions may be late or lost. If that goes on, use "
                    "fewer nodes or a longer --interval.\n",
                    lag / kSecond));
  }

  /// Prints a line if the version is missing only on nodes that are down.
  void print_if_waits(Version version, const std::set<NodeId>& missing) const {
    const auto is_down = [this](NodeId node) { return down_.contains(node); };
    if (!every_node_ || missing.empty() || missing.size() > down_.size()) return;
    if (!std::ranges::all_of(missing, is_down)) return;
    say(missing.size() == 1
            ? fmt::format("Version {} waits for node {}, which is down\n", version, *missing.begin())
            : fmt::format("Version {} waits for {} nodes, which are down\n", version, missing.size()));
  }

  // The maximum size of `missing_`. Beyond it, the oldest version is dropped.
  static constexpr std::size_t kMaxWatched = 1'000;

  std::string last_line_;
  bool full_ = false;
  Duration next_warning_ = 2 * kSecond;
  std::function<std::string(FaultId)> fault_;
  std::set<NodeId> all_;
  bool every_node_;
  std::set<NodeId> down_;
  std::map<NodeId, Incarnation> incarnations_;
  // For each uncommitted version, the nodes that do not have it.
  std::map<Version, std::set<NodeId>> missing_;
};

/// Reads one of the original program's environment variables, as an integer from `min` to `max`. Returns
/// nothing if it is not set.
std::optional<std::int64_t> environment(const char* name, std::int64_t min, std::int64_t max) {
  const char* text = std::getenv(name);
  if (text == nullptr || *text == '\0') return std::nullopt;
  char* end = nullptr;
  const std::int64_t value = std::strtoll(text, &end, 10);
  if (*end != '\0' || value < min || value > max)
    throw InputError(fmt::format("{}=\"{}\" in the environment: must be a whole number from {} to {}", name,
                                 text, min, max));
  return value;
}

/// A flag or an environment variable that stands for a scenario setting. `typed` is the user's spelling, for
/// error messages.
struct Flag {
  std::string typed;
  std::string setting;
};

constexpr const char* kEnvironmentLabel = "the environment";

/// Returns the default settings, which the scenario file overrides. They are the original program's defaults,
/// as changed by its environment variables. As in that program, NUM_GOROUTINES=5 gives the nodes 0 to 5.
std::vector<Flag> default_settings() {
  const auto variable = [](const char* name, std::int64_t value) {
    return fmt::format("{}={} in {}", name, value, kEnvironmentLabel);
  };
  const std::int64_t last = environment("NUM_GOROUTINES", 0, kMaxNodes - 1).value_or(5);
  const std::int64_t port = environment("START_PORT", 0, 65'535).value_or(8000);
  std::vector<Flag> lines = {{variable("NUM_GOROUTINES", last), fmt::format("cluster.nodes = {}", last + 1)},
                             {variable("START_PORT", port), fmt::format("cluster.start_port = {}", port)}};
  if (const auto fanout = environment("NUM_NODES_TO_SEND", 1, kMaxNodes))
    lines.push_back({variable("NUM_NODES_TO_SEND", *fanout), fmt::format("gossip.fanout = {}", *fanout)});
  if (const auto seconds = environment("SEND_INTERVAL", 1, kLongest / kSecond))
    lines.push_back(
        {variable("SEND_INTERVAL", *seconds), fmt::format("publish.interval = \"{}s\"", *seconds)});
  return lines;
}

std::string text_of(const std::vector<Flag>& lines) {
  std::string text;
  for (const Flag& line : lines) text.append(line.setting).append("\n");
  return text;
}

std::vector<Flag> flags(const UpOptions& options) {
  std::vector<Flag> flags;
  const auto add = [&](const char* name, const char* key, const auto& value) {
    if (value) flags.push_back({fmt::format("{} {}", name, *value), fmt::format("{}={}", key, *value)});
  };
  add("--nodes", "cluster.nodes", options.nodes);
  add("--start-port", "cluster.start_port", options.start_port);
  add("--fanout", "gossip.fanout", options.fanout);
  if (options.interval) {
    const std::string interval = format_duration(*options.interval);
    flags.push_back({"--interval " + interval, "publish.interval=" + interval});
  }
  return flags;
}

/// Changes the location of each problem in a generated setting to the flag or variable that the user typed.
std::vector<InputProblem> as_typed(std::vector<InputProblem> problems, const std::vector<Flag>& flags,
                                   const std::vector<Flag>& beneath) {
  for (InputProblem& problem : problems) {
    Location& where = problem.where;
    for (const Flag& flag : flags)
      if (where.file == "--set " + flag.setting) where.file = flag.typed;
    if (where.file == kEnvironmentLabel && where.line > 0) where = {.file = beneath.at(where.line - 1).typed};
  }
  return problems;
}

/// Returns the registry (the names and options that the scenario reader accepts), set up for a scenario that
/// publishes versions indefinitely.
scenario::Registry endless() {
  scenario::Registry known = known_with_servers();
  known.endless = true;
  return known;
}

scenario::Scenario read(const UpOptions& options) {
  const std::vector<Flag> short_ones = flags(options);
  std::vector<std::string> settings = options.overrides.settings();
  for (const Flag& flag : short_ones) settings.push_back(flag.setting);
  const std::vector<Flag> beneath = default_settings();
  try {
    if (!options.file.empty()) return scenario::read(options.file, endless(), settings, text_of(beneath));
    scenario::Scenario built_in =
        scenario::read_text(text_of(beneath), kEnvironmentLabel, endless(), settings);
    if (built_in.name == kEnvironmentLabel) built_in.name = "live cluster";
    return built_in;
  } catch (const InputError& error) {
    throw InputError(as_typed(error.problems(), short_ones, beneath));
  }
}

/// Parses the port from "127.0.0.1:9000", "localhost:9000" or "9000", and rejects other hosts. An empty
/// address gives 0, which means any free port.
std::uint16_t control_port(const std::string& address) {
  if (address.empty()) return 0;
  const std::size_t colon = address.rfind(':');
  const std::string host = colon == std::string::npos ? "127.0.0.1" : address.substr(0, colon);
  const std::string digits = colon == std::string::npos ? address : address.substr(colon + 1);
  const std::optional<std::uint16_t> port = parse_number<std::uint16_t>(digits);
  if (!port || (host != "127.0.0.1" && host != "localhost"))
    throw InputError(fmt::format(
        "--control {}: must be 127.0.0.1:PORT, with a port from 0 (a free one) to 65535", address));
  return *port;
}

/// Throws `InputError` unless the token is valid in an HTTP header. `where` names its source.
void check_token(const std::string& token, const std::string& where) {
  const auto visible = [](char letter) { return letter > ' ' && letter <= '~'; };
  if (token.empty() || token.size() > 256 || !std::all_of(token.begin(), token.end(), visible))
    throw InputError(where + ": must be 1 to 256 visible ASCII characters, without spaces");
}

/// Returns the control token that the user chose, or an empty string. It can also come from a file or the
/// environment, since every user of the machine can read command lines.
std::string token_of(const UpOptions& options) {
  constexpr const char* kVariable = "HEARSAY_CONTROL_TOKEN";
  std::string token = options.token;
  std::string where = "--control-token";
  if (!options.token_file.empty()) {
    where = options.token_file;
    std::ifstream file(options.token_file);
    if (!std::getline(file, token)) throw InputError(where + ": cannot be read, or is empty");
  } else if (const char* variable = std::getenv(kVariable); token.empty() && variable != nullptr) {
    where = std::string(kVariable) + " in " + kEnvironmentLabel;
    token = variable;
  }
  if (!token.empty() || !options.token_file.empty()) check_token(token, where);
  return token;
}

/// Starts the dashboard and the control API. The dashboard's address goes to stderr, since stdout has the
/// original program's output. A token that the user chose is never printed.
void open_to_control(http_nodes::Cluster& cluster, const UpOptions& options, const std::string& token,
                     page::Recorder& recorder, Printer& printer) {
  const bool own_token = !token.empty();
  const http_nodes::ControlOptions control = {.port = control_port(options.control),
                                              .token = own_token ? token : control::make_token(),
                                              .known = endless(),
                                              .recorder = &recorder};
  const std::uint16_t port = cluster.open_to_control(control);
  const std::string address =
      fmt::format("Watch it on http://127.0.0.1:{}/#token={}", port, own_token ? "TOKEN" : control.token);
  print_notice(address + '\n');
  if (!options.control.empty()) print(fmt::format("Control on http://127.0.0.1:{}\n", port));
  if (!options.control.empty() && !own_token) print(fmt::format("Control token {}\n", control.token));
  printer.keep_in_view(address);
}

/// Formats the quantiles of the commit latency. `has_external_clients` says that external clients also
/// published versions, which this line includes but the summary's other counts do not.
std::string latency_summary(const metrics::CommitLatencies& latencies, bool has_external_clients) {
  if (latencies.committed() == 0) return "Commit latency: no version was committed\n";
  std::vector<std::string> quantiles;
  quantiles.reserve(metrics::kLatencyQuantiles.size());
  for (const auto& [name, share] : metrics::kLatencyQuantiles) {
    const std::optional<Duration> time = latencies.at(share);
    quantiles.push_back(fmt::format("{} {}", name, time ? rounded_duration(*time) : "lost"));
  }
  return fmt::format("Commit latency: {} ({} committed, {} lost{})\n", fmt::join(quantiles, ", "),
                     latencies.committed(), latencies.lost(),
                     has_external_clients ? ", including versions of external clients" : "");
}

void up(const UpOptions& options) {
  control_port(options.control);
  const std::string token = token_of(options);
  for (const std::string& setting : options.overrides.set)
    if (setting.starts_with("publish.versions="))
      throw InputError(
          fmt::format("--set {}: up publishes versions until you stop it; leave out this setting", setting));
  const scenario::Scenario scenario = read(options);
  runner::validate(scenario);
  if (!scenario.expectations.empty())
    print_error(fmt::format("{}: up does not check the expectations of this scenario\n", scenario.file));
  runner::catch_interrupts();
  Printer printer(scenario.cluster.commit == scenario::CommitRule::all);
  page::Recorder recorder(printer, scenario);
  http_nodes::Cluster cluster(scenario, recorder, http_nodes::ClockMode::wall);
  printer.name_faults_by([&cluster](FaultId id) { return cluster.fault(id); });
  open_to_control(cluster, options, token, recorder, printer);
  const metrics::Outcome outcome = cluster.run();
  printer.keep_in_view("");
  const metrics::Summary summary = metrics::summarize(outcome);
  print_notice(fmt::format("{} versions published, {} committed, {} messages sent\n", summary.published,
                           summary.committed, outcome.messages.sent));
  print_notice(latency_summary(cluster.latencies(), !outcome.foreign.empty()));
}

}  // namespace

void add_up(CLI::App& app, int&) {
  auto options = std::make_shared<UpOptions>();
  CLI::App& command = *app.add_subcommand("up", "Keep a live cluster of built-in nodes running until ^C");
  command
      .add_option(
          "scenario", options->file,
          "A scenario file without [nodes]. up publishes versions until you stop it, whatever the file says")
      ->type_name("FILE");
  command.add_option("--nodes", options->nodes, "How many nodes (default: 6, or NUM_GOROUTINES + 1)");
  command.add_option("--start-port", options->start_port,
                     "Node i listens on this port + i; 0: free ports (default: 8000, or START_PORT)");
  command.add_option("--fanout", options->fanout,
                     "Fanout: peers that a node sends to in a round (default: 3, or NUM_NODES_TO_SEND)");
  add_duration(command, "--interval", options->interval,
               "Time between versions (default: 1s, or SEND_INTERVAL in seconds)");
  command.add_option("--seed", options->overrides.seed, "The seed")->check(seed_range());
  add_repeatable(command, "--set", options->overrides.set, "Set a key of the scenario: gossip.rounds=3")
      ->type_name("KEY=VALUE");
  command
      .add_option(
          "--control", options->control,
          "The address of the dashboard and the control API, such as 127.0.0.1:9000; default: a free port")
      ->type_name("ADDRESS");
  CLI::Option* token = command.add_option(
      "--control-token", options->token,
      "The token that a client must send to make changes, as Authorization: Bearer TOKEN; default: the "
      "environment variable HEARSAY_CONTROL_TOKEN, or a random token, which is printed");
  command.add_option("--control-token-file", options->token_file, "A file whose first line is the token")
      ->excludes(token);
  command.footer(
      "Options override the scenario file. The file overrides the environment variables: NUM_GOROUTINES (the "
      "number of the last node), START_PORT, NUM_NODES_TO_SEND and SEND_INTERVAL.");
  command.callback([options] { up(*options); });
}

}  // namespace hearsay::cli
