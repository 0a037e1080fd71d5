#include "host/recent_output.hpp"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

namespace hearsay::host {
namespace {

constexpr std::size_t kHalfOfRecentOutput = 64 << 10;

std::vector<std::string> split_output(std::string_view text) {
  std::vector<std::string> lines;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    lines.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return lines;
}

/// Whether `bytes` may contain the heading of a stack trace. A program can write much more after it, so such
/// a write must not be dropped.
bool may_announce_end(std::string_view bytes) {
  constexpr auto kHeadings =
      std::to_array<std::string_view>({"panic: ", " panicked at ", "fatal error: ", "Traceback (most",
                                       "Exception in thread ", "Unhandled exception", ":in '", ":in `"});
  return std::ranges::any_of(kHeadings, [&](std::string_view heading) { return bytes.contains(heading); });
}

}  // namespace

void RecentOutput::Writes::push(Write write) {
  size += write.bytes.size() + 1;
  all.push_back(std::move(write));
}

RecentOutput::Write RecentOutput::Writes::pop() {
  Write oldest = std::move(all.front());
  all.pop_front();
  size -= oldest.bytes.size() + 1;
  return oldest;
}

void RecentOutput::add(pid_t thread, Nanos now, std::string_view bytes) {
  constexpr std::size_t kMaxOfWrite = kHalfOfRecentOutput / 2;
  constexpr std::size_t kMaxWithTraces = 4 << 20;
  now -= stalled_;
  for (Writes* writes : {&first_, &last_})
    while (!writes->all.empty() && now - writes->all.front().at >= kNanosInSecond) writes->pop();
  last_.push({thread, now, std::string(bytes.substr(0, kMaxOfWrite))});
  if (bytes.size() > kMaxOfWrite)
    last_.push({thread, now, std::string(bytes.substr(std::max(kMaxOfWrite, bytes.size() - kMaxOfWrite)))});
  while (last_.size > kHalfOfRecentOutput) {
    Write oldest = last_.pop();
    if (first_.size < kMaxWithTraces && may_announce_end(oldest.bytes)) {
      // Earlier bytes may have been dropped, so start a new line.
      if (first_.size >= kHalfOfRecentOutput) oldest.bytes.insert(0, "\n");
      first_.push(std::move(oldest));
      while (last_.size > kHalfOfRecentOutput / 2) first_.push(last_.pop());
    } else if (first_.size < kHalfOfRecentOutput) {
      first_.push(std::move(oldest));
    }
  }
}

void RecentOutput::add_child(const RecentOutput& child, Nanos now) {
  for (const Writes* writes : {&child.first_, &child.last_})
    for (const Write& write : writes->all)
      if (now - child.stalled_ - write.at < kNanosInSecond) add(write.thread, now, write.bytes);
}

LastOutput RecentOutput::lines(Nanos now, pid_t last_thread) const {
  constexpr Nanos kSameBurstWithin = kNanosInMillisecond;
  now -= stalled_;
  std::vector<Write> threads;  // The concatenated output of each thread, ordered by their last writes.
  for (const Writes* writes : {&first_, &last_})
    for (const Write& write : writes->all) {
      if (now - write.at >= kNanosInSecond) continue;
      if (const auto own = std::ranges::find(threads, write.thread, &Write::thread); own == threads.end())
        threads.push_back({write.thread, write.at, ""});
      else
        std::rotate(own, own + 1, threads.end());
      threads.back().at = write.at;
      threads.back().bytes += write.bytes;
    }
  LastOutput output;
  for (const Write& each : threads) {
    if (each.thread == last_thread && now - each.at < kSameBurstWithin)
      output.ending_thread = output.threads.size();
    output.threads.push_back(split_output(each.bytes));
  }
  return output;
}

}  // namespace hearsay::host
