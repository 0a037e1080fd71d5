#include "harness/servers/http_client.hpp"

#include <fmt/format.h>
#include <http_parser.h>

#include <algorithm>
#include <utility>

#include "base/formatting.hpp"
#include "base/text.hpp"
#include "base/unicode.hpp"

namespace hearsay::harness {

std::string http_request(std::string_view line, std::string_view host, std::string_view body,
                         const std::map<std::string, std::string>& headers) {
  std::string text = fmt::format("{} HTTP/1.1\r\n", line);
  const auto add_usual = [&](std::string_view name, const auto& value) {
    if (std::ranges::none_of(headers,
                             [&](const auto& own) { return lower_case(own.first) == lower_case(name); }))
      text += fmt::format("{}: {}\r\n", name, value);
  };
  add_usual("Host", host);
  add_usual("Connection", "close");
  add_usual("Accept-Encoding", "identity");
  if (!body.empty()) {
    const bool is_json = trimmed(body).starts_with('{') || trimmed(body).starts_with('[');
    add_usual("Content-Type", is_json ? "application/json" : "text/plain");
  }
  if (!body.empty() || !line.starts_with("GET ")) add_usual("Content-Length", body.size());
  for (const auto& [name, value] : headers) text += fmt::format("{}: {}\r\n", name, value);
  return text.append("\r\n").append(body);
}

struct HttpResponse::Parser {
  http_parser state = {};
  http_parser_settings settings = {};
  bool is_to_head = false;
  bool is_complete = false;
  unsigned status = 0;
  std::string body;
  std::string field;  // The header that is being parsed, as "name:value".
  std::string encoding;
  std::string location;

  void end_field() {
    const std::size_t colon = std::min(field.find(':'), field.size());
    const std::string name = lower_case(field.substr(0, colon));
    const std::string value(trimmed(std::string_view(field).substr(std::min(colon + 1, field.size()))));
    if (name == "content-encoding" && lower_case(value) != "identity") encoding = lower_case(value);
    if (name == "location") location = value;
    field.clear();
  }

  static Parser& of(http_parser* state) { return *static_cast<Parser*>(state->data); }
};

HttpResponse::HttpResponse(bool is_to_head) : parser_(std::make_unique<Parser>()) {
  constexpr unsigned kFirstFinal = 200;  // A 1xx status is informational, and precedes the final response.
  http_parser_init(&parser_->state, HTTP_RESPONSE);
  parser_->state.data = parser_.get();
  parser_->is_to_head = is_to_head;
  parser_->settings.on_header_field = [](http_parser* state, const char* bytes, std::size_t size) {
    if (Parser::of(state).field.contains(':')) Parser::of(state).end_field();
    Parser::of(state).field.append(bytes, size);
    return 0;
  };
  parser_->settings.on_header_value = [](http_parser* state, const char* bytes, std::size_t size) {
    std::string& field = Parser::of(state).field;
    field.append(!field.contains(':') ? ":" : "").append(bytes, size);
    return 0;
  };
  parser_->settings.on_headers_complete = [](http_parser* state) {
    Parser::of(state).end_field();
    if (state->status_code >= kFirstFinal) Parser::of(state).status = state->status_code;
    // Responses to HEAD, and those with status 204 or 304, have no body, whatever their headers say.
    const bool ends = Parser::of(state).is_to_head || state->status_code == HTTP_STATUS_NO_CONTENT ||
                      state->status_code == HTTP_STATUS_NOT_MODIFIED;
    return ends ? 1 : 0;
  };
  parser_->settings.on_body = [](http_parser* state, const char* bytes, std::size_t size) {
    Parser::of(state).body.append(bytes, size);
    return 0;
  };
  parser_->settings.on_message_complete = [](http_parser* state) {
    Parser::of(state).is_complete = Parser::of(state).status != 0;
    return Parser::of(state).is_complete ? 1 : 0;  // Returning 1 stops the parser after the final response.
  };
}

HttpResponse::~HttpResponse() = default;

std::string HttpResponse::take(std::string_view bytes) {
  http_parser_execute(&parser_->state, &parser_->settings, bytes.data(), bytes.size());
  return std::exchange(parser_->body, {});
}

bool HttpResponse::is_complete() const { return parser_->is_complete; }

unsigned HttpResponse::status() const { return parser_->status; }

const std::string& HttpResponse::encoding() const { return parser_->encoding; }

std::string HttpResponse::refusal() const {
  const bool redirects = status() / 100 == 3 && !parser_->location.empty();
  return fmt::format("the answer has status {}{}", status(),
                     redirects ? fmt::format(", and redirects to {}", quoted_output(parser_->location)) : "");
}

std::optional<std::string> HttpResponse::protocol_error() const {
  const auto error = static_cast<http_errno>(parser_->state.http_errno);
  if (error == HPE_OK || is_complete()) return std::nullopt;
  return http_errno_description(error);
}

}  // namespace hearsay::harness
