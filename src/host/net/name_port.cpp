#include "host/net/name_port.hpp"

#include <cerrno>
#include <utility>

#include "host/net/connection.hpp"
#include "host/net/stack.hpp"

namespace hearsay::host::net {

NamePort::NamePort(Stack& stack, NameServer& server)
    : stack_(stack),
      server_(server),
      listener_(std::make_shared<Socket>(stack, Protocol::tcp, false, false)) {
  listener_->is_listening_ = true;
  listener_->max_waiting_ = Socket::kMaxBacklog;
}

/// Schedules a response for the time `at`. Like a real server, it drops the response if too many are pending.
void NamePort::plan(Due due, Tick at) {
  constexpr std::size_t kMaxWaiting = 10'000;
  if (!due.packet.bytes.empty() && due_.size() < kMaxWaiting) due_.emplace(at, std::move(due));
}

void NamePort::take_datagram(const Packet& packet, Tick now) {
  NameServer::Reply reply = server_.answer(stack_, packet.bytes, true, packet.is_of_client);
  plan({{.from = packet.to,
         .to = packet.from,
         .bytes = std::move(reply.bytes),
         .is_of_client = packet.is_of_client}},
       now + reply.delay);
}

/// Over TCP, each DNS message is preceded by its length in two bytes.
bool NamePort::read(Stream& stream, Tick now) {
  constexpr std::size_t kChunkSize = 65'536;
  Socket::Received received;
  while (!(received = stream.socket->receive(kChunkSize)).bytes.empty()) stream.unread += received.bytes;
  const auto byte = [&](std::size_t at) {
    return std::size_t{static_cast<unsigned char>(stream.unread[at])};
  };
  while (stream.unread.size() >= 2 && stream.unread.size() >= 2 + byte(0) * 256 + byte(1)) {
    const std::size_t size = byte(0) * 256 + byte(1);
    NameServer::Reply reply = server_.answer(stack_, stream.unread.substr(2, size), false,
                                             stream.socket->connection_->is_of_client);
    stream.unread.erase(0, 2 + size);
    if (const std::size_t length = reply.bytes.size(); length > 0)
      reply.bytes.insert(0, {static_cast<char>(length / 256), static_cast<char>(length % 256)});
    plan({{.bytes = std::move(reply.bytes)}, stream.socket}, now + reply.delay);
  }
  return received.error == -EAGAIN;
}

std::vector<Packet> NamePort::work(Tick now) {
  while (std::shared_ptr<Socket> socket = listener_->accept()) streams_.push_back({std::move(socket)});
  for (auto stream = streams_.begin(); stream != streams_.end();)
    stream = read(*stream, now) ? std::next(stream) : streams_.erase(stream);
  std::vector<Packet> datagrams;
  while (next() <= now) {
    Due due = std::move(due_.extract(due_.begin()).mapped());
    if (due.stream)
      due.stream->send(due.packet.bytes);
    else
      datagrams.push_back(std::move(due.packet));
  }
  return datagrams;
}

}  // namespace hearsay::host::net
