#pragma once

// The result of `hearsay try` or `hearsay test`, for CI systems and scripts.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "measure/outcome.hpp"
#include "report/test_suite.hpp"
#include "verdict/verdict.hpp"

namespace hearsay::report {

struct Tried {
  struct Row {
    enum class End { passed, failed, untested, warning } end;
    std::string name;
    std::string text;
  };

  std::string command;  ///< "try" or "test"
  std::string program;
  std::uint64_t seed = 1;
  verdict::Verdict verdict = verdict::Verdict::pass;
  std::uint64_t runs = 0;
  std::vector<Row> rows = {};
  std::optional<measure::MaelstromFigures> figures = {};  ///< of the last seed of `test`

  // ---- Of a failure.
  std::string kind = {};  ///< of its flaw; empty: it has none
  std::vector<std::string> thresholds = {};
  std::vector<std::string> story = {};
  std::vector<std::string> log = {};  ///< of a node that crashed
  std::string folder = {};            ///< empty: it could not be written
  std::string repeat = {};            ///< a command
};

std::string to_json(const Tried& tried);
std::string to_markdown(const Tried& tried);

/// One case for each row. A row that was not tested is an error only if the verdict is inconclusive.
TestSuite test_suite(const Tried& tried);

}  // namespace hearsay::report
