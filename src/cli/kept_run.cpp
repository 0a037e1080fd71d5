#include "cli/kept_run.hpp"

#include <fmt/format.h>

#include <cstddef>
#include <exception>
#include <optional>

#include "base/errors.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "cli/annotate.hpp"
#include "cli/arguments.hpp"
#include "cli/environment.hpp"
#include "cli/exit_code.hpp"
#include "cli/variants.hpp"
#include "measure/journal.hpp"
#include "report/journal.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "verdict/failure.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::cli {
namespace {

struct KeptRun {
  std::vector<verdict::Failure> failures;
  bool has_real_time;
};

/// Returns nothing if interrupted.
std::optional<KeptRun> run_and_keep(OwnFolder& folder, const std::string& file) {
  const scenario::Scenario scenario = load({file}, Overrides()).at(0);
  Recorded recorded;
  runner::LocalRunner local;
  runner::Watch watch;
  const runner::Runs run =
      local.run({.scenario = scenario,
                 .wrap = [&](const runner::Run& world) { return recording(world, scenario.seed, recorded); }},
                watch);
  if (run.thrown) std::rethrow_exception(run.thrown);
  if (!run.outcome || run.outcome->interrupted) return {};
  keep_run(folder,
           {scenario, *run.outcome, verdict::judge(scenario, *run.outcome),
            program_name() + " run " + shell_file(file)},
           recorded);
  return KeptRun{verdict::failures_of(scenario, *run.outcome), run.outcome->lag.has_value()};
}

}  // namespace

void add_keep(CLI::App& command, std::string& folder, const std::string& meaning) {
  command.add_option("--keep", folder, meaning)
      ->type_name("DIR")
      ->group("Results")
      ->check([](const std::string& path) {
        return path.empty() ? "needs the name of a folder" : OwnFolder::why_not(path);
      });
}

void keep_run(OwnFolder& folder, const report::Result& result, const Recorded& recorded) {
  const measure::Journal& journal = *recorded.outcome.value().programs.value().journal;
  for (NodeId node = 0; node < result.scenario.cluster.nodes; ++node)
    folder.write(fmt::format("n{}.log", node), report::timed_log(journal, node));
  folder.write("messages.jsonl", report::message_lines(journal, result.scenario));
  folder.write("history.jsonl", journal.history);
  if (!journal.pcap.empty()) folder.write("traffic.pcap", journal.pcap);
  folder.write(kEnvironmentFile, digest_of_environment());
  folder.write("result.json", report::to_json({result}));
  folder.write("page.html", page_of(result, recorded));
  if (!journal.is_whole)
    tell(fmt::format("{} has only the first {} MiB of messages, of logs, of packets and of the history\n",
                     folder.path(), measure::Journal::kMostBytes >> 20));
}

void TrialOutputs::add_to(CLI::App& command) {
  outputs_.add_to(command, "json", "the rows, the verdict and the failure as JSON");
  outputs_.add_to(command, "junit", "JUnit XML, with one case for each row");
  outputs_.add_to(command, "markdown", "the rows and the story, for the summary of a CI job");
  add_keep(
      command, folder_,
      "Where a failure leaves its scenario, logs, messages and page, in place of the last one; default: " +
          folder_);
}

void TrialOutputs::keep_failure(report::Tried::Failure& failure, std::size_t number) const {
  const std::string path = number == 1 ? folder_ : fmt::format("{}/{}", folder_, number);
  std::optional<KeptRun> kept;
  try {
    OwnFolder folder(path);
    std::string story;
    for (const std::string& line : failure.story) story += "# " + printable(line) + '\n';
    const std::string file =
        folder.write("scenario.toml", story + (story.empty() ? "" : "\n") + failure.scenario);
    kept = run_and_keep(folder, file);
  } catch (const CannotRun& error) {
    complain(fmt::format("the failure is not kept: {}; --keep names another folder\n", error.what()));
  }
  if (!kept) return;
  if (!kept->failures.empty()) {
    const measure::Finding& finding = kept->failures.front().finding;
    if (failure.kind.empty()) failure.kind = finding.flaw.kind;
    failure.log = finding.log;
    say(report::end_of_log(finding));
  }
  failure.folder = path;
  say(fmt::format("\nits logs, messages and scenario are in {0}; open {0}/page.html\n", path));
  if (kept->has_real_time) say("in real time no run repeats exactly, so that one may differ\n");
}

int TrialOutputs::conclude(const report::Tried& tried) const {
  if (runner::interrupted()) return kInterrupted;
  const auto text = [&](std::size_t format) {
    return format == 0   ? report::to_json(tried)
           : format == 1 ? report::junit_xml({report::test_suite(tried)})
                         : report::to_markdown(tried);
  };
  const int written = outputs_.write(text);
  outputs_.say(annotations_of({report::test_suite(tried)}));
  return worse(tried.verdict == verdict::Verdict::pass   ? kPass
               : tried.verdict == verdict::Verdict::fail ? kFailed
                                                         : kInconclusive,
               written);
}

}  // namespace hearsay::cli
