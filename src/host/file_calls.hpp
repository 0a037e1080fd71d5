#pragma once

// The system calls that reveal which files a program uses, with the positions of their path arguments.

#include <array>
#include <cstdint>

#include "host/arch/system_calls.hpp"

namespace hearsay::host {

struct FileCall {
  enum class Use : std::uint8_t { opens, executes, creates };

  int number;
  Use use;
  int directory;  ///< The index of the argument with the directory descriptor, or -1 if there is none.
  int path;       ///< The index of the path argument. In a call that opens a file, the flags follow it.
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
