#include "programs/log_marks.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <fstream>

namespace hearsay::programs {

void LogMarks::mark(NodeId node, Tick now, bool only_read) {
  struct stat status = {};
  if (stat(processes_.log(node).c_str(), &status) != 0) return;
  std::vector<Mark>& marks = marks_[node];
  if (status.st_size != (marks.empty() ? 0 : marks.back().size))
    marks.push_back({now, status.st_size, only_read});
}

void LogMarks::begin(Tick now) {
  for (std::vector<Mark>& marks : marks_)
    for (Mark& mark : marks) mark.at = std::min<Tick>(mark.at - now, -1);
}

void LogMarks::for_each_line(NodeId node, Tick end,
                             const std::function<void(Tick, std::string)>& each) const {
  std::ifstream file(processes_.log(node));
  auto mark = marks_[node].begin();
  std::int64_t place = 0;
  for (std::string line; std::getline(file, line);) {
    while (mark != marks_[node].end() && mark->size <= place) ++mark;
    place += std::ssize(line) + 1;
    each(mark == marks_[node].end() ? end : mark->at, line);
  }
}

std::string LogMarks::line(NodeId node, Tick from, Tick to) const {
  const std::vector<Mark>& marks = marks_[node];
  const auto first = std::ranges::lower_bound(marks, from, {}, &Mark::at);
  const auto end = std::ranges::upper_bound(marks, to, {}, &Mark::at);
  if (first >= end) return "";
  auto last = std::prev(end);
  while (last != first && last->only_read) --last;
  return last_line(node, last == marks.begin() ? 0 : std::prev(last)->size, last->size);
}

std::string LogMarks::last_line(NodeId node, std::int64_t begin, std::int64_t end) const {
  constexpr std::int64_t kMostRead = std::int64_t{1} << 16;
  std::int64_t place = std::max(begin, end - kMostRead);
  std::ifstream file(processes_.log(node));
  file.seekg(place);
  std::string last;
  for (std::string each; place < end && std::getline(file, each);) {
    place += static_cast<std::int64_t>(each.size()) + 1;
    const bool has_words =
        std::ranges::any_of(each, [](unsigned char letter) { return std::isalpha(letter); });
    if (has_words && each.find_first_not_of(" \t\r") == 0) last = each;
  }
  return last;
}

}  // namespace hearsay::programs
