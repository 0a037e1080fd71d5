// `hearsay test`: takes the command line of `maelstrom test`, and prints Maelstrom's metrics and verdict.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <fstream>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/units.hpp"
#include "checks/evaluation/evaluate.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "cli/commands/commands.hpp"
#include "cli/exit_code.hpp"
#include "cli/heartbeat.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/print.hpp"
#include "harness/maelstrom/probe.hpp"
#include "host/temp_directory.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "runner/load.hpp"
#include "runner/local.hpp"
#include "scenario/secrets.hpp"
#include "search/maelstrom.hpp"
#include "triage/shrink.hpp"
#include "workload/kinds.hpp"

namespace hearsay::cli {
namespace {

constexpr NodeId kMaxTestNodes = 200;

struct TestOptions {
  search::MaelstromTest test;
  std::string bin;
  std::vector<std::string> arguments;
  std::vector<std::string> names;  // The node names from --nodes. Only their number is used.
  std::optional<NodeId> nodes;
  std::string concurrency = "1n";
  std::string availability = "0";
  std::vector<std::string> nemesis;
  std::uint32_t count = 1;
  bool log_stderr = false;
  bool log_net = false;
  bool print_scenario = false;
  TrialOutputs outputs;
};

void check_workload(const std::string& name) {
  const std::vector<std::string> names = workload::maelstrom_names();
  if (std::ranges::contains(names, name)) return;
  throw InputError(fmt::format("-w: Hearsay tests gossip, and has the workloads {}, but not {}",
                               listed({names.begin(), names.end()}, "and"), quote(name)));
}

/// Parses --concurrency into a number of clients: "10" means ten, and "2n" means two per node.
std::uint32_t clients_of(const std::string& concurrency, NodeId nodes) {
  constexpr std::uint64_t kMax = 10'000;
  const bool is_for_each = concurrency.ends_with('n');
  const std::uint32_t number =
      parse_number<std::uint32_t>(concurrency.substr(0, concurrency.size() - (is_for_each ? 1 : 0)))
          .value_or(0);
  const std::uint64_t clients = std::uint64_t{number} * (is_for_each ? nodes : 1);
  if (clients == 0 || clients > kMax)
    throw InputError(
        fmt::format("--concurrency takes 1 to {} clients, such as 10, or 2n for two on each "
                    "node; not {}",
                    kMax, quote(concurrency)));
  return static_cast<std::uint32_t>(clients);
}

/// Validates the options, and converts them to a test. Throws `InputError`.
search::MaelstromTest test_of(const TestOptions& options) {
  search::MaelstromTest test = options.test;
  check_workload(test.workload);
  if (options.log_net)
    throw InputError(
        "a failure leaves its messages in a folder. For those of any run, add --print-scenario > test.toml, "
        "and then run: " +
        program_name() + " run test.toml --keep FOLDER");
  std::vector<std::string> words = options.arguments;
  words.insert(words.begin(), options.bin);
  // Maelstrom treats --bin as a path, and does not search PATH.
  if (!options.bin.contains('/') && is_file(options.bin)) words[0].insert(0, "./");
  test.command = checked_command(joined_command(words));
  if (!options.names.empty()) test.nodes = static_cast<NodeId>(options.names.size());
  test.nodes = options.nodes.value_or(test.nodes);
  test.clients = clients_of(options.concurrency, test.nodes);
  test.partitions = !options.nemesis.empty();
  const std::optional<double> share = options.availability == "total" ? 1 : parse_share(options.availability);
  if (!share)
    throw InputError("--availability takes \"total\" or a number from 0 to 1, not " +
                     quote(options.availability));
  test.availability = *share;
  return test;
}

void print_logs(const std::string& directory, NodeId nodes) {
  for (NodeId node = 0; node < nodes; ++node) {
    std::ifstream log(fmt::format("{}/n{}.log", directory, node));
    for (std::string line; std::getline(log, line);) print_notice(fmt::format("n{}: {}\n", node, line));
  }
}

/// Formats the metrics as a table, with the names that Maelstrom uses in its results.
std::string table_of(const search::MaelstromTest& test, const metrics::MaelstromMetrics& metrics) {
  report::Table table({{"", report::Align::left}, {"", report::Align::left}});
  std::vector<std::string> partitions;
  for (const search::Partition& each : search::partitions_of(test))
    partitions.push_back(fmt::format("{} from {} to {}", each.shape, format_duration(each.at),
                                     format_duration(each.at + each.lasts)));
  if (!partitions.empty()) table.add({"nemesis", fmt::format("{}", fmt::join(partitions, ", "))});
  table.add({"ok-fraction", fmt::format("{:.4g}: {} of {} operations", search::ok_fraction(metrics),
                                        metrics.answered, metrics.operations)});
  const auto operations = static_cast<double>(std::max<std::uint64_t>(metrics.operations, 1));
  table.add(
      {"msgs-per-op", fmt::format("{:.2f}: {} messages between servers",
                                  static_cast<double>(metrics.messages) / operations, metrics.messages)});
  if (!workload::kind_named(test.workload).is_sum())
    table.add({"values", fmt::format("{} stable, {} of them stale; {} lost", metrics.stable, metrics.stale,
                                     metrics.lost)});
  if (metrics.stable > 0)
    table.add({"stable-latencies", fmt::format("median {}ms, p95 {}ms, p99 {}ms, max {}ms",
                                               metrics.median / kMillisecond, metrics.p95 / kMillisecond,
                                               metrics.p99 / kMillisecond, metrics.max / kMillisecond)});
  return table.text("  ", columns_of(1));
}

/// Runs the seeds of one `hearsay test` command until one does not pass, and shrinks a failure.
class Tests {
 public:
  Tests(const TestOptions& options, const search::MaelstromTest& test)
      : options_(options), outputs_(options.outputs), test_(test) {
    summary_.identity = {.program = test.command, .seed = test.seed};
  }

  int run() {
    for (; summary_.runs < options_.count && summary_.verdict == Verdict::pass; ++summary_.runs) {
      test_.seed = summary_.identity.seed + summary_.runs;
      if (summary_.runs > 0) outputs_.say("\n");
      if (!run_seed()) return outputs_.conclude(result_);
    }
    if (summary_.verdict == Verdict::fail) examine();
    const std::string nodes =
        test_.nodes == search::MaelstromTest().nodes ? "" : fmt::format(" --nodes {}", test_.nodes);
    if (summary_.verdict != Verdict::inconclusive && !runner::interrupted())
      outputs_.say(fmt::format(
          "\n{}: {} try --workload {}{} {}\n",
          summary_.verdict == Verdict::pass ? "for harder faults" : "for how much it takes to fail",
          program_name(), test_.workload, nodes, test_.command));
    return outputs_.conclude(result_);
  }

 private:
  using Verdict = verdict::Verdict;
  using End = record::TestSummary::End;

  scenario::Scenario loaded() const { return runner::load_text(search::scenario_of(test_), "test", {}); }

  /// Runs and evaluates the current seed. Returns false if interrupted.
  bool run_seed() {
    scenario::Scenario scenario = loaded();
    const host::TempDirectory logs;
    if (options_.log_stderr) scenario.programs.logs = logs.path();
    say_wrapped(fmt::format("{}: {} on {} node{} for {}s, seed {}", test_.command, test_.workload,
                            test_.nodes, test_.nodes == 1 ? "" : "s", test_.seconds, test_.seed));
    outputs_.say("\n");
    const std::optional<metrics::Outcome> outcome = runner::run_merged(local_, scenario, 1, progress_line());
    print_logs(logs.path(), test_.nodes);
    if (outcome) evaluate(*outcome);
    return outcome.has_value();
  }

  void evaluate(const metrics::Outcome& outcome) {
    const metrics::ProgramResult& found = outcome.programs.value();
    if (found.cut_short && checks::violations_in(found).empty())
      return give_up(
          fmt::format("the nodes exceeded the budget of the run after {} messages. Do they reply to replies? "
                      "To continue, add --print-scenario, raise the budget in that scenario, and run it.",
                      outcome.messages.sent + found.service_messages));
    result_.maelstrom_metrics = found.maelstrom;
    outputs_.say(table_of(test_, found.maelstrom) + '\n');
    const std::vector<metrics::Finding> objections = search::objections(test_, found);
    for (const metrics::Finding& warning : found.findings_of(checks::kWarning))
      if (!std::ranges::contains(objections, warning.text, &metrics::Finding::text)) {
        say_marked("!", warning.text);
        add_row(End::warning, warning.text);
      }
    const std::string more = objections.size() <= 1 ? "" : fmt::format("; {} more", objections.size() - 1);
    const bool is_too_slow = found.busy && found.count_of(checks::kCrashes) == 0;
    if (!objections.empty() && !is_too_slow) keep(objections.front(), more);
    if (!objections.empty()) say_marked("✗", objections.front().text + more);
    if (!objections.empty() && is_too_slow) return give_up("the machine was too slow for the nodes");
    if (objections.empty() && outcome.versions.empty()) return give_up("no node acknowledged a write");
    outputs_.say(objections.empty() ? "valid\n" : "invalid\n");
    add_row(objections.empty() ? End::passed : End::failed,
            objections.empty() ? "valid" : objections.front().text + more);
    if (objections.empty()) return;
    summary_.verdict = Verdict::fail;
    summary_.lines.back().signature = failure().signature;

    can_shrink_ = !outcome.lag;
  }

  void keep(const metrics::Finding& objection, const std::string& more) {
    summary_.bugs = {{.reproducer = {.signature = checks::signature_of(objection),
                                     .kind = objection.kind.name,
                                     .test = name_of_row(),
                                     .text = objection.text + more,
                                     .scenario = search::scenario_of(test_)}}};
    outputs_.keep_scenario(failure());
  }

  void give_up(const std::string& why) {
    say_wrapped("unknown: " + why);
    add_row(End::untested, why);
    summary_.verdict = Verdict::inconclusive;
  }

  void examine() {
    // The budget for shrinking, in units of work (counted events, not time).
    constexpr std::uint64_t kToShrink = 200'000;
    const std::optional<triage::ShrinkResult> smallest =
        can_shrink_ ? triage::shrink(local_, loaded(), progress_line(), {.max = kToShrink}) : std::nullopt;
    if (runner::interrupted()) outputs_.save(result_);
    if (smallest) {
      failure().timeline = smallest->timeline;
      failure().scenario = smallest->toml;
      outputs_.say(fmt::format("\nThe smallest run that fails like that:\n  {}\n",
                               fmt::join(failure().timeline, "\n  ")));
    }
    outputs_.keep_run_of(failure());
    if (!failure().directory.empty()) outputs_.say('\n' + steps_for_directory(failure(), outputs_.style()));
  }

  record::Reproducer& failure() { return summary_.bugs.front().reproducer; }
  std::string name_of_row() const { return fmt::format("seed {}", test_.seed); }
  void add_row(End end, const std::string& text) { summary_.lines.push_back({end, name_of_row(), text}); }
  void say_wrapped(const std::string& text) const {
    outputs_.say(report::wrapped(text, 2, columns_of(1)) + '\n');
  }
  void say_marked(std::string_view sign, const std::string& text) const {
    outputs_.say(fmt::format("  {}  {}\n", sign, report::wrapped(text, 5, columns_of(1))));
  }

  const TestOptions& options_;
  const TrialOutputs& outputs_;
  search::MaelstromTest test_;
  report::SearchResult result_;
  record::Summary& summary_ = result_.summary;
  runner::LocalRunner local_;
  bool can_shrink_ = false;
};

int test_program(const TestOptions& options) {
  const search::MaelstromTest test = test_of(options);
  const std::string toml = search::scenario_of(test);
  scenario::register_secrets_of(runner::load_text(toml, "test", {}));
  if (options.print_scenario) {
    print(VerbatimText{toml});
    return kPass;
  }
  options.outputs.check({});
  be_guarded();
  runner::catch_interrupts();
  const harness::WorkloadProbe found =
      harness::probe({test.command, test.nodes, test.workload, runner::interrupted});
  if (found.interrupted) return kInterrupted;
  if (found.workloads.empty()) throw CannotRun(found.why_not + why_it_may_not_start(test.command));
  return Tests(options, test).run();
}

/// Validates a number from `min` to `max`. `CLI::Range` is unsuitable, since it accepts "nan" and prints six
/// decimals.
CLI::Validator number_from(double min, double max) {
  return {[min, max](const std::string& text) {
            double number = 0;
            const bool is_valid = CLI::detail::lexical_cast(text, number) && number >= min && number <= max;
            return is_valid ? "" : fmt::format("takes a number from {} to {}, not {}", min, max, quote(text));
          },
          ""};
}

/// Adds Maelstrom's options that the help does not list. Most are ignored, as Maelstrom ignores them for
/// these workloads. The --log-net options cause an error that names an alternative.
void add_unlisted(CLI::App& command, TestOptions& options) {
  for (const char* name : {"--consistency-models", "--key-count", "--max-txn-length", "--max-writes-per-key"})
    command.add_option(name)->expected(1)->group("");
  command.add_flag("--log-net-send,--log-net-recv", options.log_net)->group("");
}

}  // namespace

void add_test(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<TestOptions>();
  search::MaelstromTest& test = options->test;
  CLI::App& command = *app.add_subcommand(
      "test", "Take the command line of `maelstrom test`, and print Maelstrom's metrics and a verdict");
  const auto add = [&command](const char* name, auto& value, const char* type, const std::string& meaning) {
    return command.add_option(name, value, meaning)->type_name(type);
  };
  const std::vector<std::string> workloads = workload::maelstrom_names();
  add("-w,--workload", test.workload, "NAME", listed({workloads.begin(), workloads.end()}, "or"))->required();
  add("--bin", options->bin, "FILE", "The program of a node")->required();
  add("arguments", options->arguments, "TEXT", "For the program; write -- before those that begin with -");
  add("--node-count", options->nodes, "N", "How many nodes; default: 5")
      ->check(number_from(1, kMaxTestNodes));
  add("--nodes", options->names, "LIST", "As many nodes as this list has names; they are called n0, n1, …")
      ->delimiter(',')
      ->allow_extra_args(false);
  add("--time-limit", test.seconds, "SECONDS", "How long clients work; default: 60")
      ->check(number_from(.001, 86'400));
  add("--rate", test.rate, "RATE", "Operations in a second; default: 5")->check(number_from(.001, 100'000));
  add("--concurrency", options->concurrency, "N", "How many clients; 2n: two for each node; default: 1n");
  add("--latency", test.latency, "MS", "The mean latency between nodes; default: 0, which is under 1 ms")
      ->check(number_from(0, 60'000));
  add("--latency-dist", test.distribution, "TEXT", "Default: constant")
      ->check(CLI::IsMember({"constant", "uniform", "exponential"}));
  add("--topology", test.topology, "TEXT", "Default: grid")
      ->check(CLI::IsMember({"grid", "line", "tree", "tree2", "tree3", "tree4", "total"}));
  add("--nemesis", options->nemesis, "TEXT", "Start and heal random network partitions")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::IsMember({"partition"}));
  add("--nemesis-interval", test.nemesis_interval, "SECONDS",
      "The mean time until a partition starts or heals; default: 10")
      ->check(number_from(.001, 86'400));
  add("--availability", options->availability, "SHARE",
      "The fraction of operations that must succeed, or total");
  add("--test-count", options->count, "N", "Test this many seeds, until one fails")
      ->check(number_from(1, 10'000));
  command.add_flag("--log-stderr", options->log_stderr, "Print what the nodes wrote to standard error");
  add("--seed", test.seed, "N", "Another seed generates other operations and partitions; default: 1")
      ->check(seed_range());
  command.add_flag("--print-scenario", options->print_scenario,
                   "Run nothing, and print the scenario, for run, explain or shrink");
  options->outputs.add_all_to(command);
  add_unlisted(command, *options);
  command.callback([options, &exit_code] {
    exit_code = options->outputs.reporting_errors({options->bin}, [&] { return test_program(*options); });
  });
}

}  // namespace hearsay::cli
