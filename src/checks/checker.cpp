// Declares the metric and the key of the user's checker, a command that evaluates the history of a run.
// harness/checker.cpp runs the command, and adds its finding.

#include "checks/check.hpp"
#include "checks/finding_kinds.hpp"

namespace hearsay::checks {

Kind checker() {
  return {.name = "checker",
          .metrics = {{.name = kObjections,
                       .meaning = "1 if the command \"check\" rejects the history of the run",
                       .plain = "the checker accepts the history",
                       .title = "The checker fails"}},
          .keys = {{"check", ParameterType::command, "none",
                    "a command that reads the history of a run, and exits with 1 if that is wrong. The "
                    "history may have 128 MiB. The command may print 16 MiB, and take 60s. An exit code "
                    "above 1, or a stack trace, ends Hearsay with 69"}},
          .applies = [](const scenario::Scenario& scenario) { return scenario.programs.checks.has("check"); },
          .needs = "there is no checker; this needs \"check\" in [nodes]",
          .make = make<Check>,
          .subject = "your checker"};
}

}  // namespace hearsay::checks
