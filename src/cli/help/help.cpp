#include "cli/help/help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <memory>
#include <sstream>
#include <string_view>

#include "cli/input/arguments.hpp"
#include "report/table.hpp"

namespace hearsay::cli {
namespace {

/// An example command line, and the user's question that it answers.
struct Example {
  std::string_view command;
  std::string_view question;
};

/// The overview shows the first example of each command, in this order.
constexpr std::array kExamples = std::to_array<Example>({
    {"run my.toml", "Does my scenario pass?"},
    {"run my.toml --loss 30% --html run.html", "What does 30% loss do?"},
    {"run scenarios --junit results.xml", "Do all of them pass?"},
    {"check my.toml", "Did my change make it worse?"},
    {"check resilience --against ../base", "Is my branch worse than its base?"},
    {"check my.toml --update", "How do I save a baseline?"},
    {"check my.toml --against ./old-node", "Is my new program worse?"},
    {"compare my.toml --loss 0..70%:10%", "What does more loss do?"},
    {"compare my.toml --vary gossip.fanout=2,3", "Which fanout is better?"},
    {"compare serf --loss 0,20%,40%", "And to a known server?"},
    {"compare old.toml new.toml --gate", "Is the new one worse?"},
    {"try server.toml", "What is wrong in my server?"},
    {"try ./my-node", "And in my Maelstrom program?"},
    {"try serf", "And in a known server?"},
    {"try --crash python3 node.py", "And when nodes crash?"},
    {"try compose.yaml", "What is wrong in my containers?"},
    {"init compose.yaml", "How do I describe my containers?"},
    {"init server.toml --node ./my-server", "How do I describe my server?"},
    {"init my.toml", "What is a scenario like?"},
    {"up", "What does gossip look like?"},
    {"up my.toml --control 127.0.0.1:9000", "And with my faults?"},
    {"explain my.toml", "Why were versions lost?"},
    {"explain my.toml --version 7", "Why was version 7 lost?"},
    {"shrink my.toml > small.toml", "The smallest run that fails?"},
    {"keep hearsay-failure server.toml", "How does a bug stay fixed?"},
    {"limit my.toml", "How much loss is too much?"},
    {"limit my.toml --vary gossip.fanout=1..9", "Which fanout is enough?"},
    {"sweep my.toml --loss 0..70%:1%", "What is the whole curve?"},
    {"report my.db --html curve.html", "What did the sweep measure?"},
    {"merge my.*-of-4.db --store my.db", "And all of its shards?"},
    {"merge try.json --nights nights.json", "Is this failure new?"},
    {"test -w broadcast --bin ./my-node", "What would Maelstrom say?"},
    {"list faults", "Which faults are there?"},
    {"list metrics", "What can I expect?"},
    {"list tests", "Which tests does try run?"},
    {"list protocols", "Which protocols are there?"},
    {"list formats", "How can results be written?"},
});

constexpr std::string_view kProgram =
    "The program is a file that describes your server, as `hearsay init --node` writes it. Or it is a known "
    "server: serf, consul, nomad, redis, valkey, sentinel, nats or alertmanager. Or it speaks Maelstrom's "
    "protocol, which is JSON lines on standard input and output.";

std::string_view name_of(const Example& example) {
  return example.command.substr(0, example.command.find(' '));
}

std::string line_of(const Example& example) {
  return fmt::format("  {:<28}  {} {}\n", example.question, program_name(), example.command);
}

/// Returns the placeholder for an option's value in the help, such as "sim|live", "N" or "FILE".
std::string taken_by(const CLI::Option& option) {
  std::string type = option.get_type_name();
  const std::size_t rule = type.find(':');
  if (rule != std::string::npos && type.substr(rule).starts_with(":{")) {
    type = type.substr(rule + 2, type.size() - rule - 3);
    std::ranges::replace(type, ',', '|');
    return type;
  }
  type = type.substr(0, rule);
  return type == "UINT" || type == "INT" ? "N" : type;
}

class Help final : public CLI::Formatter {
 public:
  std::string make_usage(const CLI::App* app, std::string name) const override {
    std::string text = CLI::Formatter::make_usage(app, std::move(name));
    if (app->get_prefix_command())
      text.insert(text.find_last_not_of('\n') + 1, fmt::format(" program [arguments ...]\n\n{}", kProgram));
    const auto is_of = [app](const Example& example) { return name_of(example) == app->get_name(); };
    if (std::ranges::none_of(kExamples, is_of)) return text;
    text += "\nExamples:\n";
    for (const Example& example : kExamples)
      if (is_of(example)) text += line_of(example);
    return text;
  }

  std::string make_option_opts(const CLI::Option* option) const override {
    if (option->get_type_size() == 0) return "";
    std::string text = ' ' + taken_by(*option);
    if (option->get_expected_max() == CLI::detail::expected_max_vector_size && option->get_positional())
      text += " ...";
    return text;
  }
};

}  // namespace

void shape_help(CLI::App& app) { app.formatter(std::make_shared<Help>()); }

void group_commands(CLI::App& app, const std::string& heading) {
  for (CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    if (command->get_group() == app.get_group()) command->group(heading);
}

std::string overview() {
  std::string text = "Hearsay injects faults into a gossip cluster, and tells you what breaks.\n\n";
  std::string_view last;
  for (const Example& example : kExamples) {
    if (name_of(example) != last) text += line_of(example);
    last = name_of(example);
  }
  return fmt::format("{}\n{} help COMMAND explains a command.\n", text, program_name());
}

std::string missing_arguments_error(const CLI::App& app) {
  const CLI::App* const command = app.get_subcommands().empty() ? nullptr : app.get_subcommands().back();
  const std::string name = command == nullptr ? "hearsay" : command->get_name();
  const auto example = std::ranges::find(kExamples, name, name_of);
  std::string missing_parts = "more arguments";
  if (command != nullptr && command->count_all() > 1)
    for (const CLI::Option* option : command->get_options())
      if (option->get_required() && option->empty() && option->nonpositional())
        missing_parts = fmt::format("{} {}", option->get_name(),
                                    option->get_type_name().substr(0, option->get_type_name().find(':')));
  if (example == kExamples.end())
    return fmt::format("{} needs {}; --help lists all options", name, missing_parts);
  return fmt::format("{} needs {}, for example: {} {}", name, missing_parts, program_name(),
                     example->command);
}

std::string wrapped_help(const std::string& help) {
  constexpr std::size_t kWidth = 80;
  constexpr std::size_t kBegin = 30;  // The column at which the description of an option begins.
  std::istringstream lines(help);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    const bool of_option = line.size() > kBegin && line[0] == ' ' && line[kBegin - 1] == ' ';
    const std::size_t begin = of_option ? kBegin : 0;
    if (line.contains(fmt::format("  {} ", program_name()))) {  // Example commands are not wrapped.
      text += line + '\n';
      continue;
    }
    if (line.empty() && text.ends_with("\n\n")) continue;
    text +=
        line.substr(0, begin) + report::wrapped(std::string_view(line).substr(begin), begin, kWidth) + '\n';
  }
  return text;
}

}  // namespace hearsay::cli
