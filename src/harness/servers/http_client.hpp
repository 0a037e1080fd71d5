#pragma once

// HTTP/1 for the clients of servers: the text of a request, and a reader of the answer.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay::harness {

/// `line` is a method and a path. The request asks the server to close the connection after its answer.
/// `headers` win over those that it has anyway.
std::string http_request(std::string_view line, std::string_view host, std::string_view body,
                         const std::map<std::string, std::string>& headers = {});

class HttpResponse {
 public:
  /// The answer to a request HEAD has no body.
  explicit HttpResponse(bool is_to_head);
  ~HttpResponse();
  HttpResponse(const HttpResponse&) = delete;
  HttpResponse& operator=(const HttpResponse&) = delete;

  /// Takes the next bytes of the connection; none: it has ended. Returns the bytes of the body among them.
  std::string take(std::string_view bytes);

  bool is_complete() const;

  /// 0: the head has not come yet.
  unsigned status() const;

  /// How the body is compressed; empty: it is not.
  const std::string& encoding() const;

  /// The words for a status that is no success.
  std::string refusal() const;

  /// Why the bytes are no answer of HTTP/1, or nothing if they are valid so far.
  std::optional<std::string> protocol_error() const;

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace hearsay::harness
