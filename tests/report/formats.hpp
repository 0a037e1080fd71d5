#pragma once

// Shows results as their command does: it concludes, and then writes.

#include <string>

#include "report/compare/limit.hpp"
#include "report/test_suite.hpp"

namespace hearsay::report {

template <typename Subject>
std::string on_terminal(const Subject& subject, const TextStyle& style) {
  return to_text(subject, WriteContext{conclude(subject), style});
}

template <typename Subject>
std::string as_markdown(const Subject& subject, const TextStyle& style = {}) {
  return to_markdown(subject, {conclude(subject), style});
}

template <typename Subject = Results>
std::string as_junit(const Subject& subject) {
  return junit_xml(test_suites(subject), conclude(subject));
}

inline std::string as_annotations(const Results& results) {
  return annotations(test_suites(results), conclude(results));
}

}  // namespace hearsay::report
