#pragma once

// The calls that show which files a program uses.

#include <array>
#include <cstdint>

#include "host/arch/system_calls.hpp"

namespace hearsay::host {

struct FileCall {
  enum class Use : std::uint8_t { opens, executes, creates };

  int number;
  Use use;
  int directory;  ///< This argument has the folder of the path. It is -1 if the call has none.
  int path;       ///< The flags of a call that opens follow this argument.
};

inline constexpr std::array<FileCall, 11> kFileCalls = {{{SYS_open, FileCall::Use::opens, -1, 0},
                                                         {SYS_openat, FileCall::Use::opens, 0, 1},
                                                         {SYS_openat2, FileCall::Use::opens, 0, 1},
                                                         {SYS_execve, FileCall::Use::executes, -1, 0},
                                                         {SYS_execveat, FileCall::Use::executes, 0, 1},
                                                         {SYS_creat, FileCall::Use::creates, -1, 0},
                                                         {SYS_rename, FileCall::Use::creates, -1, 1},
                                                         {SYS_renameat, FileCall::Use::creates, 2, 3},
                                                         {SYS_renameat2, FileCall::Use::creates, 2, 3},
                                                         {SYS_link, FileCall::Use::creates, -1, 1},
                                                         {SYS_linkat, FileCall::Use::creates, 2, 3}}};

}  // namespace hearsay::host
