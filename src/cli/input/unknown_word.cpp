#include "cli/input/unknown_word.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include "base/text.hpp"
#include "scenario/words.hpp"

namespace hearsay::cli {
namespace {

/// A command, with its full name, such as "list faults".
struct Named {
  const CLI::App& command;
  std::string name;
};

/// Returns the command or subcommand that received the first unknown word. A word belongs to the last command
/// name before it.
Named with_unknown(const CLI::App& app, const std::string& name) {
  const std::vector<CLI::App*> named = app.get_subcommands();
  if (named.empty() || !app.remaining().empty()) return {app, name};
  const CLI::App& next = *named.back();
  return with_unknown(next, app.get_parent() == nullptr ? next.get_name() : name + " " + next.get_name());
}

std::vector<std::string> commands_of(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::App* each : command.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(each->get_name());
  return names;
}

std::vector<std::string> options_of(const CLI::App& command) {
  std::vector<std::string> names;
  for (const CLI::Option* option : command.get_options())
    if (!option->get_group().empty())
      for (const std::string& name : option->get_lnames()) names.push_back("--" + name);
  return names;
}

/// A hint for options that users often guess but that do not exist. `words` lists them, separated by spaces.
/// The hint applies to the commands that have the option `needs`.
struct OptionGuess {
  std::string_view words;
  std::string_view needs;
  std::string_view hint;
};

constexpr std::string_view kDropGuesses = "--drop --drop-rate --loss-rate --packet-loss";
constexpr std::string_view kDurationGuesses = "--duration --length";
constexpr std::string_view kOutputGuesses = "-o --out --output --format";

/// The first entry that applies wins.
constexpr std::array kOptionGuesses = std::to_array<OptionGuess>({
    {kDropGuesses, "--until", "to drop messages, write --loss 0..60%"},
    {kDropGuesses, "--vary", "to drop messages, write --loss 0,30%,60%"},
    {kDropGuesses, "--loss", "to drop messages, write --loss 30%"},
    {kDropGuesses, "--only", "to run only the test that drops messages, write --only loss"},
    {kDropGuesses, "--control",
     R"(drop messages on the dashboard, or give a scenario with a fault of the kind "drop")"},
    {kDropGuesses, "--like", "to drop messages, run the scenario with --loss 30%"},
    {kDurationGuesses, "--like", R"(set "versions" and "interval" in [publish] of the file that it writes)"},
    {kDurationGuesses, "--for", "to set how long the search takes, write --for 10m"},
    {kDurationGuesses, "--time-limit", "to set how many seconds clients work, write --time-limit 60"},
    {kDurationGuesses, "--control", "it runs until you press ^C"},
    {kDurationGuesses, "--world",
     "to publish for a minute, write --set publish.versions=60 --set publish.interval=1s; for servers, write "
     "--set run.length=1m"},
    {kOutputGuesses, "--to", "write --to DIR or --to FILE"},
    {kOutputGuesses, "--like", "give the name of the file as an argument"},
    {"--baseline", "--reference",
     "to choose the row that the others are compared with, write --reference KEY=VALUE"},
});

bool is_among_words(std::string_view word, std::string_view words) {
  return fmt::format(" {} ", words).contains(fmt::format(" {} ", word));
}

bool offers_option(const CLI::App& command, std::string_view name) {
  return std::ranges::contains(options_of(command), name);
}

/// Returns a hint on what `command` accepts instead of the guessed option `name`, or an empty string if there
/// is none.
std::string hint_for_guess(const CLI::App& command, const std::string& name) {
  for (const OptionGuess& guess : kOptionGuesses)
    if (is_among_words(name, guess.words) && offers_option(command, guess.needs))
      return std::string(guess.hint);
  if (!is_among_words(name, kOutputGuesses)) return "";
  std::vector<std::string_view> formats = {"--json", "--csv", "--junit", "--markdown", "--svg", "--html"};
  std::erase_if(formats, [&](std::string_view each) { return !offers_option(command, each); });
  if (formats.empty()) return "--help lists all options";
  return fmt::format("to write a file, give its name to one of {}", fmt::join(formats, ", "));
}

/// Returns a hint that names the other commands that have this option, or an empty string if none does.
std::string hint_of_other_commands(const CLI::App& command, const std::string& name) {
  if (command.get_parent() == nullptr) return "";
  std::vector<std::string> owners;
  for (const CLI::App* other : command.get_parent()->get_subcommands(
           [&](const CLI::App* each) { return offers_option(*each, name); }))
    owners.push_back(other->get_name());
  if (owners.empty()) return "";
  return fmt::format("it belongs to the command{} {}", owners.size() > 1 ? "s" : "",
                     listed({owners.begin(), owners.end()}, "and"));
}

std::string unknown_option(const Named& named, const std::string& word) {
  const std::string name = word.substr(0, word.find('='));
  const std::vector<std::string> options = options_of(named.command);
  const std::string_view meant = nearest(name, {options.begin(), options.end()});
  std::string hint = meant.empty() ? "--help lists all options" : fmt::format("did you mean \"{}\"?", meant);
  if (const std::string others = hint_of_other_commands(named.command, name); !others.empty())
    hint = meant.empty() ? others : others + "; " + hint;
  if (const std::string guessed = hint_for_guess(named.command, name); !guessed.empty()) hint = guessed;
  std::string bare = name.substr(name.starts_with("--") ? 2 : 1);
  std::ranges::replace(bare, '-', '_');
  const std::string_view key = scenario::full_key(bare);
  if (!key.empty() && named.command.get_option_no_throw("--set") != nullptr)
    hint = offers_option(named.command, "--until")
               ? fmt::format("write --vary {0}=LOW..HIGH, or --set {0}=VALUE", key)
           : offers_option(named.command, "--vary")
               ? fmt::format("write --vary {0}=A,B,C, or --set {0}=VALUE", key)
               : fmt::format("write --set {}=VALUE", key);
  return fmt::format("{}: there is no option {}; {}", named.name, quote(name), hint);
}

}  // namespace

std::optional<std::string> unknown_word(const CLI::App& app) {
  std::vector<std::string> unknown = app.remaining(true);
  std::erase(unknown, "--");
  if (unknown.empty()) return std::nullopt;
  const Named named = with_unknown(app, "hearsay");
  const std::string& word = unknown.front();
  if (word.starts_with("-") && word != "-") return unknown_option(named, word);
  if (named.command.get_prefix_command()) return std::nullopt;  // The word is the user's program.
  const std::vector<std::string> commands = commands_of(named.command);
  if (commands.empty()) return fmt::format("{}: unexpected argument {}", named.name, quote(word));
  if (&named.command == &app && is_among_words(word, "validate verify lint dry-run"))
    return fmt::format("{}: there is no command {}; to validate a scenario, write {} run my.toml --dry-run",
                       named.name, quote(word), app.get_name());
  return fmt::format("{}: there is no command {}{}", named.name, quote(word),
                     suggestion(word, {commands.begin(), commands.end()}));
}

}  // namespace hearsay::cli
