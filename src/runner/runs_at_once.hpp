#pragma once

// Helpers to do many runs at once, with the same result as one after the other.

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <utility>

#include "gossip/engine/observer.hpp"
#include "metrics/outcome.hpp"

namespace hearsay::runner {

/// How far runs may get ahead of the first run that has not ended, for each thread. The outcomes of runs that
/// are ahead wait in memory.
inline constexpr std::uint32_t kMaxAheadAThread = 4;

/// Takes in results in any order, and gives them out in the order of their numbers: 0, 1, …
template <typename T>
class InOrder {
 public:
  void add(std::uint32_t number, T&& ended) { waiting_.emplace(number, std::move(ended)); }

  /// The result with the next number; nothing: it has not come yet.
  std::optional<T> take() {
    auto next = waiting_.extract(taken_);
    if (next.empty()) return {};
    ++taken_;
    return std::move(next.mapped());
  }

  std::uint32_t taken() const { return taken_; }

 private:
  std::uint32_t taken_ = 0;
  std::map<std::uint32_t, T> waiting_;
};

/// Merges the outcome of the next run into `merged`, the outcome of the runs before it, if there are any.
inline void merge_next(std::optional<metrics::Outcome>& merged, metrics::Outcome&& next) {
  if (merged)
    metrics::merge(*merged, std::move(next));
  else
    merged = std::move(next);
}

/// The observer of one of several runs at once. It only says whether the run is to end, and hears its
/// progress and its failure.
class ParallelRunObserver final : public engine::Observer {
 public:
  explicit ParallelRunObserver(std::function<bool()> interrupted,
                               std::function<void(const engine::Progress&)> progress = {},
                               std::function<void(const std::string&)> failed = {})
      : interrupted_(std::move(interrupted)), progress_(std::move(progress)), failed_(std::move(failed)) {}
  void progress(const engine::Progress& progress) override {
    if (progress_) progress_(progress);
  }
  void failed(const std::string& finding) override {
    if (failed_) failed_(finding);
  }
  bool interrupted() override { return interrupted_(); }

 private:
  std::function<bool()> interrupted_;
  std::function<void(const engine::Progress&)> progress_;
  std::function<void(const std::string&)> failed_;
};

}  // namespace hearsay::runner
