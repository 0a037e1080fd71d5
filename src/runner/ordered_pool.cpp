#include "runner/ordered_pool.hpp"

#include <algorithm>

#include "runner/parallel_for.hpp"

namespace hearsay::runner {

std::exception_ptr OrderedPool::run_all() {
  on_threads(std::min<std::uint64_t>(shape_.threads, shape_.series * shape_.length), [this] { work(); });
  return thrown_.empty() ? nullptr : thrown_.begin()->second;
}

void OrderedPool::stop() {
  const std::scoped_lock lock(mutex_);
  is_stopped_ = true;
  changed_.notify_all();
}

void OrderedPool::truncate(std::uint32_t length) {
  const std::scoped_lock lock(mutex_);
  length_ = std::min<std::uint32_t>(length_, length);
  changed_.notify_all();
}

void OrderedPool::set_start_limit(std::uint32_t index) {
  const std::scoped_lock lock(mutex_);
  start_limit_ = index;
  changed_.notify_all();
}

void OrderedPool::if_oldest(const Task& task, const std::function<void()>& report) {
  const std::scoped_lock lock(mutex_);
  if (const Series& series = open_.at(task.series); task.index == series.consumed && !series.is_consuming)
    report();
}

void OrderedPool::work() {
  std::size_t series = 0;
  try {
    while (const std::optional<Task> task = take()) {
      series = task->series;
      deliver(*task, run(*task));
    }
  } catch (...) {
    const std::scoped_lock lock(mutex_);
    thrown_.try_emplace(series, std::current_exception());
    is_stopped_ = true;
    changed_.notify_all();
  }
}

/// Blocks until a run may start, marks it as started, and returns it. Returns nothing if no further run will
/// start.
std::optional<OrderedPool::Task> OrderedPool::take() {
  std::unique_lock lock(mutex_);
  while (!is_stopped_ && !is_interrupted()) {
    for (auto& [number, series] : open_)
      if (const std::optional<Task> task = take_from(number, series)) return task;
    if (opened_ < shape_.series)
      open_[opened_++];
    else if (std::ranges::any_of(open_, [this](const auto& each) { return each.second.next < length_; }))
      changed_.wait(lock);
    else
      break;
  }
  return {};
}

/// Marks the next run of one series as started, and returns it. Returns nothing if all its runs have started,
/// if `set_start_limit` holds the next one back, or if too many results already wait for an earlier run
/// (`kMaxAheadPerThread`). The caller holds the lock.
std::optional<OrderedPool::Task> OrderedPool::take_from(std::size_t number, Series& series) {
  std::uint32_t end = std::min<std::uint32_t>(length_, start_limit_);
  if (shape_.is_lookahead_bounded) end = std::min(end, series.consumed + kMaxAheadPerThread * shape_.threads);
  if (series.next >= end) return {};
  std::uint32_t index = series.next;
  if (series.next > series.consumed + shape_.threads)
    while (index < end && (series.started_early.contains(index) || is_speculative({number, index}))) ++index;
  if (index == end) index = series.next;
  series.started_early.insert(index);
  while (series.started_early.erase(series.next) > 0) ++series.next;
  ++started_;
  return Task{number, index};
}

/// Stores a result. Then consumes those that are next in order, unless another thread is doing that.
void OrderedPool::deliver(const Task& task, Runs result) {
  std::unique_lock lock(mutex_);
  Series& series = open_.at(task.series);
  series.results.emplace(task.index, std::move(result));
  if (std::exchange(series.is_consuming, true)) return;
  while (series.consumed < length_) {
    auto next = series.results.extract(series.consumed);
    if (!next) break;
    ++series.consumed;
    changed_.notify_all();
    lock.unlock();
    consume({task.series, next.key()}, std::move(next.mapped()));
    lock.lock();
  }
  series.is_consuming = false;
  if (series.consumed == shape_.length) open_.erase(task.series);
}

}  // namespace hearsay::runner
