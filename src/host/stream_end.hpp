#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/descriptor.hpp"
#include "host/net/tcp_segment.hpp"

namespace hearsay::host {

/// Hearsay's end of a byte stream to and from a node, such as the node's standard input and output. No
/// function blocks. The bytes go through two pipes, unless the supervisor copies them directly to or from the
/// node's memory.
class StreamEnd {
 public:
  // ---- For the code that drives the node.

  /// Queues `bytes` as input for the node. Drops them if more than `kMaxUnsent` bytes are already queued.
  void give(std::string_view bytes);
  static constexpr std::size_t kMaxUnsent = std::size_t{64} << 20;

  /// Closes the input. The node reads the queued bytes, and then sees the end of the file.
  void close() { is_closed_ = has_news_ = true; }

  /// Whether the node has read all of its input. Always false once the node has closed its input.
  bool has_read_all() { return !refuses_ && unsent().empty() && is_pipe_empty(); }

  /// Removes and returns the next complete line of the node's output, without its newline.
  std::optional<std::string> take_line();

  /// The node's output that `take_line` has not yet returned.
  std::string_view untaken() const { return std::string_view(received_).substr(taken_); }

  /// Whether the node's last write looks like the flush of a full stdio buffer: it ended in mid-line, and was
  /// at least as large as such a buffer. A prompt also ends in mid-line, but is smaller.
  bool is_cut_by_buffer() const {
    constexpr std::size_t kSmallestBuffer = 512;
    return last_size_ >= kSmallestBuffer && !untaken().empty() && received_.back() != '\n';
  }

  /// Shortens `untaken()` by dropping the lines between its first and its last megabyte.
  void drop_middle();

  /// The descriptors to poll in real time. `input()` is -1 if there is nothing to write.
  int output() const { return output_.number(); }
  int input() const { return unsent().empty() ? -1 : input_.number(); }

  // ---- For `Node` and the system call handlers.

  /// Takes ownership of Hearsay's ends of the two pipes. Both must be non-blocking.
  void connect(Descriptor input, Descriptor output);

  /// `flush` writes queued input to the pipe, and `drain` reads output from the other pipe, as far as
  /// possible without blocking. Without `to_the_end`, `drain` stops after a short read, and so may not notice
  /// that the node has closed its output.
  void flush();
  void drain(bool to_the_end = true);

  /// Appends a newline if the output ends in mid-line.
  void end_line() {
    if (!untaken().empty() && received_.back() != '\n') received_ += '\n';
  }

  /// Enlarges the output pipe. Call this when the node had to wait because the pipe was full.
  void widen();

  /// Whether the node has closed its output.
  bool has_ended() const { return has_ended_; }

  /// Whether input was queued or closed since the node last ran.
  bool has_news() const { return has_news_; }
  void news_seen() { has_news_ = false; }

  /// For handlers that bypass the pipes. Input may be copied directly to the node only while the input pipe
  /// is empty, since bytes would otherwise be reordered.
  bool is_pipe_empty();
  bool is_closed() const { return is_closed_; }
  std::string_view unsent() const { return unsent_.view(); }
  void sent(std::size_t bytes) { unsent_.pop(bytes); }

  /// Appends output of the node, unless the buffer `is_full()`. `written()` also counts the dropped bytes.
  void receive(std::string_view bytes);
  std::uint64_t written() const { return written_; }
  bool is_full() const { return untaken().size() > kMaxUntaken; }
  static constexpr std::size_t kMaxUntaken = std::size_t{128} << 20;

 private:
  Descriptor input_;
  Descriptor output_;
  net::ByteQueue unsent_;
  std::string received_;
  std::size_t taken_ = 0;     // The offset in `received_` at which `untaken()` begins.
  std::size_t searched_ = 0;  // `received_` has no newline between `taken_` and this offset.
  std::uint64_t written_ = 0;
  std::size_t last_size_ = 0;
  bool may_be_in_pipe_ = false;
  bool is_closed_ = false;
  bool refuses_ = false;
  bool has_ended_ = false;
  bool has_news_ = false;
};

}  // namespace hearsay::host
