#pragma once

// The port at which one machine reaches the name server, over UDP and TCP. Programs do not see its sockets,
// so they may use port 53 themselves.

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
  /// Both must outlive it.
  NamePort(Stack& stack, NameServer& server);

  Socket* listener() const { return listener_.get(); }
  void take_datagram(const Packet& packet, Tick now);

  /// Reads what has come over TCP, and sends the answers that are due. Returns those for UDP.
  std::vector<Packet> work(Tick now);

  /// When an answer is next due; kNever: none waits.
  Tick next() const { return due_.empty() ? kNever : due_.begin()->first; }

 private:
  struct Stream {
    std::shared_ptr<Socket> socket;
    std::string unread = {};
  };

  struct Due {
    Packet packet;  // for TCP, only its bytes count
    std::shared_ptr<Socket> stream = {};
  };

  /// Returns false at the end of the stream.
  bool read(Stream& stream, Tick now);
  void plan(Due due, Tick at);

  Stack& stack_;
  NameServer& server_;
  std::shared_ptr<Socket> listener_;
  std::list<Stream> streams_;
  std::multimap<Tick, Due> due_;
};

}  // namespace hearsay::host::net
