#include "scenario/mount_date.hpp"

#include <fmt/chrono.h>
#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <filesystem>

namespace hearsay::scenario {
namespace {

/// Returns the latest modification time of a file at or below `path`. The scan stops after `kMaxEntries`,
/// since a larger directory cannot be mounted anyway.
std::time_t last_change_below(const std::filesystem::path& path) {
  constexpr int kMaxEntries = 60'000;
  const auto change_of = [](const std::filesystem::path& file) {
    struct stat is = {};
    return stat(file.c_str(), &is) == 0 && S_ISREG(is.st_mode) ? is.st_mtime : 0;
  };
  std::time_t last = change_of(path);
  std::error_code error;
  std::filesystem::recursive_directory_iterator each(path, error);
  for (int seen = 0; !error && each != end(each) && seen < kMaxEntries; each.increment(error), ++seen)
    last = std::max(last, change_of(each->path()));
  return last;
}

std::time_t last_change_of_mounts(const Table& table) {
  const auto from = table.find_text("from");
  std::time_t last = from == nullptr ? 0 : last_change_below(from->text);
  for (const char* const key : {"group", "container", "mounts"})
    if (const Member* const member = table.find(key); member != nullptr && member->node.is<Table>())
      last = std::max(last, last_change_of_mounts(member->node.table()));
    else if (member != nullptr && member->node.is_array_of<Table>())
      for (const Node& each : member->node.array())
        last = std::max(last, last_change_of_mounts(each.table()));
  return last;
}

}  // namespace

std::optional<Date> date_after_mounts(const Table& nodes) {
  constexpr std::time_t kDefault = 1'767'225'600;  // 2026-01-01, the default date.
  constexpr std::time_t kLast = 4'070'908'800;     // 2099-01-01.
  constexpr std::time_t kSecondsOfHour = 3'600;
  const std::time_t changed = std::min(last_change_of_mounts(nodes), kLast);
  if (changed <= kDefault) return {};
  const std::time_t start = (changed / kSecondsOfHour + 1) * kSecondsOfHour;
  return Date{fmt::format("{:%FT%T}", fmt::gmtime(start)), start, true};
}

void resolve_date(Table& tree) {
  if (tree["nodes"]["date"].text() != kDateOfMounts) return;
  if (std::optional<Date> date = date_after_mounts(tree.table_at("nodes")))
    tree.table_at("nodes").find("date")->node.value = *std::move(date);
  else
    tree.table_at("nodes").erase("date");
}

Table without_date_of_mounts(Table tree) {
  if (const auto date = tree["nodes"]["date"].as<Date>(); date && date->follows_mounts)
    tree.table_at("nodes").erase("date");
  return tree;
}

}  // namespace hearsay::scenario
