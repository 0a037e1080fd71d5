#include "checks/traces/detector_report.hpp"

#include <algorithm>

#include "base/text.hpp"
#include "checks/evaluation/signature.hpp"
#include "checks/finding_kinds.hpp"
#include "checks/traces/frames.hpp"
#include "scenario/pattern.hpp"

namespace hearsay::checks {
namespace {

using scenario::Pattern;
using ReportLines = std::span<const std::string>;
using Place = DetectorReport::Place;

constexpr std::string_view kRaceOfGo = "WARNING: DATA RACE";

/// Returns the pattern for the first line of a report. It captures the name of the sanitizer, and the kind of
/// error.
const Pattern& heading_of_sanitizer() {
  static const Pattern heading(R"((?:ERROR|WARNING): (\w+Sanitizer): (.*?)(?: on | at | \(|:|$))");
  return heading;
}

/// Returns the pattern for a report of undefined behaviour. It captures the file, the line, and the kind of
/// error. It must not take a time of day for a location, nor match a Go file, since Go also prints "runtime
/// error". C++ headers may have no extension. Without debug information, the location is an offset or
/// "<unknown>".
const Pattern& heading_of_undefined() {
  static const Pattern heading(
      R"((?:([^\s/:]+\.(?:[chmy]|[ch](?:c|h|pp|xx|\+\+)|C|H|cppm|def|in[cl]|[it]pp|tcc|mm|cu|l|rl))[:(](\d+)(?:[:,]\d+)?\)?|)"
      R"(/([a-z_]+):(\d+):\d+|<unknown>|\(\S+\+0x[[:xdigit:]]+\)(?: \(BuildId: \w+\))?): runtime error: ([^:]*))");
  return heading;
}

std::string file_name_of(std::string_view path) { return std::string(path.substr(path.rfind('/') + 1)); }

/// Parses a stack frame such as "#1 0x4f2 in merge /src/ring.c:12", "#1 merge ring.c:12 (server+0x4f2)" or
/// "#1 0x4f2 (/bin/server+0x4f2)". A frame of the sanitizer itself gets an empty `file`, so that it does not
/// count as the user's code.
std::optional<Frame> frame_in(std::string_view line) {
  static const Pattern whole(
      R"(^\s*#\d+ (?:0x[[:xdigit:]]+ +)?(?:in )?(.*?)(?: (\S*[./]\S*?|[^\s:(]+)[:(](\d+)(?:[:,]\d+)?\)?| <null>)? ?(?:\((\S+)\+0x([[:xdigit:]]{1,16})\))?(?: \(BuildId: \w+\))?$)");
  static const Pattern of_sanitizer(
      R"(libsanitizer/|compiler-rt/|\blib\w+san\.so|^(?:__\w+san|operator (?:new|delete)))");
  for (const std::vector<std::string_view>& parts : whole.groups_in(line)) {
    const std::string_view function = parts[0] == "<null>" ? "" : parts[0];
    const bool is_own = !of_sanitizer.is_in(line) && !of_sanitizer.is_in(function);
    const std::string_view file = parts[3].empty() ? parts[1] : parts[3];
    return Frame{.function = std::string(function),
                 .source = parts[1].empty() ? "" : file_name_of(parts[1]).append(":").append(parts[2]),
                 .file = is_own ? (file.starts_with('/') ? "" : "/") + std::string(file) : "",
                 .offset = parts[4].empty() ? 0 : std::stoull(std::string(parts[4]), nullptr, 16)};
  }
  return {};
}

/// Returns the innermost frame of the user's code in the first stack in `lines`, or else the first frame with
/// a name. In a Go stack, the source location of a frame is on the next line.
Place place_in(ReportLines lines) {
  static const Pattern source_of_go(R"(([^\s/]+:\d+)(?: \+0x\w+)?$)");
  static const Pattern frame_of_go(R"(  (\S+)\(\)$)");
  Place first;
  bool has_begun = false;
  for (auto line = lines.begin(); line != lines.end() && !(has_begun && trimmed(*line).empty()); ++line) {
    Place place;
    std::string own;
    if (const std::optional<Frame> frame = frame_in(*line)) {
      place = {frame->function, frame->source};
      own = own_frame_in({&*frame, 1});
    } else if (const std::string_view name = frame_of_go.first_in(*line);
               !name.empty() && line + 1 != lines.end()) {
      place = {std::string(name), std::string(source_of_go.first_in(line[1]))};
      own = own_function_of_go(trimmed(*line));
    } else {
      has_begun |= line->contains("failed to restore the stack");
      continue;
    }
    if (!own.empty()) return {own, place.source};
    has_begun = true;
    if (first.function.empty()) first = place;
  }
  return first;
}

/// Returns the places of the two accesses of a data race. The pattern is not anchored, since another thread
/// may have written the beginning of a line.
std::vector<Place> places_of_race(ReportLines lines) {
  static const Pattern access(R"((?i)(?:read|write)(?: of size \d+)? at 0x[[:xdigit:]]+ by )");
  std::vector<Place> places;
  for (std::size_t i = 0; i < lines.size(); ++i)
    if (access.is_in(lines[i])) places.push_back(place_in(lines.subspan(i)));
  places.resize(2);
  std::ranges::sort(places);
  return places;
}

/// Builds the report for undefined behaviour. Without a stack, the file name takes the place of the function,
/// and the report has only its first line.
DetectorReport report_of_undefined(const std::vector<std::string_view>& heading, ReportLines lines) {
  const Place place = place_in(lines);
  const bool has_stack = !place.function.empty();
  const std::string file = std::string(heading[0]).append(heading[2]);
  return {
      &kUndefined,
      "UndefinedBehaviorSanitizer",
      without_data(heading[4]),
      {{has_stack ? place.function : file,
        file.empty() ? place.source : std::string(file).append(":").append(heading[1]).append(heading[3])}},
      has_stack ? lines.size() : 1};
}

/// Whether `lines` are a real report, and not just an informational message. The user may configure any
/// format for frames, so a summary line or a process id also counts as proof.
bool is_more_than_a_remark(ReportLines lines) {
  static const Pattern of_process(R"(==\d+==ERROR: | \(pid=\d+\))");
  return of_process.is_in(lines.front()) || std::ranges::any_of(lines, [](const std::string& line) {
           return line.starts_with("SUMMARY: ") || frame_in(line).has_value();
         });
}

}  // namespace

bool may_begin_report(std::string_view line) {
  return line.contains(kRaceOfGo) || line.contains("Sanitizer: ") || line.contains(" runtime error: ");
}

std::optional<std::string_view> prefix_of_report(std::string_view line) {
  static const Pattern prefix(
      R"(^(.*?)(?:(?:==\S*== ?)?(?:ERROR|WARNING): (?:\w+Sanitizer: |DATA RACE$)|\S+(?: \(BuildId: \w+\))?: runtime error: ))");
  if (!may_begin_report(line) || !(line.ends_with(kRaceOfGo) || heading_of_sanitizer().is_in(line) ||
                                   heading_of_undefined().is_in(line)))
    return {};
  return prefix.first_in(line);
}

bool is_complete_report(ReportLines lines) {
  const std::string& last = lines.back();
  if (lines.size() == 1) return false;
  if (last.starts_with("SUMMARY: ") || last.starts_with("==========")) return true;
  return last.empty() && frame_in(lines[lines.size() - 2]) && heading_of_undefined().is_in(lines.front());
}

std::optional<DetectorReport> read_report(ReportLines lines) {
  static const Pattern summary(R"(^SUMMARY: .* in ([^\s(]+))");
  if (lines.front().ends_with(kRaceOfGo)) {
    std::vector<Place> places = places_of_race(lines);
    if (places.back().function.empty()) return {};
    return {{&kDataRace, "the race detector", "data race", std::move(places), lines.size()}};
  }
  for (const std::vector<std::string_view>& heading : heading_of_undefined().groups_in(lines.front()))
    return report_of_undefined(heading, lines);
  if (!heading_of_sanitizer().is_in(lines.front()) || !is_more_than_a_remark(lines)) return {};
  const std::vector<std::string_view> heading = heading_of_sanitizer().groups_in(lines.front()).front();
  const bool is_race = heading[1].starts_with("data race");
  const metrics::FindingKind& kind = is_race                           ? kDataRace
                                     : heading[0] == "ThreadSanitizer" ? kThreadError
                                                                       : kMemoryError;
  std::vector<Place> places = is_race ? places_of_race(lines) : std::vector{place_in(lines)};
  if (places.back().function.empty()) places.back().function = summary.first_in(lines.back());
  return {{&kind, std::string(heading[0]), without_data(heading[1]), std::move(places), lines.size()}};
}

}  // namespace hearsay::checks
