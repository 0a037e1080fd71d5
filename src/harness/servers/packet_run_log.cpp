#include "harness/servers/packet_run_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>

#include "harness/servers/pcap.hpp"
#include "scenario/placeholders.hpp"

namespace hearsay::harness {
namespace {

/// Returns a label for display, such as "PUT /gossip", "HTTP 200", "UDP 7946" or "TCP 7946".
std::string label_of(const host::net::Packet& packet, std::uint16_t port) {
  constexpr std::size_t kMax = 40;
  if (packet.protocol == host::net::Protocol::udp) return fmt::format("UDP {}", port);
  const std::string_view line = std::string_view(packet.bytes).substr(0, packet.bytes.find("\r\n"));
  if (line.starts_with("HTTP/1.") && line.size() >= 12) return fmt::format("HTTP {}", line.substr(9, 3));
  if (line.ends_with(" HTTP/1.1") || line.ends_with(" HTTP/1.0"))
    return std::string(line.substr(0, std::min({line.size() - 9, line.find('?'), kMax})));
  return fmt::format("{} {}",
                     packet.syn                           ? "SYN"
                     : packet.rst                         ? "RST"
                     : packet.fin && packet.bytes.empty() ? "FIN"
                                                          : "TCP",
                     port);
}

}  // namespace

PacketRunLog::PacketRunLog(Inspector* inspector)
    : inspector_(inspector != nullptr && inspector->is_on() ? inspector : nullptr) {
  if (is_on()) inspector_->add_to_pcap(pcap_header());
}

void PacketRunLog::capture(const Packet& packet, Tick date) {
  if (!packet.is_refusal) inspector_->add_to_pcap(pcap_record(packet, date));
}

std::uint64_t PacketRunLog::add(const Packet& packet, const Sending& sending, bool is_copy, FaultId fault,
                                const metrics::Connection& connection) {
  const host::net::Address server =
      servers_.try_emplace(std::minmax(packet.from, packet.to), packet.to).first->second;
  const bool is_datagram = packet.protocol == host::net::Protocol::udp && !packet.is_refusal;
  if (!is_datagram && packet.bytes.empty() && !packet.rst && !connection.is_event() &&
      !(packet.syn && packet.acknowledged == 0))
    return 0;
  std::string from = sending.from == kInitiator ? "program" : scenario::name_of_node(sending.from);
  std::string to = scenario::name_of_node(sending.to);
  // With `one_process`, this packet is the node's response to the program.
  if (sending.from == kInitiator && packet.from == server) std::swap(from, to);
  const std::uint64_t number = inspector_->add({.from = std::move(from),
                                                .to = std::move(to),
                                                .sent = sending.at,
                                                .is_copy = is_copy,
                                                .type = label_of(packet, server.port),
                                                .body = packet.bytes,
                                                .connection = connection});
  if (fault != kNoFault) inspector_->ended(number, sending.at, Inspector::Message::End::dropped, fault);
  return number;
}

void PacketRunLog::takes(const Packet& packet, FaultId fault) {
  dropping_faults_[std::minmax(packet.from, packet.to)] = fault;
}

void PacketRunLog::add_taken(Packet packet, std::string bytes, const Sending& sending) {
  packet.bytes = std::move(bytes);
  if (const auto dropping_fault = dropping_faults_.find(std::minmax(packet.from, packet.to));
      dropping_fault != dropping_faults_.end() && !packet.is_resent)
    add(packet, sending, false, dropping_fault->second);
}

void PacketRunLog::arrived(std::uint64_t number, Tick at, bool fails, FaultId garbled_by) {
  inspector_->ended(number, at, fails ? Inspector::Message::End::failed : Inspector::Message::End::delivered,
                    garbled_by);
}

}  // namespace hearsay::harness
