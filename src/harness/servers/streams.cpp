#include "harness/servers/streams.hpp"

#include <http_parser.h>

#include <algorithm>
#include <deque>
#include <limits>
#include <string_view>

namespace hearsay::harness {

constexpr std::uint64_t kNoSequence = std::numeric_limits<std::uint64_t>::max();

/// One direction of a connection.
struct Stream {
  std::uint64_t next = 0;  // The sequence number after the last one sent.
  std::uint64_t vanishes_from = kNoSequence;
  std::uint64_t end = kNoSequence;  // The sequence number after the FIN, once that is sent.
  bool has_ended = false;           // Whether the FIN has been acknowledged.

  void note(const host::net::Packet& packet) {
    const std::uint64_t after = packet.sequence + packet.bytes.size() + (packet.syn || packet.fin ? 1 : 0);
    next = std::max(next, after);
    if (packet.fin) end = after;
  }

  void hide(host::net::Packet& packet) const {
    const std::uint64_t kept = vanishes_from - std::min(vanishes_from, packet.sequence);
    if (kept >= packet.bytes.size()) return;
    packet.vanished = static_cast<std::uint32_t>(packet.bytes.size() - kept);
    packet.bytes.resize(kept);
  }
};

/// Parses one HTTP request incrementally.
class RequestParser {
 public:
  explicit RequestParser(bool keeps_body) : keeps_body_(keeps_body) {
    http_parser_init(&parser_, HTTP_REQUEST);
  }

  /// Parses `bytes` up to the end of the request at most, and returns how many it consumed.
  std::size_t read(std::string_view bytes) {
    static const http_parser_settings settings = callbacks();
    parser_.data = this;
    return http_parser_execute(&parser_, &settings, bytes.data(), bytes.size());
  }

  bool is_wrong() const { return !has_ended_ && HTTP_PARSER_ERRNO(&parser_) != HPE_OK; }
  bool has_head() const { return has_head_; }
  bool has_ended() const { return has_ended_; }
  std::string take_body() { return std::move(body_); }

 private:
  static RequestParser& of(http_parser* parser) { return *static_cast<RequestParser*>(parser->data); }

  static http_parser_settings callbacks() {
    http_parser_settings settings = {};
    settings.on_headers_complete = [](http_parser* parser) {
      of(parser).has_head_ = parser->http_major == 1;
      return of(parser).has_head_ ? 0 : -1;
    };
    settings.on_body = [](http_parser* parser, const char* bytes, std::size_t size) {
      std::string& body = of(parser).body_;
      if (of(parser).keeps_body_) body.append(bytes, size);
      return 0;
    };
    settings.on_message_complete = [](http_parser* parser) {
      of(parser).has_ended_ = true;
      http_parser_pause(parser, 1);
      return 0;
    };
    return settings;
  }

  http_parser parser_ = {};
  bool keeps_body_;
  bool has_head_ = false;
  bool has_ended_ = false;
  std::string body_;
};

struct Streams::Connection {
  enum class Speaks : std::uint8_t { unknown, http, other };

  std::uint64_t first;  // The sequence number of the SYN.
  std::uint16_t port;
  RequestParser request;
  Tick opened;
  std::uint32_t number;
  Speaks speaks = Speaks::unknown;
  Tick last_packet = opened;
  Stream up = {};  // From the client to the server.
  Stream down = {};
  // Request bodies in flight, each with the sequence number at which its request ends.
  std::deque<std::pair<std::uint64_t, std::string>> bodies = {};
};

Streams::Streams(const Options& options) : options_(options) {
  if (options.expects_http) http_ports_.insert(options.port);
}

Streams::~Streams() = default;

std::uint16_t Streams::folded(std::uint16_t port) const {
  return port >= options_.port && port - options_.port < options_.ports ? options_.port : port;
}

Streams::Reading Streams::read(host::net::Packet& packet, const std::function<Verdict()>& decide_fate,
                               Tick now) {
  bool opens = false;
  if (packet.syn && packet.acknowledged == 0) {
    std::unique_ptr<Connection>& known = connections_[{packet.from, packet.to}];
    opens = known == nullptr || known->first != packet.sequence;
    if (opens)
      known = std::make_unique<Connection>(
          Connection{packet.sequence, packet.to.port, RequestParser(options_.keeps_bodies), now, ++opened_});
  }
  auto found = connections_.find({packet.from, packet.to});
  const bool is_up = found != connections_.end();
  if (!is_up) found = connections_.find({packet.to, packet.from});
  if (found == connections_.end())
    return {.is_http = spoke_http(packet.to.port) || spoke_http(packet.from.port)};

  Connection& connection = *found->second;
  Stream& own = is_up ? connection.up : connection.down;
  Stream& other = is_up ? connection.down : connection.up;
  using Type = metrics::Connection::Type;
  const bool is_open = own.end == kNoSequence && other.end == kNoSequence;
  const Type what = opens                   ? Type::opens
                    : !is_open              ? Type::nothing
                    : packet.fin            ? Type::closes
                    : !packet.rst           ? Type::nothing
                    : is_up || own.next > 0 ? Type::resets
                                            : Type::refuses;
  Reading reading = {.is_of_opener = is_up,
                     .connection = {what, is_up, connection.port, connection.number, now - connection.opened},
                     .idle_time = packet.syn ? 0 : now - connection.last_packet};
  connection.last_packet = now;
  if (!packet.is_resent && !packet.bytes.empty()) {
    if (is_up) reading.is_cut = !read_requests(connection, packet, decide_fate);
    // An HTTP server never sends data first.
    else if (connection.speaks == Connection::Speaks::unknown)
      give_up(connection);
  }
  reading.is_http = connection.speaks == Connection::Speaks::unknown
                        ? spoke_http(connection.port)
                        : connection.speaks == Connection::Speaks::http;
  if (!packet.rst) {
    own.note(packet);
    own.hide(packet);
    other.has_ended |= packet.acknowledged >= other.end;
  }
  // Forget a connection that has closed. After a reset, keep it while request bodies are in flight, since
  // they may arrive before the reset.
  if ((packet.rst && connection.bodies.empty()) || (own.has_ended && other.has_ended))
    connections_.erase(found);
  return reading;
}

std::vector<std::string> Streams::arrived(const host::net::Packet& packet, std::uint64_t received) {
  std::vector<std::string> all;
  if (const auto found = connections_.find({packet.from, packet.to}); found != connections_.end())
    for (auto& bodies = found->second->bodies; !bodies.empty() && bodies.front().first <= received;
         bodies.pop_front())
      all.push_back(std::move(bodies.front().second));
  return all;
}

/// Marks a connection as not HTTP/1. If it never spoke HTTP/1, the same is assumed for the next connection to
/// its port. An upgrade to WebSocket or HTTP/2 does not change that assumption.
void Streams::give_up(Connection& connection) {
  if (connection.speaks == Connection::Speaks::unknown) http_ports_.erase(folded(connection.port));
  connection.speaks = Connection::Speaks::other;
}

/// Parses the client's bytes in a packet, and applies `decide_fate` to each request. Returns false if the
/// connection must be reset.
bool Streams::read_requests(Connection& connection, const host::net::Packet& packet,
                            const std::function<Verdict()>& decide_fate) {
  std::string_view left = packet.bytes;
  const auto place = [&] { return packet.sequence + packet.bytes.size() - left.size(); };
  while (!left.empty() && connection.speaks != Connection::Speaks::other &&
         connection.up.vanishes_from == kNoSequence) {
    RequestParser& request = connection.request;
    const std::uint64_t begin = place();
    const bool had_head = request.has_head();
    left.remove_prefix(request.read(left));
    if (request.is_wrong()) {
      give_up(connection);
      break;
    }
    if (request.has_head() && !had_head) {
      connection.speaks = Connection::Speaks::http;
      http_ports_.insert(folded(connection.port));
      const Verdict verdict = decide_fate();
      if (verdict == Verdict::is_cut) return false;
      if (verdict == Verdict::vanishes) connection.up.vanishes_from = begin;
      if (verdict == Verdict::is_unanswered)
        connection.down.vanishes_from = std::min(connection.down.vanishes_from, connection.down.next);
    }
    if (!request.has_ended()) break;
    if (options_.keeps_bodies && connection.up.vanishes_from == kNoSequence)
      connection.bodies.emplace_back(place(), request.take_body());
    request = RequestParser(options_.keeps_bodies);
  }
  return true;
}

}  // namespace hearsay::harness
