// `hearsay shrink`: finds the smallest scenario that still fails in the same way.

#include <fmt/format.h>

#include <memory>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/variants.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/print.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "triage/shrink.hpp"

namespace hearsay::cli {
namespace {

struct ShrinkOptions {
  std::string path;
  Overrides overrides;
};

int shrink(const ShrinkOptions& options) {
  const std::vector<scenario::Scenario> scenarios = load({options.path}, options.overrides);
  if (scenarios.size() != 1) throw InputError(options.path + ": shrink takes one scenario");
  runner::catch_interrupts();
  runner::LocalRunner local;
  const auto shrunk_to = [&](const std::string& signature) {
    return triage::shrink(
        local, scenarios.front(), progress_line(),
        {.signature = signature, .undisturbed = [] { return std::make_shared<runner::InterruptShield>(); }});
  };
  const std::string saved = saved_signature_of(scenarios.front().file);
  std::optional<triage::ShrinkResult> found = shrunk_to(saved);
  // No failure has the signature that was saved beside the scenario file, so retry and accept any failure.
  // The saved signature may be that of a warning, or an earlier release may have named the failure
  // differently.
  if (!found && !saved.empty() && !runner::interrupted()) {
    found = shrunk_to("");
    if (found)
      print_error(fmt::format("{} does not fail with its saved signature {}. The result shows {} instead\n",
                              printable(options.path), quote(saved), quote(found->failure.signature())));
  }
  if (!found && runner::interrupted()) return kInterrupted;
  if (!found) {
    print_error(fmt::format("{}: no expectation fails, and no version is lost with seed {}\n", options.path,
                            scenarios.front().seed));
    return kInconclusive;
  }
  std::string text = fmt::format("# The smallest failure like {}, found in {} runs:\n#\n",
                                 printable(options.path), found->runs);
  for (const std::string& line : found->timeline) text += "# " + line + '\n';
  print(text + '\n');
  print(VerbatimText{found->toml});
  return runner::interrupted() ? kInterrupted : kPass;
}

}  // namespace

void add_shrink(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<ShrinkOptions>();
  CLI::App& command = *app.add_subcommand(
      "shrink", "Find the smallest scenario that still fails in the same way, and show its timeline");
  command.add_option("scenario", options->path, "A scenario file that fails")->type_name("FILE")->required();
  options->overrides.add_simulated_to(command);
  options->overrides.add_loss_to(command);
  command.footer("It writes a scenario: hearsay shrink my.toml --seed 7 > small.toml");
  command.callback([options, &exit_code] { exit_code = shrink(*options); });
}

}  // namespace hearsay::cli
