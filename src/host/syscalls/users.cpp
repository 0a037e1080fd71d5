// The calls about users, for programs in a container. Entry points ask again who they are after a change, so
// each process keeps its ids. Files have one owner, and no permission is checked.

#include <cstdint>

#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// `Effective` is the argument that has the effective id. -1 leaves it as it is.
template <std::uint32_t UserIds::* Which, int Effective>
SyscallResult on_set_id(Syscall& call) {
  if (call.integer(Effective) != -1)
    call.process.ids.*Which = static_cast<std::uint32_t>(call.integer(Effective));
  return SyscallResult::give(0);
}

template <std::uint32_t UserIds::* Which>
SyscallResult on_get_id(Syscall& call) {
  return SyscallResult::give(call.process.ids.*Which);
}

template <std::uint32_t UserIds::* Which>
SyscallResult on_get_ids(Syscall& call) {
  for (int each = 0; each < 3; ++each) call.put(each, call.process.ids.*Which);
  return SyscallResult::give(0);
}

}  // namespace

SyscallFamily user_calls() {
  SyscallFamily all = {{HEARSAY_CALL(setuid), on_set_id<&UserIds::user, 0>},
                       {HEARSAY_CALL(setgid), on_set_id<&UserIds::group, 0>},
                       {HEARSAY_CALL(setreuid), on_set_id<&UserIds::user, 1>},
                       {HEARSAY_CALL(setregid), on_set_id<&UserIds::group, 1>},
                       {HEARSAY_CALL(setresuid), on_set_id<&UserIds::user, 1>},
                       {HEARSAY_CALL(setresgid), on_set_id<&UserIds::group, 1>},
                       {HEARSAY_CALL(getuid), on_get_id<&UserIds::user>},
                       {HEARSAY_CALL(getgid), on_get_id<&UserIds::group>},
                       {HEARSAY_CALL(geteuid), on_get_id<&UserIds::user>},
                       {HEARSAY_CALL(getegid), on_get_id<&UserIds::group>},
                       {HEARSAY_CALL(getresuid), on_get_ids<&UserIds::user>},
                       {HEARSAY_CALL(getresgid), on_get_ids<&UserIds::group>},
                       {HEARSAY_CALL(setgroups), nullptr},
                       {HEARSAY_CALL(getgroups), nullptr}};
  for (TrappedCall& row : all) row.is_of_containers = true;
  return all;
}

}  // namespace hearsay::host
