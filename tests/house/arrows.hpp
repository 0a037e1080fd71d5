#pragma once

// Checks that includes follow the arrows of the design, and that only its own room uses a library.

#include <map>
#include <set>
#include <string>
#include <vector>

namespace hearsay::house {

/// A file: its path from the root of the repository, and its text.
struct Source {
  std::string path;
  std::string text;
};

/// For each room, the rooms that it uses directly.
using Arrows = std::map<std::string, std::set<std::string>>;

/// The arrows of the design. A room may include the rooms that it uses, directly or through others.
const Arrows& designed_arrows();

/// The room that a file belongs to: "live" for src/models/live/server.cpp, "faults"; "bench" for
/// tools/bench/, "study" for tools/study/.
std::string room_of(const std::string& path);

/// The place of the folder of a file, from the bottom. No file may include one of a higher folder.
std::size_t floor_of(const std::string& path);

/// Every include that breaks the arrows, runs upward, uses a library that another room owns, or brings Boost
/// into a header or a second file: "src/engine/protocol/push.cpp:3: protocol may not include run/engine.hpp".
/// `sources` must hold all files that could be included: any other include counts as one of a library. Also
/// every file of `questions` that could print, or start a run without its runner.
std::vector<std::string> violations(const std::vector<Source>& sources);

/// The arrows in the room(...) lines of a CMakeLists.txt.
Arrows arrows_of_cmake(const std::string& text);

}  // namespace hearsay::house
