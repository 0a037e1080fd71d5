#pragma once

// Nodes for faults to act on.

#include <map>
#include <set>
#include <string>
#include <vector>

#include "faults/fault_layer.hpp"

namespace hearsay::faults {

/// Remembers what was done to nodes: "kill 3", "wipe 3", "restart 3", "pause 3", "resume 3" and so on.
class Nodes final : public NodeControl {
 public:
  bool is_up(NodeId node) const override { return !down.contains(node); }

  std::uint32_t downs(NodeId node) const override { return kills.contains(node) ? kills.at(node) : 0; }

  bool kill(NodeId node, bool wipe) override {
    if (!down.insert(node).second) return false;
    ++kills[node];
    did(wipe ? "wipe" : "kill", node);
    return true;
  }
  bool restart(NodeId node) override {
    if (down.erase(node) == 0) return false;
    did("restart", node);
    return true;
  }

  void settle() override { done.emplace_back("settle"); }
  bool is_leaving(NodeId node) const override { return leaving.contains(node); }
  bool join(NodeId node) override {
    if (has_contact) did("join", node);
    return has_contact;
  }
  bool request(NodeId node, const std::string& action, std::optional<NodeId> target) override {
    if (is_up(node)) did("ask \"" + action + (target ? ' ' + std::to_string(*target) : "") + "\" of", node);
    return is_up(node);
  }
  void step_clock(NodeId node, Duration step) override { did("step by " + std::to_string(step), node); }

  void set_command(NodeId node, const std::string& command) override {
    did("give \"" + command + "\" to", node);
  }

  void pause(NodeId node) override {
    ++pauses[node];
    did("pause", node);
  }
  void resume(NodeId node) override {
    if (--pauses[node] == 0) pauses.erase(node);
    did("resume", node);
  }

  void slow(NodeId node, Slowdown& by) override {
    slowness[node] = &by;
    did("slow", node);
  }
  void unslow(NodeId node, Slowdown& by) override {
    if (slowness.at(node) == &by) slowness.erase(node);
    did("unslow", node);
  }

  void stall(NodeId node, const Stall&, bool begins) override {
    begins ? static_cast<void>(stalled.insert(node)) : static_cast<void>(stalled.erase(node));
    did("stall", node);
  }
  void set_dns_fault(NodeId node, const NameFault&, bool begins) override {
    begins ? static_cast<void>(misled.insert(node)) : static_cast<void>(misled.erase(node));
    did("mislead", node);
  }
  void set_disk_fault(NodeId node, const DiskFault&, bool begins) override {
    begins ? static_cast<void>(with_faulty_disk.insert(node)) : static_cast<void>(with_faulty_disk.erase(node));
    did("change the disk of", node);
  }
  void set_stray_client(NodeId node, const StrayClient&, bool begins) override {
    begins ? static_cast<void>(with_stray_client.insert(node)) : static_cast<void>(with_stray_client.erase(node));
    did("connect to", node);
  }

  void skew(NodeId node, double factor) override {
    factors[node] = factor;
    did("skew", node);
  }
  void unskew(NodeId node, double factor) override {
    if (factors.at(node) == factor) factors.erase(node);
    did("unskew", node);
  }

  std::set<NodeId> down;
  std::set<NodeId> leaving;  ///< these linger after they were taken down
  bool has_contact = true;
  std::map<NodeId, std::uint32_t> kills;
  std::map<NodeId, Slowdown*> slowness;
  std::map<NodeId, double> factors;
  std::set<NodeId> misled;
  std::set<NodeId> stalled;
  std::set<NodeId> with_faulty_disk;
  std::set<NodeId> with_stray_client;
  std::map<NodeId, int> pauses;
  std::vector<std::string> done;

 private:
  void did(const std::string& what, NodeId node) { done.push_back(what + " " + std::to_string(node)); }
};

/// Lets faults act up to `until`. Returns each action with its instant: "5 wipe 3".
inline std::vector<std::string> acts(FaultLayer& layer, Nodes& nodes, Tick until, bool unsettled = true) {
  std::vector<std::string> all;
  while (layer.next_action() <= until) {
    const Tick now = layer.next_action();
    layer.act(now, nodes, unsettled);
    for (const std::string& what : nodes.done) all.push_back(std::to_string(now) + " " + what);
    nodes.done.clear();
  }
  return all;
}

}  // namespace hearsay::faults
