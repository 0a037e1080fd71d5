#include "cli/subject.hpp"

#include <fmt/format.h>

#include "base/errors.hpp"
#include "cli/shell_command.hpp"
#include "host/guard.hpp"
#include "programs/probe.hpp"
#include "runner/interrupt.hpp"
#include "workload/kinds.hpp"

namespace hearsay::cli {

std::vector<CLI::Option*> SubjectOptions::add_to(CLI::App& command) {
  constexpr NodeId kMostNodes = 100;
  std::vector<std::string> names;
  for (const workload::Kind& kind : workload::kinds()) names.emplace_back(kind.name);
  return {
      command
          .add_option(
              "--workload", workload,
              fmt::format("What the program solves: {}; default: Hearsay asks it", fmt::join(names, ", ")))
          ->type_name("NAME")
          ->transform(CLI::IsMember(names, CLI::ignore_case).description("")),
      command.add_option("--nodes", nodes, "Always this many nodes; default: 5, and 2 to 25 in the search")
          ->type_name("N")
          ->check(CLI::Range(NodeId{1}, kMostNodes).description(""))};
}

std::string SubjectOptions::options() const {
  return (workload.empty() ? "" : " --workload " + workload) +
         (nodes ? fmt::format(" --nodes {}", *nodes) : "");
}

std::optional<Probed> probe_subject(const std::string& command, const SubjectOptions& options) {
  host::be_guarded();
  runner::catch_interrupts();
  const programs::Found found = programs::probe({.command = command,
                                                 .nodes = options.nodes.value_or(questions::kUsualNodes),
                                                 .workload = options.workload,
                                                 .is_interrupted = runner::interrupted});
  if (found.interrupted) return {};
  if (found.workloads.empty()) throw CannotRun(found.why_not + why_it_may_not_start(command));
  return Probed{{command, found.workloads.front(), options.nodes, options.crash},
                {found.workloads.begin() + 1, found.workloads.end()}};
}

}  // namespace hearsay::cli
