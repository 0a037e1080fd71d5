#include "cli/try/test_files.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/formatting.hpp"
#include "base/rounded.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"
#include "base/units.hpp"
#include "cli/input/arguments.hpp"
#include "cli/input/load.hpp"
#include "cli/output/scenario_file.hpp"
#include "cli/print.hpp"
#include "cli/try/described.hpp"
#include "report/table.hpp"
#include "runner/interrupt.hpp"
#include "runner/local.hpp"
#include "scenario/groups.hpp"
#include "scenario/toml.hpp"
#include "search/builtin_suite.hpp"
#include "search/list.hpp"
#include "search/standard.hpp"
#include "search/suite_cost.hpp"
#include "triage/extension.hpp"

namespace hearsay::cli {
namespace {

std::string file_of_test(const search::Test& test) {
  std::string name = test.name;
  std::ranges::replace(name, ' ', '-');
  return name + ".toml";
}

std::string remark_on_test(const search::StandardTest& test) {
  std::vector<std::string> parts;
  if (!test.test.why_not.empty()) parts.push_back("left out: " + test.test.why_not);
  if (test.test.why_not.empty() && !test.is_tried)
    parts.emplace_back(test.is_included() ? "not tried" : "left out: not tried");
  if (!test.failures.empty()) parts.push_back(fmt::format("fails today: {}", fmt::join(test.failures, "; ")));
  if (parts.empty()) parts.push_back(test.test.comment());
  return printable(fmt::format("{}", fmt::join(parts, "; it ")));
}

std::string overview_of(const search::StandardSuite& suite) {
  report::Table table({{"", report::Align::left}, {"", report::Align::left}, {"", report::Align::left}});
  bool has_failures = false;
  for (const search::StandardTest& test : suite.tests) {
    table.add({!test.is_included()     ? "-"
               : !test.is_tried        ? "?"
               : test.failures.empty() ? "✓"
                                       : "!",
               file_of_test(test.test), remark_on_test(test)});
    has_failures |= test.test.why_not.empty() && !test.failures.empty();
  }
  std::string text = table.text("  ", columns_of(1)) + '\n';
  for (const search::StandardTest& test : suite.tests)
    if (!test.error.empty())
      text += fmt::format("{} could not run: {}\n\n", file_of_test(test.test), printable(test.error, "\n"));
  if (suite.detection)
    text += fmt::format("The durations fit the measured failure detection time, {}.\n",
                        rounded_duration(*suite.detection));
  if (suite.oldest)
    text +=
        fmt::format("Runs begin at cluster ages of up to {}. For a slower timer, raise \"age\" in [run].\n",
                    format_duration(*suite.oldest));
  if (runner::interrupted())
    text +=
        "The suite is usable, but `init` was stopped before it had fitted and tried all scenarios. To finish "
        "them, run it "
        "again with a new directory.\n";
  if (has_failures) text += "The check accepts what fails today, unless it gets worse.\n";
  return text;
}

std::uint64_t included_in(const search::StandardSuite& suite) {
  return static_cast<std::uint64_t>(std::ranges::count_if(suite.tests, &search::StandardTest::is_included));
}

std::string time_of(const search::SuiteCost::Runs& runs) {
  return runner::in_words(static_cast<double>(runs.time) / kSecond);
}

std::string early_estimate(const search::SuiteCost& cost) {
  return fmt::format("a first estimate, from one scenario: a check will take about {} of processor time",
                     time_of(cost.check));
}

std::string sentences_on_cost(const search::SuiteCost& cost) {
  std::string text = fmt::format(
      "A check of a refactoring takes about {} of processor time ({} runs). If a change alters the messages, "
      "it takes {} "
      "({} runs) or more. The cache saves up to half of that.",
      time_of(cost.check), cost.check.count, time_of(cost.other_messages), cost.other_messages.count);
  std::vector<std::string> polls;
  polls.reserve(cost.costly_polls.size());
  for (const auto& [key, period] : cost.costly_polls)
    polls.push_back(fmt::format(R"(every = "{}" in {})", format_duration(period), quote(key)));
  if (!polls.empty())
    text += fmt::format(
        R"( Polling is most of that. Raise {}, which makes the measured times coarser, or follow the "log" instead.)",
        fmt::join(polls, " and "));
  return report::wrapped(text, 0, columns_of(1)) + '\n';
}

std::string next_steps(std::uint64_t scenarios, const std::filesystem::path& directory) {
  return printable(
      fmt::format("created {} in {}. Commit the folder. Then compare each change with the base branch:\n"
                  "  git worktree add --detach ../base main   # then build your program there, too\n"
                  "  {} check {} --against ../base\n",
                  format_count(scenarios, "scenario"), printable(directory.string()), program_name(),
                  printable(shell_file(directory))),
      "\n");
}

/// Creates files and directories as a transaction. The destructor removes them again, unless `keep` was
/// called.
class NewFiles {
 public:
  NewFiles() = default;
  NewFiles(const NewFiles&) = delete;
  NewFiles& operator=(const NewFiles&) = delete;
  ~NewFiles() {
    for (std::error_code ignored; !made_.empty(); made_.pop_back())
      std::filesystem::remove(made_.back(), ignored);
  }

  static void need_free(const std::filesystem::path& path) {
    if (is_taken(path))
      throw InputError(path.string() + ": cannot be created: it exists already; give another folder");
  }

  void make_directory(const std::filesystem::path& directory) {
    std::filesystem::path path;
    for (const std::filesystem::path& part : directory) {
      path /= part;
      std::error_code error;
      if (std::filesystem::create_directories(path, error)) made_.push_back(path);
      if (error)
        throw InputError(
            fmt::format("{}: cannot be created as a folder: {}", directory.string(), error.message()));
    }
  }

  void write(const std::filesystem::path& path, const std::string& text) {
    need_free(path);
    made_.push_back(path);
    write_scenario(path, text);
  }

  void keep() { made_.clear(); }

 private:
  std::vector<std::filesystem::path> made_;
};

}  // namespace

TestFiles::TestFiles(const std::string& command, const search::ProgramUnderTest& program)
    : program_(program), name_(description_named_by(command)) {
  if (!name_.empty()) description_ = load({name_}, std::vector<std::string>()).front();
}

std::string TestFiles::text_of(const search::Test& test, const std::filesystem::path& path) const {
  std::string whole = search::toml_of(test, program_);
  if (!description_) return whole;
  const bool is_absolute = name_.starts_with('/');
  // If the output goes to a pipe, its final location is unknown, so `extends` cannot be a relative path. The
  // test then gets a copy of the description. For containers it gets an absolute path instead, since a copy
  // would contain the ids of the current images, and so never test a rebuilt one.
  const bool is_lost_in_pipe = path.empty() && !is_absolute && name_.find_first_of("./") != std::string::npos;
  if (is_lost_in_pipe && !scenario::has_containers(description_->programs))
    return whole + '\n' +
           as_comment(fmt::format("This test has a copy of the description of {}. If `init` gets the name of "
                                  "a file, the test follows later changes.",
                                  name_));
  const bool move_together =
      !path.empty() && (!is_absolute || (is_in_working_directory(name_) && is_in_working_directory(path)));
  if (is_lost_in_pipe)
    print_error(
        fmt::format("notice: this test names {} by its absolute path, so it always tests this folder. For a "
                    "test to commit, give `init` the name of its file\n",
                    printable(name_)));
  const std::string name = is_lost_in_pipe ? (std::filesystem::current_path() / name_).string() : name_;
  return as_comment(test.comment()) + line_of_extends(name, move_together ? path : "") +
         triage::keys_beyond(*description_, {.rest = scenario::parse_toml(whole, test.name)},
                             program_.command);
}

void TestFiles::write_standard_suite(const std::filesystem::path& directory, std::uint64_t seed) const {
  for (const search::Test& entry : search::standard_tests(program_, seed))
    NewFiles::need_free(directory / file_of_test(entry));
  NewFiles files;
  files.make_directory(directory);

  runner::LocalRunner runner(1);
  search::SuiteCostMeter meter(runner);
  std::set<std::string> measured;
  const auto update_files = [&](const search::StandardSuite& suite) {
    for (const search::StandardTest& test : suite.tests) {
      const std::filesystem::path path = directory / file_of_test(test.test);
      if (std::error_code ignored; !test.is_included()) {
        std::filesystem::remove(path, ignored);
        continue;
      }
      write_scenario(path, text_of(test.test, path));
      if (!test.is_tried || !measured.insert(test.test.name).second) continue;
      meter.measure(search::scenario_of(test.test, program_));
      if (meter.measured() == 1 && !runner::interrupted())
        progress_line().notice(early_estimate(meter.cost_of(included_in(suite))));
    }
  };
  const search::StandardSuite suite =
      search::standard_suite(runner, program_, seed, progress_line(), update_files);
  if (suite.tests.empty()) throw runner::Interrupted();
  const std::uint64_t written = included_in(suite);
  if (written > 0) files.keep();
  print(overview_of(suite));
  if (written == 0) throw CannotRun("no scenario applies to this program, so nothing was written");
  if (meter.measured() > 0) print(sentences_on_cost(meter.cost_of(written)));
  print(next_steps(written, directory));
  if (runner::was_signalled()) throw runner::Interrupted();
}

void write_builtin_suite(const std::string& description, const scenario::Scenario& scenario,
                         const std::filesystem::path& directory, std::optional<std::uint64_t> seed) {
  const std::vector<search::SuiteFile> suite = search::builtin_suite(scenario);
  for (const search::SuiteFile& file : suite) NewFiles::need_free(directory / file.name);
  NewFiles files;
  files.make_directory(directory);
  report::Table table({{"", report::Align::left}, {"", report::Align::left}, {"", report::Align::left}});
  std::vector<std::string> written;
  for (const search::SuiteFile& file : suite) {
    const bool fits = file.why_not.empty();
    table.add({fits ? "✓" : "-", file.name,
               fits ? file.purpose.substr(0, file.purpose.find('.')) : "left out: " + file.why_not});
    if (!fits) continue;
    const std::filesystem::path path = directory / file.name;
    const bool is_fault_free = file.name == search::kFaultFreeFile;
    files.write(path, as_comment(file.purpose) +
                          (is_fault_free ? line_of_extends(description, path)
                                         : line_of_extends(search::kFaultFreeFile, "")) +
                          (is_fault_free && seed ? fmt::format("seed = {}\n", *seed) : "") + file.keys);
    written.push_back(path.string());
  }
  try {
    load(written, std::vector<std::string>());
  } catch (const InputError& error) {
    throw InputError(fmt::format("the suite does not fit {}, so nothing was written: {}",
                                 printable(description), error.what()));
  }
  files.keep();
  print(table.text("  ", columns_of(1)) + '\n' + next_steps(written.size(), directory));
}

}  // namespace hearsay::cli
