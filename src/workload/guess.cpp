#include "workload/guess.hpp"

#include <string>

#include "workload/maelstrom.hpp"

namespace hearsay::workload {
namespace {

bool has_type(const Json& answer, const std::string& type) {
  return answer.is_object() && answer.value("type", Json()) == type;
}

/// "topology_ok" does not prove that it is a broadcast program, so this also tries to write and read.
bool takes_broadcasts(Candidate& candidate) {
  if (!has_type(candidate.ask({{"type", "broadcast"}, {"message", 1}}), "broadcast_ok")) return false;
  const Json read = candidate.ask({{"type", "read"}});
  return read.is_object() && !read.value("messages", Json()).is_null();
}

}  // namespace

std::string_view guess(Candidate& candidate) {
  const bool has_topology = has_type(candidate.ask(topology("total", 1)), "topology_ok");
  if (has_topology && takes_broadcasts(candidate)) return "broadcast";
  if (!candidate.revive()) return "";  // some crash on an unknown request
  if (has_type(candidate.ask({{"type", "add"}, {"element", 1}, {"delta", 1}}), "add_ok"))
    if (const Json read = candidate.ask({{"type", "read"}}); read.is_object())
      return read.value("value", Json()).is_array() ? "g-set" : "g-counter";
  return has_topology ? "broadcast" : "";  // a broadcast program with a bug
}

}  // namespace hearsay::workload
