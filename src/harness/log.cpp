#include "harness/log.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <sstream>

#include "base/errors.hpp"
#include "base/formatting.hpp"
#include "base/unicode.hpp"
#include "history/json_log.hpp"
#include "host/last_words.hpp"

namespace hearsay::harness {

Log::Log(Files files) : source_(std::move(files.source)) {
  if (files.kept.empty()) return;
  file_.open(files.kept, std::ios::binary | std::ios::trunc);
  if (!file_)
    throw CannotRun(fmt::format("{}: cannot be written; change \"logs\" in [nodes]", printable(files.kept)));
}

Log::~Log() {
  if (began_ == kNever) begin(0);
  if (file_.is_open()) follow(true, [](std::string_view) {});
}

void Log::begin(Tick now) {
  began_ = now;
  for (const auto& [at, line] : std::exchange(early_, {})) write(at, line);
}

void Log::add(Tick now, std::string_view line) {
  constexpr std::size_t kKept = 4'000;  // Lines; enough for the stack traces of many threads.
  if (last_.size() == kKept) last_.pop_front();
  last_.emplace_back(line.substr(0, host::kMaxWords));
  remark(now, line);
}

/// Returns whether `line` should be written to the kept file, and counts its size. The first line beyond
/// `kMaxFile` is replaced by a notice.
bool Log::takes(std::string_view& line) {
  constexpr std::size_t kTimestampBytes = 16;
  if (!file_.is_open() || bytes_ > kMaxFile) return false;
  bytes_ += kTimestampBytes + line.size();
  if (bytes_ > kMaxFile) line = "(Hearsay keeps only 64 MiB of a log)";
  return true;
}

void Log::remark(Tick now, std::string_view text) {
  if (!source_.empty() || !takes(text)) return;
  if (began_ == kNever)
    early_.emplace_back(now, text);
  else
    write(now, text);
}

void Log::follow(bool is_over, const std::function<void(std::string_view line)>& each) {
  constexpr std::size_t kMaxLine = std::size_t{1} << 20;  // Longer lines are split.
  if (source_.empty()) return;
  if (!reader_) reader_ = host::Descriptor(open(source_.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC));
  const auto end_line = [&] {
    const std::string line = std::exchange(partial_, {});
    if (std::string_view kept = line; takes(kept)) file_ << mask_.text(kept) << '\n';
    each(line);
  };
  std::array<char, 16'384> buffer;
  for (ssize_t got = std::ssize(buffer); got == std::ssize(buffer);) {
    got = read(reader_.number(), buffer.data(), buffer.size());
    std::string_view bytes(buffer.data(), static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    for (std::size_t end = bytes.find('\n'); end != std::string_view::npos; end = bytes.find('\n')) {
      partial_.append(bytes.substr(0, end));
      end_line();
      bytes.remove_prefix(end + 1);
    }
    if (partial_.append(bytes).size() > kMaxLine) end_line();
  }
  if (is_over && !partial_.empty()) end_line();
  flush();
}

void Log::write(Tick at, std::string_view line) {
  file_ << fmt::format("{:12.6f}  {}\n", static_cast<double>(at - began_) / kSecond, mask_.text(line));
}

bool Log::flush() { return !file_.is_open() || file_.flush().good(); }

std::string Log::kept() const {
  return last_.empty() ? partial_ : fmt::format("{}\n{}", fmt::join(last_, "\n"), partial_);
}

std::vector<std::string> Log::end() const {
  std::istringstream lines(kept());
  return host::end_of(lines);
}

std::string Log::last_words() const {
  std::istringstream lines(kept());
  const std::string words = host::last_words_in(lines);
  return words.empty() ? ""
                       : "; its log ends: " + quoted_output(history::readable_line(words), host::kMaxWords);
}

std::string Log::tail() const {
  constexpr std::size_t kShown = 8;
  if (last_.empty()) return "; its log is empty";
  std::string text = "; its log ends:";
  std::istringstream lines(kept());
  const std::string words = host::last_words_in(lines);
  const auto first = last_.end() - static_cast<std::ptrdiff_t>(std::min(last_.size(), kShown));
  const auto has_words = [&](const std::string& line) { return !line.empty() && words.starts_with(line); };
  if (!words.empty() && std::none_of(first, last_.end(), has_words))
    text += quoted_line(words, host::kMaxWords) + quoted_line("…");
  for (auto line = first; line != last_.end(); ++line)
    text += has_words(*line) ? quoted_line(*line, host::kMaxWords) : quoted_line(*line);
  return text;
}

std::string quoted_line(std::string_view line, std::size_t max) {
  const std::string masked = secret_mask().text(line);
  return "\n  | " + printable(masked.substr(0, max), "\t") + (masked.size() > max ? "…" : "");
}

}  // namespace hearsay::harness
