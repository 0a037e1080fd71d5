#include "host/stream_end.hpp"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <utility>

namespace hearsay::host {

void StreamEnd::give(std::string_view bytes) {
  if (is_closed_ || unsent().size() > kMaxUnsent) return;
  unsent_.push(bytes);
  has_news_ = true;
}

std::optional<std::string> StreamEnd::take_line() {
  const std::size_t end = received_.find('\n', searched_);
  if (end == std::string::npos) {
    received_.erase(0, std::exchange(taken_, 0));
    searched_ = received_.size();
    return {};
  }
  const std::size_t begin = std::exchange(taken_, searched_ = end + 1);
  return received_.substr(begin, end - begin);
}

void StreamEnd::drop_middle() {
  constexpr std::size_t kKept = 1 << 20;
  if (untaken().size() <= 2 * kKept) return;
  const std::size_t from = received_.find('\n', taken_ + kKept);
  const std::size_t to = received_.rfind('\n', received_.size() - kKept);
  if (from < to && to != std::string::npos) received_.erase(from, to - from);
}

void StreamEnd::connect(Descriptor input, Descriptor output) {
  input_ = std::move(input);
  output_ = std::move(output);
}

void StreamEnd::flush() {
  while (!unsent().empty()) {
    const ssize_t written = write(input_.number(), unsent().data(), unsent().size());
    refuses_ |= written < 0 && errno == EPIPE;  // The node has closed its input.
    if (refuses_) sent(unsent().size());
    if (written <= 0) break;
    sent(static_cast<std::size_t>(written));
    may_be_in_pipe_ = true;
  }
  if (is_closed_ && unsent().empty() && input_) input_ = {};
}

void StreamEnd::receive(std::string_view bytes) {
  written_ += bytes.size();
  last_size_ = bytes.size();
  if (!is_full()) received_ += bytes;
}

/// Reads at most a megabyte for each call, since a node may never stop writing.
void StreamEnd::drain(bool to_the_end) {
  constexpr int kMaxReads = 16;
  std::array<char, 65'536> bytes;
  for (int reads = 0; reads < kMaxReads && output_; ++reads) {
    const ssize_t count = read(output_.number(), bytes.data(), bytes.size());
    has_ended_ = count == 0;
    if (count <= 0) return;
    receive({bytes.data(), static_cast<std::size_t>(count)});
    if (count < std::ssize(bytes) && !to_the_end) return;
  }
}

void StreamEnd::widen() {
  constexpr int kWide = 1 << 20;
  fcntl(output_.number(), F_SETPIPE_SZ, kWide);
}

bool StreamEnd::is_pipe_empty() {
  int bytes = 0;
  if (may_be_in_pipe_ && ioctl(input_.number(), FIONREAD, &bytes) == 0) may_be_in_pipe_ = bytes > 0;
  return !may_be_in_pipe_;
}

}  // namespace hearsay::host
