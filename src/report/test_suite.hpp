#pragma once

// Results as CI systems expect them: suites of test cases.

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
    warned,  ///< it passes with a warning
    fail,
    error,    ///< it is not known whether it passes
    skipped,  ///< it was not tried
  };

  std::string name;
  End end = End::pass;
  std::string type = {};     ///< why it did not pass: "fail", "inconclusive", "bug", …; empty if it passed
  std::string message = {};  ///< why, in one line
  std::string details = {};  ///< whole lines; also set if it passes
  Location where = {};       ///< its place in the scenario, if known
  std::optional<double> seconds = {};  ///< Its own wall time. Cases that share their runs have none.
};

struct TestSuite {
  std::string name;
  std::string file;                    ///< the scenario's
  std::optional<double> seconds = {};  ///< The wall time, if it is known.
  std::vector<std::pair<std::string, std::string>> properties = {};
  std::vector<TestCase> cases = {};
  std::string out = {};  ///< the result as text for people
};

/// The suite of a result: its evidence and its expectations. The verdict `fail` becomes a failure, and
/// `inconclusive` becomes an error.
TestSuite test_suite(const Result& result);

/// The suite of a scenario without a result. Its case is an error, or `skipped` if the scenario was not run.
TestSuite test_suite(const MissingResult& missing);

std::vector<TestSuite> test_suites(const Results& results);
std::vector<TestSuite> test_suites(const ComparisonResult& comparison);
std::vector<TestSuite> test_suites(const CheckResults& checks);

/// JUnit XML by the schema of Jenkins (junit-10.xsd); GitLab reads a part of it. CI systems identify a case
/// by the names of suite and case. So the second case of the same name gets " (2)". The output of each suite
/// begins with its notes, and its first case has those that have no case of their own.
std::string junit_xml(std::vector<TestSuite> suites, const Conclusion& conclusion);

/// Workflow commands for GitHub Actions, one line for each case that did not pass and was not skipped. GitHub
/// shows them at their places in the scenario. The other notes share one line for each level.
std::string annotations(const std::vector<TestSuite>& suites, const Conclusion& conclusion);

/// Annotations as a format. They go to the terminal, so no table of formats has them.
template <typename Subject>
inline constexpr FormatOf<Subject> kAnnotations = {
    "annotations", "", [](const Subject& subject, const WriteContext& context) {
      return annotations(test_suites(subject), context.conclusion);
    }};

/// The same for bad input. Errors in a scenario have a place, errors of usage do not.
std::string annotations(const InputError& error);

/// The same for a text without a place.
std::string annotation(std::string_view what);

}  // namespace hearsay::report
