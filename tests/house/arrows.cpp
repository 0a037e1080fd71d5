#include "tests/house/arrows.hpp"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <regex>
#include <sstream>

namespace hearsay::house {
namespace {

struct Library {
  std::string prefix;  ///< how its includes begin
  std::set<std::string> owners;
};

// The benchmark measures libevent and libcurl alone, as an upper bound for the live world.
const std::vector<Library> kLibraries = {
    {"event", {"http_nodes", "bench"}},
    {"evhttp", {"http_nodes", "bench"}},
    {"curl/", {"http_nodes", "bench"}},
    {"utf8proc", {"base"}},
    {"re2/", {"base", "scenario"}},
    {"http_parser", {"harness"}},
    {"toml++/", {"scenario"}},
    {"boost/", {"verdict"}},
    {"sqlite3", {"store"}},
    {"pugixml", {"report"}},
    {"jq.h", {"scenario"}},
    {"libfyaml", {"scenario"}},
    {"archive", {"images"}},
    {"openssl/", {"images", "page", "harness"}},
};

struct Include {
  unsigned line;
  std::string path;
};

std::vector<Include> includes_of(const Source& source) {
  static const std::regex directive(R"(^\s*#\s*include\s*["<]([^">]+)[">])");
  std::vector<Include> includes;
  std::istringstream lines(source.text);
  std::string line;
  for (unsigned number = 1; std::getline(lines, line); ++number) {
    std::smatch match;
    if (line.find('#') == std::string::npos) continue;
    if (std::regex_search(line, match, directive)) includes.push_back({number, match[1]});
  }
  return includes;
}

void add_reachable(const std::string& room, std::set<std::string>& rooms) {
  if (!rooms.insert(room).second) return;
  for (const std::string& next : designed_arrows().at(room)) add_reachable(next, rooms);
}

std::set<std::string> reachable_from(const std::string& room) {
  std::set<std::string> rooms;
  add_reachable(room, rooms);
  return rooms;
}

/// Judges the includes of one file after the other.
class Inspection {
 public:
  explicit Inspection(const std::vector<Source>& sources) {
    for (const Source& source : sources) paths_.insert(source.path);
  }

  void inspect(const Source& source) {
    const std::string room = room_of(source.path);
    if (!designed_arrows().contains(room)) {
      found_.push_back(source.path + ": no room of the design");
      return;
    }
    for (const Include& include : includes_of(source)) {
      if (const std::optional<std::string> own = own_file(source, include))
        hold_to_arrows(source, include, *own);
      else
        hold_to_owners(source, include);
    }
    if (room == "triage" || room == "compare" || room == "search") hold_to_silence(source);
  }

  std::vector<std::string> found() const { return found_; }

 private:
  std::optional<std::string> own_file(const Source& source, const Include& include) const {
    const std::filesystem::path beside = std::filesystem::path(source.path).parent_path() / include.path;
    for (const std::filesystem::path& candidate :
         {beside, "src" / std::filesystem::path(include.path), std::filesystem::path(include.path)}) {
      const std::string path = candidate.lexically_normal().generic_string();
      if (paths_.contains(path)) return path;
    }
    return std::nullopt;
  }

  void hold_to_arrows(const Source& source, const Include& include, const std::string& own) {
    const std::string room = room_of(source.path);
    if (!reachable_from(room).contains(room_of(own)))
      report(source, include, room + " may not include");
    else if (floor_of(own) > floor_of(source.path))
      report(source, include, "an arrow runs upward to");
  }

  void hold_to_owners(const Source& source, const Include& include) {
    const std::string room = room_of(source.path);
    for (const Library& library : kLibraries)
      if (include.path.starts_with(library.prefix) && !library.owners.contains(room))
        report(source, include, room + " does not own");
    if (include.path.starts_with("boost/")) hold_to_one_file(source, include);
  }

  /// A question returns a value. It prints nothing, and only its runner starts runs.
  void hold_to_silence(const Source& source) {
    static const std::regex prints(
        R"(^(cstdio|stdio\.h|iostream|unistd\.h|fmt/(os|ostream|printf|color)\.h)$)");
    static const std::regex starts(
        R"(^((sim|http_nodes|host|discovery)/.*|harness/(?!follow_ups\.hpp).*|runner/(local|worlds|interrupt)\.hpp)$)");
    static const std::regex call(R"(\b(v?print|f?printf|f?puts|perror)\(|std::(cout|cerr|clog)\b)");
    for (const Include& include : includes_of(source))
      if (std::regex_match(include.path, prints) || std::regex_match(include.path, starts))
        report(source, include, room_of(source.path) + " may not include");
    if (std::regex_search(source.text, call)) found_.push_back(source.path + ": it may not print");
  }

  void hold_to_one_file(const Source& source, const Include& include) {
    if (boost_file_.empty()) boost_file_ = source.path;
    if (boost_file_ != source.path) report(source, include, boost_file_ + " alone may include");
    if (!source.path.ends_with(".cpp")) report(source, include, "a header may not include");
  }

  void report(const Source& source, const Include& include, const std::string& rule) {
    found_.push_back(source.path + ":" + std::to_string(include.line) + ": " + rule + " " + include.path);
  }

  std::set<std::string> paths_;
  std::string boost_file_;
  std::vector<std::string> found_;
};

}  // namespace

const Arrows& designed_arrows() {
  static const Arrows arrows = {
      {"base", {}},
      {"scenario", {"base"}},
      {"protocol", {"base", "scenario"}},
      {"wire", {"base", "protocol"}},
      {"metrics", {"base"}},
      {"faults", {"base", "scenario", "metrics"}},
      {"engine", {"base", "scenario", "metrics", "faults", "protocol", "wire"}},
      {"batch", {"base", "scenario", "metrics", "faults", "engine"}},
      {"sim", {"engine", "batch"}},
      {"control", {"base", "scenario", "metrics", "faults"}},
      {"http_nodes", {"engine", "control", "page"}},
      {"host", {"base"}},
      {"history", {"base", "scenario", "metrics"}},
      {"workload", {"history"}},
      {"checks", {"history", "workload"}},
      {"images", {"host", "scenario"}},
      {"harness", {"host", "images", "checks", "faults", "engine"}},
      {"drafting", {"harness"}},
      {"theory", {"base", "scenario"}},
      {"verdict", {"base", "scenario", "metrics", "checks"}},
      {"regression", {"base", "scenario", "metrics", "faults", "checks", "verdict"}},
      {"baseline", {"base", "scenario", "metrics", "regression", "record"}},
      {"store", {"base", "metrics", "record"}},
      {"record", {"base", "verdict"}},
      {"report", {"base", "scenario", "metrics", "faults", "checks", "verdict", "regression", "record"}},
      {"page", {"base", "scenario", "metrics", "faults", "engine", "report"}},
      {"runner", {"sim", "http_nodes", "harness", "verdict", "report"}},
      {"testgen", {"base", "scenario", "metrics", "faults"}},
      {"triage", {"runner", "page", "testgen"}},
      {"compare", {"triage", "baseline"}},
      {"search", {"compare"}},
      {"discovery", {"runner", "drafting"}},
      {"cli", {"compare", "search", "discovery", "theory", "store"}},
      {"bench", {"cli"}},
      {"study", {"cli"}},
      {"packaging", {}},
  };
  return arrows;
}

std::string room_of(const std::string& path) {
  static const std::regex directories(
      R"(^(?:src/(?:gossip/|sim/(?=batch/|theory/)|store/(?=baseline/|record/)|report/(?=page/)|)"
      R"(http_nodes/(?=control/)|harness/(?=images/)|discovery/(?=drafting/))?|)"
      R"(tools/(?=bench/|study/|packaging/))?([^/]+)/.*)");
  std::smatch match;
  return std::regex_match(path, match, directories) ? match[1].str() : "";
}

std::size_t floor_of(const std::string& path) {
  static const std::vector<std::string> floors = {
      "src/base/",      "src/scenario/",   "src/metrics/", "src/host/",   "faults/",         "src/history/",
      "src/gossip/",    "src/workload/",   "src/testgen/", "src/checks/", "src/sim/",        "src/harness/",
      "src/verdict/",   "src/regression/", "src/store/",   "src/report/", "src/http_nodes/", "src/runner/",
      "src/discovery/", "src/triage/",     "src/compare/", "src/search/", "src/cli/"};
  return static_cast<std::size_t>(
      std::ranges::find_if(floors, [&](const std::string& each) { return path.starts_with(each); }) -
      floors.begin());
}

std::vector<std::string> violations(const std::vector<Source>& sources) {
  Inspection inspection(sources);
  for (const Source& source : sources) inspection.inspect(source);
  return inspection.found();
}

Arrows arrows_of_cmake(const std::string& text) {
  static const std::regex line(R"((?:^|\n)module\((\w+)([^)]*)\))");
  Arrows arrows;
  for (std::sregex_iterator match(text.begin(), text.end(), line), end; match != end; ++match) {
    std::set<std::string>& uses = arrows[(*match)[1]];
    std::istringstream words((*match)[2]);
    bool using_rooms = false;
    for (std::string word; words >> word;) {
      if (word == "USES" || word == "OWNS" || word == "FOLDER" || word == "WITHOUT")
        using_rooms = word == "USES";
      else if (using_rooms && word.find_first_of(":$") == std::string::npos)
        uses.insert(word);
    }
  }
  return arrows;
}

}  // namespace hearsay::house
