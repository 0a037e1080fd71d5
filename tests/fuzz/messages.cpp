// Whatever lines programs write, Hearsay judges them, and never crashes. The first byte chooses the workload.
// Each further line comes from the next node; an empty one lets time pass.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <sstream>
#include <string>
#include <vector>

#include "tests/harness/played.hpp"

namespace {

using namespace hearsay;
using namespace hearsay::harness;

constexpr NodeId kNodes = 2;

void on_reply(Played& cluster, NodeId node, const std::string& line) {
  const Envelope envelope = open_envelope(line, node, kNodes);
  if (envelope.to == Envelope::To::client) cluster.client.on_reply(node, envelope.name, envelope.body);
  if (envelope.to == Envelope::To::service)
    line_of(envelope.name, name_of(node), cluster.services.answer(envelope.name, node, envelope.body));
  if (envelope.to != Envelope::To::node) return;
  if (parse(with_id(line, 7))["id"] != 7) std::abort();
  cluster.send(node, envelope.node, envelope.body);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  static const std::vector<std::string> workloads = workload::maelstrom_names();
  scenario::Scenario scenario = played_scenario(workloads[data[0] / 2 % workloads.size()], 2);
  scenario.cluster.nodes = kNodes;
  scenario.clients = {.reads = 0, .timed = data[0] % 2 == 1};
  Played cluster(scenario);
  cluster.alters = [](const Played::Asked&, Json& answer) { answer = nullptr; };
  std::istringstream lines(std::string(data + 1, data + size));
  NodeId node = 0;
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) {
      on_reply(cluster, node++ % kNodes, line);
      continue;
    }
    if (cluster.written.size() == scenario.publish.versions) cluster.ask_last();
    cluster.run_until(cluster.now() + kSecond);
  }
  cluster.finish();
  cluster.spread();
  return 0;
}
