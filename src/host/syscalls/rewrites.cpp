#include "host/syscalls/rewrites.hpp"

#include <algorithm>
#include <optional>

#include "base/file_status.hpp"

namespace hearsay::host {
namespace {

constexpr Nanos kMaxRewrite = kNanosInSecond;

off_t size_seen_by(const Syscall& call, const std::filesystem::path& seen) {
  return status_of_file(root_of(call.process.id()) + seen.native()).st_size;
}

}  // namespace

void note_truncation(const Syscall& call, const std::filesystem::path& seen) {
  Machine& machine = call.machine;
  if (!machine.is_server()) return;
  std::erase_if(machine.truncations,
                [&](const auto& each) { return machine.now - each.second.at > kMaxRewrite; });
  if (const off_t size = size_seen_by(call, seen); size > 0) machine.truncations[seen] = {machine.now, size};
}

bool is_being_rewritten(const Syscall& call, const NamedPath& path) {
  const Machine* const server = call.machine.server();
  if (server == nullptr || server->truncations.empty()) return false;
  const std::optional<std::filesystem::path> seen = seen_path(call, path);
  const auto found = seen ? server->truncations.find(*seen) : server->truncations.end();
  if (found == server->truncations.end()) return false;
  const auto& [file, truncation] = *found;
  return call.now() - truncation.at <= kMaxRewrite && size_seen_by(call, file) < truncation.old_size &&
         std::ranges::any_of(
             server->processes,
             [&](const auto& process) { return !descriptors_for(*process, file).empty(); });
}

}  // namespace hearsay::host
