#pragma once

// An undo log for one file: the bytes that it had before a program overwrote them. Holes take no memory.

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <map>
#include <string>

namespace hearsay::host {

class OldBytes {
 public:
  /// Saves the current content of the open `file` in [from, to), except where older content is already saved.
  void save(int file, off_t from, off_t to);
  void forget(off_t from, off_t to);
  void forget(const OldBytes& other);  ///< Forgets the ranges that `other` has saved.
  bool is_empty() const { return pieces_.empty(); }

  /// Records that the bytes in [from, to), which must not be saved yet, were zero.
  void save_zeros(off_t from, off_t to) {
    if (from < to) pieces_[from] = {to, ""};
  }

  /// Adds the content of `other`, except where older content is already saved.
  void add_missing(OldBytes other);

  /// Calls `each` with the offset of each saved byte that differs from the current content of `file`, in
  /// order.
  void for_each_change(int file, const std::function<void(off_t)>& each) const;

  /// Returns how many saved bytes differ from the current content of `file`. Bytes beyond its end do not
  /// count.
  std::uint64_t count_changed(int file) const;

  /// Writes the saved bytes back to `file`. Returns false if a write fails.
  bool write_back(int file) const;

 private:
  struct Piece {
    off_t end;
    std::string bytes;  // Empty if all bytes of the piece are zero.
  };

  void save_gap(int file, off_t from, off_t to);
  void split_at(off_t offset);

  std::map<off_t, Piece> pieces_;  // Keyed by start offset. The pieces do not overlap.
};

}  // namespace hearsay::host
