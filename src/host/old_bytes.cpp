#include "host/old_bytes.hpp"

#include <unistd.h>

#include <algorithm>
#include <functional>
#include <string_view>
#include <tuple>
#include <utility>

namespace hearsay::host {
namespace {

/// Calls `each` with the offset and the bytes of each chunk of `file` in [from, to). Holes are skipped.
void read_data(int file, off_t from, off_t to, const std::function<void(off_t, std::string)>& each) {
  constexpr off_t kPiece = 64 << 10;
  for (off_t at = lseek(file, from, SEEK_DATA); at >= 0 && at < to; at = lseek(file, at, SEEK_DATA)) {
    std::string bytes(static_cast<std::size_t>(std::min(to - at, kPiece)), '\0');
    const ssize_t count = pread(file, bytes.data(), bytes.size(), at);
    if (count <= 0) return;
    bytes.resize(static_cast<std::size_t>(count));
    each(std::exchange(at, at + count), std::move(bytes));
  }
}

bool has_only_zeros(std::string_view bytes) { return bytes.find_first_not_of('\0') == bytes.npos; }

bool write_at(int file, off_t offset, std::string_view bytes) {
  return pwrite(file, bytes.data(), bytes.size(), offset) == std::ssize(bytes);
}

}  // namespace

void OldBytes::save(int file, off_t from, off_t to) {
  auto next = pieces_.upper_bound(from);
  if (next != pieces_.begin()) from = std::max(from, std::prev(next)->second.end);
  for (; next != pieces_.end() && next->first < to; from = next++->second.end)
    save_gap(file, from, next->first);
  save_gap(file, from, to);
}

void OldBytes::save_gap(int file, off_t from, off_t to) {
  read_data(file, from, to, [&](off_t at, std::string bytes) {
    if (has_only_zeros(bytes)) return;
    if (from < at) pieces_[from] = {at, ""};
    from = at + std::ssize(bytes);
    pieces_[at] = {from, std::move(bytes)};
  });
  if (from < to) pieces_[from] = {to, ""};
}

void OldBytes::split_at(off_t offset) {
  auto before = pieces_.lower_bound(offset);
  if (before == pieces_.begin() || (--before)->second.end <= offset) return;
  auto& [end, bytes] = before->second;
  const std::size_t kept = std::min(bytes.size(), static_cast<std::size_t>(offset - before->first));
  pieces_[offset] = {std::exchange(end, offset), bytes.substr(kept)};
  bytes.resize(kept);
}

void OldBytes::forget(off_t from, off_t to) {
  if (from >= to) return;
  split_at(from);
  split_at(to);
  pieces_.erase(pieces_.lower_bound(from), pieces_.lower_bound(to));
}

void OldBytes::forget(const OldBytes& other) {
  for (const auto& [from, piece] : other.pieces_) forget(from, piece.end);
}

void OldBytes::add_missing(OldBytes other) {
  other.forget(*this);
  pieces_.merge(other.pieces_);
}

void OldBytes::for_each_change(int file, const std::function<void(off_t)>& each) const {
  for (const auto& [from, piece] : pieces_) {
    if (piece.bytes.empty()) {
      read_data(file, from, piece.end, [&](off_t at, const std::string& now) {
        for (std::size_t i = now.find_first_not_of('\0'); i < now.size();
             i = now.find_first_not_of('\0', i + 1))
          each(at + static_cast<off_t>(i));
      });
      continue;
    }
    std::string now = piece.bytes;
    std::ignore = pread(file, now.data(), now.size(), from);
    for (std::size_t i = 0; i < now.size(); ++i)
      if (now[i] != piece.bytes[i]) each(from + static_cast<off_t>(i));
  }
}

std::uint64_t OldBytes::count_changed(int file) const {
  std::uint64_t count = 0;
  for_each_change(file, [&count](off_t) { ++count; });
  return count;
}

bool OldBytes::write_back(int file) const {
  bool works = true;
  for (const auto& [from, piece] : pieces_)
    if (piece.bytes.empty())
      read_data(file, from, piece.end, [&](off_t at, const std::string& now) {
        works &= has_only_zeros(now) || write_at(file, at, std::string(now.size(), '\0'));
      });
    else
      works &= write_at(file, from, piece.bytes);
  return works;
}

}  // namespace hearsay::host
