#include "programs/log_marks.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <cctype>
#include <fstream>

namespace hearsay::programs {

void LogMarks::mark(NodeId node, Tick now) {
  struct stat status = {};
  if (stat(processes_.log(node).c_str(), &status) != 0) return;
  std::vector<Mark>& marks = marks_[node];
  if (status.st_size != (marks.empty() ? 0 : marks.back().size)) marks.push_back({now, status.st_size});
}

std::string LogMarks::line(NodeId node, Tick from, Tick to) const {
  constexpr std::int64_t kMostRead = std::int64_t{1} << 16;
  const std::vector<Mark>& marks = marks_[node];
  const auto size_before = [&](auto mark) { return mark == marks.begin() ? 0 : std::prev(mark)->size; };
  const std::int64_t end = size_before(std::ranges::upper_bound(marks, to, {}, &Mark::at));
  std::int64_t place =
      std::max(size_before(std::ranges::lower_bound(marks, from, {}, &Mark::at)), end - kMostRead);
  if (place >= end) return "";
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
