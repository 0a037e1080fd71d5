#include "cli/input/shell_command.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <ranges>
#include <string_view>
#include <system_error>

#include "base/errors.hpp"
#include "base/read_file.hpp"
#include "base/shell.hpp"
#include "base/text.hpp"
#include "cli/input/examples.hpp"

namespace hearsay::cli {
namespace {

namespace fs = std::filesystem;

/// Quotes the path of a program. A path with "=" is always quoted, so that the shell does not take it for an
/// assignment.
std::string program_word(const std::string& path) {
  const std::string word = shell_word(path);
  return word == path && path.contains('=') ? "'" + path + "'" : word;
}

/// Returns the first line of a file, including any carriage return. It reads at most 256 bytes, as the kernel
/// does for "#!".
std::string first_line_of(const fs::path& file) {
  std::error_code unreadable;
  const std::string line = read_file(file, unreadable, 256);
  return line.substr(0, line.find('\n'));
}

constexpr std::string_view kMarkOfUtf8 = "\xEF\xBB\xBF";

/// Given the first line of a script, describes what a Windows editor did to it (UTF-16, a byte order mark or
/// CRLF), and how to fix that. Returns nothing if the line is fine.
std::optional<std::string> damage_in(std::string_view line, const std::string& script) {
  const std::string file = shell_word(script);
  if (line.starts_with("\xFF\xFE") || line.starts_with("\xFE\xFF"))
    return file + " is saved as UTF-16; save it as UTF-8 without a byte order mark";
  const bool has_mark = line.starts_with(kMarkOfUtf8);
  const bool has_returns = line.ends_with('\r');
  if (!has_mark && !has_returns) return std::nullopt;
  return fmt::format("{} has {}{}{}; to fix it: sed -i '{}{}' {}", file, has_mark ? "a byte order mark" : "",
                     has_mark && has_returns ? " and " : "", has_returns ? "Windows line ends (CRLF)" : "",
                     has_mark ? R"(1s/^\xEF\xBB\xBF//;)" : "", has_returns ? R"(s/\r$//)" : "", file);
}

/// Whether a script with this first line may run despite a byte order mark or CRLF. After a byte order mark,
/// the kernel sees no "#!", so the shell runs the script itself. And some interpreters ignore a carriage
/// return after an option.
bool may_run_anyway(std::string_view line) {
  if (line.starts_with(kMarkOfUtf8))
    return line.ends_with("sh") || line.contains("sh -") ||
           !line.substr(kMarkOfUtf8.size()).starts_with("#!");
  return line.ends_with('\r') && (!line.starts_with("#!") || line.contains(" -"));
}

}  // namespace

bool is_file(const fs::path& path) {
  std::error_code error;
  return fs::is_regular_file(path, error);
}

std::string joined_command(const std::vector<std::string>& words) {
  if (words.size() == 1) return words[0];
  std::vector<std::string> quoted;
  bool has_program = false;
  for (const std::string& word : words) {
    if (!has_program && sets_variable(word) && !is_file(word)) {
      const std::size_t value = word.find('=') + 1;
      quoted.push_back(word.substr(0, value) + shell_word(word.substr(value)));
    } else {
      quoted.push_back(has_program ? shell_word(word) : program_word(word));
      has_program = true;
    }
  }
  return fmt::format("{}", fmt::join(quoted, " "));
}

std::string shell_command(const std::string& command, const std::string& directory) {
  if (is_file(fs::path(directory) / command)) return program_word(command);
  std::string changed = command;
  const std::vector<ShellWord> words = directory.empty() ? leading_words(command) : std::vector<ShellWord>();
  for (auto word = words.rbegin(); word != words.rend(); ++word) {
    const std::string path = !word->text.contains('/') ? word->text : resolve_example_path(word->text);
    if (path != word->text) changed.replace(word->begin, word->end - word->begin, program_word(path));
  }
  return changed;
}

std::string checked_command(const std::string& command, const std::string& directory) {
  std::string checked = shell_command(command, directory);
  const std::vector<ShellWord> words = leading_words(checked);
  if (words.empty() || !words[0].text.contains('/')) return checked;
  const fs::path script = fs::path(directory) / words[0].text;
  const std::string line = is_file(script) ? first_line_of(script) : "";
  if (line.starts_with("\177ELF") || may_run_anyway(line)) return checked;
  if (const std::optional<std::string> damage = damage_in(line, script.string()))
    throw InputError("the program cannot start: " + *damage);
  return checked;
}

ProgramInCommand program_in(const std::string& command) {
  const std::vector<ShellWord> words = leading_words(command);
  if (words.empty()) return {command, "", ""};
  return {command.substr(0, words[0].begin), words[0].text, command.substr(words[0].end)};
}

/// A quoted word that is not a file is searched recursively, since it may be a command itself, as after `sh
/// -c`.
std::vector<fs::path> files_in(const std::string& command, const std::string& directory) {
  std::vector<fs::path> files;
  for (const SimpleCommand& simple : simple_commands_in(command)) {
    for (const ShellWord& word : simple.words | std::views::drop_while(&ShellWord::sets_variable)) {
      if (is_file(fs::path(directory) / word.text))
        files.push_back(fs::path(directory) / word.text);
      else if (word.text.size() < word.end - word.begin)
        std::ranges::move(files_in(word.text, directory), std::back_inserter(files));
    }
  }
  return files;
}

std::string why_it_may_not_start(const std::string& command) {
  const std::vector<ShellWord> words = leading_words(command);
  if (words.empty()) return "";
  const std::string& program = words[0].text;
  const bool is_path = program.contains('/');
  if (!is_path && is_file(program))
    return fmt::format("; did you mean {}?", std::string(command).insert(words[0].begin, "./"));
  const bool is_shell = fs::path(program).filename().string().ends_with("sh") && !program.ends_with(".sh");
  const std::string& script = is_shell && words.size() > 1 ? words[1].text : program;
  const std::string line = is_file(script) ? first_line_of(script) : "\177ELF";
  if (line.starts_with("\177ELF")) return "";
  if (const std::optional<std::string> damage = damage_in(line, script)) return "; " + *damage;
  if (line.starts_with("#!") || script != program) return "";
  return "; a script needs a first line that names its interpreter, such as #!/usr/bin/env python3";
}

}  // namespace hearsay::cli
