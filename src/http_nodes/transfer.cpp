#include "http_nodes/transfer.hpp"

#include <fmt/format.h>

#include <atomic>
#include <limits>
#include <new>
#include <random>
#include <system_error>
#include <utility>

#include "gossip/wire/body.hpp"
#include "http_nodes/libraries.hpp"
#include "http_nodes/node_server.hpp"

namespace hearsay::http_nodes {
namespace {

/// Returns the random prefix of all tickets of this process, which external clients cannot guess. A ticket is
/// the request header by which a node recognizes which message of a peer it has received.
const std::string& ticket_prefix() {
  static const std::string prefix = [] {
    std::random_device device;
    return fmt::format("{:08x}{:08x}-", device(), device());
  }();
  return prefix;
}

}  // namespace

template <typename Value>
void Transfer::set(CURLoption option, Value value) {
  check_curl(curl_easy_setopt(handle(), option, value));
}

template <typename Value>
Value Transfer::get(CURLINFO info) const {
  Value value = {};
  check_curl(curl_easy_getinfo(handle(), info, &value));
  return value;
}

Transfer::Transfer() : easy_(curl_easy_init(), curl_easy_cleanup) {
  if (easy_ == nullptr) throw std::bad_alloc();
  set(CURLOPT_PRIVATE, this);
  set(CURLOPT_CUSTOMREQUEST, "PUT");
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_PROXY, "");
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_DNS_CACHE_TIMEOUT, -1L);
  // In effect no timeout, so that suspending the process (^Z) cannot fail a transfer.
  set(CURLOPT_CONNECTTIMEOUT_MS, long{std::numeric_limits<int>::max()});
  set(CURLOPT_WRITEFUNCTION, &Transfer::on_response_bytes);
  set(CURLOPT_WRITEDATA, this);
  set(CURLOPT_PREREQFUNCTION, &Transfer::on_connected);
  set(CURLOPT_PREREQDATA, this);
  set(CURLOPT_READFUNCTION, &Transfer::on_body_needed);
  set(CURLOPT_READDATA, this);
  issue_ticket();
}

Transfer& Transfer::of(CURL* easy) {
  char* owner = nullptr;
  check_curl(curl_easy_getinfo(easy, CURLINFO_PRIVATE, &owner));
  return *reinterpret_cast<Transfer*>(owner);
}

bool Transfer::is_own_ticket(std::string_view ticket) { return ticket.starts_with(ticket_prefix()); }

void Transfer::issue_ticket() {
  static std::atomic<std::uint64_t> issued = 0;
  ticket_ = ticket_prefix() + std::to_string(++issued);
  const std::string ticket_header = fmt::format("{}: {}", kTicketHeader, ticket_);
  decltype(headers_) headers(curl_slist_append(nullptr, "Content-Type: text/plain"), curl_slist_free_all);
  for (const char* line : {"Accept:", "Expect:", ticket_header.c_str()})
    if (headers == nullptr || curl_slist_append(headers.get(), line) == nullptr) throw std::bad_alloc();
  set(CURLOPT_HTTPHEADER, headers.get());
  headers_ = std::move(headers);
}

void Transfer::prepare(GossipRequest request, CURLU* url) {
  request_ = std::move(request);
  was_delivered_ = has_sent_part_ = false;
  attempts_ = idle_checks_ = 0;
  std::string& body = request_.body;
  if (message().is_corrupted) wire::corrupt(body);
  set(CURLOPT_CURLU, url);
  // If a fault cuts the connection, the request announces one byte more than it sends, so that the node never
  // gets it completely.
  const bool is_cut = message().cut && message().error_status() == 0;
  set(CURLOPT_POSTFIELDSIZE, static_cast<long>(body.size()) + (is_cut ? 1 : 0));
  set(CURLOPT_POSTFIELDS, is_cut ? nullptr : body.data());
  set(CURLOPT_POST, 1L);
  // A node's raised size limit only applies to new connections: see `NodeServer::expect_body`.
  const long has_own_connection = body.size() > kMaxJsonBodyBytes ? 1 : 0;
  set(CURLOPT_FRESH_CONNECT, has_own_connection);
  set(CURLOPT_FORBID_REUSE, has_own_connection);
}

TransferResult Transfer::finish(CURLcode result) {
  TransferResult response = {
      .request = message(), .was_delivered = was_delivered_, .body = std::exchange(response_, {})};
  if (result == CURLE_OK) {
    response.status = get<long>(CURLINFO_RESPONSE_CODE);
    return response;
  }
  response.error = attempts_ > 1 ? "the connection closed without a response" : curl_easy_strerror(result);
  if (const auto error = static_cast<int>(get<long>(CURLINFO_OS_ERRNO));
      result == CURLE_COULDNT_CONNECT && error != 0)
    response.error += ": " + std::generic_category().message(error);
  issue_ticket();
  return response;
}

unsigned Transfer::count_idle_checks() {
  const curl_off_t bytes = get<curl_off_t>(CURLINFO_SIZE_UPLOAD_T) + std::ssize(response_);
  idle_checks_ = std::exchange(bytes_at_check_, bytes) == bytes ? idle_checks_ + 1 : 0;
  return idle_checks_;
}

std::uint64_t Transfer::new_connections() const {
  return static_cast<std::uint64_t>(get<long>(CURLINFO_NUM_CONNECTS));
}

// A failed allocation terminates the program, as it does inside libcurl: see `start_libraries`.
std::size_t Transfer::on_response_bytes(char* bytes, std::size_t size, std::size_t count,
                                        void* self) noexcept {
  static_cast<Transfer*>(self)->response_.append(bytes, size * count);
  return size * count;
}

// The read callback, which is only used if a fault cuts the request's connection. It sends one part of the
// body and then aborts, which closes the connection.
std::size_t Transfer::on_body_needed(char* into, std::size_t size, std::size_t count, void* self) {
  auto& transfer = *static_cast<Transfer*>(self);
  if (std::exchange(transfer.has_sent_part_, true)) return CURL_READFUNC_ABORT;
  return transfer.request_.body.copy(into, size * count);
}

// libcurl repeats a PUT by itself when a reused connection closes without a response. That would be a second
// message, so it is refused. The first message fails, as on any connection that breaks.
int Transfer::on_connected(void* self, char*, char*, int, int) {
  return ++static_cast<Transfer*>(self)->attempts_ == 1 ? CURL_PREREQFUNC_OK : CURL_PREREQFUNC_ABORT;
}

}  // namespace hearsay::http_nodes
