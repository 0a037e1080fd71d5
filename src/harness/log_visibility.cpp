#include "harness/log_visibility.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <variant>

#include "scenario/groups.hpp"

namespace hearsay::harness {
namespace {

struct Redirection {
  bool is_redirected = false;
  bool is_to_file = false;
};

/// Compares the standard output and error of the server's process with the pipe that Hearsay reads.
Redirection redirection_of(host::Node& program) {
  struct stat ours = {};
  fstat(program.standard().output(), &ours);
  Redirection redirection;
  for (const int number : {STDOUT_FILENO, STDERR_FILENO}) {
    struct stat theirs = {};
    if (stat(fmt::format("/proc/{}/fd/{}", program.main_process(), number).c_str(), &theirs) != 0) continue;
    redirection.is_redirected |= theirs.st_dev != ours.st_dev || theirs.st_ino != ours.st_ino;
    redirection.is_to_file |= S_ISREG(theirs.st_mode);
  }
  return redirection;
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
  if (change->goes_down()) ready_.erase(change->node);
  if (change->what != history::NodeChange::Type::ready) return;
  ready_.insert(change->node);
  log.nodes.insert(change->node);
  if (!programs_.server) return;
  const Redirection redirection = redirection_of(cluster_.program(change->node));
  log.is_redirected |= redirection.is_redirected;
  log.is_in_file |= redirection.is_to_file;
}

std::optional<std::string> LogVisibility::why_unobserved() const {
  for (const auto& [group, log] : logs_) {
    if (!log.nodes.empty() &&
        (log.is_in_file || !(log.is_redirected ? log.has_line_while_ready : log.has_line)))
      return fmt::format(
          "Hearsay did not see the log of {}{}. Let the program write each line to its standard {}, without "
          "a "
          "redirection or a buffer. If it has nothing to log, set silent_log = true in [nodes]",
          cluster_.in_words(log.nodes),
          log.is_in_file      ? ", whose output goes to a file"
          : log.is_redirected ? ", whose output is redirected"
                              : "",
          programs_.server ? "output or error" : "error");
  }
  return {};
}

}  // namespace hearsay::harness
