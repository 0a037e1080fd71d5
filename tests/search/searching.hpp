#pragma once

// Runs `try` with a scripted runner, and keeps its lines as text.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "search/try.hpp"
#include "store/record/summary.hpp"
#include "tests/support/scripted_runner.hpp"

namespace hearsay::search {

struct Searched : LocalSearchState {
  record::SearchRecord record;
  record::Summary summary;

  const record::Reproducer& example(std::size_t failure = 0) const {
    return record.examples.at(failures.at(failure).bug);
  }
  std::uint64_t rounds() const { return record.parts.begin()->second.rounds; }
};

class Searching : public ::testing::Test, protected TryListener {
 protected:
  /// `earlier` is what an earlier start has left.
  Searched tried(ScriptedRunner& runner, record::SearchRecord earlier = {}) {
    record_ = std::move(earlier);
    lines_.clear();
    LocalSearchState trial = try_program(runner, plan_, record_, *this);
    return {std::move(trial), record_, record::summarize(record_, record::SummaryScope::own_part)};
  }

  Searched tried(ScriptedRunner::Script script, record::SearchRecord earlier = {}) {
    ScriptedRunner runner(std::move(script));
    Searched searched = tried(runner, std::move(earlier));
    started_ = std::move(runner.started);
    return searched;
  }

  void recorded(bool has_news) override {
    if (!has_news) return;
    lines_.clear();
    for (const record::TestSummary& line : record::summarize(record_, record::SummaryScope::own_part).lines)
      if (line.end != record::TestSummary::End::not_run)
        lines_.push_back(fmt::format("{} {}: {}", "+x-!"[static_cast<int>(line.end)], line.test, line.text));
  }

  TryPlan plan_;
  record::SearchRecord record_;
  std::vector<std::string> lines_;
  std::vector<scenario::Scenario> started_;
};

}  // namespace hearsay::search
