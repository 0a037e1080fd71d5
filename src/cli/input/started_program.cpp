#include "cli/input/started_program.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <fstream>
#include <map>
#include <span>
#include <system_error>

#include "base/shell.hpp"
#include "base/text.hpp"
#include "cli/input/shell_command.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::cli {
namespace {

using scenario::Pattern;

constexpr const char* kUsualPath = "/usr/bin:/bin";

std::filesystem::path executable_file(const std::string& program, const std::filesystem::path& directory,
                                      const std::string& path) {
  for (const std::string& each : paths_of_program(program, path))
    if (const std::filesystem::path file = directory / each; is_file(file) && access(file.c_str(), X_OK) == 0)
      return file;
  return {};
}

/// Whether `program` is an interpreter that could take `file` as its script. Only the names are considered.
bool interprets(const std::filesystem::path& program, const std::filesystem::path& file) {
  static const Pattern interpreter(
      R"(^(?:env|python|pypy|nodejs|deno|bun|ruby|perl|php|lua|luajit|java|dotnet|mono|bb|clojure|elixir|escript|beam\.smp|julia|go|(?:[bd]?a|z|k)?sh)[\d.]*$)");
  // Many servers are also called "node", and take a configuration file. So "node" counts as Node.js only if
  // the file looks like JavaScript or TypeScript.
  static const Pattern node(R"(^node[\d.]*$)");
  static const Pattern of_javascript(R"(^(?:\.[cm]?[jt]sx?)?$)");
  const std::string name = program.filename();
  return node.is_in(name) ? of_javascript.is_in(file.extension().string()) : interpreter.is_in(name);
}

/// Walks through a command as a shell would, and keeps the best candidate for its main program.
class ProgramFinder {
 public:
  explicit ProgramFinder(const std::string& directory) : directory_(directory) {}

  const StartedProgram& found() const { return found_; }

  /// If `word` has the form NAME=value, sets that variable and returns true.
  bool assign(const std::string& word) {
    if (!sets_variable(word)) return false;
    variables_[word.substr(0, word.find('='))] = word.substr(word.find('=') + 1);
    return true;
  }

  /// Examines each simple command in `command`, except for targets of redirections and commands after a pipe.
  void read(const std::string& command) {
    static const Pattern is_beside(R"([<>]&?\s*\(?\s*$|(?:^|[^|])\|&?\s*$)");
    for (const SimpleCommand& each : simple_commands_in(command))
      if (!is_beside.is_in(each.before)) read_words(each.words);
  }

 private:
  using Words = std::span<const ShellWord>;

  /// How likely a candidate is to be the main program, lowest first. A later candidate replaces an earlier
  /// one of equal or lower rank.
  enum class Rank : std::uint8_t { tool, missing, installed, replaces_shell };

  std::string value_of(const std::string& name) const {
    if (variables_.contains(name)) return variables_.at(name);
    const char* const value = std::getenv(name.c_str());
    return value != nullptr ? value : name == "PATH" ? kUsualPath : "";
  }

  std::string expanded(const std::string& word) const {
    static const Pattern variable(R"((\$\{\w+\}|\$\w+|^~))");
    std::string text;
    const char* done = word.data();
    for (const std::string_view match : variable.all_in(word)) {
      std::string name(match == "~" ? "HOME" : match.substr(1));
      std::erase_if(name, [](char letter) { return letter == '{' || letter == '}'; });
      text.append(done, match.data())
          .append(name == "PWD" ? std::filesystem::absolute(directory_ / ".").string() : value_of(name));
      done = match.data() + match.size();
    }
    return text.append(done, word.data() + word.size());
  }

  std::filesystem::path file_of(const std::string& program) const {
    return executable_file(program, directory_, value_of("PATH"));
  }

  /// Finds the program of one simple command. After a wrapper such as `env` or `nice`, that is the next word
  /// that names an executable; the words in between are the wrapper's options.
  void read_words(Words words) {
    static const Pattern wrapper(
        R"(^(?:env|exec|command|time|timeout|nice|ionice|chrt|taskset|prlimit|nohup|setsid|stdbuf|tini|dumb-init|valgrind)$)");
    static const Pattern shell(R"(^(?:[bd]?a|z|k)?sh$)");
    static const Pattern takes_command(R"(^-[a-z]*c$)");
    bool is_wrapped = false;
    bool replaces_shell = false;
    for (; !words.empty(); words = words.subspan(1)) {
      const std::string word = expanded(words.front().text);
      const std::string name = std::filesystem::path(word).filename();
      const Words rest = words.subspan(1);
      if (assign(word) || precedes_command(word) || word == "export") continue;
      if (!rest.empty() && (word == "cd" || (is_wrapped && word == "-C"))) {
        directory_ /= expanded(rest.front().text);
        words = rest;
      } else if (wrapper.is_in(name) && !word.starts_with('.')) {
        is_wrapped = true;
        replaces_shell |= name == "exec";
      } else if (!is_wrapped || !file_of(word).empty()) {
        const auto option =
            std::ranges::find_if(rest, [](const ShellWord& each) { return takes_command.is_in(each.text); });
        const bool has_command =
            shell.is_in(name) && rest.end() - option > 1 && script_in({rest.begin(), option}).name.empty();
        return has_command ? read(option[1].text) : offer(word, rest, replaces_shell);
      }
    }
  }

  void offer(const std::string& word, Words arguments, bool replaces_shell) {
    static const Pattern tool(
        R"(^(?:[\[}:.]|true|false|test|for|fi|done|wait|trap|set|ulimit|umask|source|exit|kill|sleep|echo|printf|cat|tee|tail|sed|grep|mkdir|rm|cp|mv|ln|touch|chmod|hostname|date|dirname|pwd|expr|seq)$)");
    StartedProgram started = {{word, file_of(word)}};
    const Rank rank = tool.is_in(word)               ? Rank::tool
                      : started.program.path.empty() ? Rank::missing
                      : replaces_shell               ? Rank::replaces_shell
                                                     : Rank::installed;
    if (rank < rank_) return;
    if (NamedFile script = script_in(arguments); interprets(started.program.path, script.path))
      started.script = std::move(script);
    found_ = std::move(started);
    rank_ = rank;
  }

  /// Returns the first file among the arguments of an interpreter, or the module of Python's -m.
  NamedFile script_in(Words arguments) const {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      std::string name = expanded(arguments[i].text);
      if (is_file(directory_ / name)) return {name, directory_ / name};
      if (i == 0 || arguments[i - 1].text != "-m") continue;
      std::ranges::replace(name, '.', '/');
      for (const std::string& file : {name + ".py", name + "/__main__.py"})
        if (is_file(directory_ / file)) return {file, directory_ / file};
      return {"the module " + arguments[i].text};
    }
    return {};
  }

  std::filesystem::path directory_;
  std::map<std::string, std::string> variables_;
  StartedProgram found_;
  Rank rank_ = Rank::tool;
};

/// Whether the executable `file` is a binary, or a script for a different interpreter than that of `own`.
bool has_other_language(const std::filesystem::path& file, const StartedProgram& own) {
  static const Pattern in_first_line(
      R"(^#![ \t]*(?:\S*/env[ \t]+(?:(?:-\S+|\S+=\S*)[ \t]+)*)?(?:\S*/)?([A-Za-z]+))");
  static const Pattern without_version("^[a-z]+");
  std::string head(256, '\0');
  std::ifstream(file, std::ios::binary).read(head.data(), std::ssize(head));
  if (head.starts_with("\177ELF")) return true;
  const std::string ours(without_version.first_in(own.program.path.filename().string()));
  const std::string_view theirs = in_first_line.first_in(head);
  if (ours.ends_with("sh")) return !theirs.empty() && theirs != ours && theirs != "sh";
  if (file.has_extension() && file.extension() == own.script.path.extension()) return false;
  return theirs.empty() ? file.extension() == ".sh" : theirs != ours;
}

}  // namespace

std::filesystem::path installed_file(const std::string& program) {
  const char* const path = std::getenv("PATH");
  return executable_file(program, "", path == nullptr ? kUsualPath : path);
}

bool is_interpreter(const std::filesystem::path& program) { return interprets(program, "script"); }

StartedProgram program_started_by(const std::string& command, const std::string& directory,
                                  const std::vector<std::string>& variables) {
  ProgramFinder finder(directory);
  for (const std::string& variable : variables) finder.assign(variable);
  finder.read(command);
  return finder.found().program.name.empty() ? StartedProgram{{command}} : finder.found();
}

std::string with_other_program(std::string command, const StartedProgram& own, const std::string& other,
                               const std::string& directory) {
  namespace fs = std::filesystem;
  const auto started_by = [&](const std::string& text) { return program_started_by(text, directory, {}); };
  const StartedProgram asked = started_by(
      shell_word(other) + ' ' + (own.script.path.empty() ? "" : shell_word(fs::absolute(own.script.path))));
  const bool is_script = !own.script.name.empty() && asked.script.name.empty();
  const auto part = is_script ? &StartedProgram::script : &StartedProgram::program;
  const bool is_on_path = !is_script && !asked.program.path.empty() && !other.contains('/');
  fs::path file = fs::path(directory) / other;
  if (is_script && !is_file(file)) file = asked.program.path;
  const bool runs_alone = is_script && access(file.c_str(), X_OK) == 0 && has_other_language(file, own);
  const std::string path = !is_on_path && is_file(file) ? fs::absolute(file).string() : other;
  const auto is_own = [&](const std::string& name) {
    std::error_code error;
    return name == (own.*part).name ||
           (fs::path(name).filename() == (own.*part).path.filename() &&
            fs::equivalent((started_by(is_script ? "sh " + name : name).*part).path, (own.*part).path,
                           error));
  };
  const std::vector<ShellWord> words = nested_words(command);
  const auto names_interpreter = [&](const ShellWord& each) {
    return each.text == own.program.name || started_by(each.text).program.name == own.program.name;
  };
  std::size_t changed_from = std::string::npos;
  for (std::size_t i = words.size(); i-- > 0;) {
    const std::size_t end = words[i].end;
    const std::string before = command.substr(0, words[i].begin);
    // An argument may have the same name as the program, so check that replacing this word really changes
    // what is started.
    if (end > changed_from || !is_own(words[i].text) ||
        (started_by(std::string(last_command_in(before)) + shell_word(path)).*part).name != path)
      continue;
    while (runs_alone && !names_interpreter(words[i]))
      if (i-- == 0) return shell_word(path);
    changed_from = words[i].begin;
    command.replace(changed_from, end - changed_from, shell_word(path));
  }
  if (changed_from != std::string::npos) return command;
  return runs_alone && started_by(command) == own ? shell_word(path) : "";
}

}  // namespace hearsay::cli
