#pragma once

// The bytes that a file had before a program overwrote them. Holes take no memory.

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <string>

namespace hearsay::host {

class OldBytes {
 public:
  /// Remembers what the open file has in this range, except where older bytes are remembered already.
  void save(int file, off_t from, off_t to);
  void forget(off_t from, off_t to);
  bool is_empty() const { return pieces_.empty(); }

  /// How many of them the file has with another value now. Those beyond its end do not count.
  std::uint64_t count_changed(int file) const;

  /// Returns false if a write fails.
  bool write_back(int file) const;

 private:
  struct Piece {
    off_t end;
    std::string bytes;  // empty: all are zero
  };

  void save_gap(int file, off_t from, off_t to);
  void split_at(off_t offset);

  std::map<off_t, Piece> pieces_;  // by their first offsets. No two overlap
};

}  // namespace hearsay::host
