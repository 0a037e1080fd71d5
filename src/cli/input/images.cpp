#include "cli/input/images.hpp"

#include <unistd.h>

#include <map>
#include <mutex>
#include <set>

#include "cli/heartbeat.hpp"
#include "cli/print.hpp"
#include "discovery/completion.hpp"
#include "discovery/image_choice.hpp"
#include "report/table.hpp"
#include "runner/local.hpp"
#include "scenario/secrets.hpp"
#include "scenario/written.hpp"

namespace hearsay::cli {

std::vector<std::string> complete_images(scenario::Table& tree, const scenario::Scenario& read) {
  be_guarded();
  scenario::register_secrets_of(read);
  static std::recursive_mutex mutex;  // The rows of a grid are loaded on several threads.
  const std::scoped_lock lock(mutex);
  static std::map<std::string, discovery::CompletedDescription> completed;
  const std::string key = scenario::to_toml(tree);
  if (runner::LocalRunner runner(1, progress_line()); !completed.contains(key))
    completed.emplace(key, discovery::complete(runner, discovery::with_images(tree, read), read,
                                               discovery::programs_of_images(read)));
  const discovery::CompletedDescription& completion = completed.at(key);
  for (const std::string& notice : completion.notices) print_once(notice);
  for (const std::string& caveat : completion.caveats) print_once(caveat);
  if (!completion.refusal.empty()) throw CannotRun(completion.refusal);
  tree = completion.tree;
  return completion.caveats;
}

void print_once(const std::string& sentence) {
  static std::mutex mutex;
  static std::set<std::string> notes;
  if (const std::scoped_lock lock(mutex); notes.insert(sentence).second)
    print_notice(report::wrapped(sentence, 2, columns_of(STDERR_FILENO)) + '\n');
}

}  // namespace hearsay::cli
