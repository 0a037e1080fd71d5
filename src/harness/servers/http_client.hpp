#pragma once

// A minimal HTTP/1 client without I/O: it formats requests, and parses responses incrementally.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace hearsay::harness {

/// Returns the text of a request. `line` is the method and the path, such as "GET /members". By default the
/// request asks the server to close the connection after its response. `headers` override the default
/// headers.
std::string http_request(std::string_view line, std::string_view host, std::string_view body,
                         const std::map<std::string, std::string>& headers = {});

class HttpResponse {
 public:
  /// `is_to_head`: the request was HEAD, so the response has no body.
  explicit HttpResponse(bool is_to_head);
  ~HttpResponse();
  HttpResponse(const HttpResponse&) = delete;
  HttpResponse& operator=(const HttpResponse&) = delete;

  /// Parses the next bytes of the connection, and returns the part of them that belongs to the body. Empty
  /// `bytes` signal the end of the connection.
  std::string take(std::string_view bytes);

  bool is_complete() const;

  /// The status code, or 0 until the headers are complete.
  unsigned status() const;

  /// The Content-Encoding of the body; empty if it is not compressed.
  const std::string& encoding() const;

  /// Describes an unsuccessful status for an error message, including the target of a redirect.
  std::string refusal() const;

  /// Returns why the bytes are not an HTTP/1 response, or nothing if they are valid so far.
  std::optional<std::string> protocol_error() const;

 private:
  struct Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace hearsay::harness
