#pragma once

// Encodes packets in the pcap format, which Wireshark and tshark read.

#include <string>

#include "base/time.hpp"
#include "host/net/packet.hpp"

namespace hearsay::harness {

/// Returns the header of a pcap file.
std::string pcap_header();

/// Returns the pcap record of a UDP or TCP packet. `at` is in microseconds since 1970. The UDP and TCP
/// checksums are zero, and selective acknowledgements are omitted.
std::string pcap_record(const host::net::Packet& packet, Tick at);

}  // namespace hearsay::harness
