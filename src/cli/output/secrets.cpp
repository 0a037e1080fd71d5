#include "cli/output/secrets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <set>

#include "cli/print.hpp"
#include "scenario/given_secrets.hpp"
#include "scenario/secrets.hpp"

namespace hearsay::cli {
namespace {

std::vector<std::string> secrets_of_command;

}  // namespace

void note_secrets(const scenario::Scenario& scenario) {
  static std::mutex mutex;
  const std::scoped_lock lock(mutex);
  std::vector<std::string>& all = secrets_of_command;
  for (std::string& secret : scenario::secrets_of(scenario))
    if (!std::ranges::contains(all, secret)) all.push_back(std::move(secret));
  std::ranges::stable_sort(all, std::greater(), &std::string::size);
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

const std::vector<std::string>& noted_secrets() { return secrets_of_command; }

}  // namespace hearsay::cli
