#include "base/errors.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace hearsay {
namespace {

/// Sorts the problems by location, and replaces those beyond `kMaxProblems` with a note.
std::vector<InputProblem> first(std::vector<InputProblem> problems) {
  std::stable_sort(problems.begin(), problems.end(),
                   [](const InputProblem& a, const InputProblem& b) { return a.where < b.where; });
  if (problems.size() <= kMaxProblems) return problems;
  problems.resize(kMaxProblems);
  InputProblem& more = problems.emplace_back();
  more.what = "more is wrong; these are the first " + std::to_string(kMaxProblems);
  return problems;
}

std::string lines(const std::vector<InputProblem>& problems) {
  std::string text;
  for (const InputProblem& problem : problems) {
    if (!text.empty()) text += '\n';
    text += problem.where.file.empty() ? problem.what
                                       : fmt::format("{}: {}", to_string(problem.where), problem.what);
  }
  return text;
}

}  // namespace

std::string to_string(const Location& where) {
  if (where.line == 0) return where.file;
  return fmt::format("{}:{}:{}", where.file, where.line, where.column);
}

InputError::InputError(std::vector<InputProblem> problems)
    : std::runtime_error(lines(first(problems))), problems_(first(std::move(problems))) {}

InputError::InputError(std::string what) : InputError(std::vector<InputProblem>{{{}, std::move(what)}}) {}

}  // namespace hearsay
