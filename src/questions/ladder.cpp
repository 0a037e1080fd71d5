#include "questions/ladder.hpp"

#include <fmt/format.h>

#include "base/units.hpp"
#include "questions/mixture.hpp"
#include "scenario/written.hpp"
#include "workload/kinds.hpp"

namespace hearsay::questions {
namespace {

constexpr const char* kTried = R"(# {}
name = "{}"
seed = {}                       # another seed drops other messages

[cluster]
nodes = 5
commit = "alive"

[nodes]
command = {}
speaks = "maelstrom"
workload = "{}"

[publish]                      # clients send each version once, to one node
versions = {}
interval = "{}"
deadline = "{}"

{}
)";

constexpr const char* kFast = "[network]\nlatency = \"1ms..5ms\"\n";

}  // namespace

std::vector<Rung> ladder(bool crash, std::uint64_t seed) {
  std::vector<Rung> rungs = {
      {"calm", "Nothing is wrong.", ""},
      {"slow links", "Every message takes 100 ms.", "[network]\nlatency = \"100ms\"\n"},
      {"loss", "One message in five between nodes is dropped.", R"([[fault]]
name = "loss"
kind = "drop"
probability = "20%"
)"},
      {"partition", "Two nodes are cut off from all others for five seconds.", R"([[fault]]
name = "split"
kind = "partition"
between = ["0..1", "*"]
at = "300ms"
for = "5s"
)"},
      {"copies", "Every message arrives twice.", R"([[fault]]
name = "copies"
kind = "duplicate"
probability = "100%"
)"},
      {"frozen node", "One node is paused for a second.", R"([[fault]]
name = "freeze"
kind = "pause"
nodes = 2
at = "300ms"
for = "1s"
)"},
      {"many writes", "Clients send all versions at the same time.", "", "0s"},
  };
  if (crash)
    rungs.push_back(
        {"crash", "Nodes are killed, and start again with what they wrote to $NODE_DIR.", R"([[fault]]
name = "crash"
kind = "kill"
state = "keep"
nodes = { count = 1 }
at = "200ms"
every = "400ms"
limit = 3
restart_after = "200ms"
)"});
  rungs.push_back({kMixed, "Several random faults.", mixture(seed, crash)});
  return rungs;
}

std::string scenario_of(const Rung& rung, const std::string& command, const std::string& workload,
                        std::uint64_t seed, Duration patience) {
  constexpr std::string_view kQuotes = "'''";
  const bool is_plain = command.find(kQuotes) == std::string::npos && !command.ends_with('\'');
  const std::string written =
      is_plain ? fmt::format("{0}{1}{0}", kQuotes, command) : scenario::toml_string(command);
  const bool has_network = rung.toml.starts_with("[network]");
  return fmt::format(kTried, rung.about, rung.name, seed, written, workload,
                     workload::kind_named(workload).usual_versions, rung.interval, format_duration(patience),
                     has_network ? rung.toml : fmt::format("{}\n{}", kFast, rung.toml));
}

}  // namespace hearsay::questions
