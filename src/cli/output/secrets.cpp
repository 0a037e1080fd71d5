#include "cli/output/secrets.hpp"

#include <fmt/format.h>

#include <mutex>
#include <ranges>
#include <set>

#include "cli/print.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/pattern.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::cli {
namespace {

struct NotedSecrets {
  std::mutex mutex;
  std::set<std::string> all;
  scenario::SecretMask mask;
  scenario::SecretMask unmistakable;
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
  noted.unmistakable =
      scenario::SecretMask({std::from_range, noted.all | std::views::filter(scenario::is_unmistakable)});
}

void print_given_secrets() {
  static std::set<std::string> notes;
  for (const auto& [name, value] : scenario::given_secrets())
    if (notes.insert(name).second)
      print_notice(fmt::format(
          "the secret {0} is not saved; give the same --set again, or set the environment variable "
          "{0} for a scenario that has <secret:{0}>. If it is no secret, write it into the scenario\n",
          name));
}

scenario::SecretMask noted_secrets() {
  const std::scoped_lock lock(secrets_of_command().mutex);
  return secrets_of_command().mask;
}

std::string masked_for_terminal(std::string_view text) {
  const std::scoped_lock lock(secrets_of_command().mutex);
  const scenario::SecretMask& mask = secrets_of_command().unmistakable;
  if (mask.is_empty()) return std::string(text);
  static const scenario::Pattern option(R"(--set (?:'[^'\n]*'|\\'|[^\s'])+)");
  std::string concealed;
  const char* done = text.data();
  for (const std::string_view each : option.all_in(text))
    if (mask.text(each) != each) {
      concealed.append(done, each.data()).append(scenario::concealed_options(each));
      done = each.data() + each.size();
    }
  return mask.prose(concealed.append(done, text.data() + text.size()));
}

}  // namespace hearsay::cli
