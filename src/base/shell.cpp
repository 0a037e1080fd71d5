#include "base/shell.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace hearsay {
namespace {

constexpr std::string_view kBetweenWords = " \t;&|<>()\n";

bool is_one_of(char letter, std::string_view letters) { return letters.contains(letter); }

bool has_only_blanks(std::string_view text) {
  return text.find_first_not_of(" \t") == std::string_view::npos;
}

ShellWord word_at(std::string_view command, std::size_t at) {
  ShellWord word = {"", at, at, sets_variable(command.substr(at))};
  char open = 0;
  for (; at < command.size() && (open != 0 || !is_one_of(command[at], kBetweenWords)); ++at) {
    const char letter = command[at];
    if (open != '\'' && is_one_of(letter, open == 0 ? "$`\\*?[~{}#!" : "$`\\")) word.is_plain = false;
    const bool escapes = letter == '\\' && at + 1 < command.size() &&
                         (open == 0 || (open == '"' && is_one_of(command[at + 1], "\"\\$`")));
    if (open == 0 && is_one_of(letter, "'\"")) {
      open = letter;
      word.quoted.emplace_back(at + 1, command.size());
    } else if (open != 0 && letter == open) {
      open = 0;
      word.quoted.back().second = at;
    } else {
      word.text += escapes ? command[++at] : letter;
    }
  }
  word.end = at;
  word.is_plain = word.is_plain && open == 0;
  return word;
}

}  // namespace

std::vector<SimpleCommand> simple_commands_in(std::string_view command) {
  std::vector<SimpleCommand> all;
  std::size_t done = 0;
  for (std::size_t at = 0; (at = command.find_first_not_of(kBetweenWords, at)) < command.size();) {
    // The number before a redirection belongs to that operator.
    if (const std::size_t end = command.find_first_not_of("0123456789", at);
        end < command.size() && is_one_of(command[end], "<>")) {
      at = end;
      continue;
    }
    const std::string_view before = command.substr(done, at - done);
    if (all.empty() || !has_only_blanks(before)) all.push_back({std::string(before), {}});
    at = done = all.back().words.emplace_back(word_at(command, at)).end;
  }
  return all;
}

std::vector<ShellWord> leading_words(std::string_view command) {
  std::vector<SimpleCommand> all = simple_commands_in(command);
  if (all.empty() || !has_only_blanks(all.front().before)) return {};
  std::vector<ShellWord> words = std::move(all.front().words);
  words.erase(words.begin(), std::ranges::find_if_not(words, &ShellWord::sets_variable));
  return words;
}

std::optional<std::vector<std::string>> plain_words(std::string_view command) {
  const std::vector<SimpleCommand> all = simple_commands_in(command);
  if (all.size() != 1 || !has_only_blanks(all[0].before) ||
      !has_only_blanks(command.substr(all[0].words.back().end)))
    return {};
  std::vector<std::string> texts;
  for (const ShellWord& word : all[0].words) {
    if (!word.is_plain) return {};
    texts.push_back(word.text);
  }
  return texts;
}

bool sets_variable(std::string_view text) {
  const std::size_t end =
      text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_");
  return end > 0 && end < text.size() && text[end] == '=';
}

std::vector<std::string> paths_of_program(const std::string& name, std::string_view path) {
  std::vector<std::string> paths;
  std::istringstream folders((std::string(path)));
  for (std::string folder; !name.contains('/') && std::getline(folders, folder, ':');)
    paths.push_back(std::filesystem::path(folder) / name);
  return paths.empty() ? std::vector{name} : paths;
}

}  // namespace hearsay
