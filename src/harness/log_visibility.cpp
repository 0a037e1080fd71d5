#include "harness/log_visibility.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include <variant>

#include "scenario/groups.hpp"

namespace hearsay::harness {
namespace {

/// Whether the standard output or error of the server's process is not the pipe that Hearsay reads.
bool is_output_redirected(host::Node& program) {
  struct stat ours = {};
  fstat(program.standard().output(), &ours);
  for (const int descriptor : {1, 2}) {
    struct stat theirs = {};
    if (stat(fmt::format("/proc/{}/fd/{}", program.main_process(), descriptor).c_str(), &theirs) == 0 &&
        (theirs.st_dev != ours.st_dev || theirs.st_ino != ours.st_ino))
      return true;
  }
  return false;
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
  if (change->goes_down()) ready_.erase(change->node);
  if (change->what != history::NodeChange::Type::ready) return;
  ready_.insert(change->node);
  GroupLog& log = log_of(change->node);
  log.nodes.insert(change->node);
  log.is_redirected |= programs_.server && is_output_redirected(cluster_.program(change->node));
}

std::optional<std::string> LogVisibility::why_unseen() const {
  for (const auto& [group, log] : logs_)
    if (!log.nodes.empty() && !(log.is_redirected ? log.has_line_while_ready : log.has_line))
      return fmt::format(
          "Hearsay saw no log of {}{}. Let the program write each line to its standard {} at once. If it "
          "has nothing to log, set silent_log = true in [nodes]",
          cluster_.in_words(log.nodes), log.is_redirected ? ", whose output is redirected" : "",
          programs_.server ? "output or error" : "error");
  return {};
}

}  // namespace hearsay::harness
