// `hearsay keep`: turns a saved failure into a regression test.

#include <fmt/format.h>

#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/formatting.hpp"
#include "base/secret_mask.hpp"
#include "cli/commands/commands.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/load.hpp"
#include "cli/output/kept_run.hpp"
#include "cli/output/scenario_file.hpp"
#include "cli/print.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "scenario/written.hpp"
#include "triage/regression.hpp"

namespace hearsay::cli {
namespace {

struct KeepOptions {
  std::string failure;
  std::string description;
  std::string to = "regressions";
  std::uint32_t jobs = runner::processors();
};

scenario::Scenario load_program(const std::string& path) {
  if (std::error_code error; std::filesystem::is_directory(path, error))
    throw InputError(path + ": is a folder; keep needs one file here");
  scenario::Scenario loaded = load({path}, std::vector<std::string>()).front();
  if (loaded.programs.command.empty())
    throw InputError(
        path +
        ": has no [nodes]; keep is for failures of programs, and `shrink` for those of built-in protocols");
  return loaded;
}

std::filesystem::path free_path(const std::filesystem::path& directory, const std::string& stem) {
  std::filesystem::path path = directory / (stem + ".toml");
  for (int number = 2; is_taken(path); ++number)
    path.replace_filename(fmt::format("{}-{}.toml", stem, number));
  return path;
}

/// Returns the path for the new test, and creates its directory. `to` is either a new .toml file, or a
/// directory in which an unused name is derived from `signature`.
std::filesystem::path path_of_test(const std::string& to, const std::string& signature) {
  std::filesystem::path path =
      lower_case(to).ends_with(".toml") ? std::filesystem::path(to) : free_path(to, file_stem_of(signature));
  std::error_code error;
  if (path.has_parent_path()) std::filesystem::create_directories(path.parent_path(), error);
  if (error) throw InputError(fmt::format("--to {}: cannot be created: {}", to, error.message()));
  return path;
}

/// Reruns a failure, writes its regression test, and measures how many of the test's runs reproduce the bug.
class Keeper {
 public:
  explicit Keeper(const KeepOptions& options)
      : options_(options),
        failure_(load_program(std::filesystem::is_directory(options.failure)
                                  ? options.failure + "/scenario.toml"
                                  : options.failure)) {
    if (const std::string original = failure_.file + kEndingOfOriginal; is_taken(original))
      original_ = load_program(original);
    if (!options.description.empty()) description_ = load_program(options.description);
    if (lower_case(options.to).ends_with(".toml") && is_taken(options.to))
      throw InputError(fmt::format("--to {}: exists already; give another name", options.to));
  }

  int keep() {
    runner::catch_interrupts();
    const metrics::Outcome outcome = runner::run_once(runner_, failure_);
    if (runner::interrupted()) return kInterrupted;
    bug_ = triage::guarded_bug(failure_, outcome, saved_signature_of(failure_.file),
                               original_ ? &*original_ : nullptr);
    if (!bug_.shown) return keep_without_proof();
    const std::string& signature = bug_.signature;
    const std::string name = masked_report(signature);
    const std::string about = as_comment("A regression test for this bug: " + name) +
                              as_comment(capitalized(masked_report(bug_.shown->text())) + '.');
    path_ = path_of_test(options_.to, name);
    write(about, triage::kMinRunsOfTest);
    const std::optional<triage::ReproductionRate> strength =
        triage::reproduction_rate_of(runner_, load_program(path_), signature, progress_line());
    if (!strength) {
      print_error(fmt::format("interrupted; {} is written, but not checked\n", path_.string()));
      return kInterrupted;
    }
    write(about + as_comment(fmt::format("Before the fix, {} of its {} runs failed this way.",
                                         strength->showing, strength->runs)),
          strength->runs);
    print_result(signature, *strength);
    return strength->showing > 0 ? kPass : kInconclusive;
  }

 private:
  void write(const std::string& comment, std::uint32_t runs) const {
    const std::string text =
        fmt::format("{}\n{}{}", comment, line_of_extends(options_.description, path_),
                    triage::regression_test(failure_, bug_, description_ ? &*description_ : nullptr, runs));
    write_scenario(path_, text);
  }

  /// Also writes the original, unshrunk scenario as a test. The shrunk test has just enough load to trigger
  /// the bug, so merely raising a limit in the program would make it pass.
  void write_unshrunk() {
    if (!original_ || bug_.signature.empty()) return;
    unshrunk_ = free_path(path_.parent_path(), path_.stem().string() + "_unshrunk");
    write_scenario(
        unshrunk_,
        fmt::format("{}\n{}{}",
                    as_comment(fmt::format("The scenario that found the bug of {}. Only that bug fails here.",
                                           path_.filename().string())),
                    line_of_extends(options_.description, unshrunk_),
                    triage::unshrunk_test(*original_, bug_, description_ ? &*description_ : nullptr)));
    print(fmt::format("created {}, the scenario that found the bug\n", unshrunk_.string()));
  }

  void print_command() const {
    print("to run it: " + command_to_run(path_) + (unshrunk_.empty() ? "" : ' ' + shell_file(unshrunk_)) +
          '\n');
  }

  static void say(const std::string& sentence) { print(report::wrapped(sentence, 0, columns_of(1)) + '\n'); }

  int keep_without_proof() {
    path_ = path_of_test(options_.to, bug_.signature);
    write(as_comment("A regression test. Its failure no longer showed when it was written."),
          triage::kMinRunsOfTest);
    print(fmt::format("created {}\n", path_.string()));
    say(fmt::format(
        "{} does not fail now, so Hearsay cannot show that the test finds the bug. To see that, run the test "
        "with the program from before the fix.",
        failure_.file));
    write_unshrunk();
    print_command();
    return kInconclusive;
  }

  /// Returns those of the keys `command`, `env`, `files` and `dir` of [nodes] that differ between the
  /// failure's scenario and the description. These keys control how a node starts.
  std::vector<std::string_view> keys_of_the_failure() const {
    const auto text_of = [](const scenario::Scenario& scenario, std::string_view key) {
      const scenario::Member* const member = (*scenario.written)["nodes"].table().find(key);
      return member == nullptr ? "" : scenario::toml_lines({{*member}});
    };
    std::vector<std::string_view> keys;
    if (!description_) return keys;
    if (description_->programs.command != failure_.programs.command) keys.emplace_back("command");
    for (const std::string_view key : {"env", "files", "dir"})
      if (text_of(*description_, key) != text_of(failure_, key)) keys.push_back(key);
    return keys;
  }

  void print_result(const std::string& signature, const triage::ReproductionRate& strength) {
    print(fmt::format("created {}\n{} of its {} runs fail with this bug: {}\n", path_.string(),
                      strength.showing, strength.runs, signature));
    for (const auto& [other, runs] : strength.others)
      print(fmt::format("{} of them fail with another bug, which needs a fix, too: {}\n", runs, other));
    if (strength.showing == 0)
      say("So this test does not guard against the bug. Is that the description with which it failed?");
    else if (strength.showing == 1)
      say("The bug needs exactly that run, so the test may miss it after other changes to the program.");
    if (!description_ && failure_.programs.server)
      say("The test has a copy of the description. To let it follow your changes, name the description after "
          "the failure.");
    else if (const std::vector<std::string_view> keys = keys_of_the_failure(); !keys.empty())
      say(fmt::format(
          "The failure differs from the description in {}, so the test keeps its own. If your fix is there, "
          "delete that from the test.",
          listed(keys, "and")));
    write_unshrunk();
    print_command();
  }

  const KeepOptions& options_;
  scenario::Scenario failure_;
  std::optional<scenario::Scenario> description_;
  std::optional<scenario::Scenario> original_;
  triage::GuardedBug bug_;
  std::filesystem::path path_;
  std::filesystem::path unshrunk_;
  runner::LocalRunner runner_{options_.jobs};
};

}  // namespace

void add_keep_command(CLI::App& app, int& exit_code) {
  auto options = std::make_shared<KeepOptions>();
  CLI::App& command = *app.add_subcommand("keep", "Keep a failure as a regression test");
  command.add_option("failure", options->failure, "The folder of a failure, or its scenario")
      ->type_name("DIR|FILE")
      ->required();
  command
      .add_option("description", options->description,
                  "The description or the known server that the test extends")
      ->type_name("FILE");
  command.add_option("--to", options->to, "The folder for the test, or its file; default: regressions")
      ->type_name("DIR|FILE");
  add_jobs(command, options->jobs);
  command.footer(
      "Run it before you fix the bug. The test also has other seeds and longer faults, and keep says how "
      "many of them fail.");
  command.callback([options, &exit_code] { exit_code = Keeper(*options).keep(); });
}

}  // namespace hearsay::cli
