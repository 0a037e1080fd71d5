#pragma once

// Packets as a pcap file, which Wireshark and tshark read.

#include <string>

#include "base/time.hpp"
#include "host/net/packet.hpp"

namespace hearsay::harness {

/// The beginning of the file.
std::string pcap_header();

/// A datagram or a packet of TCP. `at` is in microseconds since 1970. UDP and
/// TCP have no checksums, and selective acknowledgements are left out.
std::string pcap_record(const host::net::Packet& packet, Tick at);

}  // namespace hearsay::harness
