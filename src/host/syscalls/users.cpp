// The calls about users, for programs in a container. Entry points ask again who they are after a change, so
// each process keeps its ids. Files have one owner, and no permission is checked.

#include <cstdint>

#include "host/syscalls/table.hpp"

namespace hearsay::host {
namespace {

/// `Effective` is the argument that has the effective id. -1 leaves it as it is.
template <std::uint32_t Ids::*Which, int Effective>
Answer on_set_id(Call& call) {
  if (call.integer(Effective) != -1)
    call.process.ids.*Which = static_cast<std::uint32_t>(call.integer(Effective));
  return Answer::give(0);
}

template <std::uint32_t Ids::*Which>
Answer on_get_id(Call& call) {
  return Answer::give(call.process.ids.*Which);
}

template <std::uint32_t Ids::*Which>
Answer on_get_ids(Call& call) {
  for (int each = 0; each < 3; ++each) call.put(each, call.process.ids.*Which);
  return Answer::give(0);
}

}  // namespace

Family user_calls() {
  Family all = {{HEARSAY_CALL(setuid), on_set_id<&Ids::user, 0>},
                {HEARSAY_CALL(setgid), on_set_id<&Ids::group, 0>},
                {HEARSAY_CALL(setreuid), on_set_id<&Ids::user, 1>},
                {HEARSAY_CALL(setregid), on_set_id<&Ids::group, 1>},
                {HEARSAY_CALL(setresuid), on_set_id<&Ids::user, 1>},
                {HEARSAY_CALL(setresgid), on_set_id<&Ids::group, 1>},
                {HEARSAY_CALL(getuid), on_get_id<&Ids::user>},
                {HEARSAY_CALL(getgid), on_get_id<&Ids::group>},
                {HEARSAY_CALL(geteuid), on_get_id<&Ids::user>},
                {HEARSAY_CALL(getegid), on_get_id<&Ids::group>},
                {HEARSAY_CALL(getresuid), on_get_ids<&Ids::user>},
                {HEARSAY_CALL(getresgid), on_get_ids<&Ids::group>},
                {HEARSAY_CALL(setgroups), nullptr},
                {HEARSAY_CALL(getgroups), nullptr},
                {HEARSAY_CALL(chown), nullptr},
                {HEARSAY_CALL(fchown), nullptr},
                {HEARSAY_CALL(lchown), nullptr},
                {HEARSAY_CALL(fchownat), nullptr}};
  for (TrappedCall& row : all) row.is_of_containers = true;
  return all;
}

}  // namespace hearsay::host
