// `hearsay init`: writes a starter scenario, a draft description of a server, or tests for a program.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/replace_file.hpp"
#include "base/unicode.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/load.hpp"
#include "cli/input/shell_command.hpp"
#include "cli/output/scenario_file.hpp"
#include "cli/print.hpp"
#include "cli/try/described.hpp"
#include "cli/try/probe_program.hpp"
#include "cli/try/test_files.hpp"
#include "discovery/compose_draft.hpp"
#include "discovery/draft.hpp"
#include "gossip/protocol/protocols.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/load.hpp"
#include "search/list.hpp"
#include "search/standard.hpp"

namespace hearsay::cli {
namespace {

constexpr std::string_view kScenario = R"(# A Hearsay scenario. Run it:
#     {0} run {1}
# All faults and protocols:
#     {0} list faults
#     {0} list protocols

seed = 1                       # the same seed makes the same random choices

[cluster]
nodes = 12
commit = "all"                 # or "alive": nodes that are down do not count

# [cluster.groups]             # names for nodes
# edge = ["0..3", 7]
# victims = {{ count = 2 }}      # two random nodes, the same ones everywhere

[network]
latency = "1ms..5ms"           # or "5ms", or
                               # {{ distribution = "lognormal", mean = "20ms" }}

{2}
[publish]
versions = 20
interval = "100ms"
deadline = "5s"                # a version not committed by then is lost

# [run]
# warmup = "500ms"             # faults without "at" start after this time,
# settle = "500ms"             # and end this long before publishing ends

[[fault]]
name = "loss"
kind = "drop"
probability = "20%"
# from = "0..3"                # senders: "*", "initiator", 3, "0..9", [1, 4],
#                              # {{ count = 2 }}, {{ share = "10%" }}, "edge"
# at = "1s"                    # starts 1 s into the run
# for = "500ms"                # then ends; or until = "1500ms"; default:
#                              # lasts until the run settles
# limit = 100                  # hits at most 100 messages
# ramp = {{ from = "0%", to = "50%", over = "2s" }}   # a probability that grows

[[fault]]
name = "crash"
kind = "kill"
nodes = 5                      # node 5; for five random nodes: {{ count = 5 }}
at = "500ms"
restart_after = "300ms"
state = "keep"                 # or "wipe": it comes back empty

[[expect]]
that = "lost <= 1"             # of the 20 versions

[[expect]]
that = "coverage >= 95%"       # nodes that have a version, on average
)";

constexpr std::string_view kOwnGossip =
    R"([gossip]                       # for Serf or Consul, start from: init --like
protocol = "push"
fanout = 3                     # random peers that a node sends to in a round
rounds = 5                     # rounds in which a node forwards a version
interval = "100ms"
)";

constexpr const char* kFile = "scenario.toml";
constexpr const char* kStandard = "standard";

/// Returns the [gossip] table for the preset `name`, a set of parameters with which the built-in nodes
/// imitate a real program such as Serf. Those parameters appear only as comments, so that the scenario
/// overrides none of them.
std::string gossip_like(const std::string& name) {
  std::string text = fmt::format(
      "[gossip]\nlike = \"{}\"\n# The preset has these values. A key that you write overrides its value.\n",
      name);
  for (const auto& [key, value] : std::ranges::find(protocol::presets(), name, &Preset::name)->parameters) {
    const bool is_number = value.find_first_not_of("0123456789") == std::string_view::npos;
    text += fmt::format("# {0} = {2}{1}{2}\n", key, value, is_number ? "" : "\"");
  }
  return text;
}

/// Returns the starter scenario for the file `name`. `like` is the name of a preset, or empty for the default
/// protocol.
std::string text_for(const std::string& name, const std::string& like) {
  return fmt::format(kScenario, program_name(), printable(shell_file(name)),
                     like.empty() ? std::string(kOwnGossip) : gossip_like(like));
}

struct InitOptions {
  std::string name = kFile;
  std::string like;
  std::string node;
  std::string test_name;  // The test to write (--with); empty means "loss".
  ProgramOptions program;
  std::optional<std::uint64_t> seed;
  std::optional<Duration> time;
};

using discovery::DescriptionDraft;

discovery::DraftNames names_in_draft(const std::string& file) {
  return {std::string(program_name()), printable(shell_file(file))};
}

DescriptionDraft text_for_compose(const std::string& compose, const std::string& file) {
  const scenario::Scenario scenario = load(std::vector{compose}, std::vector<std::string>()).front();
  runner::LocalRunner runner(1, progress_line());
  std::string path = compose.starts_with('/') && !is_in_working_directory(compose)
                         ? compose
                         : seen_from(file, compose).string();
  if (path.starts_with("./")) path.erase(0, 2);
  return discovery::draft_for_compose(runner, scenario, path, names_in_draft(file));
}

/// Returns the file that the output ends up in: `name`, or for "-" the file that stdout is redirected to.
/// Empty for a pipe or a terminal.
std::filesystem::path place_of(const std::string& name) {
  if (name != "-") return name;
  std::error_code error;
  const std::filesystem::path file = std::filesystem::canonical("/proc/self/fd/1", error);
  return std::filesystem::is_regular_file(file, error) ? file : "";
}

/// Implements --node. Returns one of the tests of `hearsay try` as a scenario or, for an unknown server, a
/// draft description.
DescriptionDraft text_for_program(const InitOptions& options) {
  const std::string command = checked_command(options.node);
  const std::string file = options.name == "-" ? kFile : options.name;
  try {
    if (options.test_name.empty() && is_plain_node(command)) refuse_server(command, options.program);
    const std::optional<ProbeResult> probed = probe_program(command, options.program);
    if (!probed) throw runner::Interrupted();
    const std::string test_name = options.test_name.empty() ? "loss" : options.test_name;
    const std::uint64_t seed = options.seed.value_or(1);
    runner::LocalRunner runner(1);
    search::Test written =
        search::is_fitted(search::entry_of(test_name).servers)
            ? search::standard_test(runner, probed->program, seed, test_name, progress_line())
            : search::test_named(test_name, probed->program, seed);
    if (runner::interrupted()) throw runner::Interrupted();
    // Validates a test that does not apply to this program. Its scenario may be invalid, in which case
    // loading it throws, and nothing is written.
    if (!written.why_not.empty()) search::scenario_of(written, probed->program);
    // If clients poll the nodes, turn on the extra reads that measure latency, since `check` and `compare`
    // need them.
    written.test.is_timed |= probed->program.is_polled();
    if (options.test_name.empty()) return {search::toml_of(written, probed->program), ""};
    return {TestFiles(command, probed->program).text_of(written, place_of(options.name)), ""};
  } catch (const UnknownServer& server) {
    if (!options.test_name.empty() || !options.program.from.empty()) throw;
    runner::LocalRunner runner(1, progress_line());
    DescriptionDraft drafted =
        discovery::draft_description(runner, command, server.ports, names_in_draft(file));
    if (!options.program.set.empty())
      drafted.remarks += "--set does not change a draft; write those keys into the file\n";
    return drafted;
  }
}

void init_standard_suite(const InitOptions& options) {
  const std::string directory = options.name == kFile ? "resilience" : options.name;
  if (directory == "-" || directory.empty() || lower_case(directory).ends_with(".toml"))
    throw InputError(fmt::format(
        "--with standard writes several files, so {} cannot take them; name a folder, such as resilience",
        quote(directory)));
  if (!options.program.from.empty())
    throw InputError(
        "--with standard cannot be combined with --from; `check --against` compares two releases");
  const std::string command = checked_command(options.node);
  if (const std::string file = description_named_by(command); lower_case(file).ends_with(".toml")) {
    const scenario::Scenario scenario = load({file}, options.program.set).front();
    if (scenario.programs.command.empty()) {
      if (!options.program.options().empty() || !options.program.set.empty() || options.program.crash)
        throw InputError(
            fmt::format("the suite for built-in nodes follows {}, so --set, --nodes, --workload and --crash "
                        "do not apply; write the keys into that file",
                        printable(file)));
      return write_builtin_suite(file, scenario, directory, options.seed);
    }
  }
  runner::limit_time(options.time);
  try {
    const std::optional<ProbeResult> probed = probe_program(command, options.program);
    if (!probed) throw runner::Interrupted();
    TestFiles(command, probed->program).write_standard_suite(directory, options.seed.value_or(1));
  } catch (const runner::Interrupted&) {
    if (runner::was_signalled()) throw;
    throw CannotRun("the time of --for ran out during the first run of the program, so nothing was written");
  }
}

void init(InitOptions options) {
  if (options.test_name == kStandard) return init_standard_suite(options);
  if (options.time) throw InputError("--for needs --with standard");
  if (std::error_code error;
      options.node.empty() && scenario::is_yaml(options.name) && std::filesystem::exists(options.name, error))
    options.node =
        std::exchange(options.name, std::filesystem::path(options.name).replace_extension(".toml"));
  const std::string& name = options.name;
  const auto text = [&] {
    if (scenario::is_yaml(options.node) && options.test_name.empty() && std::filesystem::exists(options.node))
      return text_for_compose(options.node, name == "-" ? kFile : name);
    return options.node.empty() ? DescriptionDraft{text_for(name == "-" ? kFile : name, options.like), ""}
                                : text_for_program(options);
  };
  if (name == "-") return print(VerbatimText{text().text});
  const auto refuse = [&](const std::string& why) {
    throw InputError(fmt::format("{}: cannot be created: {}", name, why));
  };
  if (is_taken(name)) refuse("it exists already; give another name");
  if (const std::optional<std::string> why = why_not_replaceable(name)) refuse(*why);
  const DescriptionDraft drafted = text();
  write_scenario(name, drafted.text);
  print(fmt::format("{}created {}; edit it, then run: {} run {}\n", drafted.remarks, printable(name),
                    program_name(), printable(shell_file(name))));
}

}  // namespace

void add_init(CLI::App& app, int&) {
  auto options = std::make_shared<InitOptions>();
  CLI::App& command =
      *app.add_subcommand("init", "Describe your program, or write a commented scenario to start from");
  command
      .add_option("file", options->name,
                  "The file to write; - for stdout; or a compose file, to write a description beside it")
      ->capture_default_str();
  CLI::Option* const node = command
                                .add_option("--node", options->node,
                                            "Write a scenario that runs this program, as `try` does; for an "
                                            "unknown server, a description to edit")
                                ->type_name("COMMAND");
  std::vector<std::string> presets;
  for (const Preset& preset : protocol::presets()) presets.emplace_back(preset.name);
  command
      .add_option("--like", options->like,
                  fmt::format("Write a scenario with the built-in protocol that simulates this program: {}",
                              fmt::join(presets, ", ")))
      ->type_name("PRESET")
      ->transform(CLI::IsMember(presets, CLI::ignore_case).description(""))
      ->excludes(node);
  std::vector<std::string> test_names = {kStandard};
  for (const search::TestEntry& test : search::all_tests()) test_names.emplace_back(test.name);
  command
      .add_option(
          "--with", options->test_name,
          "Which test to write, such as partition; `list tests` shows all. With standard, "
          "write a folder of scenarios for `check`; --node may then name a scenario of built-in nodes")
      ->type_name("TEST")
      ->transform(CLI::IsMember(test_names, search::plain_spelling).description(""))
      ->needs(node);
  command.add_flag("--crash", options->program.crash, "Random faults also kill nodes, as with `try --crash`")
      ->needs(node);
  command.add_option("--seed", options->seed, "The seed of the scenario; it also chooses the random faults")
      ->check(seed_range())
      ->needs(node);
  add_duration(command, "--for", options->time,
               "With --with standard: stop fitting the scenarios after this time, by the wall clock, and "
               "keep the suite as it is");
  for (CLI::Option* option : options->program.add_to(command)) option->needs(node);
  command.callback([options] {
    init(*options);
    if (options->name != "-") print_notice(scenario::new_notes_on_given_secrets());
  });
}

}  // namespace hearsay::cli
