#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/descriptor.hpp"
#include "host/net/tcp_segment.hpp"

namespace hearsay::host {

/// Our side of a stream of bytes to and from a node, such as its standard input and output. It never blocks.
/// Bytes go through a pair of pipes, unless the supervisor copies them straight to or from the node's memory.
class StreamEnd {
 public:
  // ---- For the user of a node.

  /// Keeps the bytes until the node reads them. Drops them if more than kMaxUnsent bytes wait already.
  void give(std::string_view bytes);
  static constexpr std::size_t kMaxUnsent = std::size_t{64} << 20;

  /// The node reads what was given, and then the end of the file.
  void close() { is_closed_ = has_news_ = true; }

  /// Whether the node has read all that was given. One that has closed its input never has.
  bool has_read_all() { return !refuses_ && unsent().empty() && is_pipe_empty(); }

  /// Takes the next whole line that the node wrote, without its line end.
  std::optional<std::string> take_line();

  /// What the node wrote, and nobody has taken.
  std::string_view untaken() const { return std::string_view(received_).substr(taken_); }

  /// Whether the last write ended within a line, and was as large as a buffer. A prompt is smaller.
  bool is_cut_by_buffer() const {
    constexpr std::size_t kSmallestBuffer = 512;
    return last_size_ >= kSmallestBuffer && !untaken().empty() && received_.back() != '\n';
  }

  /// Drops the lines of `untaken` between its first and its last megabyte.
  void drop_middle();

  /// The descriptors to poll in real time. `input` is -1 if no byte waits to be written.
  int output() const { return output_.number(); }
  int input() const { return unsent().empty() ? -1 : input_.number(); }

  // ---- For the node.

  /// Takes our ends of the two pipes. Both must be non-blocking.
  void connect(Descriptor input, Descriptor output);

  /// Moves bytes into the one pipe, and out of the other, as far as that works now. Only `to_the_end` is sure
  /// to see whether the node closed its output.
  void flush();
  void drain(bool to_the_end = true);

  /// Adds the line end that the last line lacks, if it does.
  void end_line() {
    if (!untaken().empty() && received_.back() != '\n') received_ += '\n';
  }

  /// The node waited for room to write. Gives it more for the next time.
  void widen();

  /// Whether the node closed its output.
  bool has_ended() const { return has_ended_; }

  /// Whether the node has not yet run since something was given.
  bool has_news() const { return has_news_; }
  void news_seen() { has_news_ = false; }

  /// The short way, past the pipes. Input may take it only if its pipe is empty.
  bool is_pipe_empty();
  bool is_closed() const { return is_closed_; }
  std::string_view unsent() const { return unsent_.view(); }
  void sent(std::size_t bytes) { unsent_.pop(bytes); }

  /// Keeps what the node wrote, unless this is full. `written` counts all bytes.
  void receive(std::string_view bytes);
  std::uint64_t written() const { return written_; }
  bool is_full() const { return untaken().size() > kMaxUntaken; }
  static constexpr std::size_t kMaxUntaken = std::size_t{128} << 20;

 private:
  Descriptor input_;
  Descriptor output_;
  net::ByteQueue unsent_;
  std::string received_;
  std::size_t taken_ = 0;     // of `received_`
  std::size_t searched_ = 0;  // `received_` has no line end between `taken_` and here
  std::uint64_t written_ = 0;
  std::size_t last_size_ = 0;
  bool may_be_in_pipe_ = false;
  bool is_closed_ = false;
  bool refuses_ = false;
  bool has_ended_ = false;
  bool has_news_ = false;
};

}  // namespace hearsay::host
