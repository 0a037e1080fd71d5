#include "host/command.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <system_error>

#include "base/shell.hpp"

namespace hearsay::host {
namespace {

std::string_view variable_in(const std::vector<std::string>& environment, const std::string& name) {
  const auto own = std::ranges::find_if(
      environment, [&](const std::string& each) { return each.starts_with(name + '='); });
  return own == environment.end() ? "" : std::string_view(*own).substr(name.size() + 1);
}

/// Puts `before` and `after` around the sanitizer options in the variable `name`. Later options win.
void add_options(std::vector<std::string>& environment, const std::string& name, std::string_view before,
                 std::string_view after) {
  const std::string options(variable_in(environment, name));
  set_variable(environment, (name + '=').append(before).append(options).append(after));
}

/// Redirects the reports of sanitizers and of Go's race detector to standard error, since Hearsay would not
/// see a report in a file. The variables also override the options that are compiled into a program.
void keep_reports_in_log(std::vector<std::string>& environment) {
  for (const std::string name :
       {"ASAN_OPTIONS", "LSAN_OPTIONS", "MSAN_OPTIONS", "TSAN_OPTIONS", "UBSAN_OPTIONS", "GORACE"})
    if (!variable_in(environment, name).empty()) add_options(environment, name, "", " log_path=stderr");
}

/// Enables Rust's backtraces, since only a backtrace names the function that panicked. RUST_LIB_BACKTRACE=0
/// keeps ordinary errors from capturing one, which is slow.
void enable_rust_backtraces(std::vector<std::string>& environment) {
  if (!variable_in(environment, "RUST_BACKTRACE").empty()) return;
  set_variable(environment, "RUST_BACKTRACE=1");
  if (variable_in(environment, "RUST_LIB_BACKTRACE").empty())
    set_variable(environment, "RUST_LIB_BACKTRACE=0");
}

/// Returns the path at which a shell would find the program `name`. Returns an empty string if it is not
/// found, or if a relative entry of PATH makes the result uncertain.
std::string find_program(const std::string& name, const std::vector<std::string>& environment) {
  if (name.contains('/')) return name;
  for (const std::string& file : paths_in(environment, name)) {
    if (!file.starts_with('/')) break;
    if (access(file.c_str(), X_OK) == 0) return file;
  }
  return "";
}

/// Returns the script for `sh -c`. If `line` starts a single program, it is prefixed with `exec env`, so that
/// the program replaces the shell and `env` handles any leading variable assignments. Plain `exec` is used if
/// the program's name contains "=", which `env` would take for an assignment, or a space, for which `env`
/// prints a misleading error.
std::string script_of(const std::string& line) {
  constexpr std::array kOnlyOfShell = {"!", ".", ":", "cd", "command", "eval", "exec", "exit", "type"};
  if (has_shell_operator(line)) return line;
  const std::vector<ShellWord> words = leading_words(line);
  if (words.empty() || std::ranges::contains(kOnlyOfShell, words[0].text)) return line;
  const bool is_first = words[0].begin == line.find_first_not_of(" \t");
  return (is_first && words[0].text.find_first_of("= ") != std::string::npos ? "exec " : "exec env ") + line;
}

/// Returns the ways to start `command` in a container image, to be tried in turn: directly from each
/// directory in PATH, and then through `shell` if the command is a shell line. Hearsay cannot search PATH
/// itself, since it does not see the image's files as the program will.
std::vector<Launch> launches_in_image(const Command& command, Launch shell) {
  shell.arguments.back() = command.line;
  const std::optional<std::vector<std::string>> words =
      command.words.empty() ? plain_words(command.line) : command.words;
  std::vector<Launch> all;
  for (const std::string& path :
       words ? paths_in(shell.environment, words->front()) : std::vector<std::string>())
    all.push_back({path, *words, shell.environment, shell.directory});
  if (command.words.empty()) all.push_back(shell);
  return all;
}

}  // namespace

void set_variable(std::vector<std::string>& environment, const std::string& assignment) {
  const std::string_view name = std::string_view(assignment).substr(0, assignment.find('=') + 1);
  std::erase_if(environment, [name](const std::string& each) { return each.starts_with(name); });
  environment.push_back(assignment);
}

std::vector<std::string> paths_in(const std::vector<std::string>& environment, const std::string& program) {
  return paths_of_program(program, variable_in(environment, "PATH"));
}

std::vector<Launch> launches_of(const Command& command, const std::string& node_directory) {
  Launch shell = {
      .path = "/bin/sh", .arguments = {"sh", "-c", script_of(command.line)}, .directory = command.directory};
  if (command.container)
    shell.directory = std::filesystem::path(command.container->directory) / command.directory;
  set_variable(shell.environment, "NODE_DIR=" + node_directory);
  if (command.has_assertions)
    shell.environment.push_back(std::string(kAssertionsVariable) + assertions_of(node_directory));
  if (command.has_temporary_directory)
    shell.environment.push_back("TMPDIR=" + temporary_directory_of(node_directory));
  std::error_code error;
  if (!command.directory.empty() && !command.container)
    set_variable(shell.environment,
                 "PWD=" + std::filesystem::weakly_canonical(command.directory, error).string());
  for (const std::string& assignment : command.environment) set_variable(shell.environment, assignment);
  // Disables the leak check. LeakSanitizer attaches to each thread with ptrace, and would wait forever for
  // one that Hearsay holds in an intercepted system call.
  add_options(shell.environment, "LSAN_OPTIONS", "", ":detect_leaks=0");
  add_options(shell.environment, "UBSAN_OPTIONS", "print_stacktrace=1:", "");
  keep_reports_in_log(shell.environment);
  enable_rust_backtraces(shell.environment);
  if (command.container) return launches_in_image(command, shell);
  const std::optional<std::vector<std::string>> words = plain_words(command.line);
  if (!words || sets_variable(words->front())) return {shell};
  const std::string path = find_program(words->front(), shell.environment);
  if (path.empty()) return {shell};
  return {{path, *words, shell.environment, shell.directory}, shell};
}

}  // namespace hearsay::host
