#include "faults/traffic_filter.hpp"

#include <fmt/format.h>

#include <string_view>

#include "base/text.hpp"
#include "faults/kinds.hpp"

namespace hearsay::faults {
namespace {

bool filters_by_opener(const scenario::Fault& rule) {
  return rule.opened_by.kind != scenario::Selector::Kind::all;
}

/// Adds validation errors about one fault to `problems`.
struct ProblemReporter {
  const scenario::Fault& fault;
  std::vector<InputProblem>& problems;

  void whole(std::string_view why) const {
    problems.push_back({fault.where, fmt::format("fault {} {}", quote(fault.name), why)});
  }

  /// Reports an error about `key`. Does nothing if the scenario file does not set that key.
  void key(std::string_view key, std::string_view why) const {
    if (const scenario::Member* member = fault.written.find(key))
      problems.push_back(
          {member->node.where, fmt::format("{} in fault {} {}", quote(key), quote(fault.name), why)});
  }
};

void check_protocol(const ProblemReporter& refuse) {
  const scenario::Fault& fault = refuse.fault;
  const TargetTraffic target = target_of(fault);
  if (target == TargetTraffic::datagrams || fault.protocol == "udp")
    refuse.key("opened_by", "is only for TCP: UDP has no connections");
  if (fault.protocol.empty() || fault.protocol == "any") return;
  if (target == TargetTraffic::datagrams && fault.protocol != "udp" && fault.spares_a_protocol())
    refuse.key("protocol", fmt::format("must be \"udp\": TCP would hide {} from the program", fault.kind));
  if (target == TargetTraffic::tcp && fault.protocol == "udp")
    refuse.key("protocol", fmt::format(R"(must be "tcp" or "http": this {} works only on TCP)", fault.kind));
  if (target == TargetTraffic::requests && fault.protocol != "http" && !fault.traits().drops_responses)
    refuse.key("protocol", "must be \"http\": only HTTP has a status");
  if (target == TargetTraffic::connections && fault.protocol == "udp")
    refuse.key("protocol", "must be \"tcp\" or \"http\": UDP has no connections to cut");
  if (fault.traits().drops_responses && fault.protocol != "http")
    refuse.key("protocol", "must be \"http\": only HTTP has responses to drop");
}

/// Rejects the faults and keys that cannot work if all nodes run in a single process.
void check_one_process(const ProblemReporter& refuse) {
  const scenario::Fault& fault = refuse.fault;
  constexpr std::string_view kUnknown =
      "does not work with one_process, where the sender of a packet is unknown";
  if (fault.effect == Effect::separates)
    refuse.whole(fmt::format("{}; to cut off a receiver, use kind = \"drop\" with \"to\"", kUnknown));
  else if (kind_of(fault).on_nodes != nullptr && fault.effect != Effect::slows &&
           fault.effect != Effect::settles)
    refuse.whole(fmt::format("does not work with one_process: {} would hit all nodes at once", fault.kind));
  else if (fault.from.kind != scenario::Selector::Kind::all && !scenario::names_initiator(fault))
    refuse.key("from", kUnknown);
  refuse.key("opened_by", kUnknown);
}

}  // namespace

TrafficFilter::TrafficFilter(const scenario::Fault& rule)
    : is_narrow_(rule.spares_a_protocol() || rule.port != 0 || filters_by_opener(rule)), port_(rule.port) {
  const TargetTraffic target = target_of(rule);
  const bool any = !rule.spares_a_protocol();
  const std::string_view usual = target == TargetTraffic::connections ? "any" : "ip";
  const std::string_view protocol = rule.protocol.empty() ? usual : rule.protocol;
  const bool tcp = protocol == "tcp" || protocol == "ip";
  const bool http = protocol == "any" || protocol == "http";
  if (rule.traits().drops_responses || target == TargetTraffic::requests) {
    requests_ = true;
    return;
  }
  datagrams_ =
      (any || rule.protocol == "udp") && target != TargetTraffic::connections && target != TargetTraffic::tcp;
  fragments_ = datagrams_ && !rule.limit && rule.may_drop() &&
               (target == TargetTraffic::messages || rule.effect == Effect::separates);
  if (target == TargetTraffic::datagrams) return;
  packets_ = any || tcp;
  requests_ = http && target != TargetTraffic::packets && target != TargetTraffic::tcp;
  http_packets_ = tcp || (http && !requests_);
  needs_bytes_ = target == TargetTraffic::connections;
}

bool TrafficFilter::takes(const MessageBatch& batch) const {
  const Traffic& traffic = batch.traffic();
  if (port_ != 0 && traffic.from_port != port_ && traffic.to_port != port_) return false;
  if (traffic.unit == Traffic::Unit::datagram) return datagrams_;
  if (traffic.unit == Traffic::Unit::fragment) return fragments_;
  if (traffic.unit == Traffic::Unit::request) return requests_;
  if (needs_bytes_ && batch.bytes() == 0) return false;
  return traffic.unit == Traffic::Unit::packet ? packets_ : http_packets_;
}

void check_traffic_filters(const scenario::Scenario& scenario, std::vector<InputProblem>& problems) {
  const auto& server = scenario.programs.server;
  for (const scenario::Fault& fault : scenario.faults) {
    const ProblemReporter refuse = {fault, problems};
    if (!server) refuse.key("opened_by", "needs servers: [nodes] with a \"port\"");
    if (scenario.programs.command.empty() && scenario.gossip.protocol == "memberlist") {
      refuse.key("port", "needs servers: a built-in protocol has no ports");
      if (target_of(fault) == TargetTraffic::requests)
        refuse.whole("does not work with this built-in protocol, which does not use HTTP");
      else if (fault.protocol == "http")
        refuse.key("protocol", "must be \"udp\" or \"tcp\": the built-in protocol does not use HTTP");
      else
        check_protocol(refuse);
      continue;
    }
    if (!server) {
      for (const std::string_view key : {"protocol", "port"})
        if (key == "port" || fault.spares_a_protocol())
          refuse.key(key, "needs servers: [nodes] with a \"port\"");
      continue;
    }
    check_protocol(refuse);
    if (server->one_process) check_one_process(refuse);
    if (fault.from.kind == scenario::Selector::Kind::initiator && fault.to.kind == fault.from.kind)
      refuse.key("to", "cannot be \"initiator\" if \"from\" is, too: use one fault for each direction");
    else if (fault.to.kind == scenario::Selector::Kind::initiator && TrafficFilter(fault).takes_requests() &&
             !TrafficFilter(fault).takes_packets())
      refuse.key("to",
                 R"(cannot be "initiator": this fault selects HTTP requests, so give from = "initiator")");
  }
  if (server && server->one_process && !scenario.network.groups.empty())
    problems.push_back(
        {scenario.network.where,
         "[[network.group]] does not work with one_process, where the sender of a packet is unknown"});
}

}  // namespace hearsay::faults
