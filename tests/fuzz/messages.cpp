// Whatever lines programs write, Hearsay judges them, and never crashes. The first byte chooses the workload.
// Each further line comes from the next node; an empty one lets time pass.

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <sstream>
#include <string>

#include "workload/clients.hpp"
#include "workload/maelstrom.hpp"
#include "workload/retries.hpp"
#include "workload/workload.hpp"

namespace {

using namespace hearsay;
using namespace hearsay::workload;

constexpr NodeId kNodes = 2;

class FuzzedCluster final : private Cluster {
 public:
  FuzzedCluster(const Kind& kind, const scenario::Scenario& scenario)
      : services_(1, kNodes),
        workload_(kind.make({kind, scenario, *this, services_})),
        clients_(kind.words, scenario, [](const std::string&, NodeId, const Json&) {}) {}

  void let_time_pass() {
    now_ += kSecond;
    if (workload_->is_done())
      workload_->ask_last();
    else
      workload_->act();
  }

  void hear(NodeId node, const std::string& line) {
    const Envelope envelope = open_envelope(line, node, kNodes);
    if (envelope.to == Envelope::To::client) clients_.hear(node, envelope.name, envelope.body, *workload_);
    if (envelope.to == Envelope::To::service)
      line_of(envelope.name, name_of(node), services_.answer(envelope.name, node, envelope.body));
    if (envelope.to != Envelope::To::node) return;
    if (parse(with_id(line, 7))["id"] != 7) std::abort();
    retries_.note(node, envelope.node, envelope.body);
    workload_->delivered({node, envelope.node, line, workload_->sent(node, envelope.body)});
    workload_->before_crash(envelope.node);
  }

  void conclude() {
    measure::Programs found;
    workload_->conclude(found);
    workload_->figures();
    workload_->spread();
  }

 private:
  Tick now() const override { return now_; }
  bool is_up(NodeId) const override { return true; }
  void ask(const Request& request) override { clients_.ask(request); }
  void publish(Version) override {}
  void blame(NodeId, const std::string&, const measure::Flaw&) override {}
  std::string logged(NodeId, Tick, Tick) const override { return ""; }
  std::string stray(NodeId node) const override { return clients_.stray(node); }

  Tick now_ = 0;
  Services services_;
  std::unique_ptr<Workload> workload_;
  Clients clients_;
  Retries retries_;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const Kind& kind = kinds()[data[0] / 2 % kinds().size()];
  scenario::Scenario scenario;
  scenario.cluster.nodes = kNodes;
  scenario.publish.versions = 2;
  scenario.clients = {.reads = 0, .timed = data[0] % 2 == 1};
  FuzzedCluster cluster(kind, scenario);
  std::istringstream lines(std::string(data + 1, data + size));
  NodeId node = 0;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty())
      cluster.let_time_pass();
    else
      cluster.hear(node++ % kNodes, line);
  }
  cluster.conclude();
  return 0;
}
