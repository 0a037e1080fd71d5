// hearsay-study: long-running studies of how reliable Hearsay's results are. One word a question;
// `hearsay-study --help` lists them.

#include <CLI/CLI.hpp>
#include <cstdio>
#include <exception>

#include "base/errors.hpp"
#include "cli/input/arguments.hpp"
#include "runner/parallel_for.hpp"
#include "tools/study/agreement.hpp"
#include "tools/study/changes.hpp"
#include "tools/study/programs.hpp"
#include "tools/study/protocols.hpp"
#include "tools/study/searches.hpp"
#include "tools/study/serf.hpp"
#include "tools/study/verdicts.hpp"

namespace {

using hearsay::study::Agreement;

constexpr int kDisagreed = 1;
constexpr int kBadUsage = 64;
constexpr int kCannotRun = 69;

void add_agreement(CLI::App& app, Agreement& study, int& exit_code) {
  CLI::App* word = app.add_subcommand("agreement", "How well the live and the simulated world agree");
  word->add_option("scenarios", study.files, "Scenario files; default: five that are quick")
      ->type_name("FILE");
  word->add_option("--repeat", study.repeat, "Runs of each scenario in each world")
      ->check(CLI::Range(1, 1'000))
      ->capture_default_str();
  word->callback([&] { exit_code = run_agreement(study) ? 0 : kDisagreed; });
}

void add_verdicts(CLI::App& app, hearsay::study::Verdicts& study, int& exit_code) {
  CLI::App* word = app.add_subcommand("verdicts", "How often verdicts on rates err");
  word->add_option("--commands", study.commands, "Commands on each system that is exactly on its bound")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  word->callback([&] { exit_code = run_verdicts(study) ? 0 : kDisagreed; });
}

void add_changes(CLI::App& app, hearsay::study::Changes& study, int& exit_code) {
  CLI::App* word = app.add_subcommand("check", "How often a check errs, and what it finds");
  word->add_option("--checks", study.checks, "Checks of systems that did not change")
      ->check(CLI::Range(2, 10'000'000))
      ->capture_default_str();
  word->add_option("--runs", study.runs, "Runs of each side of systems that did")
      ->check(CLI::Range(2, 100'000))
      ->capture_default_str();
  word->callback([&] { exit_code = run_changes(study) ? 0 : kDisagreed; });
}

void add_resampling(CLI::App& app, hearsay::study::Resampling& study) {
  CLI::App* word =
      app.add_subcommand("programs", "How often a check of programs errs, by resampling recorded runs");
  word->add_option("stores", study.stores,
                   "Sweeps of servers. The first row is the old program, and the others are worse")
      ->required();
  word->add_option("--checks", study.checks, "Checks of each program that did not change")
      ->check(CLI::Range(10, 10'000'000))
      ->capture_default_str();
  word->callback([&] { run_resampling(study); });
}

void add_searches(CLI::App& app, hearsay::study::Searches& study, int& exit_code) {
  CLI::App* word =
      app.add_subcommand("limit", "How often the interval of a search has the breaking point in it");
  word->add_option("--searches", study.searches, "Searches, each under seeds of its own")
      ->check(CLI::Range(1, 10'000))
      ->capture_default_str();
  word->callback([&] { exit_code = run_searches(study) ? 0 : kDisagreed; });
}

void add_protocols(CLI::App& app, std::vector<hearsay::NodeId>& clusters) {
  CLI::App* word = app.add_subcommand("protocols", "What each protocol survives, and what it costs");
  word->add_option("--nodes", clusters, "Nodes of each cluster")
      ->check(CLI::Range(1, 1'000'000))
      ->capture_default_str();
  word->callback([&] { hearsay::study::run_protocols(clusters); });
}

void add_serf(CLI::App& app, hearsay::study::Serf& study) {
  CLI::App* word = app.add_subcommand("serf", "How well the model serf-lan agrees with real Serf");
  word->add_option("cases", study.cases, "The cases to run; default: all")
      ->check(CLI::IsMember(hearsay::study::serf_cases()));
  word->add_option("--repeat", study.repeat, "Runs of real Serf in each case")
      ->check(CLI::Range(1, 1'000))
      ->capture_default_str();
  word->add_option("--model-runs", study.model_runs, "Runs of the model in each case")
      ->check(CLI::Range(1, 1'000))
      ->capture_default_str();
  word->callback([&] { run_serf(study); });
}

int run(int argc, char** argv) {
  CLI::App app("Studies of Hearsay", "hearsay-study");
  app.require_subcommand(1);
  int exit_code = 0;
  Agreement agreement = {.files = hearsay::study::default_files()};
  add_agreement(app, agreement, exit_code);
  hearsay::study::Verdicts verdicts;
  add_verdicts(app, verdicts, exit_code);
  hearsay::study::Changes changes;
  add_changes(app, changes, exit_code);
  hearsay::study::Resampling resampling;
  add_resampling(app, resampling);
  hearsay::study::Searches searches;
  add_searches(app, searches, exit_code);
  std::vector<hearsay::NodeId> clusters = {1'000, 100'000};
  add_protocols(app, clusters);
  hearsay::study::Serf serf;
  add_serf(app, serf);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : kBadUsage;
  }
  return exit_code;
}

}  // namespace

int main(int argc, char** argv) {
  try {
    return run(argc, argv);
  } catch (const hearsay::InputError& error) {
    std::fprintf(stderr, "%s\n", error.what());
    return kBadUsage;
  } catch (const std::exception& error) {
    std::fprintf(stderr, "hearsay-study: %s\n", error.what());
    return kCannotRun;
  }
}
