#include "harness/log_visibility.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "scenario/groups.hpp"

namespace hearsay::harness {
namespace {

/// Returns handles for the server's standard output and standard error, except where they are the pipe that
/// Hearsay reads.
std::vector<host::Descriptor> redirected_outputs(host::Node& program) {
  struct stat ours = {};
  fstat(program.standard().output(), &ours);
  std::vector<host::Descriptor> redirected;
  for (const int number : {STDOUT_FILENO, STDERR_FILENO}) {
    host::Descriptor output(
        open(fmt::format("/proc/{}/fd/{}", program.main_process(), number).c_str(), O_PATH | O_CLOEXEC));
    struct stat theirs = {};
    if (output && fstat(output.number(), &theirs) == 0 &&
        (theirs.st_dev != ours.st_dev || theirs.st_ino != ours.st_ino))
      redirected.push_back(std::move(output));
  }
  return redirected;
}

bool is_file_with_data(const host::Descriptor& output) {
  struct stat status = {};
  return fstat(output.number(), &status) == 0 && S_ISREG(status.st_mode) && status.st_size > 0;
}

}  // namespace

void LogVisibility::observe(const history::HistoryEvent& record) {
  const auto log_of = [this](NodeId node) -> GroupLog& { return logs_[scenario::group_of(programs_, node)]; };
  if (const auto* line = std::get_if<history::LogLine>(&record)) {
    GroupLog& log = log_of(line->node);
    log.has_line = true;
    log.has_line_while_ready |= ready_.contains(line->node);
  }
  const auto* change = std::get_if<history::NodeChange>(&record);
  if (change == nullptr) return;
  GroupLog& log = log_of(change->node);
  if (change->goes_down()) {
    ready_.erase(change->node);
    // Close the handles now, since they would keep the node's disk mounted.
    log.has_written_a_file |=
        std::ranges::any_of(std::exchange(log.redirected[change->node], {}), is_file_with_data);
  }
  if (change->what != history::NodeChange::Type::ready) return;
  ready_.insert(change->node);
  log.nodes.insert(change->node);
  if (programs_.server) log.redirected[change->node] = redirected_outputs(cluster_.program(change->node));
  log.is_redirected |= !log.redirected[change->node].empty();
}

std::optional<std::string> LogVisibility::why_unobserved() const {
  for (const auto& [group, log] : logs_) {
    bool is_in_file = log.has_written_a_file;
    for (const auto& [node, outputs] : log.redirected)
      is_in_file |= std::ranges::any_of(outputs, is_file_with_data);
    if (!log.nodes.empty() && (is_in_file || !(log.is_redirected ? log.has_line_while_ready : log.has_line)))
      return fmt::format(
          "Hearsay did not see the log of {}{}. Let the program write each line to its standard {}, without "
          "a "
          "redirection or a buffer. If it has nothing to log, set silent_log = true in [nodes]",
          cluster_.in_words(log.nodes),
          is_in_file          ? ", whose output goes to a file"
          : log.is_redirected ? ", whose output is redirected"
                              : "",
          programs_.server ? "output or error" : "error");
  }
  return {};
}

}  // namespace hearsay::harness
