#pragma once

#include <curl/curl.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "gossip/engine/event.hpp"

namespace hearsay::http_nodes {

/// A message to send to `message.node`, with its encoded body.
struct GossipRequest {
  engine::Event message;
  std::string body;
};

/// The result of a finished request.
struct TransferResult {
  engine::Event request;
  bool was_delivered = false;  ///< Whether the node has handled the request, even if no response came.
  long status = 0;             ///< The HTTP status, or 0 if no complete response came.
  std::string body = {};
  std::string error = {};  ///< Why no complete response came.
};

/// A reusable libcurl handle for PUT /gossip.
class Transfer {
 public:
  Transfer();
  Transfer(Transfer&&) = delete;

  /// Returns the transfer that owns the handle.
  static Transfer& of(CURL* easy);

  /// Whether this process has issued the ticket, now or earlier. A ticket is a unique string in a request
  /// header, by which the receiving node recognizes which message the request is.
  static bool is_own_ticket(std::string_view ticket);

  /// Prepares the handle to send `request`. If a fault has corrupted the message, its body is garbled. If a
  /// fault cuts its connection (`Event::cut`), the connection closes in the middle of the request. `url` must
  /// outlive the transfer.
  void prepare(GossipRequest request, CURLU* url);

  /// Call this when libcurl has finished. A failure invalidates the ticket, so a node ignores the request if
  /// it still arrives.
  TransferResult finish(CURLcode result);

  /// Whether the request has this ticket, and its node has not handled it yet.
  bool awaits(std::string_view ticket) const { return is_undelivered() && ticket == ticket_; }

  /// If the request has this ticket, and a fault answers it in place of its node, returns the status.
  /// Otherwise 0.
  std::uint16_t injected_status(std::string_view ticket) const {
    return message().cut && ticket == ticket_ ? message().error_status() : std::uint16_t{0};
  }

  bool is_undelivered() const { return !was_delivered_ && !request_.message.cut; }
  void mark_delivered() { was_delivered_ = true; }

  /// Checks for progress. Returns how many consecutive calls have found that no further byte was sent or
  /// received.
  unsigned count_idle_checks();

  CURL* handle() const { return easy_.get(); }
  const engine::Event& message() const { return request_.message; }
  std::uint64_t new_connections() const;

 private:
  static std::size_t on_response_bytes(char* bytes, std::size_t size, std::size_t count, void* self) noexcept;
  static std::size_t on_body_needed(char* into, std::size_t size, std::size_t count, void* self);
  static int on_connected(void* self, char*, char*, int, int);

  template <typename Value>
  void set(CURLoption option, Value value);
  template <typename Value>
  Value get(CURLINFO info) const;
  void issue_ticket();

  std::unique_ptr<curl_slist, decltype(&curl_slist_free_all)> headers_{nullptr, curl_slist_free_all};
  std::unique_ptr<CURL, decltype(&curl_easy_cleanup)> easy_;
  std::string ticket_;
  GossipRequest request_ = {};
  std::string response_;
  bool was_delivered_ = false;
  bool has_sent_part_ = false;  // For a request that is cut: whether the partial body has been sent.
  unsigned attempts_ = 0;
  curl_off_t bytes_at_check_ = 0;
  unsigned idle_checks_ = 0;
};

}  // namespace hearsay::http_nodes
