#pragma once

// Converts results to suites of test cases, the form that CI systems expect, and writes them as JUnit XML or
// as GitHub annotations.

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/errors.hpp"
#include "report/check/check.hpp"
#include "report/compare/comparison.hpp"
#include "report/report.hpp"

namespace hearsay::report {

struct TestCase {
  enum class End {
    pass,
    warned,  ///< Passed, with a warning.
    fail,
    error,    ///< Inconclusive, or could not run.
    skipped,  ///< Not run, or not applicable.
  };

  std::string name;
  End end = End::pass;
  std::string type = {};  ///< The kind of problem, such as "fail", "inconclusive" or "bug"; empty for a pass.
  std::string message = {};            ///< A one-line explanation.
  std::string details = {};            ///< The full explanation, as complete lines. Also set for a pass.
  Location where = {};                 ///< The position in the scenario file, if known.
  std::optional<double> seconds = {};  ///< The wall time; empty for cases that share their runs.
};

struct TestSuite {
  std::string name;
  std::string file;                    ///< The scenario's file.
  std::optional<double> seconds = {};  ///< The wall time, if it is known.
  std::vector<std::pair<std::string, std::string>> properties = {};
  std::vector<TestCase> cases = {};
  std::string out = {};  ///< The result as terminal text, for <system-out>.
};

/// Returns the suite of a result. It has one case per expectation, and the case "evidence" for everything
/// else that affects the verdict, such as a fault that never hit. The verdict `fail` becomes a failure, and
/// `inconclusive` becomes an error.
TestSuite test_suite(const Result& result);

/// Returns the suite of a scenario without a result. Its only case is an error, or `skipped` if the scenario
/// was not run.
TestSuite test_suite(const MissingResult& missing);

std::vector<TestSuite> test_suites(const Results& results);
std::vector<TestSuite> test_suites(const ComparisonResult& comparison);
std::vector<TestSuite> test_suites(const CheckResults& checks);

/// Returns JUnit XML in the schema of Jenkins (junit-10.xsd), a subset of which GitLab reads. CI systems
/// identify a case by its name and that of its suite, so duplicate names get a suffix such as " (2)". Each
/// suite's output begins with its notes. Notes that have no test case are also added to the suite's first
/// case.
std::string junit_xml(std::vector<TestSuite> suites, const Conclusion& conclusion);

/// Returns workflow commands for GitHub Actions, with one line for each case that neither passed nor was
/// skipped. GitHub shows them at their positions in the scenario file. The notes of `conclusion` that no case
/// covers share one line per `Level`.
std::string annotations(const std::vector<TestSuite>& suites, const Conclusion& conclusion);

/// The annotations as an output format. They go to standard output rather than to a file, so the tables of
/// formats in formats.cpp do not list them.
template <typename Subject>
inline constexpr FormatOf<Subject> kAnnotations = {
    "annotations", "", [](const Subject& subject, const WriteContext& context) {
      return annotations(test_suites(subject), context.conclusion);
    }};

/// Returns error annotations for invalid input. Errors in a scenario have a position, and errors in options
/// do not.
std::string annotations(const InputError& error);

/// Returns an error annotation without a position.
std::string annotation(std::string_view what);

}  // namespace hearsay::report
