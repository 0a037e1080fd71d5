#pragma once

// The endpoint through which one machine reaches the name server, over UDP and TCP. Its sockets are hidden
// from programs, so they can bind port 53 themselves.

#include <list>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "host/net/name_server.hpp"
#include "host/net/packet.hpp"
#include "host/net/socket.hpp"

namespace hearsay::host::net {

class NamePort {
 public:
  /// `stack` and `server` must outlive this object.
  NamePort(Stack& stack, NameServer& server);

  Socket* listener() const { return listener_.get(); }
  void take_datagram(const Packet& packet, Tick now);

  /// Reads the queries that have arrived over TCP, and sends the TCP responses that are due. Returns the UDP
  /// responses that are due, for the caller to send.
  std::vector<Packet> work(Tick now);

  /// Returns when the next response is due, or `kNever` if none is pending.
  Tick next() const { return due_.empty() ? kNever : due_.begin()->first; }

 private:
  struct Stream {
    std::shared_ptr<Socket> socket;
    std::string unread = {};
  };

  struct Due {
    Packet packet;  // For TCP, only `packet.bytes` is used.
    std::shared_ptr<Socket> stream = {};
  };

  /// Handles the complete queries on `stream`. Returns false at the end of the stream.
  bool read(Stream& stream, Tick now);
  void plan(Due due, Tick at);

  Stack& stack_;
  NameServer& server_;
  std::shared_ptr<Socket> listener_;
  std::list<Stream> streams_;
  std::multimap<Tick, Due> due_;
};

}  // namespace hearsay::host::net
