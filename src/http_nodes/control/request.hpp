#pragma once

// HTTP requests and responses, independent of the HTTP library.

#include <string>

namespace hearsay::control {

struct Request {
  std::string method = {};
  std::string path = {};  ///< Percent-decoded, and without the query string.
  std::string host = {};  ///< This field and the next two are headers. Each is empty if it was not sent.
  std::string origin = {};
  std::string authorization = {};
  std::string body = {};
};

struct Response {
  int status = 200;
  /// One line of JSON, unless `type` differs. It is also set for HEAD, which needs its length.
  std::string body;
  std::string allow = {};  ///< For status 405: the methods that are allowed.
  const char* type = "application/json";
};

}  // namespace hearsay::control
