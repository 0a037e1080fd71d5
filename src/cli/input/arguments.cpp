#include "cli/input/arguments.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>

#include "base/units.hpp"
#include "runner/worlds.hpp"

namespace hearsay::cli {
namespace {

constexpr std::uint32_t kMaxRuns = 1'000'000;

std::string name_of_program = "hearsay";
std::string name_of_release = "hearsay";

std::string without_leading_zeros(std::string text) {
  const std::size_t first = std::min(text.find_first_not_of(" +-"), text.size());
  if (first == text.size() || text.find_first_not_of("0123456789", first) != std::string::npos) return text;
  return text.erase(first, std::min(text.find_first_not_of('0', first), text.size() - 1) - first);
}

std::uint32_t runs_of(const std::string& text) {
  std::uint32_t runs = 0;
  if (!CLI::detail::lexical_cast(without_leading_zeros(text), runs) || runs < 1 || runs > kMaxRuns)
    throw CLI::ValidationError("--repeat",
                               fmt::format("takes a number of runs from 1 to {}{}", kMaxRuns,
                                           text == "auto" ? "; leave it out for the default" : ""));
  return runs;
}

}  // namespace

CLI::Option* add_duration(CLI::App& command, const std::string& name, std::optional<Duration>& value,
                          const std::string& meaning) {
  const auto take = [&value](const std::string& text) {
    value = parse_duration(text);
    if (!value)
      throw CLI::ValidationError(
          "\"" + text + "\" is not a duration; write a number and a unit (us, ms, s, m, h), such as 30s");
  };
  return command.add_option_function<std::string>(name, take, meaning)->type_name("DURATION");
}

CLI::Option* add_repeatable(CLI::App& command, const std::string& name, std::vector<std::string>& values,
                            const std::string& meaning) {
  return command.add_option(name, values, meaning)->expected(1)->allow_extra_args(false)->take_all();
}

void add_repeat(CLI::App& command, std::optional<std::uint32_t>& value, const std::string& meaning,
                bool* automatic) {
  const auto take = [&value, automatic](const std::string& text) {
    if (automatic != nullptr && text == "auto")
      *automatic = true;
    else
      value = runs_of(text);
  };
  command.add_option_function<std::string>("--repeat", take, meaning)->type_name("N");
}

void read_integers_as_decimal(CLI::App& app) {
  for (CLI::App* command : app.get_subcommands([](CLI::App*) { return true; }))
    read_integers_as_decimal(*command);
  for (CLI::Option* option : app.get_options([](CLI::Option*) { return true; })) {
    const std::string name = option->get_type_name();
    const std::string type = name.substr(0, name.find(':'));
    if (type == "INT" || type == "UINT" || type == "N" || type == "J")
      option->transform(without_leading_zeros);
  }
}

CLI::Validator seed_range() {
  return CLI::Range(std::uint64_t{0}, std::uint64_t{std::numeric_limits<std::int64_t>::max()});
}

void add_jobs(CLI::App& command, std::uint32_t& value) {
  command
      .add_option("--jobs", value,
                  "Do up to J runs in parallel; default: the number of processors. Runs in real time and "
                  "traced runs are never parallel")
      ->check(CLI::Range(1, 1'000))
      ->type_name("J");
}

void Overrides::add_to(CLI::App& command) {
  std::vector<std::string> names;
  for (const runner::WorldKind& each : runner::worlds()) names.emplace_back(each.name);
  command
      .add_option("--world", world,
                  simulated_ ? "live: in real time, on real sockets; default: sim, whatever the scenario says"
                             : "live: in real time, on real sockets; sim: simulated, in virtual time; "
                               "default: what the scenario says")
      ->transform(CLI::IsMember(names, CLI::ignore_case))
      ->each([this](const std::string&) { world_given = true; });
  command.add_option("--seed", seed, "The seed, instead of the scenario's own")->check(seed_range());
  add_repeatable(command, "--set", set,
                 "Set a key of the scenario: gossip.fanout=4, 'fault.bad wifi.probability=0.5'. "
                 "'expect.that=lost == 0' adds an expectation")
      ->type_name("KEY=VALUE");
}

void Overrides::add_simulated_to(CLI::App& command) {
  simulated_ = true;
  world = "sim";
  add_to(command);
}

void Overrides::add_loss_to(CLI::App& command) {
  const auto take = [this](const std::string& text) {
    if (!parse_share(text))
      throw CLI::ValidationError("--loss", "takes a percentage from 0 to 1 or from 0% to 100%, such as 30%");
    loss = text;
  };
  command
      .add_option_function<std::string>("--loss", take,
                                        "Set the probability of the fault called loss. If the scenario has "
                                        "no such fault, add one that drops messages on all links")
      ->type_name("SHARE");
}

std::string Overrides::options(bool of_run) const {
  std::string text;
  if (world && (of_run || !simulated_ || *world != "sim")) text += " --world " + *world;
  if (seed) text += fmt::format(" --seed {}", *seed);
  if (loss) text += " --loss " + shell_word(*loss);
  for (const std::string& setting : set) text += " --set " + shell_word(setting);
  return text;
}

std::vector<std::string> Overrides::settings() const {
  std::vector<std::string> all = set;
  if (world) all.push_back(fmt::format("world=\"{}\"", *world));
  if (seed) all.push_back(fmt::format("seed={}", *seed));
  return all;
}

const std::string& program_name() { return name_of_program; }
void set_program_name(const std::string& started_as) { name_of_program = shell_word(started_as); }

const std::string& own_release() { return name_of_release; }
void set_own_release(const std::string& release) { name_of_release = release; }

std::string shell_file(const std::string& name) {
  return shell_word(name.starts_with('-') ? "./" + name : name);
}

}  // namespace hearsay::cli
