#pragma once

// The gossip client of all nodes and of the initiator: carries versions as PUT /gossip, over connections that
// are kept alive.

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "engine/event.hpp"
#include "models/live/multi.hpp"

namespace hearsay::live {

/// The header that carries the ticket of a message.
inline constexpr const char* kTicketHeader = "Hearsay-Ticket";

/// A message to be carried.
struct Parcel {
  engine::Event message;
  std::string body;

  NodeId to() const { return message.node; }
};

/// Use it only on the thread of the event loop.
///
/// Each request carries a ticket, and the receiver's handler passes it to `take`. That call marks the message
/// as delivered; the response does not. When a transfer fails, its ticket becomes invalid. So a request that
/// is served too late does not count as a message.
class Client {
 public:
  /// Node i listens on `ports[i]`. `loop` must outlive the client.
  Client(Loop& loop, const std::vector<std::uint16_t>& ports);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  /// Sends a parcel. The body of a garbled message is sent as nonsense. For a message that is cut, the
  /// connection closes in the middle of the request, and `pump` does not add the parcel to `lost`.
  void send(const Parcel& parcel);

  /// The node stopped handling requests, or handles them again. While it does not, its transfer does not
  /// count towards the limit of transfers at once.
  void attention_changed(NodeId node, bool attends);

  /// Moves the parcels that wait to be sent to the node into `lost`.
  void give_up(NodeId node, std::vector<Parcel>& lost);

  /// Marks the message with this ticket as delivered and returns it. Returns null if no message on its way
  /// has this ticket. The pointer is valid until the next call of `pump`.
  const Parcel* take(std::string_view ticket);

  /// Whether this program issued the ticket, now or earlier.
  static bool issued(std::string_view ticket);

  /// Starts waiting parcels as long as there is room, and ends finished transfers. Adds the parcels that were
  /// not delivered to `lost`. Returns whether there is more to do at once.
  bool pump(std::vector<Parcel>& lost);

  /// How many parcels wait or are on their way. Messages that are cut do not count.
  std::size_t outstanding() const { return waiting_ + on_their_way_; }

  /// How many connections were opened.
  std::uint64_t connections() const { return connections_; }

 private:
  struct Transfer;
  // Each node gets one message after the other: a second transfer at once would open a second connection.
  struct Peer {
    std::deque<Parcel> waiting;
    bool busy = false;
    bool attends = true;
    bool stuck() const { return busy && !attends; }
  };
  struct FreeUrl {
    void operator()(CURLU* url) const { curl_url_cleanup(url); }
  };

  Multi& multi_of(NodeId node) { return *multis_[node % multis_.size()]; }
  void start();
  void add_transfer();
  Transfer* free_transfer();
  bool finish(std::vector<Parcel>& lost);
  void end(Transfer& transfer, std::vector<Parcel>& lost);

  std::vector<std::unique_ptr<Multi>> multis_;
  std::vector<std::unique_ptr<CURLU, FreeUrl>> urls_;
  std::vector<std::unique_ptr<Transfer>> transfers_;
  std::vector<Transfer*> free_;
  std::vector<Peer> peers_;
  std::deque<NodeId> ready_;  // peers that are not busy and have parcels waiting
  std::size_t stuck_ = 0;     // transfers to peers that do not handle requests now
  std::size_t waiting_ = 0;
  std::size_t on_their_way_ = 0;  // not counting delivered ones
  std::uint64_t connections_ = 0;
};

}  // namespace hearsay::live
