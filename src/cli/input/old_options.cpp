#include "cli/input/old_options.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <string_view>

#include "base/unicode.hpp"
#include "base/units.hpp"
#include "cli/input/arguments.hpp"
#include "cli/print.hpp"
#include "scenario/keys.hpp"

namespace hearsay::cli {
namespace {

/// An option of a command, or a key of [[expect]].
struct OldWord {
  enum class Takes { nothing, runs, share, duration };

  std::string_view of;
  std::string_view name;
  Takes takes;
  std::string_view instead;  ///< empty: it does what it did
};

constexpr std::string_view kOfExpect = "[[expect]]";
constexpr std::string_view kSlowMachine =
    "has no effect: a result never fails only because the machine was slow";

constexpr std::array kOldWords = std::to_array<OldWord>({
    {"run", "--max-runs", OldWord::Takes::runs, ""},
    {"run", "--plan", OldWord::Takes::nothing,
     "only validates, as --dry-run does: an inconclusive result says how many more runs it needs"},
    {"run", "--alpha", OldWord::Takes::share,
     "has no effect: good rates fail at most once in 1,000 commands"},
    {"run", "--max-lag", OldWord::Takes::duration, kSlowMachine},
    {"compare", "--max-lag", OldWord::Takes::duration, kSlowMachine},
    {"sweep", "--max-lag", OldWord::Takes::duration, kSlowMachine},
    {"check", "--alpha", OldWord::Takes::share,
     "has no effect: at most one command in 10,000 gives a false alarm"},
    {"check", "--max-lag", OldWord::Takes::duration, kSlowMachine},
    {"limit", "--max-runs", OldWord::Takes::runs, ""},
    {"limit", "--confidence", OldWord::Takes::share, "has no effect: the answer has 95 % confidence"},
    {kOfExpect, "confidence", OldWord::Takes::share,
     "has no effect: intervals have a confidence of 95 %, and good rates fail at most once in 1,000 "
     "commands"},
    {kOfExpect, "indifference", OldWord::Takes::share,
     "has no effect: a rate that is too near its bound is inconclusive"},
});

void take_old_value(const OldWord& word, const std::string& text, OldOptions& old) {
  const std::string name(word.name);
  double number = 0;
  const bool is_share =
      parse_share(text) || (CLI::detail::lexical_cast(text, number) && number >= 0 && number <= 1);
  if (word.takes == OldWord::Takes::runs) old.max_runs = runs_of(name, text);
  if (word.takes == OldWord::Takes::share && !is_share)
    throw CLI::ValidationError(name, "takes a fraction from 0 to 1 or from 0% to 100%");
  if (word.takes == OldWord::Takes::duration && !parse_duration(text))
    throw CLI::ValidationError(name, "takes a duration, such as 20ms");
  if (word.takes == OldWord::Takes::nothing) old.plan = true;
  if (!word.instead.empty()) print_notice(fmt::format("{} {}\n", name, word.instead));
}

}  // namespace

void add_old_options(CLI::App& command, OldOptions& old) {
  for (const OldWord& word : kOldWords) {
    if (word.of != command.get_name()) continue;
    const std::string name(word.name);
    const auto take = [&word, &old](const std::string& text) { take_old_value(word, text, old); };
    CLI::Option* const option = word.takes == OldWord::Takes::nothing
                                    ? command.add_flag_callback(name, [take] { take(""); })
                                    : command.add_option_function<std::string>(name, take);
    option->group("");
  }
}

void print_old_keys(const scenario::Scenario& scenario) {
  static std::set<std::string_view> notes;
  const auto keys = scenario::keys_of(*scenario.written);
  for (const OldWord& word : kOldWords) {
    const auto is_it = [&](const auto& key) {
      return key.first.starts_with("expect.") && key.first.ends_with(fmt::format(".{}", word.name));
    };
    if (word.of == kOfExpect && std::ranges::any_of(keys, is_it) && notes.insert(word.name).second)
      print_notice(
          fmt::format("{}: \"{}\" in {} {}\n", printable(scenario.file), word.name, word.of, word.instead));
  }
}

}  // namespace hearsay::cli
