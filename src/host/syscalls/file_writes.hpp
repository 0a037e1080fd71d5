#pragma once

// Decodes the arguments of the many system calls that write to a file or sync it.

#include <cstdint>
#include <filesystem>
#include <optional>
#include <vector>

#include "host/synced.hpp"
#include "host/syscalls/call.hpp"
#include "host/syscalls/files.hpp"

namespace hearsay::host {

struct FileWrite {
  int descriptor;
  std::optional<off_t> offset;  ///< If unset, the descriptor's current offset.
  std::uint64_t size;
  int flags = 0;  ///< The flags of `pwritev2`.
};

/// Returns the descriptor to which the call writes, or -1 if it is not a write.
int written_descriptor(const Syscall& call);

/// Decodes a call for which `written_descriptor` has returned `descriptor`.
FileWrite write_in(const Syscall& call, int descriptor);

/// Returns the offset in the file at which `write` begins.
off_t offset_of(const Syscall& call, const FileWrite& write);

/// Whether `write` syncs its bytes, as with O_DSYNC.
bool is_synchronous(const Syscall& call, const FileWrite& write);

/// Returns the flags with which the process has opened `descriptor`.
long open_flags_of(const Syscall& call, int descriptor);

std::uint64_t total_size_of(const std::vector<Buffer>& buffers);

/// A part of a file that a process has mapped with MAP_SHARED.
struct MappedRange {
  std::filesystem::path seen;
  ByteRange bytes;
};

/// Returns the parts of files that a call of `msync` covers.
std::vector<MappedRange> mapped_ranges_of(const Syscall& call);

}  // namespace hearsay::host
