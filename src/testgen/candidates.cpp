#include "testgen/candidates.hpp"

#include <algorithm>
#include <utility>

#include "testgen/deaths.hpp"

namespace hearsay::testgen {

std::vector<Oracle::Result> Candidates::take_first(const std::vector<TestCase>& smaller) {
  std::vector<Result> results(smaller.size(), Result::unknown);
  std::vector<TestCase> fresh;
  // The TOML text of the current test case, followed by that of each entry of `fresh`.
  std::vector<std::string> files = {test_.toml()};
  std::vector<std::size_t> indices;
  const std::optional<std::string> lost_before = lost_group(program_, test_);
  for (std::size_t i = 0; i < smaller.size(); ++i) {
    if (!lost_before && lost_group(program_, smaller[i])) continue;
    std::string file = smaller[i].toml();
    if (const auto known = known_.find(file); known != known_.end()) {
      results[i] = known->second;
    } else if (!std::ranges::contains(files, file)) {
      fresh.push_back(smaller[i]);
      files.push_back(std::move(file));
      indices.push_back(i);
    }
  }
  const std::vector<Result> ends = oracle_.run(fresh);
  for (std::size_t i = 0; i < ends.size(); ++i) {
    results[indices[i]] = ends[i];
    if (ends[i] == Result::fails) {
      test_ = std::move(fresh[i]);
      std::fill(results.begin() + static_cast<std::ptrdiff_t>(indices[i]) + 1, results.end(),
                Result::unknown);
      break;
    }
    known_[files[i + 1]] = ends[i];
  }
  return results;
}

void Candidates::take_each(const std::vector<Change>& changes,
                           const std::function<void(std::size_t, const TestCase&)>& passed) {
  for (std::size_t next = 0; next < changes.size() && !oracle_.is_spent();) {
    std::vector<TestCase> changed;
    for (std::size_t i = next; i < changes.size(); ++i) changes[i](changed.emplace_back(test_));
    const std::vector<Result> results = take_first(changed);
    for (std::size_t i = 0; i < results.size(); ++i) {
      if (results[i] == Result::passes && passed) passed(next, changed[i]);
      ++next;
      if (results[i] == Result::fails) break;
    }
  }
}

TestCase with_writes(TestCase test, std::int64_t versions, Tick end) {
  test.versions = static_cast<std::uint64_t>(versions);
  test.interval = end / std::max<std::int64_t>(versions, 1);
  return test;
}

}  // namespace hearsay::testgen
