#include "host/syscalls/rewrites.hpp"

#include <algorithm>
#include <limits>
#include <optional>

#include "base/file_status.hpp"

namespace hearsay::host {
namespace {

constexpr Nanos kMaxRewrite = kNanosInSecond;

off_t size_seen_by(const Syscall& call, const std::filesystem::path& seen) {
  return status_of_file(root_of(call.process.id()) + seen.native()).st_size;
}

void note_truncation(Machine& machine, const std::filesystem::path& seen, off_t final_size) {
  if (!machine.is_server()) return;
  std::erase_if(machine.truncations,
                [&](const auto& each) { return machine.now - each.second.at > kMaxRewrite; });
  machine.truncations[seen] = {machine.now, final_size};
}

bool is_half_written(const Syscall& call, const NamedPath& path) {
  const Machine* const server = call.machine.server();
  if (server == nullptr || server->truncations.empty()) return false;
  const std::optional<std::filesystem::path> seen = seen_path(call, path);
  const auto found = seen ? server->truncations.find(*seen) : server->truncations.end();
  if (found == server->truncations.end()) return false;
  const auto& [file, truncation] = *found;
  return call.now() - truncation.at <= kMaxRewrite && size_seen_by(call, file) < truncation.final_size &&
         std::ranges::any_of(
             server->processes,
             [&](const auto& process) { return !descriptors_for(*process, file).empty(); });
}

}  // namespace

void note_rewrite(const Syscall& call, const std::filesystem::path& seen) {
  note_truncation(call.machine, seen, std::numeric_limits<off_t>::max());
}

void note_rewrite_in_place(const Syscall& call, const std::filesystem::path& seen) {
  note_truncation(call.machine, seen, size_seen_by(call, seen));
}

bool is_being_rewritten(const Syscall& call, const NamedPath& path) {
  std::optional<Nanos>& since = call.thread.awaits_rewrite_since;
  const bool must_wait = call.now() - since.value_or(call.now()) < kMaxRewrite && is_half_written(call, path);
  since = must_wait ? std::optional(since.value_or(call.now())) : std::nullopt;
  return must_wait;
}

}  // namespace hearsay::host
