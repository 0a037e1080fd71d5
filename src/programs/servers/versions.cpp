#include "programs/servers/versions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/check.hpp"

namespace hearsay::programs {
namespace {

constexpr Duration kToSubscribe = 100 * kMillisecond;

const scenario::Ask& given(const std::optional<scenario::Ask>& ask) {
  HEARSAY_CHECK(ask, "a server with versions has \"write\" and \"read\"");
  return *ask;
}

}  // namespace

VersionClients::VersionClients(const scenario::Scenario& scenario, const Machines& machines, Calls& calls,
                               std::function<void(Version)> publish)
    : publish_(scenario.publish),
      machines_(machines),
      write_(given(machines.server().write)),
      read_(given(machines.server().read)),
      calls_(calls),
      published_(std::move(publish)),
      key_(scenario.seed, "entries"),
      sightings_(machines.nodes()),
      lookout_("read", read_, machines, calls,
               {[this](const Sight& sight) { see(sight); },
                [this](NodeId node) {
                  return sightings_.may_learn(node) || clients_[node].answered < last_from_;
                }}),
      clients_(machines.nodes()) {}

void VersionClients::came_up(NodeId node) {
  clients_[node].is_up = true;
  lookout_.start(node);
}

void VersionClients::went_down(NodeId node) {
  clients_[node] = {};
  lookout_.stop(node);
  if (!lookout_.follows()) sightings_.forget(node);
}

Tick VersionClients::may_begin() const {
  Tick latest = 0;
  for (NodeId node = 0; lookout_.follows() && node < clients_.size(); ++node) {
    if (lookout_.follows_since(node) == kNever) return kNever;
    latest = std::max(latest, lookout_.follows_since(node) + (read_.text.empty() ? 0 : kToSubscribe));
  }
  return latest;
}

// ---- Writes. Each node has one client, which has one open write.

Tick VersionClients::due() const {
  if (!machines_.has_begun() || is_stopped_ || sightings_.versions() == publish_.versions) return kNever;
  return machines_.began() + (sightings_.versions() + Tick{1}) * publish_.interval;
}

/// The first node from `first` on that can take a write.
std::optional<NodeId> VersionClients::free_node(NodeId first) const {
  const std::size_t writers = write_.on_first ? 1 : clients_.size();
  for (std::size_t i = 0; i < writers; ++i)
    if (const auto node = static_cast<NodeId>((first + i) % writers);
        clients_[node].is_up && !clients_[node].waits)
      return node;
  return {};
}

Tick VersionClients::next() const {
  return std::min(lookout_.next(), due() != kNever && free_node(0) ? due() : kNever);
}

void VersionClients::act() {
  while (due() <= machines_.now()) {
    const std::optional<NodeId> node = free_node(key_.block(sightings_.versions() + 1, 0, 0, 0)[0]);
    if (!node) break;
    write(*node);
  }
  lookout_.act();
}

/// The write of a client never passes the network, so `wire` cannot see it.
void VersionClients::write(NodeId node) {
  const Slot slot = sightings_.asked(node, machines_.run_time());
  const Version version = Version{slot} + 1;
  published_(version);
  clients_[node].waits = true;
  calls_.tell(
      "write", write_, node, version, Calls::kPatience, [this, node, slot](const std::string& failure) {
        clients_[node].waits = false;
        if (!failure.empty()) {
          machines_.log(node).remark(machines_.now(),
                                     fmt::format("(the write of version {} failed: {})", slot + 1, failure));
          if (refusal_.empty())
            refusal_ = fmt::format("on node {}: {}{}", node, failure, machines_.log(node).tail());
          return;
        }
        sightings_.acknowledged(slot, machines_.run_time());
        if (read_.form == scenario::Ask::Form::wire) sightings_.saw(node, slot, machines_.run_time());
      });
}

bool VersionClients::is_done() const {
  return due() == kNever && std::ranges::none_of(clients_, &Client::waits);
}

// ---- Reads.

void VersionClients::see(const Sight& sight) {
  std::vector<bool> held(sight.is_whole ? sightings_.versions() : 0);
  for (const std::string& text : sight.found) {
    Version version = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), version);
    if (error != std::errc{} || end != text.data() + text.size() || version == 0 ||
        version > sightings_.versions())
      continue;
    has_read_ = true;
    if (sight.is_whole)
      held[version - 1] = true;
    else
      sightings_.saw(sight.node, static_cast<Slot>(version - 1), machines_.run_time());
  }
  if (!sight.is_whole) return;
  clients_[sight.node].answered = sight.asked;
  sightings_.saw_all(sight.node, held, sight.asked - machines_.began(), machines_.run_time());
}

Tick VersionClients::blind_until(NodeId node) const {
  if (!lookout_.follows()) return 0;
  return lookout_.follows_since(node) + (read_.text.empty() ? 0 : kToSubscribe) - machines_.began();
}

bool VersionClients::is_mute(NodeId node) const {
  return lookout_.follows() ? lookout_.follows_since(node) == kNever : clients_[node].answered < last_from_;
}

bool VersionClients::are_everywhere(bool strictly) const {
  for (NodeId node = 0; node < clients_.size(); ++node)
    if (clients_[node].is_up &&
        (is_mute(node) || sightings_.lacks_any({node, strictly ? 0 : blind_until(node)})))
      return false;
  return true;
}

std::vector<NodeId> VersionClients::mute() const {
  std::vector<NodeId> nodes;
  for (NodeId node = 0; node < clients_.size(); ++node)
    if (clients_[node].is_up && is_mute(node)) nodes.push_back(node);
  return nodes;
}

std::vector<workload::Sightings::Witness> VersionClients::witnesses() const {
  std::vector<workload::Sightings::Witness> all;
  for (NodeId node = 0; node < clients_.size(); ++node)
    if (clients_[node].is_up && !is_mute(node)) all.push_back({node, blind_until(node)});
  return all;
}

std::string VersionClients::why_nothing() const {
  if (sightings_.acknowledged() == 0 && !refusal_.empty())
    return "no write was acknowledged: \"write\" in [nodes] failed " + refusal_;
  const bool needs_no_message = read_.form == scenario::Ask::Form::wire && clients_.size() == 1;
  if (sightings_.acknowledged() == 0 || has_read_ || needs_no_message) return "";
  return "no read showed any version: " + lookout_.why_nothing("a version that was written");
}

}  // namespace hearsay::programs
