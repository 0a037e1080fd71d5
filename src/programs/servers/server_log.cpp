#include "programs/servers/server_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "base/errors.hpp"
#include "base/unicode.hpp"
#include "host/last_words.hpp"
#include "workload/shown.hpp"

namespace hearsay::programs {

ServerLog::ServerLog(const std::string& file) {
  if (file.empty()) return;
  file_.open(file, std::ios::binary | std::ios::trunc);
  if (!file_)
    throw CannotRun(fmt::format("{}: cannot be written; change \"logs\" in [nodes]", printable(file)));
}

ServerLog::~ServerLog() {
  if (began_ == kNever) begin(0);
}

void ServerLog::begin(Tick now) {
  began_ = now;
  for (const auto& [at, line] : std::exchange(early_, {})) write(at, line);
}

void ServerLog::add(Tick now, std::string_view line) {
  constexpr std::size_t kKept = 200;  // enough for a stack trace
  constexpr std::size_t kKeptOfLine = 400;
  if (last_.size() == kKept) last_.pop_front();
  last_.emplace_back(line.substr(0, kKeptOfLine));
  remark(now, line);
}

void ServerLog::remark(Tick now, std::string_view text) {
  constexpr std::size_t kOfTime = 16;
  if (!file_.is_open() || bytes_ > kMostFile) return;
  bytes_ += kOfTime + text.size();
  if (bytes_ > kMostFile) text = "(Hearsay keeps only 64 MiB of a log)";
  if (began_ == kNever)
    early_.emplace_back(now, text);
  else
    write(now, text);
}

void ServerLog::write(Tick at, std::string_view line) {
  file_ << fmt::format("{:12.6f}  {}\n", static_cast<double>(at - began_) / kSecond, line);
}

std::string ServerLog::kept() const { return fmt::format("{}\n", fmt::join(last_, "\n")); }

std::vector<std::string> ServerLog::end() const {
  std::istringstream lines(kept());
  return host::end_of(lines);
}

std::string ServerLog::last_words() const {
  std::istringstream lines(kept());
  const std::string words = host::last_words_in(lines);
  return words.empty() ? "" : "; its log ends: " + workload::shown(words);
}

std::string ServerLog::tail() const {
  constexpr std::size_t kShown = 8;
  if (last_.empty()) return "; its log is empty";
  std::string text = "; its log ends:";
  for (std::size_t i = last_.size() - std::min(last_.size(), kShown); i < last_.size(); ++i)
    text += quoted_line(last_[i]);
  return text;
}

std::string quoted_line(std::string_view line) {
  constexpr std::size_t kMost = 200;
  return "\n  | " + printable(line.substr(0, kMost), "\t") + (line.size() > kMost ? "…" : "");
}

}  // namespace hearsay::programs
