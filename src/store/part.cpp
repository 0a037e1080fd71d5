#include "store/part.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/errors.hpp"
#include "base/file_status.hpp"
#include "base/replace_file.hpp"

namespace hearsay::store {
namespace {

constexpr std::string_view kBeforeShard = "\n# part ";
constexpr std::string_view kBeforeMaker = ", made by ";

}  // namespace

SweepPlan with_mark(SweepPlan whole, const PartMark& mark) {
  whole.scenario +=
      fmt::format("{}{}{}{}", kBeforeShard, hearsay::to_string(mark.shard), kBeforeMaker, mark.maker);
  return whole;
}

std::optional<PartMark> take_mark(SweepPlan& plan) {
  const std::size_t begin = plan.scenario.rfind('\n');
  if (begin == std::string::npos) return {};
  std::string_view line = std::string_view(plan.scenario).substr(begin);
  if (!line.starts_with(kBeforeShard)) return {};
  line.remove_prefix(kBeforeShard.size());
  const std::size_t end = line.find(kBeforeMaker);
  const std::optional<Shard> shard = parse_shard(line.substr(0, end));
  if (!shard || end == std::string_view::npos) return {};
  PartMark mark = {*shard, std::string(line.substr(end + kBeforeMaker.size()))};
  plan.scenario.resize(begin);
  return mark;
}

std::size_t copy_rows(Store& from, Store& to, Shard shard) {
  const BuildFiles build = from.plan().build.value_or(BuildFiles());
  std::size_t copied = 0;
  for (std::size_t row = 0; row < from.plan().rows.size(); ++row) {
    if (!shard.has(row) || !from.has(row) || to.has(row)) continue;
    to.keep(row, from.load(std::array{row}).front(), build);
    ++copied;
  }
  return copied;
}

PartFile::PartFile(std::string path, const SweepPlan& plan, const BuildCheck& check)
    : path_(std::move(path)), store_(path_, plan, Store::InMemory{}, check) {
  if (const std::optional<std::string> why = why_not_replaceable(path_))
    throw InputError(fmt::format("{}: cannot be written: {}", path_, *why));
}

void PartFile::keep(std::size_t row, const StoredRow& measured, const BuildFiles& build) {
  const std::lock_guard lock(mutex_);
  if (!store_.has(row)) store_.keep(row, measured, build);
  const Clock::time_point begin = Clock::now();
  if (begin < next_save_) return;
  save();
  const Clock::duration took = Clock::now() - begin;  // Spend at most a fiftieth of the time on saving.
  next_save_ = begin + std::max<Clock::duration>(std::chrono::seconds(1), 50 * took);
}

void PartFile::save() {
  if (status_of_file(path_).st_size > 0) {
    Store there(path_, Store::WithoutLocks{});
    if (difference(there.plan(), store_.plan()))
      throw CannotRun(path_ + " now holds other results; give each shard a --store of its own");
    if (there.plan().rows == store_.plan().rows) copy_rows(there, store_);
  }
  if (const auto written = replace_file(path_, store_.bytes()); !written)
    throw CannotRun(fmt::format("{}: cannot be written: {}", path_, written.error()));
}

}  // namespace hearsay::store
