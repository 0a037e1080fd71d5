#include "cli/secrets.hpp"

#include <fmt/format.h>

#include <mutex>
#include <ranges>
#include <set>

#include "base/text.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::cli {
namespace {

struct NotedSecrets {
  std::mutex mutex;
  std::set<std::string> all;
  scenario::SecretMask mask;
  scenario::SecretMask for_terminal;
  std::string command_lines;
};

NotedSecrets& secrets_of_command() {
  static NotedSecrets secrets;
  return secrets;
}

}  // namespace

void note_secrets(const scenario::Scenario& scenario) {
  NotedSecrets& noted = secrets_of_command();
  const std::scoped_lock lock(noted.mutex);
  const std::size_t before = noted.all.size();
  noted.all.insert_range(scenario::secrets_of(scenario));
  if (noted.all.size() == before) return;
  noted.mask = scenario::SecretMask({noted.all.begin(), noted.all.end()});
  noted.for_terminal =
      scenario::SecretMask({std::from_range, noted.all | std::views::filter(scenario::is_unmistakable)});
}

std::string new_notes_on_given_secrets() {
  static std::set<std::string> told;
  std::string notes;
  for (const auto& [name, value] : scenario::given_secrets())
    if (told.insert(name).second)
      notes += fmt::format(
          "the secret {0} is not saved; give the same --set again, or set the environment variable "
          "{0} for a scenario that has <secret:{0}>. If it is no secret, write it into the scenario\n",
          name);
  return notes;
}

scenario::SecretMask noted_secrets() {
  const std::scoped_lock lock(secrets_of_command().mutex);
  return secrets_of_command().mask;
}

void note_command_line(const std::vector<std::string>& words) {
  const std::scoped_lock lock(secrets_of_command().mutex);
  for (const std::string& word : words)
    secrets_of_command().command_lines += word + '\0' + shell_word(word) + '\0';
}

std::string masked_for_terminal(std::string_view text) {
  const std::scoped_lock lock(secrets_of_command().mutex);
  return secrets_of_command().for_terminal.prose_except(text, secrets_of_command().command_lines);
}

}  // namespace hearsay::cli
